#include "apps/dsys/output/check_progress.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cli {

CheckProgress::CheckProgress(std::vector<const simulator::Scenario*> scenarios)
    : scenarios_(std::move(scenarios)), weights_(scenarios_.size(), 1.0) {}

bool CheckProgress::is_worth_weighing(const CheckOptions& options) const {
  constexpr unsigned many_seeds = 100;
  return bar_.is_seen() && scenarios_.size() > 1 &&
         (options.every_fault || options.seeds >= many_seeds);
}

void CheckProgress::weigh(const problem::Problem& problem,
                          const problem::ImplementationChoice& choice,
                          const CheckOptions& options) {
  for (std::size_t i = 0; i < scenarios_.size(); ++i) {
    problem::RunRequest request{.scenario = std::string(scenarios_[i]->name),
                                .options = options.run};
    request.options.seed = options.first_seed;
    request.options.finds_injection_points = options.every_fault;  // each place is some runs more
    choice.play_in(request);
    const properties::RunResult result = problem.run(request).result;
    weights_[i] = static_cast<double>((1 + result.events) * (1 + result.injection_points.size()));
  }
}

double CheckProgress::share(std::size_t done, std::size_t of) const {
  const auto present = weights_.begin() + static_cast<std::ptrdiff_t>(present_);
  const double of_present = *present * static_cast<double>(done) / static_cast<double>(of);
  return std::accumulate(weights_.begin(), present, of_present) /
         std::accumulate(weights_.begin(), weights_.end(), 0.0);
}

void CheckProgress::show(std::size_t done, std::size_t of) {
  if (!bar_.is_seen()) return;
  bar_.show_share(fmt::format("{:.22} {}%, {} of {}", scenarios_[present_]->name, done * 100 / of,
                              present_ + 1, scenarios_.size()),
                  share(done, of));
}

void CheckProgress::finish_scenario() {
  bar_.hide();
  ++present_;
}

}  // namespace dsys::cli

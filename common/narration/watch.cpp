#include "common/narration/watch.hpp"

#include "common/core/error.hpp"
#include "common/narration/stories_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace dsys::narration {
namespace {

class Comparing final : public Observer {
 public:
  Comparing(Answer& answer, std::string_view variant) : answer_(answer), variant_(variant) {}
  void observe(const Event& event) override { answer_.see(event, variant_); }

 private:
  Answer& answer_;
  std::string_view variant_;
};

void check_variants(const problem::Problem& problem, const Answer& answer) {
  for (const std::string_view name : answer.variants()) {
    if (find_flaw(problem, name) != nullptr || find_alternative(problem, name) != nullptr) continue;
    throw UsageError(fmt::format("with:{}: must be a flaw; `dsys {} break` has all",
                                 in_quotes(name), problem.name));
  }
}

}  // namespace

Watch::Watch(const problem::Problem& problem, const simulator::Scenario& scenario)
    : problem_(problem) {
  if (scenario.source == nullptr) return;
  for (const Statement& line : *scenario.source) {
    line.blamed_for([&] {
      if (line.word == "answer") {
        check_variants(problem, answer_.emplace(line.rest, *problem.all_types));
      } else if (line.word == "tell" || line.word == "hide") {
        std::vector<Pattern>& patterns = line.word == "tell" ? told_ : hidden_;
        const std::vector<Pattern> more = patterns_in(line.rest, *problem.all_types);
        patterns.insert(patterns.end(), more.begin(), more.end());
      }
    });
  }
  if (!told_.empty()) phrases_ = phrases_of(problem);
}

std::optional<trace::Entry> Watch::see(const Event& event) {
  if (answer_) answer_->see(event);
  const bool is_sentence = trace::belongs_to(trace::Detail::story, event.kind);
  const auto may_mean = [&](const Pattern& one) { return one.may_mean(event); };
  if (!is_sentence && std::none_of(told_.begin(), told_.end(), may_mean)) return std::nullopt;
  const trace::Entry entry = trace::entry_of(event);
  if (any_means(hidden_, entry) || (!is_sentence && !any_means(told_, entry))) return std::nullopt;
  return is_sentence ? entry : phrases_->as_note(entry);
}

std::string Watch::answer(const problem::RunRequest& request) {
  if (!answer_) return {};
  std::string played = request.variant.value_or("");
  played.erase(0, played.find('.') + 1);  // a flaw is named without its problem
  for (const std::string_view variant : answer_->variants()) {
    if (variant == played) continue;
    Comparing comparing(*answer_, variant);
    problem::RunRequest again{.scenario = request.scenario,
                              .variant = std::string(variant),
                              .options = request.options,
                              .observer = &comparing};
    again.options.on_run_start = nullptr;
    (void)problem_.run(again);
  }
  return answer_->text_of_run(played);
}

}  // namespace dsys::narration

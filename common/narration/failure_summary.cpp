#include "common/narration/failure_summary.hpp"

#include "common/formats/json.hpp"
#include "common/narration/run_report.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {
namespace {

// Of several that broke, which one the smaller run still breaks.
std::string told_shrunk(const problem::Problem& problem, const FailureSummary& failure_summary) {
  std::string sentence = shrunk_sentence(problem, *failure_summary.shrunk);
  const bool is_clear = failure_summary.failure || failure_summary.broken.size() == 1;
  if (is_clear) return sentence;
  return fmt::format("{} It still breaks {}.", sentence,
                     failure_summary.shrunk->verdict()->text.id);
}

}  // namespace

FailureSummary failure_summary_of(const simulator::Scenario& scenario,
                                  const properties::RunOptions& run,
                                  const properties::RunResult& result) {
  FailureSummary failure_summary{.scenario = &scenario,
                                 .run = run,
                                 .broken = {},
                                 .failure = result.failure,
                                 .is_storm = result.run_end.exhausted};
  std::copy_if(result.verdicts.begin(), result.verdicts.end(),
               std::back_inserter(failure_summary.broken),
               [](const properties::Verdict& one) { return one.is_broken(); });
  return failure_summary;
}

void shrink(FailureSummary& failure_summary, const problem::Problem& problem,
            const problem::ImplementationChoice& choice) {
  if (!failure_summary.failure && failure_summary.broken.empty()) return;  // nothing but a storm
  failure_summary.shrunk =
      shrunk_run(problem, choice,
                 {.scenario = std::string(failure_summary.scenario->name),
                  .options = failure_summary.run,
                  .property = failure_summary.failure ? "" : first_broken(failure_summary.broken),
                  .failure = failure_summary.failure});
}

void print_failure_summary(const problem::Problem& problem, const FailureSummary& failure_summary,
                           const std::string& implementation, terminal::Terminal& terminal) {
  if (failure_summary.is_storm) print_storm(terminal);
  if (failure_summary.failure) print_failure(*failure_summary.failure, terminal);
  for (const properties::Verdict& one : failure_summary.broken) print_broken(one, terminal);
  RunSpec again{.scenario = std::string(failure_summary.scenario->name),
                .implementation = implementation,
                .run = failure_summary.run};
  if (failure_summary.shrunk) {
    terminal.paragraph(told_shrunk(problem, failure_summary), 9);
    again = shrunk_demo(again.scenario, again.implementation, *failure_summary.shrunk);
  }
  print_command("         Run it: ",
                fmt::format("dsys {} --trace messages", command_words(problem, again)), terminal);
}

Json failure_summary_members(const problem::Problem& problem,
                             const std::optional<FailureSummary>& failure_summary,
                             const std::string& implementation) {
  if (!failure_summary)
    return {{"violations", Json::array()}, {"failure", nullptr}, {"shrunk", nullptr}};
  return {{"violations", Json::array_of(failure_summary->broken, verdict_json)},
          {"failure", failure_json(failure_summary->failure)},
          {"shrunk", shrunk_json(problem, std::string(failure_summary->scenario->name),
                                 implementation, failure_summary->shrunk)}};
}

std::string_view first_broken(const std::vector<properties::Verdict>& broken) {
  const auto first =
      std::min_element(broken.begin(), broken.end(),
                       [](const properties::Verdict& left, const properties::Verdict& right) {
                         return left.event - 1 < right.event - 1;  // 0 is the end
                       });
  return first->text.id;
}

}  // namespace dsys::narration

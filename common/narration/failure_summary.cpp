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
std::string told_shrunk(const problem::Problem& problem, const Breakdown& breakdown) {
  std::string sentence = shrunk_sentence(problem, *breakdown.shrunk);
  const bool is_clear = breakdown.failure || breakdown.broken.size() == 1;
  if (is_clear) return sentence;
  return fmt::format("{} It still breaks {}.", sentence, breakdown.shrunk->verdict()->text.id);
}

}  // namespace

Breakdown breakdown_of(const simulator::Scenario& scenario, const properties::RunOptions& run,
                       const properties::RunResult& result) {
  Breakdown breakdown{.scenario = &scenario,
                      .run = run,
                      .broken = {},
                      .failure = result.failure,
                      .is_storm = result.run_end.exhausted};
  std::copy_if(result.verdicts.begin(), result.verdicts.end(), std::back_inserter(breakdown.broken),
               [](const properties::Verdict& one) { return one.is_broken(); });
  return breakdown;
}

void shrink(Breakdown& breakdown, const problem::Problem& problem,
            const problem::ImplementationChoice& choice) {
  if (!breakdown.failure && breakdown.broken.empty()) return;  // nothing but a storm
  breakdown.shrunk =
      shrunk_run(problem, choice,
                 {.scenario = std::string(breakdown.scenario->name),
                  .options = breakdown.run,
                  .property = breakdown.failure ? "" : first_broken(breakdown.broken),
                  .failure = breakdown.failure});
}

void print_breakdown(const problem::Problem& problem, const Breakdown& breakdown,
                     const std::string& implementation, terminal::Terminal& terminal) {
  if (breakdown.is_storm) print_storm(terminal);
  if (breakdown.failure) print_failure(*breakdown.failure, terminal);
  for (const properties::Verdict& one : breakdown.broken) print_broken(one, terminal);
  RunSpec again{.scenario = std::string(breakdown.scenario->name),
                .implementation = implementation,
                .run = breakdown.run};
  if (breakdown.shrunk) {
    terminal.paragraph(told_shrunk(problem, breakdown), 9);
    again = shrunk_demo(again.scenario, again.implementation, *breakdown.shrunk);
  }
  print_command("         Run it: ",
                fmt::format("dsys {} --trace messages", command_words(problem, again)), terminal);
}

Json breakdown_members(const problem::Problem& problem, const std::optional<Breakdown>& breakdown,
                       const std::string& implementation) {
  if (!breakdown) return {{"violations", Json::array()}, {"failure", nullptr}, {"shrunk", nullptr}};
  return {{"violations", Json::array_of(breakdown->broken, verdict_json)},
          {"failure", failure_json(breakdown->failure)},
          {"shrunk", shrunk_json(problem, std::string(breakdown->scenario->name), implementation,
                                 breakdown->shrunk)}};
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

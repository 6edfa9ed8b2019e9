#include "common/narration/failure_summary.hpp"

#include "common/visualizer/diagrams.hpp"
#include "common/narration/run_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace dsys::cli {
namespace {

// What broke first; what broke only at the end of the run comes last.
std::string_view first_broken(const std::vector<check::Verdict>& broken) {
  const auto first = std::min_element(broken.begin(), broken.end(),
                                      [](const check::Verdict& left, const check::Verdict& right) {
                                        return left.event - 1 < right.event - 1;  // 0 is the end
                                      });
  return first->text.id;
}

// Of several that broke, which one the smaller run still breaks.
std::string told_shrunk(const Problem& problem, const Breakdown& breakdown) {
  std::string sentence = shrunk_sentence(problem, *breakdown.shrunk);
  const bool is_clear = breakdown.failure || breakdown.broken.size() == 1;
  if (is_clear) return sentence;
  return fmt::format("{} It still breaks {}.", sentence, breakdown.shrunk->verdict()->text.id);
}

}  // namespace

Breakdown breakdown_of(const Scenario& scenario, const check::RunOptions& run,
                       const check::RunResult& result) {
  Breakdown breakdown{.scenario = &scenario,
                      .run = run,
                      .broken = {},
                      .failure = result.failure,
                      .is_storm = result.ending.exhausted};
  std::copy_if(result.verdicts.begin(), result.verdicts.end(), std::back_inserter(breakdown.broken),
               [](const check::Verdict& one) { return one.is_broken(); });
  return breakdown;
}

void shrink(Breakdown& breakdown, const Problem& problem, const Cast& cast) {
  if (!breakdown.failure && breakdown.broken.empty()) return;  // nothing but a storm
  breakdown.shrunk =
      shrunk_run(problem, cast,
                 {.scenario = std::string(breakdown.scenario->name),
                  .options = breakdown.run,
                  .property = breakdown.failure ? "" : first_broken(breakdown.broken),
                  .failure = breakdown.failure});
}

void print_breakdown(const Problem& problem, const Breakdown& breakdown,
                     const std::string& implementation, Terminal& terminal) {
  if (breakdown.is_storm) print_storm(terminal);
  if (breakdown.failure) print_failure(*breakdown.failure, terminal);
  for (const check::Verdict& one : breakdown.broken) print_broken(one, terminal);
  DemoOptions again{.scenario = std::string(breakdown.scenario->name),
                    .implementation = implementation,
                    .run = breakdown.run};
  if (breakdown.shrunk) {
    terminal.paragraph(told_shrunk(problem, breakdown), 9);
    again = shrunk_demo(again.scenario, again.implementation, *breakdown.shrunk);
  }
  print_command("         Run it: ",
                fmt::format("dsys {} --trace messages", command_words(problem, again)), terminal);
}

page::Sight sight_of_breakdown(const Problem& problem, const Cast& cast,
                               const Breakdown& breakdown) {
  DemoOptions again{.scenario = std::string(breakdown.scenario->name),
                    .implementation = cast.word(),
                    .run = breakdown.run};
  if (breakdown.shrunk)
    again = shrunk_demo(again.scenario, again.implementation, *breakdown.shrunk);
  std::vector<std::string_view> judged;
  if (!breakdown.broken.empty()) judged = {first_broken(breakdown.broken)};
  page::Sight sight = sight_of_run(problem, cast, again, judged);
  if (breakdown.shrunk) sight.about += " " + shrunk_sentence(problem, *breakdown.shrunk);
  return sight;
}

std::string breakdown_members(const Problem& problem, const std::optional<Breakdown>& breakdown,
                              const std::string& implementation) {
  if (!breakdown) return R"("violations":[],"failure":null,"shrunk":null)";
  std::vector<std::string> broken;
  for (const check::Verdict& one : breakdown->broken) broken.push_back(verdict_json(one));
  return fmt::format(R"("violations":{},"failure":{},"shrunk":{})", json_array(broken),
                     failure_json(breakdown->failure),
                     shrunk_json(problem, std::string(breakdown->scenario->name), implementation,
                                 breakdown->shrunk));
}

}  // namespace dsys::cli

#include "common/narration/verdict_printer.hpp"

#include "common/core/text.hpp"
#include "common/narration/output_form.hpp"
#include "common/narration/run_report.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {
namespace {

std::vector<std::string_view> names_with(const properties::RunResult& result,
                                         properties::Verdict::Outcome outcome) {
  std::vector<std::string_view> names;
  for (const properties::Verdict& one : result.verdicts) {
    if (one.outcome == outcome) names.push_back(one.text.name);
  }
  return names;
}

void tell_what_holds(const problem::Problem& problem, const properties::RunResult& result,
                     terminal::Terminal& terminal) {
  const auto holding = names_with(result, properties::Verdict::Outcome::holds);
  if (holding.empty()) return;
  const std::string some = holding.size() == 1 ? fmt::format("guarantee \"{}\" holds", holding[0])
                                               : fmt::format("{} guarantees hold", holding.size());
  const bool has_open = !names_with(result, properties::Verdict::Outcome::not_judged).empty();
  std::string sentence;
  if (result.failure || result.run_end.exhausted) {
    sentence = fmt::format("As far as the run came, {}{}", holding.size() == 1 ? "the " : "", some);
  } else if (result.any_broken()) {
    sentence = has_open && holding.size() > 1 ? some : "The other " + some;
  } else {
    sentence = terminal.styled(terminal::Style::good, (holding.size() == 1 ? "The "
                                                       : has_open          ? ""
                                                                           : "All ") +
                                                          some);
  }
  if (holding.size() > 1) sentence += fmt::format(" (`dsys {} list` has them)", problem.name);
  terminal.paragraph(sentence + ".");
}

void tell_briefly(const problem::Problem& problem, const properties::RunResult& result,
                  terminal::Terminal& terminal) {
  if (result.run_end.exhausted) print_storm(terminal);
  if (result.failure) print_failure(*result.failure, terminal);
  for (const properties::Verdict& one : result.verdicts) {
    if (one.is_broken()) print_broken(one, terminal);
  }
  tell_what_holds(problem, result, terminal);
  const std::size_t open = names_with(result, properties::Verdict::Outcome::not_judged).size();
  if (open == 0) return;
  terminal.paragraph(fmt::format("{} {} not judged: the run ends too soon (--verdicts says more).",
                                 counted(open, "guarantee"), open == 1 ? "is" : "are"));
}

}  // namespace

void tell_verdicts(const problem::Problem& problem, const properties::RunResult& result,
                   VerdictForm form, terminal::Terminal& terminal) {
  if (form == VerdictForm::each) {
    print_verdicts(result, terminal);
  } else {
    tell_briefly(problem, result, terminal);
  }
  // Who does nothing breaks little.
  const auto unseen = names_with(result, properties::Verdict::Outcome::not_seen);
  const bool has_seen = !names_with(result, properties::Verdict::Outcome::seen).empty();
  if (!result.is_fine() || unseen.empty() || has_seen) return;
  terminal.paragraph(
      terminal.styled(terminal::Style::fault,
                      fmt::format("That says little, as this did not happen in the run: {}.",
                                  fmt::join(unseen, "; "))));
}

}  // namespace dsys::narration

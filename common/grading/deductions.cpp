#include "common/grading/deductions.hpp"

#include "common/grading/scoring.hpp"
#include "common/narration/shrunk_run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::grading {

std::string run_key(const Deduction& deduction) {
  const std::vector<std::string> faults =
      deduction.injected_fault ? deduction.injected_fault->faults : std::vector<std::string>{};
  return fmt::format(
      "{} {} {} {} {}", deduction.scenario, static_cast<int>(deduction.run), deduction.seed,
      fmt::join(faults, "; "),
      deduction.failure ? deduction.failure->what : std::string(deduction.verdict.text.id));
}

narration::FailingRun failing_run_of(const Deduction& deduction) {
  narration::FailingRun failing_run{
      .scenario = std::string(deduction.scenario),
      .options = {.seed = deduction.seed},
      .property = deduction.kind == Deduction::Kind::broken ? deduction.verdict.text.id : "",
      .failure = deduction.failure};
  if (deduction.injected_fault) failing_run.options.faults = deduction.injected_fault->faults;
  return failing_run;
}

std::string deduction_sentence(const Deduction& deduction) {
  const std::string run =
      deduction.run == RunKind::search
          ? fmt::format("{}, searched in every order", deduction.scenario)
          : fmt::format("{}, seed {}{}", deduction.scenario, deduction.seed,
                        deduction.injected_fault
                            ? fmt::format(" ({})", deduction.injected_fault->sentence)
                            : "");
  switch (deduction.kind) {
    case Deduction::Kind::broken:
      return fmt::format("{} {} is broken in {}: {}", deduction.verdict.text.id,
                         deduction.verdict.text.name, run, deduction.verdict.reason);
    case Deduction::Kind::failed:
      return fmt::format("in {}, the program of {} {}", run, deduction.failure->node,
                         deduction.failure->what);
    case Deduction::Kind::storm:
      return fmt::format("{}, was ended: it would have gone on with ever more events", run);
    case Deduction::Kind::not_seen:
      return fmt::format("in {} what must happen never did: {} ({} {})", deduction.scenario,
                         deduction.verdict.text.sentence, deduction.verdict.text.id,
                         deduction.verdict.text.name);
    case Deduction::Kind::not_run:
      return fmt::format("{} was not run: the program had failed before", run);
  }
  return {};
}

// One run that costs points in several groups is told once.
std::vector<ReportedDeduction> reported_deductions(const Grade& grade) {
  std::map<std::string, std::string_view> told;
  std::vector<ReportedDeduction> all;
  for (const GroupResult& result : grade.groups) {
    for (const Deduction& deduction : result.deductions) {
      const std::string key =
          deduction.failure ? deduction.failure->what : deduction_sentence(deduction);
      const auto [first, is_new] = told.emplace(key, result.group->id);
      all.push_back({&result, &deduction, is_new ? std::string_view{} : first->second});
    }
  }
  return all;
}

}  // namespace dsys::grading

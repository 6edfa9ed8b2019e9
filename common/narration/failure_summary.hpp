// A run that broke something, as `check` keeps it and tells of it.
#pragma once

#include "common/formats/json.hpp"
#include "common/narration/shrunk_run.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {

struct FailureSummary {
  const simulator::Scenario* scenario = nullptr;
  properties::RunOptions run;
  std::vector<properties::Verdict> broken;
  std::optional<properties::RunFailure> failure;
  bool is_storm = false;  // it would not have ended by itself
  std::optional<ShrunkRun> shrunk{};
};

// Of a run that is not fine.
FailureSummary failure_summary_of(const simulator::Scenario& scenario,
                                  const properties::RunOptions& run,
                                  const properties::RunResult& result);

// The ID of the property that was violated first. A violation at the end of the run counts as last.
std::string_view first_broken(const std::vector<properties::Verdict>& broken);

// Looks for a smaller run that breaks what broke first.
void shrink(FailureSummary& failure_summary, const problem::Problem& problem,
            const problem::ImplementationChoice& choice);

// What broke, and the command that shows it.
void print_failure_summary(const problem::Problem& problem, const FailureSummary& failure_summary,
                           const std::string& implementation, terminal::Terminal& terminal);

// An object with "violations", "failure", and "shrunk", which are empty or null if the run passed.
Json failure_summary_members(const problem::Problem& problem,
                             const std::optional<FailureSummary>& failure_summary,
                             const std::string& implementation);

}  // namespace dsys::narration

// Scenarios and searches out of a text: a problem's scenarios.txt, or a file of a user's.
// `dsys help scenarios` has the form, problems/README.md that of searches. A wrong line is a
// UsageError that names it.
#pragma once

#include "common/problem/problem.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace dsys::problem {

struct ScenarioSet {
  std::vector<simulator::Scenario> scenarios;
  std::vector<model_checker::Exploration> explorations;
};

// They point into the text and the file's name. Casts and scripts are read only when they are run,
// or checked.
ScenarioSet read_scenarios(const Problem& problem, std::string_view file, std::string_view text);
ScenarioSet scenarios_among(const Problem& problem, const std::vector<Statement>& statements);

// Whether its topology can be made, and its script names only what there is.
void check_written(const Problem& problem, const simulator::Scenario& scenario);
void check_written(const Problem& problem, const model_checker::Exploration& exploration);

// A file that has this scenario alone.
std::string scenario_text(const simulator::Scenario& scenario);

}  // namespace dsys::problem

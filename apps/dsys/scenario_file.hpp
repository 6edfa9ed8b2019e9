// Scenarios out of a user's file. Each is called what a command line must say to run it again:
// FILE, or FILE:NAME if the file has several. All throw UsageError for what is wrong.
#pragma once

#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <string>
#include <vector>

namespace dsys::cli {

// Whether --scenario means a file by this word. A built-in name goes first.
bool names_scenario_file(const problem::Problem& problem, const std::string& word);

// The problem with the scenarios of that file, if the word means one.
problem::Problem with_scenario_file(problem::Problem problem, const std::string& word);

// What the word names in such a problem: all of a file, or one.
std::vector<const simulator::Scenario*> scenarios_named(const problem::Problem& problem,
                                                        const std::string& word);
const simulator::Scenario& one_scenario_named(const problem::Problem& problem,
                                              const std::string& word);

// What its author should know of a run, by the reference's; nothing if it is built in.
void print_remarks(const problem::Problem& problem, const simulator::Scenario& scenario,
                   const properties::RunOptions& options, terminal::Terminal& terminal);

// The problem with a last stage that has a group for each scenario of these files. The reference
// must earn its points: else it would accuse right programs.
problem::Problem with_own_stage(problem::Problem problem, const std::vector<std::string>& words);

}  // namespace dsys::cli

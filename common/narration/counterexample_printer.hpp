// What a search came to, on the screen and as JSON.
#pragma once

#include "common/formats/json.hpp"
#include "common/model_checker/exploration.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <string>
#include <string_view>

namespace dsys::narration {

// Throws UsageError that names the word and what would be right.
const model_checker::Exploration& exploration_named(const problem::Problem& problem,
                                                    std::string_view word);

// Searches, with a line on the screen that shows how far it is.
problem::Explored explored(const problem::Problem& problem,
                           const model_checker::Exploration& exploration,
                           const problem::ImplementationChoice& choice,
                           const model_checker::SearchLimits& limits,
                           const model_checker::Reductions& reductions = {});

// "3 nodes; up to 2 ElectionTimeout at any moment, 1 crash; 12 steps"
void print_exploration(const model_checker::Exploration& exploration, terminal::Terminal& terminal);
void print_exploration(const model_checker::Exploration& exploration, std::string_view bounds,
                       terminal::Terminal& terminal);

// Step by step, with the messages.
void print_counterexample(const problem::Path& path, terminal::Terminal& terminal);

// What breaks at the end of a way: a property "at step 7", or the node itself.
std::string at_step(const properties::Verdict& verdict);
void print_end_of_path(const problem::Path& path, terminal::Terminal& terminal);

// How far the reference can go the same way.
void print_reference_path(const problem::Problem& problem,
                          const model_checker::Exploration& exploration,
                          const problem::Path& flawed, terminal::Terminal& terminal);

// An object that describes the search and its outcome. Callers merge it into their documents.
Json exploration_members(const model_checker::Exploration& exploration,
                         const problem::Explored& explored);

// "deliver n1->n2 AppendEntries term=1 ...": a step in JSON, for a reader.
std::string words_of_step(const std::string& text);

}  // namespace dsys::narration

// What a search came to, on the screen and as JSON.
#pragma once

#include "apps/dsys/verbs.hpp"
#include "common/problem/problem.hpp"
#include "common/model_checker/exploration.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace dsys::cli {

// Throws UsageError that names the word and what would be right.
const Exploration& exploration_named(const Problem& problem, std::string_view word);

// Searches, with a line on the screen that shows how far it is.
Explored explored(const Problem& problem, const Exploration& exploration, const Cast& cast,
                  const search::SearchLimits& limits, const search::Reductions& reductions = {});

// "3 nodes; up to 2 ElectionTimeout at any moment, 1 crash; 12 steps"
void print_exploration(const Exploration& exploration, Terminal& terminal);
void print_exploration(const Exploration& exploration, std::string_view bounds, Terminal& terminal);

// Step by step, with the messages.
void print_way(const Path& path, Terminal& terminal);

// What breaks at the end of a way: a property "at step 7", or the node itself.
std::string at_step(const check::Verdict& verdict);
void print_end_of_way(const Path& path, Terminal& terminal);

// How far the reference can go the same way.
void print_reference_way(const Problem& problem, const Exploration& exploration, const Path& flawed,
                         Terminal& terminal);

// Members of a JSON object, without its braces.
std::string exploration_members(const Exploration& exploration, const Explored& explored);

// "deliver n1->n2 AppendEntries term=1 ...": a step in JSON, for a reader.
std::string words_of_step(const std::string& text);

}  // namespace dsys::cli

// A learner's folder: dsys.json says which problem it answers, how to build it and how to run it.
#pragma once

#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::starter_kits {

using WordList = std::vector<std::string>;

struct Kit {
  std::string directory;
  std::string problem;
  std::vector<WordList> build;
  WordList run;
  std::string language{};  // empty: it does not say
};

// Throws UsageError if there is no dsys.json, or if it is not as it should be.
Kit read_kit(const std::string& directory);

// Throws UsageError if it answers another problem.
void check_problem_of(const Kit& kit, const problem::Problem& problem);

struct BuiltProgram {
  problem::ImplementationChoice implementation;
  std::optional<std::string> complaint{};  // why it does not build
};

// The program in a folder as a player of this problem, after its build commands. Throws UsageError
// if it is of another problem.
BuiltProgram built_program(const problem::Problem& problem, const std::string& directory);

// Whether a file or folder of this name is what editors and interpreters leave beside the sources.
bool is_by_product(std::string_view name);

void print_complaint(const BuiltProgram& program, terminal::Terminal& terminal);

}  // namespace dsys::starter_kits

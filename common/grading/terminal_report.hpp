// A grade as text: points by group, the explanation of each loss, costs, and the next step.
#pragma once

#include "common/grading/grade.hpp"
#include "common/starter_kits/kit.hpp"
#include "common/terminal/terminal.hpp"

namespace dsys::grading {

// Prints the build error instead if the program does not build.
void print_graded(const Graded& all, const GradeOptions& options,
                  const starter_kits::BuiltProgram& program, terminal::Terminal& terminal);

}  // namespace dsys::grading

// Grades a whole class, with each student's program in its own copy and sandbox. This is the only
// header of this folder that other code includes, and `grade_class` is its only function.
#pragma once

#include "common/grading/grade.hpp"
#include "common/grading/report_formats.hpp"
#include "common/os/sandbox.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <optional>
#include <string>
#include <vector>

namespace dsys::grading {

constexpr Duration time_of_student = 30min;

struct ClassOptions {
  std::vector<std::string> folders;         // the students', or the one that holds them
  bool is_submission = false;               // also a single folder is a student's
  std::string csv;                          // a file to write; empty: none
  std::string reports;                      // a folder, likewise
  std::optional<SandboxKind> sandbox_kind;  // none: the best that the system has
  Duration time_limit = time_of_student;
};

// Prints the results, writes the requested files, and returns the exit status.
int grade_class(const problem::Problem& problem, const GradeOptions& options,
                const ReportOptions& outputs, const ClassOptions& of_class,
                terminal::Terminal& terminal);

}  // namespace dsys::grading

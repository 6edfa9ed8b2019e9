// The results of grading a class, as text and for spreadsheets and other tools.
#pragma once

#include "common/formats/json.hpp"
#include "common/grading/class_folder.hpp"
#include "common/grading/scoring.hpp"
#include "common/os/sandbox.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace dsys::grading {

struct StudentResult {
  enum class Kind : std::uint8_t {
    graded,
    not_gradable,  // what was handed in is no answer
    not_judged,    // the grade did not come to its end
  };

  Kind kind = Kind::not_judged;
  std::string why{};  // there is no grade
  // Of one that is graded, as those of a single grade; the last three only if they are asked for.
  std::string json{};
  std::string report{};
  std::string junit{};
  std::string gradescope{};
};

struct GradedClass {
  const problem::Problem* problem = nullptr;
  unsigned pass = pass_percent;
  bool has_stages = true;  // one group alone says nothing of them
  SandboxKind sandbox_kind = SandboxKind::none;
  Roster roster;
  std::vector<StudentResult> marks{};  // of each student
};

// "not graded: there is no dsys.json"
std::string without_grade(const StudentResult& mark);
bool has_passed(const StudentResult& mark);

// The head, a line for each student as soon as it is known, and what many got wrong.
void print_class_head(const GradedClass& all, terminal::Terminal& terminal);
void print_student(const GradedClass& all, std::size_t student, terminal::Terminal& terminal);
void print_class_summary(const GradedClass& all, terminal::Terminal& terminal);

Json class_json(const GradedClass& all);
std::string class_csv(const GradedClass& all);
std::string class_junit(const GradedClass& all);

}  // namespace dsys::grading

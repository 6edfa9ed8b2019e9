// `grade` of a whole class: each student's program in a copy and a sandbox of its own.
#pragma once

#include "common/grading/class_folder.hpp"
#include "common/grading/grade.hpp"
#include "common/os/sandbox.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace dsys::cli {

constexpr Duration time_of_student = 30min;

struct ClassOptions {
  std::vector<std::string> folders;  // the students', or the one that holds them
  bool is_submission = false;        // also a single folder is a student's
  std::string csv;                   // a file to write; empty: none
  std::string reports;               // a folder, likewise
  std::optional<Walls> walls;        // none: the best that the system has
  Duration time_limit = time_of_student;
};

int grade_class(const Problem& problem, const GradeOptions& options, Hints hints,
                const ClassOptions& of_class, Terminal& terminal);

// --- What comes of it ---

struct Mark {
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
  const Problem* problem = nullptr;
  unsigned pass = study::pass_percent;
  bool has_stages = true;  // one group alone says nothing of them
  Walls walls = Walls::none;
  Roster roster;
  std::vector<Mark> marks{};  // of each student
};

// "not graded: there is no dsys.json"
std::string without_grade(const Mark& mark);
bool has_passed(const Mark& mark);

// The head, a line for each student as soon as it is known, and what many got wrong.
void print_class_head(const GradedClass& all, Terminal& terminal);
void print_student(const GradedClass& all, std::size_t student, Terminal& terminal);
void print_class_summary(const GradedClass& all, Terminal& terminal);

std::string class_json(const GradedClass& all);
std::string class_csv(const GradedClass& all);
std::string class_junit(const GradedClass& all);

}  // namespace dsys::cli

// Grades one program: builds it, makes the runs that the rubric requires, and shrinks the failing
// runs. Reports are in terminal_report.hpp and report_formats.hpp.
#pragma once

#include "common/grading/scoring.hpp"
#include "common/narration/shrunk_run.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/starter_kits/kit.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace dsys::grading {

// How many are given for each loss.
enum class Hints : std::uint8_t { none, first, both };

struct GradeOptions {
  std::string directory = ".";  // contains dsys.json
  std::string exec;             // a command to grade instead of a folder
  unsigned stage = 0;           // the last stage to grade; 0: all
  std::string group{};          // the only group to grade; empty: all
  unsigned jobs = 1;
  unsigned pass = pass_percent;  // the passing score, in percent
  Hints hints = Hints::first;
  bool timing = false;                        // report the time that the runs took
  bool first_deduction = false;               // stop at the first lost point
  std::vector<std::string> scenario_files{};  // their runs form an additional last stage
};

// A program that was graded, with the cost of its operations beside the reference's.
struct Graded {
  const problem::Problem* problem = nullptr;
  problem::ImplementationChoice implementation;
  unsigned pass = pass_percent;
  Grade grade;
  properties::Efficiency efficiency;
  properties::Efficiency reference;
  std::map<std::string, narration::ShrunkRun> shrunk{};  // of the losses that are told, by run_key
  Hints hints = Hints::first;
  // Of a report: the program's folder, seen from the student's, in which replays are typed.
  std::string students_kit{};
};

// Throws UsageError for a stage or a group that the problem does not have.
void check_what_is_graded(const problem::Problem& problem, const GradeOptions& options);

// Builds the folder, unless the options name a command.
starter_kits::BuiltProgram program_to_grade(const problem::Problem& problem,
                                            const GradeOptions& options);

// A program that does not build is graded like one that does not start.
Graded graded_program(const problem::Problem& problem, const GradeOptions& options,
                      const starter_kits::BuiltProgram& program);

// Whether this is a score out of 100 for the learner's own program.
bool counts_as_progress(const Graded& all, const GradeOptions& options);

// Makes a run of a grade, or a search.
Outcome outcome_of(const problem::Problem& problem, const problem::ImplementationChoice& choice,
                   const GradedRun& run);

// Null if the run could not be made smaller.
const narration::ShrunkRun* find_shrunk(const Graded& graded, const Deduction& deduction);

}  // namespace dsys::grading

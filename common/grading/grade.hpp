// The pieces of `grade`: a graded program, its stories, and its forms for other tools.
#pragma once

#include "common/visualizer/diagrams.hpp"
#include "common/narration/shrunk_run.hpp"
#include "apps/dsys/verbs.hpp"
#include "common/grading/scoring.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {

struct BuiltProgram;

// How many are given for each loss.
enum class Hints : std::uint8_t { none, first, both };

int grade_program(const Problem& problem, const GradeOptions& options, Hints hints,
                  const Pictures& pictures, Terminal& terminal);

// A program that was graded, with the cost of its operations beside the reference's.
struct Graded {
  const Problem* problem = nullptr;
  Cast cast;
  unsigned pass = study::pass_percent;
  study::Grade grade;
  check::Efficiency efficiency;
  check::Efficiency reference;
  std::map<std::string, ShrunkRun> shrunk{};  // of the losses that are told, by run_key
  Hints hints = Hints::first;
  // Of a report: the program's folder, seen from the student's, in which replays are typed.
  std::string students_kit{};
};

// Throws UsageError for a stage or a group that the problem does not have.
void check_what_is_graded(const Problem& problem, const GradeOptions& options);

Graded graded_program(const Problem& problem, const GradeOptions& options,
                      const BuiltProgram& program, Hints hints);
void print_graded(const Graded& all, const GradeOptions& options, const BuiltProgram& program,
                  Terminal& terminal);

// Makes a run of a grade, or a search.
study::Outcome outcome_of(const Problem& problem, const Cast& cast, const study::GradedRun& run);

// The run that a loss comes from, and what broke in it.
std::string run_key(const study::Loss& loss);
Breakage breakage_of(const study::Loss& loss);

// Null if the run could not be made smaller.
const ShrunkRun* find_shrunk(const Graded& graded, const study::Loss& loss);

// A loss that is told in full: the first of those that come from the same.
struct ToldLoss {
  const study::GroupResult* result = nullptr;
  const study::Loss* loss = nullptr;
  std::string_view same_as;  // the group that told it before; empty: this one does
};
std::vector<ToldLoss> told_losses(const study::Grade& grade);

// The run that a loss comes from, shrunk if it could be, as it is made again with the whole trace.
std::string replay_command(const Graded& graded, const study::Loss& loss);

// One sentence: what was lost by what.
std::string loss_sentence(const study::Loss& loss);

// Every lost point as a story.
void print_stories(const Graded& graded, Terminal& terminal);
// The same as a text for each group.
std::vector<std::string> group_stories(const Graded& graded);

// And as runs to look at.
page::Album album_of_losses(const Graded& graded);

constexpr std::string_view xml_head = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";

std::string grade_json(const Graded& graded);
// Of a student of a class; without a name, of the only program.
std::string junit_suite(const Graded& graded, const std::vector<std::string>& stories,
                        const std::string& student);
std::string gradescope_json(const Graded& graded, const std::vector<std::string>& stories);

// A whole file, named by that option.
void write_report(std::string_view option, const std::string& path, const std::string& text);

}  // namespace dsys::cli

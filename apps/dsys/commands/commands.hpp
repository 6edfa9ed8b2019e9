// The verbs, written once for every problem. Each takes its options as a plain struct; reading
// them from the command line is the business of command_line.cpp.
#pragma once

#include "apps/dsys/commands/break.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "common/narration/output_form.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/diagrams.hpp"
#include "common/visualizer/recording.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace dsys::cli {

int break_flaw(const problem::Problem& problem, const BreakOptions& options,
               screen::Terminal& terminal);

struct CheckOptions {
  std::string scenario;  // empty: all
  std::string implementation = "reference";
  std::uint64_t first_seed = 1;
  std::uint64_t seeds = 100;
  unsigned jobs = 1;
  check::RunOptions run;
  bool runs_seeds = true;
  bool every_fault = false;         // the first seed again, with each fault at each moment
  std::string exploration = "all";  // one by its name; empty: none
  search::SearchLimits limits;      // of each
  bool names_apart = false;         // also those of symmetric nodes
  std::string save;                 // a file for the way to a violation
  story::VerdictForm verdicts = story::VerdictForm::brief;
  bool json = false;
};
// Many seeds of the scenarios, and every order of events in the explorations.
int check_problem(const problem::Problem& problem, const CheckOptions& options,
                  screen::Terminal& terminal);

// What a problem has: scenarios, flaws, properties.
int list_problem(const problem::Problem& problem, bool json, screen::Terminal& terminal);

int show_progress(std::span<const PlannedProblem> problems, bool json, screen::Terminal& terminal);
int list_problems(std::span<const PlannedProblem> problems, bool json, screen::Terminal& terminal);

// The words for faults and scripts, and what scripts can wait for.
int print_faults_help(const problem::Problem& problem, screen::Terminal& terminal);

// The form of a scenario's file and of a talk in it, and the words by which it says who takes part
// in this problem.
int print_scenarios_help(const problem::Problem& problem, screen::Terminal& terminal);
int print_talks_help(const problem::Problem& problem, screen::Terminal& terminal);
int print_cast_help(const problem::Problem& problem, screen::Terminal& terminal);

// What programs exchange with the world.
int print_protocol(const problem::Problem& problem, bool json, screen::Terminal& terminal);

// The command by which this program plays the reference, or a flaw, as a program of a learner
// would.
std::string own_node_command(const problem::Problem& problem, const check::Flaw* flaw);

// Speaks the node protocol on standard input and output.
int serve_node(const problem::Problem& problem, const std::string& flaw);

struct ReadOptions {
  std::string section;  // empty: all
  bool list = false;
  bool plain = false;  // neither colour nor box characters nor a pager
};
// Long texts go through a pager where a person looks.
int read_study_text(const problem::Problem& problem, const ReadOptions& options,
                    screen::Terminal& terminal);

struct QuizOptions {
  std::optional<std::string> answers;  // 1=B,2=3 or a JSON file; none: each question is asked
  std::optional<std::uint64_t> seed;   // of the order; none: today's, and what was wrong first
  std::string count;                   // how many to ask, as given; empty: all
  bool list = false;
  bool json = false;
};
int quiz(const problem::Problem& problem, const QuizOptions& options, screen::Terminal& terminal);
// Over all problems that are there.
int mixed_quiz(std::span<const PlannedProblem> problems, const QuizOptions& options,
               screen::Terminal& terminal);

// `check`, with a sight of each thing that it has found.
int check_and_draw(const problem::Problem& problem, const CheckOptions& options,
                   const page::Pictures& pictures, screen::Terminal& terminal);

// What `break` shows of the flaw that is named.
page::Sight sight_of_break(const problem::Problem& problem, const BreakOptions& options);

}  // namespace dsys::cli

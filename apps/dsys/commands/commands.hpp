// The subcommands. Each is defined in the file of its name, with its option table. It takes the
// words after its name and returns the exit status, or throws UsageError or Answered.
#pragma once

#include "apps/dsys/live_verbs.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <span>

namespace dsys::cli {

struct Commands;

// `dsys PROBLEM SUBCOMMAND`. `live` is null if the problem has no engine in this build.
int demo_command(const problem::Problem& problem, const LiveVerbs* live, const Words& words);
int break_command(const problem::Problem& problem, const LiveVerbs* live, const Words& words);
int list_command(const problem::Problem& problem, const LiveVerbs* live, const Words& words);
int check_command(const problem::Problem& problem, const Words& words);
int play_command(const problem::Problem& problem, const Words& words);
int read_command(const problem::Problem& problem, const Words& words);
int quiz_command(const problem::Problem& problem, const Words& words);
int interview_command(const problem::Problem& problem, const Words& words);
int start_command(const problem::Problem& problem, const Words& words);
int grade_command(const problem::Problem& problem, const Words& words);
int solution_command(const problem::Problem& problem, const Words& words);
int protocol_command(const problem::Problem& problem, const Words& words);
int node_command(const problem::Problem& problem, const Words& words);
int help_command(const problem::Problem& problem, const Words& topic);
int own_verb_command(const problem::Problem& problem, const problem::OwnVerb& verb,
                     const Words& words);

// `dsys PROBLEM` without a subcommand, in demo.cpp.
int verbless_command(const problem::Problem& problem, const LiveVerbs* live, const Words& words);

// `dsys SUBCOMMAND`.
int list_problems_command(std::span<const PlannedProblem> problems, const Words& words);
int grade_folder_command(std::span<const PlannedProblem> problems, const Words& words);
int mixed_quiz_command(std::span<const PlannedProblem> problems, const Words& words);
int drawn_interview_command(std::span<const PlannedProblem> problems, const Words& words);
int plan_command(std::span<const PlannedProblem> problems, const Words& words);
int progress_command(std::span<const PlannedProblem> problems, const Words& words);
int general_help_command(std::span<const PlannedProblem> problems, Words topic);
int read_interview_command(const Words& words);
int completion_command(const Commands& commands, const Words& words);
int manual_command(const Commands& commands, const Words& words);
int doctor_command(const Words& words);
int history_command(const Words& words);

// Flushes the terminal, which throws UsageError if the output cannot be written, and returns
// `status`.
inline int finished(terminal::Terminal& terminal, int status) {
  terminal.finish();
  return status;
}

}  // namespace dsys::cli

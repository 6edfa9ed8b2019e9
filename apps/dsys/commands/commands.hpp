// The subcommands. Each is defined in the file of its name, with its option table. It takes the
// words after its name and returns the exit status, or throws UsageError or EarlyExit.
#pragma once

#include "apps/dsys/engine_subcommands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <span>

namespace dsys::cli {

struct Commands;

// `dsys PROBLEM SUBCOMMAND`. `live` is null if the problem has no engine in this build.
int demo_command(const problem::Problem& problem, const EngineSubcommands* live, const Args& args);
int break_command(const problem::Problem& problem, const EngineSubcommands* live, const Args& args);
int list_command(const problem::Problem& problem, const EngineSubcommands* live, const Args& args);
int check_command(const problem::Problem& problem, const Args& args);
int play_command(const problem::Problem& problem, const Args& args);
int read_command(const problem::Problem& problem, const Args& args);
int quiz_command(const problem::Problem& problem, const Args& args);
int interview_command(const problem::Problem& problem, const Args& args);
int start_command(const problem::Problem& problem, const Args& args);
int grade_command(const problem::Problem& problem, const Args& args);
int solution_command(const problem::Problem& problem, const Args& args);
int protocol_command(const problem::Problem& problem, const Args& args);
int node_command(const problem::Problem& problem, const Args& args);
int help_command(const problem::Problem& problem, const Args& topic);
int run_custom_subcommand(const problem::Problem& problem,
                          const problem::CustomSubcommand& subcommand, const Args& args);

// `dsys PROBLEM` without a subcommand, in demo.cpp.
int verbless_command(const problem::Problem& problem, const EngineSubcommands* live,
                     const Args& args);

// `dsys SUBCOMMAND`.
int list_problems_command(std::span<const PlannedProblem> problems, const Args& args);
int grade_folder_command(std::span<const PlannedProblem> problems, const Args& args);
int mixed_quiz_command(std::span<const PlannedProblem> problems, const Args& args);
int drawn_interview_command(std::span<const PlannedProblem> problems, const Args& args);
int plan_command(std::span<const PlannedProblem> problems, const Args& args);
int progress_command(std::span<const PlannedProblem> problems, const Args& args);
int general_help_command(std::span<const PlannedProblem> problems, Args topic);
int read_interview_command(const Args& args);
int completion_command(const Commands& commands, const Args& args);
int manual_command(const Commands& commands, const Args& args);
int doctor_command(const Args& args);
int history_command(const Args& args);

// Flushes the terminal, which throws UsageError if the output cannot be written, and returns
// `status`.
inline int finished(terminal::Terminal& terminal, int status) {
  terminal.finish();
  return status;
}

}  // namespace dsys::cli

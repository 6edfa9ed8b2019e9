// The parts of a run that several subcommands print: its trace, its verdicts, and the command that
// repeats it.
#pragma once

#include "common/formats/json.hpp"
#include "common/narration/output_form.hpp"
#include "common/problem/problem.hpp"
#include "common/properties/run.hpp"
#include "common/terminal/terminal.hpp"
#include "common/trace/trace.hpp"

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {

// The value of --script that stands for a script without steps.
constexpr std::string_view no_script = "none";

// The arguments that identify one run of a scenario.
struct RunSpec {
  std::string scenario;
  std::string implementation = "reference";  // as --impl takes it
  properties::RunOptions run;
};

// The command line that repeats the run, without `dsys`: "raft demo --scenario tour --seed 7".
std::string command_words(const problem::Problem& problem, const RunSpec& options);

// A command as it can be copied from the screen into a shell: where it is too long for a line it is
// broken before an option, with a backslash.
void print_command(std::string_view label, std::string_view command, terminal::Terminal& terminal);

trace::Detail detail_of(TraceForm form);

// Who an entry is of, in three columns and in its colour; "--" for the world.
std::string name_column(const trace::Entry& entry, const terminal::Terminal& terminal);

// The columns of a trace, with each name in its colour.
std::string with_node_colors(std::string columns, const terminal::Terminal& terminal);

// Every entry of that detail as one line of fixed columns.
void print_trace(std::span<const trace::Entry> entries, trace::Detail detail,
                 terminal::Terminal& terminal);

// The same, broken to the width.
void print_close_up(std::span<const trace::Entry> entries, terminal::Terminal& terminal);

// Each by its name.
void print_verdicts(const properties::RunResult& result, terminal::Terminal& terminal);
// `where` it broke: "at 745ms (event 108)", which it is without; of a search "at step 7".
void print_broken(const properties::Verdict& verdict, terminal::Terminal& terminal);
// Of a promise that something happens: the last events of the one for whom it did not, unless they
// have been shown.
void print_who_waits(std::span<const trace::Entry> entries, std::span<const trace::Entry> shown,
                     const properties::Verdict& verdict, std::string_view indent,
                     terminal::Terminal& terminal);
void print_broken(const properties::Verdict& verdict, const std::string& where,
                  terminal::Terminal& terminal);

// A program that could not go on: what it did, what it was given, its last words.
void print_failure(const properties::RunFailure& failure, terminal::Terminal& terminal);
void print_storm(terminal::Terminal& terminal);

// Parts of the --json output, as documented in apps/dsys/README.md.
Json verdict_json(const properties::Verdict& verdict);
Json failure_json(const std::optional<properties::RunFailure>& failure);
Json trace_json(std::span<const trace::Entry> entries);

}  // namespace dsys::narration

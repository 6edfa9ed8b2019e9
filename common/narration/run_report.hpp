// The pieces that several verbs print: the head of a run, its trace, its verdicts.
#pragma once

#include "apps/dsys/verbs.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {

// One line for the user on standard error, whatever it repeats; on a screen broken between words.
void complain(std::string_view line);

// Throws UsageError if two options that write name one file. A path may be empty.
struct NamedFile {
  std::string_view option;
  std::string_view path;
};
void check_files_differ(const std::vector<NamedFile>& written);

// "raft --scenario tour --seed 7 ...": the words that run the same again, without `dsys`.
std::string command_words(const Problem& problem, const DemoOptions& options);

// A command as it can be copied from the screen into a shell: where it is too long for a line it is
// broken before an option, with a backslash.
void print_command(std::string_view label, std::string_view command, Terminal& terminal);

// "1 node", "5 nodes".
std::string counted(std::uint64_t count, std::string_view thing);

trace::Detail detail_of(TraceForm form);

// Who an entry is of, in three columns and in its colour; "--" for the world.
std::string name_column(const trace::Entry& entry, const Terminal& terminal);

// The columns of a trace, with each name in its colour.
std::string with_node_colours(std::string columns, const Terminal& terminal);

// Every entry of that detail as one line of fixed columns.
void print_trace(std::span<const trace::Entry> entries, trace::Detail detail, Terminal& terminal);

// The same, broken to the width.
void print_close_up(std::span<const trace::Entry> entries, Terminal& terminal);

// Each by its name.
void print_verdicts(const check::RunResult& result, Terminal& terminal);
// `where` it broke: "at 745ms (event 108)", which it is without; of a search "at step 7".
void print_broken(const check::Verdict& verdict, Terminal& terminal);
// Of a promise that something happens: the last events of the one for whom it did not, unless they
// have been shown.
void print_who_waits(std::span<const trace::Entry> entries, std::span<const trace::Entry> shown,
                     const check::Verdict& verdict, std::string_view indent, Terminal& terminal);
void print_broken(const check::Verdict& verdict, const std::string& where, Terminal& terminal);

// A program that could not go on: what it did, what it was given, its last words.
void print_failure(const check::RunFailure& failure, Terminal& terminal);
void print_storm(Terminal& terminal);

// JSON texts, as documented in apps/dsys/README.md.
std::string verdict_json(const check::Verdict& verdict);
std::string failure_json(const std::optional<check::RunFailure>& failure);
std::string trace_json(std::span<const trace::Entry> entries);
std::string texts_json(const std::vector<std::string>& texts);
std::string json_array(const std::vector<std::string>& elements);

}  // namespace dsys::cli

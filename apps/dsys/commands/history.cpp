// `dsys history check` and `dsys history sort`.
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/usage.hpp"
#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/history/check_history.hpp"
#include "common/history/checker.hpp"
#include "common/os/memory_limit.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

namespace dsys::cli {
namespace {

constexpr const char* history_help = R"(Judges histories of concurrent operations, of any system.

Usage: dsys history check [FILE] --model NAME
       dsys history sort [FILE]

  check    whether the history could be that of a correct register, map, lock or
           queue, or of transactions with the isolation that was promised
  sort     prints its records in the order of their times

dsys history check --help describes the models and the lines of a history.
)";

constexpr const char* record_help = R"(
A history has two records for each operation, in the order of time: JSON or EDN,
one after the other or in a list, as Jepsen, Maelstrom, Knossos and Elle write
them. FILE may be their folder store/latest, and NAME Maelstrom's workload.
  {"process":1,"type":"invoke","f":"write","key":"x","value":3}
  {:process 1, :type :ok, :f :write, :value 3}

  process   who asks, a number or a name; one operation at a time. Without it
            each operation is a process of its own. Left out are "nemesis" and
            other names that have only info.
  type      invoke; then ok: it happened; fail: it certainly did not; info:
            nobody knows, so it may happen at any time from its invocation on,
            or never. So may what never completes. A time-out is info. Models
            that need not know when an operation began do without the invoke.
  f         the operation, one of the model's
  key       keys are independent objects; kv needs one. "value":[KEY,VALUE] says
            the same, and is recognised by a read that begins with [KEY,null].
  value     anything. Of a write, cas or enqueue in the invocation; of a read or
            dequeue in its ok. 1 and 1.0 are one value, also in EDN. A read that
            gives null found nothing; for Knossos it tells nothing.
  time      optional, or timestamp: a number in any unit, a date or a time of
            day; it may not run backwards
  final?    true: a read after all has come to rest
Other members are left alone. A record may take a sixteenth of --memory. Without
that option, a search gives up after 768 MiB of orders that it has tried.

A transaction ("f" is txn, read, write or none) has its reads null or nothing in
the invocation, and filled in in its ok:
  {"process":1,"type":"invoke","value":[["append","x",3],["r","y",null]]}
  {"process":1,"type":"ok","value":[["append","x",3],["r","y",[1,2]]]}
No two transactions may append or write the same value to a key. --level is
read-uncommitted, read-committed, snapshot-isolation,
strong-session-snapshot-isolation, strong-snapshot-isolation, serializable (here
the same as repeatable-read), strong-session-serializable or strict-serializable
(strong-serializable).

The value of kafka's send is [["send",KEY,MESSAGE]], and in its ok
[["send",KEY,[OFFSET,MESSAGE]]]; that of a poll is [["poll"]], and in its ok
[["poll",{KEY:[[OFFSET,MESSAGE],...]}]].

Exit status: 0 linearizable, or nothing is wrong, or nothing rules out the
level; 1 not; 2 not a history, or too much to decide.
)";

std::string check_footer() {
  std::string text = "\nModels:\n";
  for (const history::HistoryModel& one : history::history_models()) {
    text += fmt::format("  {:<15} {}\n", one.name, one.summary);
  }
  return text + record_help;
}

// With the options that both subcommands have.
void parse_with_file(OptionParser& parser, const std::string& command, const Args& args,
                     history::HistoryOptions& options) {
  std::string memory = std::to_string(default_memory_limit());
  parser.add_option("file", "FILE", options.file, "the history; none, or -: standard input");
  parser.add_option("--format", "NAME", options.format,
                    "json or edn; else as the first letters say");
  parser.add_option("--memory", "N", memory,
                    "MiB that it takes before it gives up; else 3072,\n"
                    "or 3/4 of a smaller machine or container");
  parser.parse(command, args);
  options.memory = parse_integer("--memory", memory, 1, 1'000'000);
  // A search that does not end soon hardly ever does, so only the user makes it longer.
  const bool is_named = parser.count("--memory") > 0;
  options.search_memory =
      is_named ? options.memory : std::min(options.memory, options.search_memory);
}

int history_check_command(const Args& args) {
  OptionParser parser(
      "Judges whether a history could be that of a correct object (whether it is\n"
      "linearizable), or of transactions with the isolation that was promised.");
  history::HistoryOptions options;
  parser.add_option("--model", "NAME", options.model, "what the object is (see below)").required();
  parser.add_option("--initial", "VALUE", options.initial,
                    "what a register holds at first, as JSON; the total\n"
                    "of a bank; the permits of a semaphore");
  parser.add_option("--level", "LEVEL", options.level,
                    "the isolation of transactions; else serializable");
  parser.add_flag("--independent", options.independent, "each value is [KEY,VALUE]");
  parser.add_flag("--ignore-nil-reads", options.ignore_nil_reads,
                  "a read that gives null fits any state");
  parser.add_flag("--ignore-times", options.ignore_times,
                  "the records are in order, whatever their times");
  parser.add_option("--html", "FILE", options.html, "also draws the history: a page for a browser");
  parser.add_option("--svg", "FILE", options.svg, "the same as a picture alone");
  parser.add_flag("--json", options.json, "one JSON document");
  parser.footer(check_footer());
  parse_with_file(parser, "dsys history check", args, options);
  terminal::Terminal terminal;
  return finished(terminal, history::check_history(options, terminal));
}

int history_sort_command(const Args& args) {
  OptionParser parser(
      "Prints the records of a history in the order of their \"time\", which must be that\n"
      "of one clock. Records of one time keep their order.");
  parser.footer("  cat client*.log | dsys history sort | dsys history check --model register");
  history::HistoryOptions options;
  parse_with_file(parser, "dsys history sort", args, options);
  terminal::Terminal terminal;
  return finished(terminal, history::sort_history(options, terminal));
}

}  // namespace

int history_command(const Args& args) {
  const bool asks = args.empty() || args[0] == "--help" || args[0] == "-h";
  if (asks) throw EarlyExit{history_help};
  const SubcommandName word(args[0]);
  const Args rest(args.begin() + 1, args.end());
  if (word == "check") return history_check_command(rest);
  if (word == "sort") return history_sort_command(rest);
  throw UsageError(fmt::format(
      "{}: history has no such verb; dsys history check [FILE] --model NAME, or sort [FILE]",
      in_quotes(word)));
}

}  // namespace dsys::cli

#include "common/history/check_history.hpp"

#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/history/input/pairing.hpp"
#include "common/history/report/ticker.hpp"
#include "common/os/memory_limit.hpp"

#include <fmt/format.h>

#include <memory>
#include <new>
#include <optional>
#include <string>

#include <unistd.h>

namespace dsys::history {
namespace {

std::optional<Syntax> syntax_named(const std::string& name) {
  if (name.empty()) return std::nullopt;
  if (name == "json") return Syntax::json;
  if (name == "edn") return Syntax::edn;
  throw UsageError(fmt::format("--format {}: must be json or edn", in_quotes(name)));
}

HistoryFile file_of(const HistoryOptions& options) {
  // The parts of a record take many times as much as its text.
  return {.path = options.file,
          .syntax = syntax_named(options.format),
          .record_max = (options.memory << 20U) / 16};
}

HistoryCounts read_all(Pairing pairing, const RecordReader& reader, Ticker& ticker) {
  while (pairing.take_next()) ticker.have_read(reader.record());
  ticker.have_read_all();
  HistoryCounts counts = pairing.counts();
  if (counts.operations > 0) return counts;
  throw UsageError(fmt::format(
      "{}: has no operation{}", reader.source(),
      reader.record() > 0
          ? " of a client, only what a nemesis did"
          : R"(; a line is one object such as {"process":1,"type":"invoke","f":"read"})"));
}

int judge_and_report(const HistoryOptions& options, Terminal& terminal) {
  Origins origins;
  const CheckerContext setting{model_named(options.model), options, origins};
  const std::unique_ptr<HistoryChecker> checker = setting.model.checker(setting);
  RecordReader reader(file_of(options), origins);
  std::optional<Terminal> html;  // a file that cannot be written is refused before the work
  std::optional<Terminal> svg;
  if (!options.html.empty()) html.emplace("--html", options.html);
  if (!options.svg.empty()) svg.emplace("--svg", options.svg);
  HistoryDrawing drawing(origins,
                         setting.model.has_transactions ? Drawn::transactions : Drawn::operations);
  Ticker ticker;
  const bool is_typed = options.file == "-" && isatty(STDIN_FILENO) != 0;
  if (!is_typed) ticker.start();
  const MemoryLimit limit(options.memory);  // after the ticker, whose stack is hardly used
  HistoryCounts counts = read_all(
      Pairing(setting, reader, *checker, html || svg ? &drawing : nullptr), reader, ticker);
  checker->decide(counts.notes);
  ticker.stop();
  const HistoryReport report = checker->report(counts, terminal);
  const auto write = [](Terminal& file, const std::string& text) {
    file.line(text);
    file.finish();
  };
  if (html) write(*html, drawing.html(report.marks));
  if (svg) write(*svg, drawing.svg(report.marks));
  return report.status;
}

[[noreturn]] void refuse_length(const HistoryOptions& options) {
  throw UsageError(fmt::format("the history is too long: {}, or a shorter history",
                               out_of_memory_message(options.memory)));
}

}  // namespace

int check_history(const HistoryOptions& options, Terminal& terminal) {
  try {
    return judge_and_report(options, terminal);
  } catch (const std::bad_alloc&) {
    refuse_length(options);
  }
}

int sort_history(const HistoryOptions& options, Terminal& terminal) {
  try {
    Origins origins;
    RecordReader reader(file_of(options), origins);
    const MemoryLimit limit(options.memory);
    for (const std::string& record : sorted_by_time(reader)) terminal.line(record);
    return exit_fine;
  } catch (const std::bad_alloc&) {
    refuse_length(options);
  }
}

}  // namespace dsys::history

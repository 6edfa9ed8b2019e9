#include "common/history/report/wording.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace dsys::history {

std::string short_text(const std::string& text) {
  std::size_t shown = 40;
  if (text.size() <= shown) return text;
  while (shown > 0 && continues_character(text[shown])) --shown;
  return text.substr(0, shown) + "...";
}

void refuse_initial(const CheckerContext& setting) {
  if (setting.options.initial.empty()) return;
  throw UsageError(
      fmt::format("--initial: model {} begins with nothing; only registers take a value, a bank "
                  "its total and a semaphore its permits",
                  setting.model.name));
}

std::string effort_text(const HistoryCounts& counts, std::string_view thing) {
  return fmt::format("{} by {} process{}", counted(counts.operations, thing), counts.processes,
                     counts.processes == 1 ? "" : "es");
}

std::string outcomes_text(const HistoryCounts& counts) {
  return fmt::format("{} ok, {} failed, {} of unknown outcome", counts.ok, counts.failed,
                     counts.unknown);
}

void print_notes(const HistoryCounts& counts, Terminal& terminal) {
  const std::size_t shown = std::min<std::size_t>(counts.notes.size(), 8);
  for (std::size_t i = 0; i < shown; ++i) terminal.paragraph(counts.notes[i]);
  if (shown == counts.notes.size()) return;
  terminal.line(counted(counts.notes.size() - shown, "more note") + "; --json has them all.");
}

void add_counts(Json& document, const char* things, const HistoryCounts& counts) {
  document[things] = counts.operations;
  document["ok"] = counts.ok;
  document["failed"] = counts.failed;
  document["unknown"] = counts.unknown;
  document["processes"] = counts.processes;
  document["notes"] = counts.notes;
}

void add_origin(Json& operation, const Origins& origins, std::uint64_t process,
                const RecordRange& records) {
  operation["process"] = process < no_process    ? Json(process)
                         : process == no_process ? Json()
                                                 : Json(origins.process_text(process));
  operation["invoked_line"] = origins.line_of(records.first);
  operation["completed_line"] = records.last == 0 ? Json() : Json(origins.line_of(records.last));
  operation["invoked_record"] = records.first;
  operation["completed_record"] = records.last == 0 ? Json() : Json(records.last);
}

std::string with_list(const Json& document, std::string_view name, std::size_t size,
                      const std::function<Json(std::size_t)>& element) {
  std::string text = document.dump_head(name);
  for (std::size_t i = 0; i < size; ++i) text.append(i == 0 ? "" : ",").append(element(i).dump());
  text += Json::object().dump_tail();
  return text;
}

}  // namespace dsys::history

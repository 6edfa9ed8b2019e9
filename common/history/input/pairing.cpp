#include "common/history/input/pairing.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace dsys::history {
namespace {

bool has_pair(const HistoryLine& line) {
  return line.value && is_pair(*line.value);
}

// [KEY,SET], which a set of nothing but pairs cannot be.
bool has_key_and_set(const HistoryLine& line) {
  if (!has_pair(line) || !(*line.value)[0].is_scalar()) return false;
  return (*line.value)[1].is_list() || (*line.value)[1].is_null();
}

void take_key_from_value(HistoryLine& line) {
  if (!has_pair(line)) line.refuse(R"("key" is missing, and "value" is not [KEY,VALUE] either)");
  line.key = (*line.value)[0];
  line.value = (*line.value)[1];
}

[[noreturn]] void refuse_operation(const HistoryLine& line, const HistoryModel& model) {
  const std::string known = fmt::format("{}", fmt::join(model.operations, ", "));
  line.refuse(line.f.empty()
                  ? fmt::format(R"("f" must be the name of an operation: one of {})", known)
                  : fmt::format("\"f\" {} is no operation of {}; it must be one of {}",
                                in_quotes(line.f), model.name, known));
}

}  // namespace

Pairing::Pairing(const CheckerContext& setting, RecordReader& reader, HistoryChecker& checker,
                 HistoryDrawing* drawing)
    : model_(setting.model),
      options_(setting.options),
      origins_(setting.origins),
      reader_(reader),
      checker_(checker),
      drawing_(drawing) {
  if (model_.needs_key || options_.independent) return;
  reader_.hold();
  pairs_ = look_at_pairs();
  reader_.rewind();
}

// --- Keys in values ---

// A pair that is written or added may be a value like any other; the first read tells.
Pairing::Pairs Pairing::look_at_pairs() {
  Pairs pairs = Pairs::values;
  for (HistoryLine line; read_history_line(reader_, line);) {
    if (is_bare_read(line)) continue;
    if (model_.reads_sets && line.type == LineType::ok && line.f == "read") {
      if (!has_key_and_set(line)) return Pairs::values;
      if (pairs == Pairs::perhaps_keys) return Pairs::keys;
    }
    const bool tells = line.type == LineType::invoke ||
                       (line.type == LineType::ok && !model_.needs_invocations && line.has_value());
    if (!tells) continue;
    if (line.key || !has_pair(line)) return Pairs::values;
    if (shows_key(line)) return Pairs::keys;
    if (!model_.has_free_values) return Pairs::values;
    if (line.f != "cas") pairs = Pairs::perhaps_keys;
  }
  return pairs;
}

// Of a set, with neither a key nor a value.
bool Pairing::is_bare_read(const HistoryLine& line) const {
  return model_.reads_sets && line.f == "read" && !line.key && !line.has_value();
}

bool Pairing::shows_key(const HistoryLine& line) const {
  const JsonView value = (*line.value)[1];
  if (!model_.has_free_values) {
    // Two steps of a transaction are a pair too, and so are two logs that are assigned.
    const bool is_number_meant = line.f == "add" || line.f == "read";
    return (*line.value)[0].is_scalar() && (is_number_meant || !value.is_scalar());
  }
  const bool gives_value = line.f == "write" || line.f == "cas" || line.f == "enqueue" ||
                           line.f == "add" || line.f == "broadcast";
  return line.type == LineType::invoke && !gives_value && value.is_null();
}

// --- Operations ---

// In the model's own words, which outlive the line.
std::optional<std::string_view> Pairing::operation_of(const HistoryLine& line) const {
  if (line.f.empty() && model_.has_transactions) return model_.operations.front();
  for (const std::string_view one : model_.operations) {
    if (one == line.f) return one;
  }
  return std::nullopt;
}

// A process with a name that tells of something which it has not invoked.
bool Pairing::is_nemesis(const HistoryLine& line) const {
  if (line.process <= no_process || line.type != LineType::info) return false;
  return !latest_.contains(line.process) && (model_.needs_invocations || !operation_of(line));
}

bool Pairing::take_next() {
  if (!read_history_line(reader_, line_)) return false;
  if (is_nemesis(line_)) {
    nemeses_.insert(line_.process);
    return true;
  }
  Asked& latest = latest_[line_.process];
  if (line_.time && !options_.ignore_times) times_.take(line_, latest.time);
  if (line_.type == LineType::invoke) {
    begin(line_, latest);
    return true;
  }
  if (!latest.is_open) begin_unseen(line_, latest);
  end(line_, latest);
  return true;
}

void Pairing::begin(HistoryLine& line, Asked& latest) {
  if (latest.is_open && line.process == no_process) {
    line.refuse(R"("process" is missing; where operations overlap it must tell who asks)");
  }
  if (latest.is_open) {
    line.refuse(
        fmt::format("process {} invokes again before its operation of {} has an ok, fail or info",
                    origins_.process_text(line.process), origins_.text(latest.record)));
  }
  const auto f = operation_of(line);
  if (!f) refuse_operation(line, model_);
  latest.has_key_in_value = pairs_ == Pairs::keys && !line.key;
  if (latest.has_key_in_value && !is_bare_read(line)) take_key_from_value(line);
  if (!line.key && has_pair(line) && model_.has_free_values && shows_key(line)) {
    line.refuse(
        "has a key in its value, [KEY,null], and an operation before it has none there; all must "
        "be [KEY,VALUE], or none");
  }
  checker_.begin(line);
  if (drawing_ != nullptr) drawing_->begin(line);
  latest.is_open = true;
  latest.is_final = line.is_final;
  latest.operation = counts_.operations++;
  latest.record = line.record;
  latest.f = *f;
  latest.key.clear();
  if (line.key) latest.key += line.key->text(key_room_);
  if (line.process == no_process) ++without_process_;
}

void Pairing::begin_unseen(HistoryLine line, Asked& latest) {
  if (model_.needs_invocations) {
    line.refuse(
        fmt::format("process {} completes what it has not invoked; an invoke must stand before, "
                    "since model {} must know when it began",
                    origins_.process_text(line.process), model_.name));
  }
  ++without_invocation_;
  begin(line, latest);
}

void Pairing::end(HistoryLine& line, Asked& latest) {
  // What did not succeed may have its error for a value.
  if (latest.has_key_in_value && (has_pair(line) || (line.type == LineType::ok && line.value))) {
    take_key_from_value(line);
    if (latest.key.empty()) latest.key = line.key->text();
  }
  const bool is_same_f = line.f.empty() || line.f == latest.f;
  const bool is_same_key = !line.key || line.key->text(key_room_) == latest.key;
  if (!is_same_f || !is_same_key) {
    line.refuse(fmt::format("\"{}\" must be that of the invocation in {}", is_same_f ? "key" : "f",
                            origins_.text(latest.record)));
  }
  line.f = latest.f;
  line.is_final = line.is_final || latest.is_final;
  const bool tells_nothing = options_.ignore_nil_reads && line.type == LineType::ok &&
                             !line.has_value() && (line.f == "read" || line.f == "get");
  if (tells_nothing) line.type = LineType::info;
  if (line.type == LineType::ok) ++counts_.ok;
  if (line.type == LineType::fail) ++counts_.failed;
  checker_.end(latest.operation, line);
  if (drawing_ != nullptr) drawing_->end(latest.operation, line);
  latest.is_open = false;
}

// --- What was read ---

HistoryCounts Pairing::counts() const {
  HistoryCounts counts = counts_;
  counts.processes = latest_.size() - latest_.count(no_process) + without_process_;
  counts.unknown = counts.operations - counts.ok - counts.failed;
  add_notes(counts);
  return counts;
}

void Pairing::add_notes(HistoryCounts& counts) const {
  const auto note = [&](std::string sentence) { counts.notes.push_back(std::move(sentence)); };
  if (pairs_ == Pairs::keys && !model_.needs_key) {
    note("Values are read as [KEY,VALUE], and each key is judged by itself.");
  }
  if (pairs_ == Pairs::perhaps_keys) {
    note(
        "All values are pairs, and are judged as they are; if they are [KEY,VALUE], give "
        "--independent.");
  }
  if (without_process_ > 0) {
    note(fmt::format(R"(Without a "process": {}, each taken for a process of its own.)",
                     counted(without_process_, "operation")));
  }
  if (without_invocation_ > 0) {
    note(fmt::format("Without an invoke: {}, which may have begun at any time before.",
                     counted(without_invocation_, "operation")));
  }
  for (const std::uint64_t one : nemeses_) {
    note(fmt::format("Process {} has info without an invoke, as a nemesis does: that is left out.",
                     origins_.process_text(one)));
  }
  if (times_.first_overtaken() != 0) {
    note(
        fmt::format("\"time\" steps back in {}, as it does where threads share a recorder. The "
                    "records have an \"index\", and are judged in their order; `dsys history sort` "
                    "puts them in the order of time.",
                    origins_.text(times_.first_overtaken())));
  }
  if (times_.first_unreadable() != 0) {
    note(fmt::format(
        "The time of {} is not understood, so that its order is not checked; a time is {}.",
        origins_.text(times_.first_unreadable()), forms_of_time));
  }
  if (reader_.is_in_list()) note("The list of the records is never closed: is the file cut off?");
}

}  // namespace dsys::history

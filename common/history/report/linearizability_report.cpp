// The verdict on a history of objects, for a reader and as JSON.
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/history/linearizability/missing_value.hpp"
#include "common/history/linearizability/objects.hpp"
#include "common/history/report/wording.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::history {
namespace {

// What JSON has no value for, such as a keyword of EDN, is a string.
Json json_value(const std::string& text) {
  return Json::try_parse(text).value_or(text);
}

// At the moment `end`, which the reader of the report stands at.
std::string outcome_text(const Recorded& one, Timestamp end) {
  if (!one.operation.answer) return "outcome unknown";
  return one.operation.completed > end ? "still running" : "";
}

bool gives(const Recorded& one, Value value) {
  const Action action = one.operation.call.action;
  const bool is_giver =
      action == Action::write || action == Action::compare_and_set || action == Action::enqueue;
  return is_giver && one.operation.call.value == value;
}

Witness witness_of(const Recorded& one, Value needed) {
  const ObjectOperation& operation = one.operation;
  const Relevance other =
      operation.call.action == Action::read ? Relevance::none : Relevance::differs;
  return {gives(one, needed) ? Relevance::gives : other, operation.invoked,
          operation.answer ? std::optional(operation.completed) : std::nullopt};
}

// Tells what was found.
class Teller {
 public:
  explicit Teller(const ObjectHistory& history) : history_(history), origins_(*history.origins) {}

  void print_violation(const KeyVerdict& verdict, Terminal& terminal) const;
  void print_good(const HistoryCounts& counts, std::span<const KeyVerdict> verdicts,
                  Terminal& terminal) const;
  Json json_of(const KeyVerdict& verdict) const;

  // " (model kv): key x"
  std::string about(const KeyVerdict& verdict) const;
  HistoryMarks marks_of(std::span<const KeyVerdict> verdicts) const;

 private:
  using Many = std::vector<const Recorded*>;

  std::string where(const Recorded& one) const { return origins_.text(records_of(one.operation)); }
  std::string when(Timestamp timestamp) const {
    return origins_.text(static_cast<std::uint64_t>(timestamp));
  }
  std::string who(const Recorded& one) const { return origins_.process_text(one.process); }
  std::string whole_text(Value value) const {
    return value == forgotten_value
               ? fmt::format("what was there before {}", origins_.text(history_.forgotten_before))
               : history_.names.text(value);
  }
  std::string text(Value value) const { return short_text(whole_text(value)); }
  const Recorded& at(const KeyVerdict& verdict, std::size_t place) const {
    return history_.operations[verdict.operations[place]];
  }

  std::string object_text() const;
  std::string call_text(const Recorded& one) const;
  std::string holders_text(const std::vector<Value>& holders) const;
  std::string state_text(const std::vector<Value>& state) const;
  void print_row(const Recorded& one, Timestamp end, Terminal& terminal) const;

  const Recorded* failed_giver(const KeyVerdict& verdict, Value value) const;
  Many before(const KeyVerdict& verdict, const Recorded& unplaced) const;
  Many beside(const KeyVerdict& verdict, const Recorded& unplaced) const;
  std::string reason_text(const KeyVerdict& verdict) const;
  std::vector<std::uint64_t> order_records(const KeyVerdict& verdict) const;
  std::string register_reason(const KeyVerdict& verdict, const Recorded& unplaced) const;
  std::string permit_reason(const KeyVerdict& verdict, const Recorded& unplaced) const;
  std::string queue_reason(const KeyVerdict& verdict, const Recorded& unplaced) const;

  Json json_of(const Recorded& one) const;

  const ObjectHistory& history_;
  const Origins& origins_;
};

// --- One operation in words ---

std::string Teller::about(const KeyVerdict& verdict) const {
  return fmt::format(
      " (model {}){}", history_.model,
      verdict.key == 0 ? "" : ": key " + short_text(history_.names.text(verdict.key)));
}

std::string Teller::object_text() const {
  if (history_.object == ObjectModel::permits) return std::string(history_.model);
  if (history_.object == ObjectModel::queue) return "queue";
  return history_.model == "kv" ? "key" : "register";
}

std::string Teller::call_text(const Recorded& one) const {
  const ObjectCall& call = one.operation.call;
  const std::string value = text(call.value);
  const std::string answer = one.operation.answer ? " -> " + text(*one.operation.answer) : "";
  switch (call.action) {
    case Action::read:
      return "read" + answer;
    case Action::write:
      return one.is_delete ? "delete" : "write " + value;
    case Action::compare_and_set:
      return fmt::format("cas {} to {}", text(call.expected), value);
    case Action::append:
      return "append " + value;
    case Action::acquire:
      return "acquire";
    case Action::release:
      return "release";
    case Action::enqueue:
      return "enqueue " + value;
    case Action::dequeue:
      return "dequeue" + answer;
  }
  return "?";
}

std::string Teller::holders_text(const std::vector<Value>& holders) const {
  if (holders.empty()) return fmt::format("the {} is free", object_text());
  if (history_.model == "mutex") return "the mutex is held";
  if (history_.model == "lock") {
    return fmt::format("process {} holds the lock", history_.names.text(holders[0]));
  }
  std::string all;
  for (const Value one : holders) all += (all.empty() ? "" : ", ") + history_.names.text(one);
  return fmt::format("{} of its {} permits are held, by process {}", holders.size(),
                     history_.permits, all);
}

std::string Teller::state_text(const std::vector<Value>& state) const {
  constexpr std::size_t shown_max = 8;
  if (history_.object == ObjectModel::permits) return holders_text(state);
  if (history_.object == ObjectModel::single_register) {
    const bool is_absent = history_.model == "kv" && (state.empty() || state[0] == null_value);
    if (is_absent) return "the key is absent";
    std::string held = whole_text(state[0]);
    for (std::size_t i = 1; i < state.size(); ++i) {  // the pieces of a text
      held.pop_back();
      held += history_.names.text(state[i]).substr(1);
    }
    return fmt::format("the {} holds {}", object_text(), short_text(held));
  }
  if (state.empty()) return "the queue is empty";
  std::string values;
  for (std::size_t i = 0; i < std::min(state.size(), shown_max); ++i) {
    values += fmt::format("{}{}", i == 0 ? "" : ", ", text(state[i]));
  }
  if (state.size() > shown_max) values += fmt::format(" and {} more", state.size() - shown_max);
  return "the queue holds, from its head, " + values;
}

// --- Why it cannot be placed ---

// What gave a value, and was reported as failed.
const Recorded* Teller::failed_giver(const KeyVerdict& verdict, Value value) const {
  const auto found = std::find_if(
      history_.operations.begin(), history_.operations.end(), [&](const Recorded& one) {
        return one.has_failed && one.key == verdict.key && gives(one, value);
      });
  return found == history_.operations.end() ? nullptr : &*found;
}

// What was invoked before the operation completed.
Teller::Many Teller::before(const KeyVerdict& verdict, const Recorded& unplaced) const {
  Many found;
  for (const std::size_t place : verdict.operations) {
    const Recorded& one = history_.operations[place];
    if (&one != &unplaced && one.operation.invoked < unplaced.operation.completed) {
      found.push_back(&one);
    }
  }
  return found;
}

// What ran at the same time, or may have.
Teller::Many Teller::beside(const KeyVerdict& verdict, const Recorded& unplaced) const {
  Many found = before(verdict, unplaced);
  std::erase_if(found, [&](const Recorded* one) {
    return one->operation.answer && one->operation.completed < unplaced.operation.invoked;
  });
  return found;
}

std::string Teller::register_reason(const KeyVerdict& verdict, const Recorded& unplaced) const {
  const ObjectOperation& operation = unplaced.operation;
  const bool is_read = operation.call.action == Action::read;
  const Value needed = is_read ? *operation.answer : operation.call.expected;
  const std::string value = text(needed);
  const bool is_absent = history_.model == "kv" && needed == null_value;
  const std::string need = is_absent
                               ? "It needs the key to be absent"
                               : fmt::format("It needs the {} to hold {}", object_text(), value);
  const Many all = before(verdict, unplaced);
  const bool grows = std::any_of(all.begin(), all.end(), [](const Recorded* one) {
    return one->operation.call.action == Action::append;
  });
  if (grows) return fmt::format("{}, but {}.", need, state_text(verdict.found.state));
  std::vector<Witness> witnesses;
  for (const Recorded* const one : all) witnesses.push_back(witness_of(*one, needed));
  const MissingValue missing =
      why_missing(witnesses, needed == history_.at_first_of(verdict.key), operation.invoked);
  if (!missing.was_given) {
    if (const Recorded* const failed = failed_giver(verdict, needed)) {
      return fmt::format("{}. The {} of {} {}", need, call_text(*failed), where(*failed),
                         failed_yet_seen);
    }
    if (history_.forgotten_before > 0) {
      return fmt::format(
          "{}, but nothing from {} on wrote {}, and what was there before that had been "
          "replaced.",
          need, origins_.text(history_.forgotten_before), value);
    }
    return fmt::format("{}, but nothing that began before {} wrote {}.", need,
                       when(operation.completed), value);
  }
  if (missing.replaced_by) {
    const Recorded* const one = all[*missing.replaced_by];
    return fmt::format(
        "{}, but the {} of {} replaced it: it began after all that gave {} "
        "and was over before {}.",
        need, call_text(*one), where(*one), value, when(operation.invoked));
  }
  return fmt::format(
      "{}, but an order in which it does at that time makes an earlier answer wrong.", need);
}

std::string Teller::permit_reason(const KeyVerdict& verdict, const Recorded& unplaced) const {
  const std::vector<Value>& state = verdict.found.state;
  if (history_.model == "mutex") {
    return state.empty() ? "It needs the mutex to be held, but it is free."
                         : "It needs the mutex to be free, but it is held.";
  }
  if (unplaced.operation.call.action == Action::acquire) {
    const std::string_view free =
        history_.model == "lock" ? "the lock to be free" : "a free permit";
    return fmt::format("It needs {}, but {}.", free, state_text(state));
  }
  return fmt::format("It needs process {} to hold {}, but {}.", who(unplaced),
                     history_.model == "lock" ? "the lock" : "a permit", state_text(state));
}

std::string Teller::queue_reason(const KeyVerdict& verdict, const Recorded& unplaced) const {
  const std::vector<Value>& state = verdict.found.state;
  if (unplaced.operation.call.action != Action::dequeue) return "No order has a place for it.";
  const Value answer = *unplaced.operation.answer;
  if (answer == null_value) {
    return fmt::format("It needs the queue to be empty, but {}.", state_text(state));
  }
  std::size_t enqueued = 0;
  const Recorded* other = nullptr;
  std::size_t dequeued = 0;
  for (const Recorded* const one : before(verdict, unplaced)) {
    if (gives(*one, answer)) ++enqueued;
    const bool took_it = one->operation.call.action == Action::dequeue &&
                         one->operation.answer == answer &&
                         one->operation.completed < unplaced.operation.completed;
    if (!took_it) continue;
    ++dequeued;
    other = one;
  }
  const std::string value = text(answer);
  const std::string need = fmt::format("It needs {} at the head of the queue", value);
  if (enqueued == 0) {
    if (const Recorded* const failed = failed_giver(verdict, answer)) {
      return fmt::format("{}. The {} of {} {}", need, call_text(*failed), where(*failed),
                         failed_yet_seen);
    }
    return fmt::format("{}, but nothing that began before {} enqueued {}.", need,
                       when(unplaced.operation.completed), value);
  }
  if (dequeued >= enqueued) {
    return fmt::format("{}, but process {} took it in {}.", need, who(*other), where(*other));
  }
  return fmt::format("{}, but {}.", need, state_text(state));
}

std::string Teller::reason_text(const KeyVerdict& verdict) const {
  if (!verdict.found.unplaced) {
    return "No order explains its answers. To find where it breaks would take too much memory; a "
           "shorter history would tell.";
  }
  const Recorded& unplaced = at(verdict, *verdict.found.unplaced);
  if (history_.object == ObjectModel::permits) return permit_reason(verdict, unplaced);
  if (history_.object == ObjectModel::queue) return queue_reason(verdict, unplaced);
  return register_reason(verdict, unplaced);
}

// --- The report ---

void Teller::print_row(const Recorded& one, Timestamp end, Terminal& terminal) const {
  const std::string process = fmt::format("process {:<3}", who(one));
  const std::string outcome = outcome_text(one, end);
  const std::string row =
      fmt::format("  {:<19} {}  ", where(one), terminal.styled(Style::node, process));
  if (outcome.empty()) return terminal.line(row + call_text(one));
  terminal.line(row + fmt::format("{:<18}  ", call_text(one)) +
                terminal.styled(Style::faint, outcome));
}

void Teller::print_violation(const KeyVerdict& verdict, Terminal& terminal) const {
  constexpr std::size_t shown_max = 8;
  const ObjectVerdict& found = verdict.found;
  terminal.line();
  if (!found.unplaced) {
    terminal.paragraph(reason_text(verdict));
    return;
  }
  const Recorded& unplaced = at(verdict, *found.unplaced);
  const Timestamp end = unplaced.operation.completed;
  const std::size_t shown = std::min(found.order.size(), shown_max);
  const std::string order =
      shown == 0
          ? "Nothing need have happened before."
          : fmt::format(
                "An order of its {} that explains all answers{}:",
                counted(found.order.size(), "operation"),
                shown < found.order.size() ? fmt::format(", the last {} of them", shown) : "");
  terminal.paragraph(
      fmt::format("The longest linearizable prefix ends before {}. {}", when(end), order));
  for (std::size_t i = found.order.size() - shown; i < found.order.size(); ++i) {
    print_row(at(verdict, found.order[i]), end, terminal);
  }
  terminal.paragraph(fmt::format("Then {}.", state_text(found.state)));
  terminal.line();
  terminal.line(terminal.styled(Style::bad, "Cannot be placed:"));
  print_row(unplaced, end, terminal);
  terminal.paragraph(reason_text(verdict));
  const Many concurrent = beside(verdict, unplaced);
  if (concurrent.empty()) return;
  terminal.line();
  terminal.line("At the same time:");
  const std::size_t first = concurrent.size() - std::min(concurrent.size(), shown_max);
  if (first > 0) {
    terminal.line(fmt::format("  ({} more began before these)", first));
  }
  for (std::size_t i = first; i < concurrent.size(); ++i) print_row(*concurrent[i], end, terminal);
}

void Teller::print_good(const HistoryCounts& counts, std::span<const KeyVerdict> verdicts,
                        Terminal& terminal) const {
  std::size_t configurations = 0;
  for (const KeyVerdict& one : verdicts) configurations += one.found.configurations;
  terminal.line(terminal.styled(Style::good, "Linearizable") +
                fmt::format(": {} on {}, model {}.", effort_text(counts, "operation"),
                            counted(verdicts.size(), "object"), history_.model));
  terminal.line(fmt::format(
      "{}; {}.", outcomes_text(counts),
      history_.forgotten_before > 0
          ? "judged while it came in"
          : fmt::format("{} seen in the search", counted(configurations, "configuration"))));
  print_notes(counts, terminal);
}

// --- JSON ---

Json Teller::json_of(const Recorded& one) const {
  Json json = {{"operation", call_text(one)}, {"outcome", one.operation.answer ? "ok" : "unknown"}};
  add_origin(json, origins_, one.process, records_of(one.operation));
  return json;
}

Json Teller::json_of(const KeyVerdict& verdict) const {
  const ObjectVerdict& found = verdict.found;
  const bool is_undecided = found.outcome == Outcome::undecided;
  Json json = {{"key", json_value(history_.names.text(verdict.key))},
               {"operations", verdict.operations.size()},
               {"configurations", found.configurations}};
  json["linearizable"] = is_undecided ? Json() : Json(found.outcome == Outcome::linearizable);
  if (!found.unplaced) return json;
  const Recorded& unplaced = at(verdict, *found.unplaced);
  json["unplaced"] = json_of(unplaced);
  json["reason"] = reason_text(verdict);
  json["prefix"]["state"] = Json::array();
  for (const Value one : found.state) {
    json["prefix"]["state"].push_back(json_value(whole_text(one)));
  }
  std::vector<std::uint64_t> order = order_records(verdict);
  json["prefix"]["order_records"] = order;
  for (std::uint64_t& one : order) one = origins_.line_of(one);
  json["prefix"]["order"] = order;
  json["concurrent"] = Json::array();
  for (const Recorded* const one : beside(verdict, unplaced)) {
    json["concurrent"].push_back(json_of(*one));
  }
  return json;
}

bool is_bad(const KeyVerdict& verdict) {
  return verdict.found.outcome == Outcome::not_linearizable;
}

// --- For the drawing ---

// Where the operations are invoked, in the order found.
std::vector<std::uint64_t> Teller::order_records(const KeyVerdict& verdict) const {
  std::vector<std::uint64_t> records;
  records.reserve(verdict.found.order.size());
  for (const std::size_t place : verdict.found.order) {
    records.push_back(static_cast<std::uint64_t>(at(verdict, place).operation.invoked));
  }
  return records;
}

HistoryMarks Teller::marks_of(std::span<const KeyVerdict> verdicts) const {
  HistoryMarks marks;
  const auto bad = std::find_if(verdicts.begin(), verdicts.end(), is_bad);
  if (bad == verdicts.end()) {
    marks.headline = fmt::format("Linearizable (model {})", history_.model);
    for (const KeyVerdict& one : verdicts) marks.orders.push_back(order_records(one));
    return marks;
  }
  marks.headline = fmt::format("NOT linearizable{}", about(*bad));
  marks.reasons.push_back(reason_text(*bad));
  marks.orders.push_back(order_records(*bad));
  if (bad->found.unplaced) {
    marks.wrong.push_back(
        static_cast<std::uint64_t>(at(*bad, *bad->found.unplaced).operation.invoked));
  }
  return marks;
}

}  // namespace

void print_object_verdicts(const ObjectHistory& history, std::span<const KeyVerdict> verdicts,
                           const HistoryCounts& counts, Terminal& terminal) {
  const Teller teller(history);
  const auto bad = std::find_if(verdicts.begin(), verdicts.end(), is_bad);
  if (bad == verdicts.end()) return teller.print_good(counts, verdicts, terminal);
  terminal.line(terminal.styled(Style::bad, "NOT linearizable") + teller.about(*bad));
  print_notes(counts, terminal);
  teller.print_violation(*bad, terminal);
  const auto bad_keys = std::count_if(verdicts.begin(), verdicts.end(), is_bad);
  if (bad_keys == 1) return;
  terminal.line();
  terminal.paragraph(
      fmt::format("{} of {} keys are not linearizable; this is the first that appears. --json has "
                  "them all.",
                  bad_keys, verdicts.size()));
}

void print_object_verdicts_json(const ObjectHistory& history, std::span<const KeyVerdict> verdicts,
                                const HistoryCounts& counts, Terminal& terminal) {
  const Teller teller(history);
  Json document = {{"model", history.model},
                   {"linearizable", std::none_of(verdicts.begin(), verdicts.end(), is_bad)}};
  add_counts(document, "operations", counts);
  terminal.line(with_list(document, "keys", verdicts.size(),
                          [&](std::size_t i) { return teller.json_of(verdicts[i]); }));
}

HistoryMarks marks_of(const ObjectHistory& history, std::span<const KeyVerdict> verdicts) {
  return Teller(history).marks_of(verdicts);
}

}  // namespace dsys::history

// Histories of one object, or of one for each key: register, map, lock, mutex, semaphore, queue.
// Reads their operations and has them judged by judge_object.
#include "common/history/linearizability/objects.hpp"

#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/numbers.hpp"
#include "common/history/linearizability/settled.hpp"
#include "common/history/report/wording.hpp"
#include "common/os/memory_limit.hpp"

#include <fmt/format.h>
#include <boost/unordered/unordered_flat_map.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <new>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::history {
namespace {

struct Word {
  std::string_view f;
  Action action = Action::read;
};

constexpr std::array<Word, 13> operation_words{{{"read", Action::read},
                                                {"write", Action::write},
                                                {"cas", Action::compare_and_set},
                                                {"get", Action::read},
                                                {"put", Action::write},
                                                {"delete", Action::write},
                                                {"append", Action::append},
                                                {"enqueue", Action::enqueue},
                                                {"dequeue", Action::dequeue},
                                                {"acquire", Action::acquire},
                                                {"lock", Action::acquire},
                                                {"release", Action::release},
                                                {"unlock", Action::release}}};

const Word& operation_word(std::string_view f) {
  const auto* const found = std::find_if(operation_words.begin(), operation_words.end(),
                                         [&](const Word& one) { return one.f == f; });
  DSYS_ASSERT(found != operation_words.end());
  return *found;
}

ObjectModel object_of(std::string_view model) {
  if (model == "queue") return ObjectModel::queue;
  const bool is_held = model == "lock" || model == "mutex" || model == "semaphore";
  return is_held ? ObjectModel::permits : ObjectModel::single_register;
}

bool is_write(const Recorded& one) {
  return one.operation.call.action == Action::write && !one.is_delete;
}

class ObjectChecker final : public HistoryChecker {
 public:
  explicit ObjectChecker(const CheckerContext& setting) : options_(setting.options) {
    history_.origins = &setting.origins;
    history_.model = setting.model.name;
    history_.object = object_of(setting.model.name);
    if (setting.model.name == "semaphore") {
      if (options_.initial.empty()) {
        throw UsageError("--initial is missing: how many permits the semaphore has, such as 2");
      }
      history_.permits =
          static_cast<std::uint32_t>(parse_integer("--initial", options_.initial, 1, 1'000'000));
    } else if (history_.object != ObjectModel::single_register) {
      refuse_initial(setting);
    } else if (!options_.initial.empty()) {
      history_.at_first = initial_value(options_.initial);
    }
  }

  void begin(const HistoryLine& line) override {
    const Word& word = operation_word(line.f);
    const std::size_t number = begun_++;
    if (is_judged_) return;
    const bool may_forget = history_.object == ObjectModel::single_register;
    if (may_forget && history_.operations.size() >= forget_at_) forget(line);
    open_[number] = history_.operations.size();
    history_.operations.push_back(
        {.operation = {.call = call_of(line, word), .invoked = moment_of(line)},
         .process = line.process,
         .key = key_of(line),
         .is_delete = word.f == "delete"});
  }

  void end(std::size_t operation, const HistoryLine& line) override {
    const auto open = open_.find(operation);
    if (open == open_.end()) return;
    Recorded& one = history_.operations[open->second];
    open_.erase(open);
    one.operation.completed = moment_of(line);
    one.has_failed = line.type == LineType::fail;
    if (line.type != LineType::ok) return;
    const Action action = one.operation.call.action;
    const bool has_answer = action == Action::read || action == Action::dequeue;
    one.operation.answer = has_answer ? value_of(line, line.value, "what it gave") : Value{};
    if (is_write(one) && line.has_value() && first_differing_ == 0) take_written(one, line);
  }

  void decide(std::vector<std::string>& notes) override;
  HistoryReport report(const HistoryCounts& counts, Terminal& terminal) const override;

 private:
  // --- Reading ---

  static Timestamp moment_of(const HistoryLine& line) {
    return static_cast<Timestamp>(line.record);
  }

  // The ok of a write tells the value that its invocation left open, unless the history shows that
  // its oks carry something else, such as an acknowledgement.
  void take_written(Recorded& write, const HistoryLine& ok) {
    Value& value = write.operation.call.value;
    if (ok.value->source() == history_.names.text(value)) return;
    const Value told{history_.names.number_of(*ok.value)};
    if (value == null_value) {
      value = told;
      write.has_value_of_ok = true;
      if (first_filled_ == 0) first_filled_ = ok.record;
    } else if (value != told) {
      first_differing_ = ok.record;
      for (Recorded& one : history_.operations) {
        if (one.has_value_of_ok) one.operation.call.value = null_value;
      }
    }
  }

  // A long history of a register is judged while it comes in.
  void forget(const HistoryLine& line) {
    Timestamp open_since = moment_of(line);
    for (const auto& [number, place] : open_) {
      const Recorded& one = history_.operations[place];
      if (is_write(one) && one.operation.call.value == null_value) {
        forget_at_ *= 2;  // somebody may have read already what only its ok will tell
        return;
      }
      open_since = std::min(open_since, one.operation.invoked);
    }
    const std::optional<Places> places = forget_settled(history_, open_since);
    is_judged_ = !places;
    if (is_judged_) return;
    for (auto& [number, place] : open_) place = (*places)[place];
    forget_at_ = std::max(window, 2 * history_.operations.size());
  }

  std::uint32_t key_of(const HistoryLine& line) {
    return line.key ? history_.names.number_of(*line.key) : 0;
  }

  Value value_of(const HistoryLine& line, const std::optional<JsonView>& value,
                 std::string_view what) {
    if (!value) line.refuse(fmt::format(R"("value" must be {}; null if that is nothing)", what));
    return Value{history_.names.number_of(*value)};
  }

  ObjectCall call_of(const HistoryLine& line, const Word& word) {
    ObjectCall call{.action = word.action};
    const bool has_value = line.has_value();
    switch (word.action) {
      case Action::read:
      case Action::dequeue:
        break;  // what they give counts where they end
      case Action::write:
        if (word.f != "delete") call.value = value_of(line, line.value, "what to write");
        break;
      case Action::compare_and_set: {
        const bool is_pair = has_value && line.value->is_list() && line.value->size() == 2;
        if (!is_pair) line.refuse(R"("value" of a cas must be [OLD,NEW], such as [1,2])");
        call.expected = Value{history_.names.number_of((*line.value)[0])};
        call.value = Value{history_.names.number_of((*line.value)[1])};
        break;
      }
      case Action::append:
        if (!has_value || line.value->kind() != JsonKind::text) {
          line.refuse(R"("value" of an append must be a text)");
        }
        call.value = Value{history_.names.number_of(*line.value)};
        break;
      case Action::enqueue:
        if (!has_value) line.refuse(null_enqueued);
        call.value = value_of(line, line.value, "what to enqueue");
        break;
      case Action::acquire:
      case Action::release:
        call.value = holder_of(line);
        break;
    }
    return call;
  }

  // To a mutex all processes are one.
  Value holder_of(const HistoryLine& line) {
    if (history_.model == "mutex") return null_value;
    if (line.process == no_process) {
      line.refuse(R"("process" is missing, which is the holder; --model mutex knows none)");
    }
    return Value{history_.names.number_of(history_.origins->process_text(line.process))};
  }

  Value initial_value(const std::string& text) {
    JsonReader reader(Syntax::json);
    const bool is_value =
        reader.read(text, true) == JsonReader::Found::whole && reader.length() == text.size();
    if (is_value) return Value{history_.names.number_of(reader.view())};
    throw UsageError(fmt::format("--initial {}: must be a JSON value such as 0, null or '\"text\"'",
                                 in_quotes(text)));
  }

  // --- Judging ---

  // Where one key takes too much, another may still show that the history is wrong.
  ObjectVerdict judge_within_memory(ObjectModel object, std::span<const ObjectOperation> operations,
                                    const ObjectStart& start) const {
    try {
      return judge_object(object, operations, start, {.memory = options_.search_memory << 20U});
    } catch (const std::bad_alloc&) {
      return {.outcome = Outcome::undecided};
    }
  }

  const KeyVerdict* first_with(Outcome outcome) const {
    const auto found = std::find_if(verdicts_.begin(), verdicts_.end(), [&](const KeyVerdict& one) {
      return one.found.outcome == outcome;
    });
    return found == verdicts_.end() ? nullptr : &*found;
  }

  std::vector<KeyVerdict> judge_keys() const {
    const std::vector<std::string_view> texts = history_.names.texts();
    ObjectStart start{.permits = history_.permits, .texts = texts};
    std::vector<KeyVerdict> verdicts;
    for (const auto& [key, places] : places_of_keys(history_)) {
      const std::vector<ObjectOperation> operations = operations_at(history_, places);
      const bool grows = std::any_of(operations.begin(), operations.end(), [](const auto& one) {
        return one.call.action == Action::append;
      });
      start.value = history_.at_first_of(key);
      ObjectVerdict found;
      // What is left of a long history has no order to show, unless something is wrong.
      const auto settlement =
          history_.forgotten_before == 0 ? std::nullopt : settle(operations, start.value, 0);
      if (!settlement || !settlement->is_linearizable) {
        found = judge_within_memory(grows ? ObjectModel::text : history_.object, operations, start);
      }
      verdicts.push_back({.key = key, .operations = places, .found = std::move(found)});
    }
    std::sort(verdicts.begin(), verdicts.end(),
              [&](const KeyVerdict& left, const KeyVerdict& right) {
                return left.operations.front() < right.operations.front();
              });
    return verdicts;
  }

  void add_write_note(std::vector<std::string>& notes) const;
  void add_initial_note(const KeyVerdict& bad, std::vector<std::string>& notes) const;

  static constexpr std::size_t window = 250'000;

  const HistoryOptions& options_;
  std::size_t begun_ = 0;
  boost::unordered_flat_map<std::size_t, std::size_t>
      open_;  // the place of an operation, by its number
  std::size_t forget_at_ = window;
  bool is_judged_ = false;  // no order explains it: what comes now does not matter
  // Oks of writes, by their records; 0: there is none.
  std::uint64_t first_filled_ = 0;
  std::uint64_t first_differing_ = 0;
  ObjectHistory history_;
  std::vector<KeyVerdict> verdicts_;
};

void ObjectChecker::add_write_note(std::vector<std::string>& notes) const {
  if (first_differing_ != 0) {
    notes.push_back(
        fmt::format("The ok of {} has another value than its invoke. All writes are judged by what "
                    "was invoked; Knossos takes the value of the ok.",
                    history_.origins->text(first_differing_)));
  } else if (first_filled_ != 0) {
    notes.push_back(
        fmt::format("A write that is invoked with nil has the value of its ok, first in {}.",
                    history_.origins->text(first_filled_)));
  }
}

// Many stores give an empty value for what was never written.
void ObjectChecker::add_initial_note(const KeyVerdict& bad, std::vector<std::string>& notes) const {
  const auto& unplaced = history_.operations[bad.operations[*bad.found.unplaced]].operation;
  const bool is_unwritten = bad.found.state.empty() || bad.found.state[0] == null_value;
  if (!options_.initial.empty() || unplaced.call.action != Action::read || !is_unwritten) return;
  const std::string& found = history_.names.text(*unplaced.answer);
  constexpr std::array<std::string_view, 5> empty_values{R"("")", "0", "false", "[]", "{}"};
  if (std::find(empty_values.begin(), empty_values.end(), found) == empty_values.end()) return;
  notes.push_back(
      fmt::format("If what was never written reads as {0}, give --initial '{0}'.", found));
}

void ObjectChecker::decide(std::vector<std::string>& notes) {
  add_write_note(notes);
  verdicts_ = judge_keys();
  const KeyVerdict* const bad = first_with(Outcome::not_linearizable);
  const KeyVerdict* const open = first_with(Outcome::undecided);
  if (bad == nullptr && open != nullptr) {
    throw UsageError(
        fmt::format("history check: {} has too many possible orders to decide: {}, or a history "
                    "with fewer operations, in all or at a time",
                    open->key == 0 ? "it" : "key " + history_.names.text(open->key),
                    out_of_memory_message(options_.search_memory)));
  }
  if (bad == nullptr || !bad->found.unplaced) return;
  add_initial_note(*bad, notes);
  const auto& unplaced = history_.operations[bad->operations[*bad->found.unplaced]].operation;
  if (unplaced.call.action == Action::read && unplaced.answer == null_value) {
    notes.emplace_back(
        "Here dsys is stricter than Knossos, which passes over a read that gives nil; "
        "--ignore-nil-reads does so too.");
  }
  if (unplaced.call.action == Action::release && history_.model == "lock" &&
      !bad->found.state.empty()) {
    notes.emplace_back(
        "Here dsys is stricter than Knossos, whose mutex anybody may release; that is --model "
        "mutex.");
  }
}

HistoryReport ObjectChecker::report(const HistoryCounts& counts, Terminal& terminal) const {
  (options_.json ? print_object_verdicts_json : print_object_verdicts)(history_, verdicts_, counts,
                                                                       terminal);
  const bool is_good = first_with(Outcome::not_linearizable) == nullptr;
  return {.status = is_good ? exit_fine : exit_violation, .marks = marks_of(history_, verdicts_)};
}

}  // namespace

std::unique_ptr<HistoryChecker> object_checker(const CheckerContext& setting) {
  return std::make_unique<ObjectChecker>(setting);
}

}  // namespace dsys::history

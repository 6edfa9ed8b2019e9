// Logs in the manner of Kafka, as the workloads of Maelstrom and Jepsen record them: an offset has
// one message and a message one offset, nothing that was acknowledged is lost, and a process polls
// and sends at rising offsets, and polls past none. Offsets may have gaps, so that a skip shows
// only in the end, when all are known. Cycles between transactions and committed offsets are not
// judged.
#include "common/core/text.hpp"
#include "common/history/counting/counting_checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::history {
namespace {

using Offset = std::int64_t;

[[noreturn]] void refuse_steps(const HistoryLine& line) {
  line.refuse(
      line.type == LineType::invoke
          ? R"("value" must be a list of ["send",KEY,MESSAGE] and ["poll"])"
          : R"("value" must be a list of what was invoked, as ["send",KEY,[OFFSET,MESSAGE]] )"
            R"(and ["poll",{KEY:[[OFFSET,MESSAGE],...]}])");
}

bool has_steps(const HistoryLine& line) {
  return line.f == "send" || line.f == "poll" || line.f == "txn";
}

JsonView steps_of(const HistoryLine& line) {
  if (!line.value || !line.value->is_list()) refuse_steps(line);
  for (const JsonView step : *line.value) {
    const bool is_step = step.is_list() && step.size() >= 1 && step.size() <= 3 &&
                         step[0].word() == (step.size() == 3 ? "send" : "poll");
    if (!is_step) refuse_steps(line);
  }
  return *line.value;
}

class KafkaAggregator final : public Aggregator {
 public:
  using Aggregator::Aggregator;

  std::size_t begin(const HistoryLine& line) override;
  void end(std::size_t ticket, const RecordRange& records, const HistoryLine& line) override;
  Tally tally() override;

 private:
  struct Message {
    std::uint64_t attempts = 0;   // to send it, without those that failed
    std::vector<Offset> offsets;  // at which it was seen
    RecordRange failed;
    RecordRange acknowledged;
    RecordRange polled;
    RecordRange polled_unsent;      // the first poll that had it when there was no attempt
    bool lacks_invocation = false;  // then it may have been sent at any time before
  };
  struct Entry {
    std::uint32_t message = 0;
    RecordRange seen;  // first
  };
  struct Position {
    Offset offset = 0;
    RecordRange records;
  };
  struct Log {
    std::map<Offset, Entry> entries;
    ByName<Message> messages;
    std::vector<std::pair<Position, Position>> leaps;  // of polls, by more than one offset
    std::optional<Position> furthest_poll;
    RecordRange final_poll;  // the last of those that read it from its beginning
  };
  struct Client {
    std::map<std::uint32_t, Position> polled;  // by key, as the next
    std::map<std::uint32_t, Position> sent;
    std::vector<std::uint32_t> rewound;  // keys that it reads from their beginning
    bool is_subscribed = false;          // then its logs may be taken from it between two polls
  };
  struct Sent {
    std::uint32_t key = 0;
    std::uint32_t message = 0;
  };

  std::uint32_t key_of(const JsonView& key);
  void assign(Client& client, const HistoryLine& line);
  void take_steps(Client& client, const std::vector<Sent>& sends, const RecordRange& records,
                  const HistoryLine& line);
  void take_poll(Client& client, const JsonView& logs, const RecordRange& records,
                 const HistoryLine& line);
  void place(const Sent& what, const Position& at);
  std::optional<Position> advance(std::map<std::uint32_t, Position>& positions,
                                  std::string_view fault, std::uint32_t key, const Position& to);
  void judge_message(const Sent& what, const Message& message, const Log& log);
  void judge_leaps(std::uint32_t key, const Log& log);

  void report(std::string_view name, std::uint32_t key, const RecordRange& records,
              const std::string& reason) {
    tally_.faults.push_back({name, fmt::format("Log {}: {}", text(key), reason), records.first});
  }

  std::map<std::uint32_t, Log> logs_;
  std::map<std::uint64_t, Client> clients_;
  std::map<std::size_t, std::vector<Sent>> open_;  // by the record that invokes them
  std::size_t unseen_ = 0;
  bool has_commits_ = false;
  bool has_transactions_ = false;
  Tally tally_;
};

// --- Reading ---

// In JSON the log 7 of a send is "7" in the map of a poll.
std::uint32_t KafkaAggregator::key_of(const JsonView& key) {
  const std::string written = key.text();
  return names().number_of(key.kind() == JsonKind::name ? key.word()
                                                        : Names::without_quotes(written));
}

std::size_t KafkaAggregator::begin(const HistoryLine& line) {
  has_commits_ = has_commits_ || line.f.ends_with("offsets");
  if (!has_steps(line)) return 0;
  std::vector<Sent>& sends = open_[line.record];
  for (const JsonView step : steps_of(line)) {
    if (step.size() != 3) continue;
    const bool has_offset = line.type != LineType::invoke && is_pair(step[2]);
    sends.push_back({key_of(step[1]), names().number_of(has_offset ? step[2][1] : step[2])});
    Message& message = logs_[sends.back().key].messages[sends.back().message];
    ++message.attempts;
    if (line.type == LineType::ok || line.type == LineType::info) message.lacks_invocation = true;
  }
  has_transactions_ = has_transactions_ || line.value->size() > 1;
  return line.record;
}

void KafkaAggregator::end(std::size_t ticket, const RecordRange& records, const HistoryLine& line) {
  Client& client = clients_[line.process];
  if (line.process == no_process || line.f == "crash") client = {};
  if (line.f == "assign" || line.f == "subscribe") assign(client, line);
  if (!has_steps(line)) return;
  const std::vector<Sent> sends = std::move(open_.extract(ticket).mapped());
  // A poll that did not succeed may have moved on all the same.
  if (client.is_subscribed || (line.type != LineType::ok && line.f != "send"))
    client.polled.clear();
  if (line.type == LineType::ok) take_steps(client, sends, records, line);
  if (line.type != LineType::fail) return;
  for (const Sent& one : sends) {
    Message& message = logs_[one.key].messages[one.message];
    --message.attempts;
    message.failed = records;
  }
}

// After it a process may go on anywhere.
void KafkaAggregator::assign(Client& client, const HistoryLine& line) {
  if (line.type == LineType::fail) return;
  client = {.is_subscribed = line.f == "subscribe"};
  if (!line.is_final || !line.value) return;
  for (const JsonView key : *line.value) client.rewound.push_back(key_of(key));
}

void KafkaAggregator::take_steps(Client& client, const std::vector<Sent>& sends,
                                 const RecordRange& records, const HistoryLine& line) {
  auto next = sends.begin();
  for (const JsonView step : steps_of(line)) {
    if (step.size() == 2) take_poll(client, step[1], records, line);
    if (step.size() != 3) continue;
    if (next == sends.end() || next->key != key_of(step[1])) refuse_steps(line);
    const Sent sent = *next++;
    logs_[sent.key].messages[sent.message].acknowledged = records;
    const JsonView answer = step[2];
    const bool has_offset = is_pair(answer) && names().number_of(answer[1]) == sent.message;
    if (!has_offset && names().number_of(answer) != sent.message) refuse_steps(line);
    if (!has_offset || answer[0].is_null()) continue;
    const auto offset = answer[0].integer();
    if (!offset) refuse_steps(line);
    place(sent, {*offset, records});
    advance(client.sent, "nonmonotonic send", sent.key, {*offset, records});
  }
  if (next != sends.end()) refuse_steps(line);
}

void KafkaAggregator::take_poll(Client& client, const JsonView& logs, const RecordRange& records,
                                const HistoryLine& line) {
  if (logs.kind() != JsonKind::map && !logs.is_null()) refuse_steps(line);
  for (const std::uint32_t key : client.rewound) logs_[key].final_poll = records;
  for (auto at = logs.begin(); at != logs.end(); ++at) {
    const std::uint32_t key = key_of(*at);
    const JsonView entries = *++at;
    if (!entries.is_list() && !entries.is_null()) refuse_steps(line);
    Log& log = logs_[key];
    for (const JsonView entry : entries) {
      const auto offset = is_pair(entry) ? entry[0].integer() : std::nullopt;
      if (!offset) refuse_steps(line);
      const Position here{*offset, records};
      const std::uint32_t message = names().number_of(entry[1]);
      place({key, message}, here);
      Message& known = log.messages[message];
      known.polled = records;
      if (known.attempts == 0 && known.polled_unsent.first == 0) known.polled_unsent = records;
      if (!log.furthest_poll || log.furthest_poll->offset < *offset) log.furthest_poll = here;
      const auto from = advance(client.polled, "nonmonotonic poll", key, here);
      if (from && from->offset < *offset - 1) log.leaps.emplace_back(*from, here);
    }
  }
}

void KafkaAggregator::place(const Sent& what, const Position& at) {
  Log& log = logs_[what.key];
  const Entry& entry =
      log.entries.try_emplace(at.offset, Entry{what.message, at.records}).first->second;
  std::vector<Offset>& offsets = log.messages[what.message].offsets;
  const auto after = std::lower_bound(offsets.begin(), offsets.end(), at.offset);
  if (after != offsets.end() && *after == at.offset) return;
  offsets.insert(after, at.offset);
  if (entry.message == what.message) return;
  report("inconsistent offsets", what.key, at.records,
         fmt::format("offset {} has {} in {}, and {} in {}.", at.offset, text(entry.message),
                     where(entry.seen), text(what.message), where(at.records)));
}

// Gives where the process was before, if it has moved forward from there.
std::optional<KafkaAggregator::Position> KafkaAggregator::advance(
    std::map<std::uint32_t, Position>& positions, std::string_view fault, std::uint32_t key,
    const Position& to) {
  const auto [found, is_first] = positions.try_emplace(key, to);
  if (is_first) return std::nullopt;
  const Position from = std::exchange(found->second, to);
  if (from.offset < to.offset) return from;
  report(fault, key, to.records,
         fmt::format("one process got offset {} in {}, and after it offset {} in {}.", from.offset,
                     where(from.records), to.offset, where(to.records)));
  return std::nullopt;
}

// --- Judging ---

void KafkaAggregator::judge_message(const Sent& what, const Message& message, const Log& log) {
  if (message.attempts == 0 && message.polled.first != 0) {
    report(message.failed.first == 0 ? "unexpected" : "aborted read", what.key, message.polled,
           fmt::format("the poll of {} has {}{}", where(message.polled), text(what.message),
                       unexpected(message.failed, "send", "sent")));
  } else if (message.polled_unsent.first != 0 && !message.lacks_invocation) {
    report("premature poll", what.key, message.polled_unsent,
           fmt::format("the poll of {} has {}, and was over before its send was invoked.",
                       where(message.polled_unsent), text(what.message)));
  } else if (message.offsets.size() > message.attempts) {
    report("duplicated", what.key, message.polled,
           fmt::format(
               "{} stands at more offsets than it was sent: at {} and at {}; see the poll of {}.",
               text(what.message), message.offsets.front(), message.offsets.back(),
               where(message.polled)));
  }
  if (message.acknowledged.first == 0 || message.polled.first != 0) return;
  const std::string sent = fmt::format("{} was sent in {}, and no poll has it", text(what.message),
                                       where(message.acknowledged));
  const bool is_passed = !message.offsets.empty() && log.furthest_poll &&
                         message.offsets.front() <= log.furthest_poll->offset;
  if (is_passed) {
    report("lost", what.key, message.acknowledged,
           fmt::format("{}, though its offset is {} and the poll of {} came to {}.", sent,
                       message.offsets.front(), where(log.furthest_poll->records),
                       log.furthest_poll->offset));
  } else if (message.acknowledged.last < log.final_poll.first) {
    report("unseen", what.key, message.acknowledged,
           fmt::format("{}, not even the final ones from the beginning, the last in {}.", sent,
                       where(log.final_poll)));
  } else {
    ++unseen_;
  }
}

void KafkaAggregator::judge_leaps(std::uint32_t key, const Log& log) {
  for (const auto& [from, to] : log.leaps) {
    const auto& [offset, entry] = *log.entries.upper_bound(from.offset);
    if (offset == to.offset) continue;
    report("poll skip", key, to.records,
           fmt::format("one process polled offset {} in {} and next offset {} in {}; between them "
                       "is offset {}, with {} of {}.",
                       from.offset, where(from.records), to.offset, where(to.records), offset,
                       text(entry.message), where(entry.seen)));
  }
}

Tally KafkaAggregator::tally() {
  for (const auto& [key, log] : logs_) {
    for (const auto& [name, message] : log.messages) judge_message({key, name}, message, log);
    judge_leaps(key, log);
  }
  if (unseen_ > 0) {
    tally_.notes.push_back(
        fmt::format("No poll came as far as {}. Without final polls from the beginning that is no "
                    "fault here; Jepsen counts it as unseen.",
                    counted(unseen_, "acknowledged message")));
  }
  if (has_commits_) tally_.notes.emplace_back("Committed offsets are not judged.");
  if (has_transactions_) tally_.notes.emplace_back("Cycles between transactions are not sought.");
  return std::move(tally_);
}

}  // namespace

std::unique_ptr<HistoryChecker> kafka_checker(const CheckerContext& setting) {
  return tally_checker<KafkaAggregator>(setting);
}

}  // namespace dsys::history

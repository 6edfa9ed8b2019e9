// CP-S1, CP-S2 and CP-S6 to CP-S8: what clients of a consistent store see, what they are told when
// it cannot answer, and the disks that all of it rests on.
#include "problems/cap/properties/checkers.hpp"

#include "common/core/hash.hpp"
#include "common/core/ordered.hpp"
#include "common/history/linearizability/linearizability.hpp"
#include "common/history/linearizability/unexplained_answer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::cap {
namespace {

// --- CP-S1 ---

struct Asking {
  NodeId client{};
  Action action{};
  Number value = 0;

  bool operator==(const Asking&) const = default;
};

// One key. Keys are independent, so each is judged on its own.
struct Register {
  using Call = Asking;
  using Answer = std::vector<Number>;
  using State = std::vector<Number>;

  static State initial() { return {}; }
  static bool step(State& state, const Asking& call, const std::optional<Answer>& answer) {
    if (call.action == Action::put) {
      state = {call.value};
      return true;
    }
    return !answer || *answer == state;
  }
  static bool only_reads(const Asking& call, const std::optional<Answer>& /*answer*/) {
    return call.action == Action::get;
  }
  static std::uint64_t hash(const State& state) {
    return state.empty() ? 0 : mix(static_cast<std::uint64_t>(state.front()) + 1);
  }
  static bool same(const State& left, const State& right) { return left == right; }

  // So that a write whose outcome nobody knows counts only if its value was seen.
  static std::optional<Number> gives(const Asking& call) {
    return call.action == Action::put ? std::optional(call.value) : std::nullopt;
  }
  static std::optional<Number> needs(const Asking& call, const std::optional<Answer>& answer) {
    const bool is_read = call.action == Action::get && answer && !answer->empty();
    return is_read ? std::optional(answer->front()) : std::nullopt;
  }
};

using Access = history::Operation<Asking, std::vector<Number>>;

// What it has written or read; nothing also for a read without an answer.
std::optional<Number> value_of(const Access& one) {
  return one.call.action == Action::put ? one.call.value : Register::needs(one.call, one.answer);
}

// Spares most reads the search for an order. The history had one before this answer, and keeps one
// unless another value must stand between the read and its write: one that was known before the
// read began, and is met after the read's own value was known.
bool is_plainly_fresh(const Access& read, const std::vector<Access>& all) {
  const std::optional<Number> value = value_of(read);
  if (!value || read.answer->size() != 1) return false;
  auto known_at = read.completed;
  int writes = 0;
  for (const Access& one : all) {
    if (one.call.action != Action::put && one.call.action != Action::get) return false;
    if (value_of(one) != value) continue;
    writes += one.call.action == Action::put ? 1 : 0;
    if (one.answer) known_at = std::min(known_at, one.completed);
  }
  const auto stands_between = [&](const Access& later) {
    if (later.invoked < known_at || !later.answer || value_of(later) == value) return false;
    return std::any_of(all.begin(), all.end(), [&](const Access& one) {
      return one.answer && one.completed < read.invoked && value_of(one) == value_of(later);
    });
  };
  return writes == 1 && std::none_of(all.begin(), all.end(), stands_between);
}

std::string why_no_order_has(const Access& read, const std::string& key,
                             const std::vector<Access>& all) {
  using history::Relevance;
  const std::vector<Number>& needed = *read.answer;
  history::UnexplainedAnswer story{
      .operation = {{.invoked = read.invoked, .completed = read.completed},
                    fmt::format("{}'s read of {}", read.call.client, key)},
      .gave = values_text(needed),
      .key = key,
      .needed = values_text(needed),
      .is_there_at_first = needed.empty()};
  for (const Access& one : all) {
    const bool writes = one.call.action == Action::put;
    if (&one == &read || (!writes && !one.answer)) continue;
    const std::vector<Number> values = writes ? std::vector{one.call.value} : *one.answer;
    const Relevance same = writes ? Relevance::gives : Relevance::sees;
    story.others.push_back(
        {{values == needed ? same : Relevance::differs, one.invoked,
          one.answer ? std::optional(one.completed) : std::nullopt},
         fmt::format("{}'s {} {}", one.call.client, writes ? key + " :=" : "read giving",
                     values_text(values))});
  }
  return story.text();
}

struct ClientsSeeOneCopy {
  static constexpr std::array event_filter{EventKind::emit};
  struct Open {
    std::string key;
    std::size_t place = 0;
  };
  const Promise& promise;
  Map<std::string, std::vector<Access>> histories;
  Map<NodeId, Open> open;
  history::Timestamp now = 0;

  Reason observe(const Event& event) {
    if (!promise.is(Mode::consistent)) return std::nullopt;
    if (const auto* const requested = output_of<Requested>(event)) {
      auto& history = histories[requested->key];
      open[event.node] = {requested->key, history.size()};
      now = history::moment_after(now, event.time);
      history.push_back({.call = {event.node, requested->action, requested->value},
                         .answer = {},
                         .invoked = now});
      return std::nullopt;
    }
    const auto* const answered = output_of<Answered>(event);
    const bool is_known = answered != nullptr && answered->outcome == Outcome::done;
    if (!is_known) return std::nullopt;
    const Open one = open[event.node];
    auto& history = histories[one.key];
    auto& operation = history[one.place];
    operation.answer = answered->values;
    operation.completed = now = history::moment_after(now, event.time);
    // A write always explains itself; only a read can be wrong.
    if (operation.call.action == Action::put) return std::nullopt;
    if (is_plainly_fresh(operation, history)) return std::nullopt;
    if (history::judge(Register{}, history) != history::Outcome::not_linearizable) {
      return std::nullopt;
    }
    return why_no_order_has(operation, one.key, history);
  }
};

// --- CP-S2 ---

// No value is written twice.
struct WhatWasRefusedIsNeverSeen {
  static constexpr std::array event_filter{EventKind::emit};
  Map<NodeId, Requested> asked;
  Map<std::pair<std::string, Number>, NodeId> refused;  // and to whom
  Set<std::pair<std::string, Number>> seen;

  Reason observe(const Event& event) {
    if (const auto* const requested = output_of<Requested>(event)) asked[event.node] = *requested;
    const auto* const answered = output_of<Answered>(event);
    if (answered == nullptr) return std::nullopt;
    const Requested& request = asked[event.node];
    if (request.action == Action::get) {
      if (answered->outcome != Outcome::done && !answered->values.empty()) {
        return fmt::format("{} is told \"{}\", and a value all the same", event.node,
                           enumerator_name(answered->outcome));
      }
      for (const Number value : answered->values) {
        const std::pair one{request.key, value};
        seen.insert(one);
        if (refused.contains(one)) return complaint(refused.at(one), one);
      }
      return std::nullopt;
    }
    const bool is_refused = answered->outcome == Outcome::unavailable &&
                            (request.action == Action::put || request.action == Action::add);
    if (!is_refused) return std::nullopt;
    const std::pair one{request.key, request.value};
    refused[one] = event.node;
    return seen.contains(one) ? complaint(event.node, one) : std::nullopt;
  }
  static Reason complaint(NodeId client, const std::pair<std::string, Number>& one) {
    return fmt::format("{} was told that {} := {} was not done, and somebody reads it", client,
                       one.first, one.second);
  }
};

// --- CP-S6 and CP-S7 ---

// What is on the disks: only the content of records that a sync has covered.
struct Disks {
  struct Disk {
    std::vector<StoreProtocol::Record> pending;
    Map<std::string, Stamp> copies;
    Set<std::tuple<Action, std::string, Number>> changes;  // of an available store
    Map<NodeId, std::uint64_t> updates;                    // so many of each origin
  };
  Map<NodeId, Disk> all;
  // Of all values: none is written twice. One that is overtaken everywhere is on no disk.
  Map<std::pair<std::string, Number>, Stamp> stamps;

  void observe(const Event& event) {
    if (!is_under_test(event.node)) return;
    if (const auto* const store = properties::sent<Store>(event)) learn(store->key, store->copy);
    if (event.record != nullptr) all[event.node].pending.emplace_back(SharedValue(event.record));
    if (event.kind == EventKind::power_loss) all[event.node].pending.clear();
    if (event.kind != EventKind::sync) return;
    Disk& disk = all[event.node];
    for (const auto& record : disk.pending) {
      if (const auto* const stored = record.as<Stored>()) {
        Stamp& stamp = disk.copies[stored->key];
        stamp = std::max(stamp, stored->copy.stamp);
        learn(stored->key, stored->copy);
      } else if (const auto* const accepted = record.as<Accepted>()) {
        const Update& one = accepted->update;
        disk.changes.insert({one.action, one.key, one.value});
        disk.updates[one.origin] = std::max(disk.updates[one.origin], one.number);
      }
    }
    disk.pending.clear();
  }
  void learn(const std::string& key, const Copy& copy) {
    if (copy.stamp.counter > 0) stamps[{key, copy.value}] = copy.stamp;
  }
  std::uint64_t updates_at(NodeId node, NodeId origin) const {
    return value_at(value_at(all, node).updates, origin);
  }
  bool has_copy(NodeId node, const std::string& key, const Stamp& stamp) const {
    const auto disk = all.find(node);
    if (disk == all.end()) return stamp.counter == 0;
    const auto copy = disk->second.copies.find(key);
    return copy == disk->second.copies.end() ? stamp.counter == 0 : !(copy->second < stamp);
  }
};

struct DisksComeFirst {
  static constexpr std::array event_filter{EventKind::send};
  using RequestName = std::pair<NodeId, Call>;
  const Promise& promise;
  const Disks& disks;
  const Requests& requests;
  Map<RequestName, std::string> queried;  // which key
  Map<RequestName, std::pair<std::string, Stamp>> to_store;

  Reason observe(const Event& event) {
    if (const auto* const query = message_of<Query>(event)) {
      queried[{query->client, query->call}] = query->key;
    } else if (const auto* const store = message_of<Store>(event)) {
      to_store[{store->client, store->call}] = {store->key, store->copy.stamp};
    }
    return promise.is(Mode::available) ? judge_change(event) : judge_copy(event);
  }

  Reason judge_copy(const Event& event) const {
    if (const auto* const reply = message_of<StoreReply>(event)) {
      const auto found = to_store.find({reply->client, reply->call});
      if (found == to_store.end()) return std::nullopt;
      const auto& [key, stamp] = found->second;
      if (disks.has_copy(event.node, key, stamp)) return std::nullopt;
      return fmt::format(
          "{} tells {} that it has stored a copy of {}, and its disk does not know it", event.node,
          event.peer, key);
    }
    const auto* const reply = message_of<QueryReply>(event);
    if (reply == nullptr) return std::nullopt;
    const auto found = queried.find({reply->client, reply->call});
    if (found == queried.end() || disks.has_copy(event.node, found->second, reply->copy.stamp)) {
      return std::nullopt;
    }
    return fmt::format("{} tells {} of a copy of {} that its disk does not have", event.node,
                       event.peer, found->second);
  }

  // Others count on an update's number, so that of each origin they know the first so many.
  Reason judge_change(const Event& event) {
    if (const auto* const told = message_of<Updates>(event)) {
      for (const Update& one : told->updates) {
        const bool is_kept = has_change(event.node, one.action, one.key, one.value) &&
                             one.number <= disks.updates_at(event.node, one.origin);
        if (one.origin != event.node || is_kept) continue;
        return fmt::format("{} tells {} of its update {}, and its disk does not know of it",
                           event.node, event.peer, one.number);
      }
    }
    const Request* const request = requests.done_by(event);
    if (request == nullptr) return std::nullopt;
    for (const Known& one : message_of<Reply>(event)->seen) {
      const std::uint64_t count = disks.updates_at(event.node, one.origin);
      if (one.updates <= count) continue;
      return fmt::format("{} tells {} that it knows {} of {}'s updates, and its disk has {}",
                         event.node, event.peer, one.updates, one.origin, count);
    }
    if (request->action == Action::get) return std::nullopt;
    if (has_change(event.node, request->action, request->key, request->value)) return std::nullopt;
    return fmt::format("{} tells {} that request {} is done, and its disk does not know of it",
                       event.node, event.peer, request->call);
  }
  bool has_change(NodeId node, Action action, const std::string& key, Number value) const {
    const auto disk = disks.all.find(node);
    return disk != disks.all.end() && disk->second.changes.contains({action, key, value});
  }
};

struct MajoritiesHaveIt {
  static constexpr std::array event_filter{EventKind::send};
  const Promise& promise;
  const Disks& disks;
  const Requests& requests;

  Reason observe(const Event& event) {
    const Request* const request = promise.is(Mode::consistent) ? requests.done_by(event) : nullptr;
    if (request == nullptr) return std::nullopt;
    const auto& values = message_of<Reply>(event)->values;
    const bool reads = request->action == Action::get;
    if (reads && values.empty()) return std::nullopt;
    const Number value = reads ? values.front() : request->value;
    const auto stamp = disks.stamps.find({request->key, value});
    std::size_t copies = 0;
    for (const auto& [node, disk] : disks.all) {
      const bool has_it =
          stamp != disks.stamps.end() && disks.has_copy(node, request->key, stamp->second);
      if (has_it && promise.keeps_copies(node)) ++copies;
    }
    if (promise.is_majority(copies)) return std::nullopt;
    return fmt::format("{} tells {} that {} {} {}, and {} of {} disks have that or a newer value",
                       event.node, event.peer, request->key, reads ? "holds" : "is now", value,
                       copies, promise.copies);
  }
};

// --- CP-S8 ---

struct OnlyWhatWasSentIsUnknown {
  static constexpr std::array event_filter{EventKind::send};
  const Requests& requests;
  Set<std::pair<NodeId, Call>> sent_out;

  Reason observe(const Event& event) {
    if (const auto* const store = properties::sent<Store>(event)) {
      sent_out.insert({store->client, store->call});
    }
    const auto* const reply = properties::sent<Reply>(event);
    if (reply == nullptr || reply->outcome != Outcome::unknown) return std::nullopt;
    const bool reads = value_at(requests.last, {event.node, event.peer}).action == Action::get;
    if (!reads && sent_out.contains({event.peer, reply->call})) return std::nullopt;
    return fmt::format("{} tells {} that nobody knows the outcome of request {}, and {}",
                       event.node, event.peer, reply->call,
                       reads ? "it only reads" : "has sent the new value to nobody");
  }
};

}  // namespace

std::vector<Property> consistency_properties() {
  using properties::Searched;
  return {
      properties::always<ClientsSeeOneCopy, Searched::yes>(
          {"CP-S1", "Linearizability",
           "What clients of a consistent store see could have happened on one copy, one request at "
           "a time, each between its sending and its answer.",
           "Gilbert and Lynch 2002; Herlihy and Wing 1990"}),
      properties::always<WhatWasRefusedIsNeverSeen, Searched::yes>(
          {"CP-S2", "Honest answers",
           "Of what a client was told not to be done, nobody ever sees anything: what may have "
           "been "
           "done is unknown.",
           "the exercise"}),
      properties::always<DisksComeFirst>(
          {"CP-S6", "Disks come first",
           "What a replica tells others that it has, and a client that it has done, is on its "
           "disk.",
           "the exercise"}),
      properties::always<MajoritiesHaveIt>(
          {"CP-S7", "A majority has it",
           "A client of a consistent store hears of a value, or that its own is stored, only "
           "when the disks of a majority have that or a newer one.",
           "Attiya, Bar-Noy and Dolev 1995"}),
      properties::always<OnlyWhatWasSentIsUnknown>(
          {"CP-S8", "No needless doubt",
           "Only a write whose new value was sent out is unknown: of all else a replica knows that "
           "it was not done.",
           "the exercise"})};
}

}  // namespace dsys::cap

#include "common/history/isolation/replay.hpp"

#include <algorithm>
#include <limits>
#include <span>

namespace dsys::history {
namespace {

constexpr Position no_deadline = std::numeric_limits<Position>::max();
constexpr TransactionId no_holder = std::numeric_limits<TransactionId>::max();

// Where each group begins in what is sorted by group, and where the last one ends.
template <typename Items, typename GroupOf>
std::vector<std::uint32_t> begins(std::size_t groups, const Items& items, GroupOf group_of) {
  std::vector<std::uint32_t> first(groups + 1, 0);
  for (const auto& one : items) ++first[group_of(one) + std::size_t{1}];
  for (std::size_t i = 1; i < first.size(); ++i) first[i] += first[i - 1];
  return first;
}

template <typename Item>
std::span<const Item> group(const std::vector<std::uint32_t>& first, const std::vector<Item>& items,
                            std::uint32_t place) {
  return std::span(items).subspan(first[place], first[place + std::size_t{1}] - first[place]);
}

}  // namespace

Replay::Replay(const OrderProblem& problem)
    : problem_(problem),
      graph_(problem),
      readers_(problem.reads),
      waits_(graph_.size(), 0),
      is_done_(graph_.size(), false),
      pending_(problem.versions.size() + problem.key_count, 0),
      holder_(problem.key_count, no_holder),
      waiting_(problem.key_count) {
  const auto& edges = graph_.edges();
  first_after_ = begins(graph_.size(), edges, [](const auto& edge) { return edge.first; });
  first_before_ = begins(graph_.size(), edges, [](const auto& edge) { return edge.second; });
  std::vector<std::uint32_t> next_after(first_after_);
  std::vector<std::uint32_t> next_before(first_before_);
  after_.resize(edges.size());
  before_.resize(edges.size());
  for (const auto& [from, to] : edges) {
    after_[next_after[from]++] = to;
    before_[next_before[to]++] = from;
    ++waits_[to];
  }
  const std::size_t transactions = problem.transactions.size();
  first_version_ =
      begins(transactions, problem.versions, [](const auto& one) { return one.writer; });
  first_read_ = begins(transactions, problem.reads, [](const auto& one) { return one.reader; });
  std::sort(readers_.begin(), readers_.end());
  first_reader_ = begins(pending_.size(), readers_, [](const auto& one) { return one.state; });
  for (const ExternalRead& one : readers_) ++pending_[one.state];
  for (Key key = 0; key < problem.key_count; ++key) current_.push_back(problem.initial_state(key));
  set_deadlines();
}

// An event must have happened when its transaction was over, and before all that come after it.
void Replay::set_deadlines() {
  deadline_.assign(graph_.size(), no_deadline);
  for (TransactionId id = 0; id < problem_.transactions.size(); ++id) {
    const Transaction& one = problem_.transactions[id];
    if (one.outcome == TransactionOutcome::committed) deadline_[graph_.commit(id)] = one.completed;
  }
  std::vector<std::uint32_t> waits = waits_;
  std::vector<Event> order;
  order.reserve(graph_.size());
  for (Event event = 0; event < graph_.size(); ++event) {
    if (waits[event] == 0) order.push_back(event);
  }
  for (std::size_t i = 0; i < order.size(); ++i) {
    for (const Event next : group(first_after_, after_, order[i])) {
      if (--waits[next] == 0) order.push_back(next);
    }
  }
  std::reverse(order.begin(), order.end());
  for (const Event event : order) {
    for (const Event next : group(first_after_, after_, event)) {
      deadline_[event] = std::min(deadline_[event], deadline_[next]);
    }
  }
}

// --- Running ---

bool Replay::run() {
  constexpr std::uint64_t tries_for_each = 30;  // event, of which most have to wait once or never
  for (Event event = 0; event < graph_.size(); ++event) {
    if (waits_[event] == 0) make_ready(event);
  }
  std::size_t done = 0;
  while (done < graph_.size()) {
    if (ready_.empty()) {
      break_deadlock();
      ++done;
      continue;
    }
    if (++steps_ > tries_for_each * graph_.size()) return false;
    const Event event = ready_.begin()->second;
    ready_.erase(ready_.begin());
    if (const auto key = graph_.is_waypoint(event) ? std::nullopt : obstacle(event)) {
      waiting_[*key].push_back(event);
      waits_at_.emplace(event, *key);
      continue;
    }
    run_event(event);
    ++done;
  }
  return true;
}

// A key that the event would write to, and must not yet.
std::optional<Key> Replay::obstacle(Event event) const {
  const TransactionId id = graph_.transaction(event);
  for (const auto& [writer, key] : group(first_version_, problem_.versions, id)) {
    const bool is_held = holder_[key] != no_holder && holder_[key] != id;
    if (is_held || (graph_.is_commit(event) && has_other_readers(current_[key], id))) return key;
  }
  return std::nullopt;
}

bool Replay::has_other_readers(State state, TransactionId than) const {
  if (pending_[state] != 1 || is_done_[graph_.start(than)]) return pending_[state] > 0;
  const auto own = group(first_read_, problem_.reads, than);
  return std::none_of(own.begin(), own.end(),
                      [&](const ExternalRead& one) { return one.state == state; });
}

void Replay::run_event(Event event) {
  is_done_[event] = true;
  for (const Event next : group(first_after_, after_, event)) {
    if (--waits_[next] == 0 && !is_done_[next]) make_ready(next);
  }
  if (graph_.is_waypoint(event)) return;
  const TransactionId id = graph_.transaction(event);
  const auto versions = group(first_version_, problem_.versions, id);
  if (graph_.is_start(event)) {
    for (const ExternalRead& read : group(first_read_, problem_.reads, id)) {
      if (--pending_[read.state] <= 1) wake(key_of(read.state));
    }
    const bool has_committed = is_done_[graph_.commit(id)];  // a deadlock was broken there
    for (const auto& [writer, key] : versions) {
      if (!has_committed) holder_[key] = id;
    }
  }
  if (!graph_.is_commit(event)) return;
  for (VersionId version = first_version_[id]; version < first_version_[id + 1]; ++version) {
    const Key key = problem_.versions[version].key;
    current_[key] = version;
    holder_[key] = no_holder;
    wake(key);
  }
}

void Replay::wake(Key key) {
  for (const Event event : waiting_[key]) {
    make_ready(event);
    waits_at_.erase(event);
  }
  waiting_[key].clear();
}

// --- Deadlocks ---

// From one that waits to what it waits for, until one comes round. One of these runs all the same.
void Replay::break_deadlock() {
  std::vector<std::pair<Event, std::optional<Succession>>> path;
  std::map<Event, std::size_t> places;
  if (waits_at_.empty()) {
    while (is_done_[first_waiting_]) ++first_waiting_;
  }
  Event event = waits_at_.empty() ? first_waiting_ : waits_at_.begin()->first;
  while (places.emplace(event, path.size()).second) {
    Wait wait;
    if (waits_at_.contains(event)) {
      wait = wait_at_key(event);
    } else {
      const auto before = group(first_before_, before_, event);
      wait.on =
          *std::find_if(before.begin(), before.end(), [this](Event one) { return !is_done_[one]; });
    }
    path.emplace_back(event, wait.chosen);
    event = wait.on;
  }
  Deadlock& deadlock = deadlocks_.emplace_back();
  Event held = path.back().first;
  for (std::size_t i = places.at(event); i < path.size(); ++i) {
    const auto& [one, chosen] = path[i];
    if (!graph_.is_waypoint(one)) deadlock.transactions.push_back(graph_.transaction(one));
    if (!chosen) continue;
    deadlock.chosen.push_back(*chosen);
    held = one;  // rather one that waits for a choice than one that waits for what is known
  }
  if (const auto at = waits_at_.find(held); at != waits_at_.end()) {
    std::erase(waiting_[at->second], held);
    waits_at_.erase(at);
  }
  run_event(held);
}

Replay::Wait Replay::wait_at_key(Event event) const {
  const TransactionId id = graph_.transaction(event);
  const Key key = *obstacle(event);
  const VersionId own = version_of(id, key);
  if (holder_[key] != no_holder && holder_[key] != id) {
    return {.on = graph_.commit(holder_[key]),
            .chosen = chosen(version_of(holder_[key], key), own)};
  }
  const auto readers = group(first_reader_, readers_, current_[key]);
  const auto reader = std::find_if(readers.begin(), readers.end(), [&](const ExternalRead& one) {
    return one.reader != id && !is_done_[graph_.start(one.reader)];
  });
  return {.on = graph_.start(reader->reader), .chosen = chosen(current_[key], own)};
}

std::optional<Succession> Replay::chosen(State earlier, VersionId later) const {
  const Succession one{earlier, later};
  const bool is_known = problem_.is_initial(earlier) ||
                        std::binary_search(problem_.order.begin(), problem_.order.end(), one);
  return is_known ? std::nullopt : std::optional(one);
}

VersionId Replay::version_of(TransactionId id, Key key) const {
  VersionId version = first_version_[id];
  while (problem_.versions[version].key != key) ++version;
  return version;
}

Key Replay::key_of(State state) const {
  return problem_.is_initial(state) ? state - problem_.initial_state(0)
                                    : problem_.versions[state].key;
}

}  // namespace dsys::history

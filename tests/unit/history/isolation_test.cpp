// The checks against stores whose isolation is known, and against the definition.
#include "common/history/isolation/isolation.hpp"

#include "common/core/random.hpp"
#include "tests/support/sanitized.hpp"
#include "tests/unit/history/history_builder.hpp"
#include "tests/unit/history/simulated_store.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

namespace dsys::history::transaction_tests {

// --- Simulated stores ---

TEST_CASE("a serial store shows no anomaly in either model, with aborts and lost answers too") {
  std::size_t dependencies = 0;
  for (const auto model : {TransactionModel::list_append, TransactionModel::rw_register}) {
    for (std::uint64_t seed = 0; seed < 2000; ++seed) {
      const TransactionHistory history =
          simulate({.model = model, .seed = seed, .aborts = 10, .lost_answers = 10});
      const IsolationVerdict verdict = check(history, model, IsolationLevel::strict_serializable);
      CHECK_MESSAGE(told(verdict) == Lines{}, "seed " << seed);
      dependencies += verdict.dependencies;
    }
  }
  CHECK(dependencies > 4000 * 50U);
}

TEST_CASE("snapshot isolation allows write skew and nothing worse") {
  std::map<std::string, int> counts;
  for (const auto model : {TransactionModel::list_append, TransactionModel::rw_register}) {
    for (std::uint64_t seed = 0; seed < 1000; ++seed) {
      const TransactionHistory history = simulate(
          {.model = model, .concurrency = Concurrency::snapshot, .seed = seed, .aborts = 5});
      const IsolationVerdict verdict = check(history, model);
      const auto weakest = verdict.weakest_violated();
      CHECK_MESSAGE((!weakest || *weakest == IsolationLevel::serializable), "seed " << seed);
      for (const auto& [name, count] : count_names(verdict)) counts[name] += count;
    }
  }
  CHECK(counts["G2"] > 100);
}

// The order of versions is then found by a replay, since trying all would take too long.
TEST_CASE("long histories are explained at the levels that their store has") {
  for (const auto concurrency : {Concurrency::serial, Concurrency::snapshot}) {
    const bool is_serial = concurrency == Concurrency::serial;
    for (const std::uint32_t keys : {3U, 10U}) {
      const TransactionHistory history = simulate({.model = TransactionModel::rw_register,
                                                   .concurrency = concurrency,
                                                   .transactions = is_sanitized ? 1'000U : 5'000U,
                                                   .processes = 20,
                                                   .keys = keys,
                                                   .aborts = 5,
                                                   .lost_answers = 3});
      for (const IsolationLevel level :
           {IsolationLevel::snapshot_isolation, IsolationLevel::strong_session_snapshot_isolation,
            IsolationLevel::serializable, IsolationLevel::strict_serializable}) {
        if (!is_serial && includes(level, IsolationLevel::serializable)) continue;
        const IsolationVerdict verdict = check_rw_register(history, level);
        CAPTURE(name(level));
        CHECK(verdict.is_decided);
        CHECK_FALSE(verdict.is_ruled_out(level));
      }
    }
  }
}

TEST_CASE("read committed allows read skew and lost updates, and nothing worse") {
  std::map<std::string, int> counts;
  for (const auto model : {TransactionModel::list_append, TransactionModel::rw_register}) {
    for (std::uint64_t seed = 0; seed < 1000; ++seed) {
      const TransactionHistory history = simulate(
          {.model = model, .concurrency = Concurrency::read_committed, .seed = seed, .aborts = 5});
      const IsolationVerdict verdict = check(history, model, IsolationLevel::read_committed);
      const auto weakest = verdict.weakest_violated();
      CHECK_MESSAGE((!weakest || *weakest >= IsolationLevel::snapshot_isolation), "seed " << seed);
      for (const auto& [name, count] : count_names(verdict)) counts[name] += count;
    }
  }
  CHECK(counts["G-single"] > 100);
  CHECK(counts["internal"] > 100);
  CHECK(counts["lost update"] > 10);
  CHECK(counts["G0"] + counts["G1a"] + counts["G1b"] + counts["G1c"] == 0);
}

// --- The definition ---

namespace {

struct Small {
  std::vector<Transaction> transactions;
  std::vector<std::vector<TransactionStep>> steps;  // by transaction
};

constexpr std::size_t key_count = 3;
using Database = std::array<std::vector<TransactionValue>, key_count>;

bool writes(const TransactionStep& step) {
  return step.kind == MicroKind::append || step.kind == MicroKind::write;
}

void take_effect(const TransactionStep& step, Database& state) {
  if (step.kind == MicroKind::write) state[step.key].clear();
  if (writes(step)) state[step.key].push_back(step.values.front());
}

// Judges by trying whatever may have happened: which transactions of unknown outcome did, in which
// order all committed, and which state each of them started from.
class Definition {
 public:
  explicit Definition(const Small& small) : small_(small) {}

  bool allows(IsolationLevel level) {
    const std::size_t count = small_.transactions.size();
    for (unsigned chosen = 0; chosen < 1U << count; ++chosen) {
      order_.clear();
      bool is_possible = true;
      for (std::size_t id = 0; id < count; ++id) {
        const bool happens = (chosen >> id & 1U) != 0;
        const TransactionOutcome outcome = small_.transactions[id].outcome;
        if (happens) order_.push_back(id);
        is_possible = is_possible && outcome != (happens ? TransactionOutcome::aborted
                                                         : TransactionOutcome::committed);
      }
      if (!is_possible) continue;
      do {
        if (explains(level)) return true;
      } while (std::next_permutation(order_.begin(), order_.end()));
    }
    return false;
  }

 private:
  bool explains(IsolationLevel level) {
    states_.assign(1, {});
    for (const std::size_t id : order_) {
      if (!may_come_next(level, id)) return false;
      Database& state = states_.emplace_back(states_.back());
      for (const TransactionStep& step : small_.steps[id]) take_effect(step, state);
    }
    return true;
  }

  bool may_come_next(IsolationLevel level, std::size_t id) const {
    const std::size_t now = states_.size() - 1;
    if (level == IsolationLevel::read_committed) return reads_committed(id);
    const bool has_snapshots = level == IsolationLevel::snapshot_isolation ||
                               level == IsolationLevel::strong_snapshot_isolation ||
                               level == IsolationLevel::strong_session_snapshot_isolation;
    for (std::size_t start = has_snapshots ? 0 : now; start <= now; ++start) {
      if (has_time_for(level, id, start) && !is_in_conflict(id, start) && sees(id, start))
        return true;
    }
    return false;
  }

  // What the level puts before it has committed when it starts.
  bool has_time_for(IsolationLevel level, std::size_t id, std::size_t start) const {
    const Transaction& own = small_.transactions[id];
    for (std::size_t other = 0; other < small_.transactions.size(); ++other) {
      const Transaction& one = small_.transactions[other];
      const bool is_over =
          one.outcome == TransactionOutcome::committed && one.completed < own.invoked;
      const bool counts =
          has_real_time(level) || (has_sessions(level) && one.process == own.process);
      const auto end = order_.begin() + static_cast<std::ptrdiff_t>(start);
      if (is_over && counts && std::find(order_.begin(), end, other) == end) return false;
    }
    return true;
  }

  // Somebody committed a write to one of its keys since it started.
  bool is_in_conflict(std::size_t id, std::size_t start) const {
    for (std::size_t i = start; i + 1 < states_.size(); ++i) {
      for (const TransactionStep& own : small_.steps[id]) {
        for (const TransactionStep& other : small_.steps[order_[i]]) {
          if (writes(own) && writes(other) && own.key == other.key) return true;
        }
      }
    }
    return false;
  }

  bool sees(std::size_t id, std::size_t start) const {
    if (small_.transactions[id].outcome != TransactionOutcome::committed) return true;
    Database state = states_[start];
    for (const TransactionStep& step : small_.steps[id]) {
      if (!writes(step) && state[step.key] != step.values) return false;
      take_effect(step, state);
    }
    return true;
  }

  // Each read of a register saw nothing, a state that a transaction left before, or own writes.
  bool reads_committed(std::size_t id) const {
    if (small_.transactions[id].outcome != TransactionOutcome::committed) return true;
    const auto& steps = small_.steps[id];
    for (auto step = steps.begin(); step != steps.end(); ++step) {
      if (writes(*step) || step->values.empty()) continue;
      const bool is_own = std::any_of(steps.begin(), step, [&](const TransactionStep& one) {
        return writes(one) && one.key == step->key && one.values == step->values;
      });
      const bool was_there = std::any_of(states_.begin(), states_.end(), [&](const Database& one) {
        return one[step->key] == step->values;
      });
      if (!is_own && !was_there) return false;
    }
    return true;
  }

  const Small& small_;
  std::vector<std::size_t> order_;
  std::vector<Database> states_;  // after each commit, and before all
};

// --- Small histories ---

Small random_steps(Random& random, TransactionModel model) {
  const bool is_list = model == TransactionModel::list_append;
  Small small;
  std::array<TransactionValue, key_count> written{};
  std::array<Position, 3> ends{};  // by process
  const auto count = 2 + random.below(4);
  for (std::uint32_t id = 0; id < count; ++id) {
    const auto process = static_cast<std::uint32_t>(random.below(ends.size()));
    const Position invoked = ends[process] + 1 + random.below(6);
    ends[process] = invoked + 1 + random.below(10);
    small.transactions.push_back({.process = process,
                                  .outcome = random.chance(85)   ? TransactionOutcome::committed
                                             : random.chance(50) ? TransactionOutcome::unknown
                                                                 : TransactionOutcome::aborted,
                                  .invoked = invoked,
                                  .completed = ends[process]});
    std::vector<TransactionStep>& steps = small.steps.emplace_back();
    const auto length = 1 + random.below(3);
    for (std::uint64_t i = 0; i < length; ++i) {
      const auto key = static_cast<Key>(random.below(key_count));
      if (random.chance(50)) {
        steps.push_back(is_list ? append(key, ++written[key]) : write(key, ++written[key]));
      } else {
        steps.push_back({is_list ? MicroKind::read_list : MicroKind::read_value, key, {}});
      }
    }
  }
  return small;
}

// What some transaction wrote to the key, whether it was ever to be seen or not.
std::vector<TransactionValue> any_write(Random& random, const Small& small, Key key) {
  for (const TransactionStep& step : small.steps[random.below(small.steps.size())]) {
    if (writes(step) && step.key == key) return step.values;
  }
  return {};
}

// Reads see some state that the database was in, in an order that chance chose, or another one.
void fill_reads(Random& random, Small& small) {
  std::vector<std::size_t> order(small.steps.size());
  std::iota(order.begin(), order.end(), 0);
  for (std::size_t i = order.size(); i > 1; --i) {
    if (random.chance(40)) std::swap(order[i - 1], order[random.below(i)]);
  }
  const auto noise = static_cast<int>(random.below(3)) * 15;
  std::vector<Database> states(1);
  for (const std::size_t id : order) {
    Database seen = states[random.chance(60) ? states.size() - 1 : random.below(states.size())];
    for (TransactionStep& step : small.steps[id]) {
      if (!writes(step)) {
        step.values =
            random.chance(noise) ? states[random.below(states.size())][step.key] : seen[step.key];
        if (random.chance(noise / 3)) step.values = any_write(random, small, step.key);
        const bool saw_nothing = step.kind == MicroKind::read_value && step.values.empty();
        if (saw_nothing) step.kind = MicroKind::read_nothing;
      }
      take_effect(step, seen);
    }
    if (small.transactions[id].outcome == TransactionOutcome::aborted && random.chance(90))
      continue;
    states.push_back(states.back());
    for (const TransactionStep& step : small.steps[id]) take_effect(step, states.back());
  }
}

std::string written_out(const Small& small) {
  std::string text;
  for (std::size_t id = 0; id < small.steps.size(); ++id) {
    const Transaction& one = small.transactions[id];
    text += fmt::format("\nT{} process {} at {}-{} outcome {}:", id + 1, one.process, one.invoked,
                        one.completed, static_cast<int>(one.outcome));
    for (const TransactionStep& step : small.steps[id]) {
      text += fmt::format(" {}{}{}", writes(step) ? "w" : "r", "xyz"[step.key],
                          fmt::join(step.values, "."));
    }
  }
  return text;
}

// It supposes the opposite, comes round, and is forbidden at this level.
void check_other_way_round(const InferredOrder& deduction, IsolationLevel level) {
  const std::vector<Dependency>& cycle = deduction.other_way_round;
  REQUIRE(cycle.size() >= 2);
  CHECK(cycle[0].key == deduction.order.key);
  CHECK(cycle[0].earlier == deduction.order.later);
  CHECK(cycle[0].later == deduction.order.earlier);
  for (std::size_t i = 0; i < cycle.size(); ++i) {
    const Dependency& next = cycle[(i + 1) % cycle.size()];
    CHECK(cycle[i].to == next.from);
    const bool is_skew = cycle[i].kind == DependencyKind::rw && next.kind == DependencyKind::rw;
    if (is_skew) CHECK(includes(level, IsolationLevel::serializable));
  }
}

void compare_with_definition(TransactionModel model, const std::vector<IsolationLevel>& levels,
                             int histories) {
  Random random(3);
  std::map<IsolationLevel, std::array<int, 2>> counts;
  std::size_t deductions = 0;
  for (int i = 0; i < histories; ++i) {
    Small small = random_steps(random, model);
    fill_reads(random, small);
    TransactionHistory history;
    for (std::size_t id = 0; id < small.steps.size(); ++id) {
      add(history, small.transactions[id], small.steps[id]);
    }
    for (const IsolationLevel level : levels) {
      const IsolationVerdict verdict = check(history, model, level);
      const bool is_allowed = Definition(small).allows(level);
      ++counts[level][is_allowed ? 1 : 0];
      for (const Finding& finding : verdict.findings) {
        deductions += finding.deductions.size();
        for (const InferredOrder& one : finding.deductions) check_other_way_round(one, level);
      }
      CHECK(verdict.is_decided);
      CHECK_MESSAGE(verdict.is_ruled_out(level) == !is_allowed,
                    "history " << i << " " << name(level) << written_out(small) << "\n"
                               << fmt::format("{}", fmt::join(told(verdict), "\n")));
    }
  }
  if (model == TransactionModel::rw_register) CHECK(deductions > 0);
  for (const IsolationLevel level : levels) {
    CAPTURE(name(level));
    CHECK(counts[level][0] > histories / 100);
    CHECK(counts[level][1] > histories / 100);
  }
}

}  // namespace

TEST_CASE("registers: each level is ruled out exactly where its definition rules it out") {
  compare_with_definition(
      TransactionModel::rw_register,
      {IsolationLevel::read_committed, IsolationLevel::snapshot_isolation,
       IsolationLevel::strong_session_snapshot_isolation, IsolationLevel::strong_snapshot_isolation,
       IsolationLevel::serializable, IsolationLevel::strong_session_serializable,
       IsolationLevel::strict_serializable},
      is_sanitized ? 5'000 : 100'000);
}

TEST_CASE("lists: each level is ruled out exactly where its definition rules it out") {
  compare_with_definition(
      TransactionModel::list_append,
      {IsolationLevel::snapshot_isolation, IsolationLevel::strong_session_snapshot_isolation,
       IsolationLevel::strong_snapshot_isolation, IsolationLevel::serializable,
       IsolationLevel::strong_session_serializable, IsolationLevel::strict_serializable},
      is_sanitized ? 5'000 : 20'000);
}

}  // namespace dsys::history::transaction_tests

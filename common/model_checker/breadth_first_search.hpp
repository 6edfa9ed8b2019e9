// Breadth-first search over every state that a model can reach, so that the first violation found
// is a shortest one. The model says what follows a state; this says what was seen before.
//
// The search goes level by level, and each level in rounds of bounded size: threads expand parts of
// it, each into lists of its own; then threads take the lists, shard by shard and in the order of
// the parts, into the store. What is found, and in which order, does not depend on the number of
// threads.
//
// A model may keep tables that grow (which node does what on which event). While threads expand,
// tables are only read: a state that needs an entry that is not there yet is put off to the end of
// the round, where one thread alone adds the entry.
#pragma once

#include "common/model_checker/outcome.hpp"
#include "common/model_checker/state_list.hpp"
#include "common/model_checker/state_record.hpp"
#include "common/model_checker/state_store.hpp"
#include "common/os/parallel_for.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace dsys::model_checker {

// A state that is somewhere else in memory, and is read once somebody asks.
class LazyWords {
 public:
  void put_off(const StateRecord& record) {
    record_ = record;
    words_.clear();
  }
  Words get() {
    if (words_.empty()) record_.read(words_);
    return words_;
  }

 private:
  StateRecord record_{nullptr};
  std::vector<std::uint32_t> words_;
};

// A state to expand, and how it was reached.
struct Visit {
  Words words;
  LazyWords* before = nullptr;  // the state from which it was reached first; null: none
  std::uint32_t label = 0;      // of that step
};

// Where a model puts what follows a state.
class Successors {
 public:
  Successors() = default;
  // Puts the label of each step into `labels` as well, also where two come to the same.
  explicit Successors(std::vector<std::uint32_t>& labels) : labels_(&labels) {}

  // The words of the next state; `label` numbers the step for whoever replays it.
  void add(std::uint32_t label, Words words) {
    ++count_;
    if (labels_ != nullptr) labels_->push_back(label);
    state_.pack(words);
    if (present_.is_of(state_)) return;  // the step changes nothing
    const std::uint64_t hash = state_.hash();
    const std::uint32_t shard = StateStore::shard_of(hash);
    StateList& list = found_[shard];
    Recent& recent = recent_[hash % recent_.size()];
    if (recent.shard == shard && (*list.at(recent.place)).is_of(state_)) return;
    const std::size_t place =
        list.add(hash, found_count_++, {.from = from_, .label = label}, state_);
    recent = {shard, static_cast<std::uint32_t>(place)};
  }

  // There is a next state, too large to be followed.
  void cut_off() { ++cut_off_; }

  // The step breaks something: the search ends with a shortest path to such a step.
  void add_violation(std::uint32_t label, std::uint32_t violation) {
    ++count_;
    if (labels_ != nullptr) labels_->push_back(label);
    if (!violation_) violation_ = Violation{.from = from_, .label = label, .violation = violation};
  }

 private:
  template <typename Model>
  friend class Search;

  struct Violation {
    StateRef from;
    std::uint32_t label = 0;
    std::uint32_t violation = 0;
  };
  // In place of a state, and equal to none.
  static constexpr std::array<std::uint32_t, StateRecord::header_words> nothing{};
  struct Recent {
    std::uint32_t shard = StateShard::none;
    std::uint32_t place = 0;
  };

  void begin(StateRef from, const StateRecord& state) {
    from_ = from;
    present_ = state;
    count_before_ = count_;
    cut_off_before_ = cut_off_;
    violation_before_ = violation_;
  }
  // Takes back everything since `begin` but the states: they are found once more.
  void take_back() {
    count_ = count_before_;
    cut_off_ = cut_off_before_;
    violation_ = violation_before_;
  }
  void clear() {
    for (StateList& list : found_) list.clear();
    recent_.fill({});
    found_count_ = 0;
    count_ = 0;
    cut_off_ = 0;
    violation_.reset();
  }

  StateRef from_;
  StateRecord present_{nothing.data()};  // the state there
  PackedState state_;
  std::array<StateList, StateStore::shards_max> found_;
  std::uint32_t found_count_ = 0;
  // Half of the steps that change something come to a state that was found a moment ago, by another
  // order of the same steps. That is seen here, where it costs a tenth of a look into the store.
  std::array<Recent, 4096> recent_;
  std::uint64_t count_ = 0;
  std::uint64_t cut_off_ = 0;
  std::optional<Violation> violation_;  // the first of them
  std::vector<std::uint32_t>* labels_ = nullptr;
  std::uint64_t count_before_ = 0;  // at `begin`, as the next ones
  std::uint64_t cut_off_before_ = 0;
  std::optional<Violation> violation_before_;
};

// A Model has
//   std::vector<std::uint32_t> root()
//   bool expand(const Visit&, Successors&) const   false if a table lacks an entry
//   void expand_alone(const Visit&, Successors&)   adds what is lacking
//   std::uint64_t handler_calls() const            that it took to fill the tables
template <typename Model>
class Search {
 public:
  Search(Model& model, const SearchLimits& limits) : model_(model), limits_(limits) {}

  // Called after each round.
  std::function<void(const SearchCounts&)> progress;

  SearchOutcome run() {
    const std::vector<std::uint32_t> root = model_.root();
    PackedState state;
    state.pack(root);
    root_ = {StateStore::shard_of(state.hash()), 0};
    begin_round(1);
    round_[0].successors.from_ = root_;
    round_[0].successors.add(0, root);
    store_round();
    SearchOutcome outcome{.counts = {.states = 1}};
    do {
      level_.swap(next_level_);
      next_level_.clear();
      expanded_ = 0;
    } while (!is_final(outcome) && expand_level(outcome));
    outcome.bytes = bytes();
    return outcome;
  }

 private:
  // What one part of a round came to.
  struct Work {
    std::vector<std::uint32_t> words;  // of the state that is expanded
    LazyWords before;                  // of the one that it was reached from
    std::vector<StateRef> put_off;
    std::vector<StateRef> taken;  // where new states are in the store, by their numbers
    Successors successors;
  };
  static constexpr StateRef nowhere{0, StateShard::none};
  static constexpr std::size_t states_a_round = 16'384;
  static constexpr std::size_t small_round = 512;  // states: not worth a thread

  bool is_final(SearchOutcome& outcome) const {
    outcome.counts.frontier = level_.size();
    if (level_.empty()) return true;
    if (outcome.counts.depth < limits_.depth) return false;
    outcome.end = SearchEnd::depth;
    return true;
  }

  // False if the search ends here.
  bool expand_level(SearchOutcome& outcome) {
    while (expanded_ < level_.size()) {
      const std::size_t count = std::min(states_a_round, level_.size() - expanded_);
      expand_round({level_.data() + expanded_, count});
      expanded_ += count;
      for (const Work& work : round_) {
        outcome.counts.transitions += work.successors.count_;
        outcome.counts.cut_off += work.successors.cut_off_;
      }
      const bool found = take_violation(outcome);
      if (!found) store_round();
      outcome.counts.states = store_.count();
      if (found || !next_level_.empty()) outcome.counts.depth = depth_ + 1;
      if (found) return false;
      if (progress) progress(outcome.counts);
      if (is_over(outcome)) return false;
    }
    ++depth_;
    return true;
  }

  bool is_over(SearchOutcome& outcome) const {
    if (outcome.counts.states >= limits_.states) outcome.end = SearchEnd::states;
    if (outcome.counts.transitions >= limits_.transitions) outcome.end = SearchEnd::transitions;
    if (model_.handler_calls() >= limits_.calls) outcome.end = SearchEnd::calls;
    if (bytes() >= limits_.memory) outcome.end = SearchEnd::memory;
    if (outcome.end == SearchEnd::complete) return false;
    outcome.counts.frontier = level_.size() - expanded_ + next_level_.size();
    return true;
  }

  std::size_t bytes() const {
    return store_.bytes() + (level_.capacity() + next_level_.capacity()) * sizeof(StateRef);
  }

  Visit visit_of(StateRef state, Work& work) const {
    const StateRecord record = store_.record(state);
    const Arrival arrival = record.arrival();
    record.read(work.words);
    work.before.put_off(store_.record(arrival.from));
    return {.words = work.words,
            .before = state == root_ ? nullptr : &work.before,
            .label = arrival.label};
  }

  // What earlier rounds have got of memory stays there, also if this one has fewer parts.
  void begin_round(std::size_t parts) {
    if (work_.size() < parts) work_.resize(parts);
    round_ = {work_.data(), parts};
  }

  void expand_round(std::span<const StateRef> states) {
    jobs_now_ = states.size() < small_round ? 1 : limits_.jobs;
    const std::size_t parts = jobs_now_ == 1 ? 1 : 8 * jobs_now_;
    begin_round(parts + 1);  // and one for what is put off
    parallel_for(0, parts, jobs_now_, [&](std::size_t i) {
      const std::size_t first = i * states.size() / parts;
      const std::size_t end = (i + 1) * states.size() / parts;
      expand_part(states.subspan(first, end - first), round_[i]);
      return true;
    });
    Work& last = round_.back();
    last.successors.clear();
    for (std::size_t i = 0; i < parts; ++i) {
      for (const StateRef state : round_[i].put_off) {
        if (model_.handler_calls() >= limits_.calls) return;
        last.successors.begin(state, store_.record(state));
        model_.expand_alone(visit_of(state, last), last.successors);
      }
    }
  }

  void expand_part(std::span<const StateRef> states, Work& work) const {
    constexpr std::size_t ahead = 8;  // states, whose memory is loaded meanwhile
    work.successors.clear();
    work.put_off.clear();
    const Model& model = model_;
    for (std::size_t i = 0; i < states.size(); ++i) {
      if (i + ahead < states.size()) store_.prefetch(states[i + ahead]);
      work.successors.begin(states[i], store_.record(states[i]));
      if (model.expand(visit_of(states[i], work), work.successors)) continue;
      work.successors.take_back();
      work.put_off.push_back(states[i]);
    }
  }

  bool take_violation(SearchOutcome& outcome) const {
    for (const Work& work : round_) {
      const auto& found = work.successors.violation_;
      if (!found) continue;
      outcome.end = SearchEnd::violation;
      outcome.violation = found->violation;
      outcome.path = path_to(found->from);
      outcome.path.push_back(found->label);
      return true;
    }
    return false;
  }

  std::vector<std::uint32_t> path_to(StateRef state) const {
    std::vector<std::uint32_t> path;
    while (!(state == root_)) {
      const Arrival arrival = store_.record(state).arrival();
      path.push_back(arrival.label);
      state = arrival.from;
    }
    std::reverse(path.begin(), path.end());
    return path;
  }

  // Each shard takes what is new, in the order of the parts; so do the states of the next level.
  void store_round() {
    for (Work& work : round_) work.taken.assign(work.successors.found_count_, nowhere);
    parallel_for(0, StateStore::shards_max, jobs_now_, [&](std::size_t i) {
      const auto shard = static_cast<std::uint32_t>(i);
      for (Work& work : round_) {
        store_.shard(shard).take(work.successors.found_[shard],
                                 [&](std::uint32_t number, std::uint32_t place) {
                                   work.taken[number] = {shard, place};
                                 });
      }
      return true;
    });
    for (const Work& work : round_) {
      std::copy_if(work.taken.begin(), work.taken.end(), std::back_inserter(next_level_),
                   [](StateRef state) { return state != nowhere; });
    }
  }

  Model& model_;
  SearchLimits limits_;
  StateStore store_;
  StateRef root_;
  std::vector<StateRef> level_;  // the states that are as many steps from the beginning
  std::size_t expanded_ = 0;     // of these
  std::vector<StateRef> next_level_;
  std::uint32_t depth_ = 0;
  unsigned jobs_now_ = 1;
  std::vector<Work> work_;
  std::span<Work> round_;  // the parts of the present round
};

}  // namespace dsys::model_checker

// Explores every order of deliveries, timers, crashes, and random choices, within bounds. The first
// counterexample found is a shortest one.
//
// Each distinct node state is stored once and identified by a number. So is each message, each
// event that properties observe, and each state of the properties. A node's handler runs only once
// for each pair of state and event. A global state is a short list of numbers:
//   the properties' state, the faults so far, each node's state, the messages in flight in order.
#pragma once

#include "common/model_checker/breadth_first_search.hpp"
#include "common/model_checker/checker_states.hpp"
#include "common/model_checker/exploration.hpp"
#include "common/model_checker/flat_table.hpp"
#include "common/model_checker/node_state.hpp"
#include "common/model_checker/path_observer.hpp"
#include "common/model_checker/steps.hpp"
#include "common/properties/property.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace dsys::model_checker {

class Explorer {
 public:
  Explorer(const Exploration& exploration, const Implementation& implementation,
           const std::vector<properties::Property>& properties, const Reductions& reduces = {});
  Explorer(const Explorer&) = delete;
  Explorer& operator=(const Explorer&) = delete;
  ~Explorer() = default;

  SearchOutcome run(const SearchLimits& limits,
                    const std::function<void(const SearchCounts&)>& progress = {});

  // Why the names of symmetric nodes were not merged, in words; empty: they were, or none are.
  const std::string& asymmetry() const { return asymmetry_; }

  // How many times a node was asked what it does.
  std::uint64_t handler_calls() const { return handler_calls_; }

  // --- For Search ---

  std::vector<std::uint32_t> root() const;
  bool expand(const Visit& at, Successors& out) const;
  void expand_alone(const Visit& at, Successors& out);

  // --- Paths ---

  PathStep step_of(std::uint32_t label) const;

  // Tells what happens in the opening and on a path from there, event by event. The time of an
  // event is the number of its step, in milliseconds; the opening is at 0.
  void report(const std::vector<std::uint32_t>& path, Observer& observer);

  // Of all steps that can be taken behind `path`.
  std::vector<std::uint32_t> labels_behind(const std::vector<std::uint32_t>& path);

  // The label of the step that can be taken behind `path`, for paths that come from a file; nothing
  // if no such step is possible there.
  std::optional<std::uint32_t> label_of(const std::vector<std::uint32_t>& path,
                                        const PathStep& wanted);

 private:
  SearchOutcome search(const SearchLimits& limits,
                       const std::function<void(const SearchCounts&)>& progress);

  static constexpr std::size_t slots_max = 16;
  static constexpr std::size_t timers_most = 8;
  static constexpr std::size_t words_most = 512;
  static constexpr std::size_t settling_most = 10'000;  // messages, until all is quiet
  static constexpr std::size_t monitor_word = 0;
  // 64 bits, in words of 16: a state of small words takes less room (StateRecord).
  static constexpr std::size_t faults_word = 1;
  static constexpr std::size_t first_node_state = faults_word + 4;
  static constexpr std::uint32_t no_violation = UINT32_MAX;
  static constexpr std::uint32_t node_failed =
      UINT32_MAX - 1;                                 // no property: the node cannot go on
  static constexpr std::uint64_t fails = UINT64_MAX;  // the cost of such an outcome
  static constexpr std::size_t renamings_most = 120;
  static constexpr std::uint32_t under_all_names = 1U << 31U;  // of an observation: see together()

  struct NodeSlot {
    NodeId id{};
    NodeFactory factory;
  };
  struct NodeTimer {  // a timer of one node
    std::uint32_t slot = 0;
    SharedValue timer;
  };
  struct Observed {
    EventKind kind{};
    NodeId node{};
    NodeId peer{};
    std::uint32_t envelope = UINT32_MAX;
    std::uint32_t output = UINT32_MAX;
  };
  using Checkers = std::vector<std::unique_ptr<properties::Checker>>;
  using Monitor = std::vector<std::uint32_t>;  // for each property, a number in checker_states_
  struct ArmedTimer {
    std::uint32_t node_timer = 0;
    std::uint32_t bound = 0;  // that it counts against
  };
  // One way that an event at a node may go.
  struct Outcome {
    std::uint32_t node_state = 0;
    std::uint32_t observation = 0;
    std::uint32_t sent_begin = 0;
    std::uint32_t sent_count = 0;
    std::uint64_t cost = 0;  // added to the faults
  };
  struct Outcomes {
    std::uint32_t begin = 0;
    std::uint32_t count = 0;  // 0: nobody has asked the node yet
  };

  // --- Faults and timers so far: four bits for each kind ---

  enum FaultKind : std::uint32_t { crashes, power_losses, losses, duplicates, waits, first_timer };

  static std::uint64_t one_more(std::uint32_t kind) { return std::uint64_t{1} << (4 * kind); }
  static std::uint64_t faults_of(Words words) {
    std::uint64_t faults = 0;
    for (std::size_t i = first_node_state; i-- > faults_word;) faults = (faults << 16U) | words[i];
    return faults;
  }
  static void put_faults(std::span<std::uint32_t> words, std::uint64_t faults) {
    for (std::size_t i = faults_word; i < first_node_state; ++i, faults >>= 16U) {
      words[i] = static_cast<std::uint32_t>(faults & UINT16_MAX);
    }
  }
  unsigned bound_of(std::uint32_t kind) const;
  bool may(std::uint64_t faults, std::uint32_t kind) const {
    return ((faults >> (4 * kind)) & 15U) < std::min(bound_of(kind), 15U);
  }

  // --- Numbers for everything ---

  template <typename Make>
  static std::uint32_t number_of(std::unordered_map<std::string, std::uint32_t>& known,
                                 const std::string& bytes, Make&& make) {
    const auto [found, is_new] = known.emplace(bytes, static_cast<std::uint32_t>(known.size()));
    if (is_new) make();
    return found->second;
  }

  std::uint32_t slot_of(NodeId id) const;

  std::uint32_t envelope_of(NodeId from, NodeId to, const AnyValue& message);
  std::uint32_t envelope_alone(NodeId from, NodeId to, const AnyValue& message);

  std::uint32_t node_state_of(NodeState node_state);
  std::uint32_t node_state_alone(NodeState node_state);

  std::uint32_t node_timer_of(std::uint32_t slot, const SharedValue& timer);

  std::uint32_t observation_of(const std::vector<Observed>& seen) {
    return number_of(observation_numbers_, encoded(seen), [&] { observations_.push_back(seen); });
  }

  std::uint32_t monitor_of(Monitor states, std::uint32_t violation);
  std::uint32_t monitor_alone(Monitor states, std::uint32_t violation);

  // --- What a node does ---

  static std::uint64_t key_of(std::uint32_t node_state, InputKind kind, std::uint32_t id) {
    return (std::uint64_t{node_state} << 32U) | (static_cast<std::uint32_t>(kind) << kind_shift) |
           id;
  }

  // Self is const while threads read the tables; then what is lacking is empty.
  template <typename Self>
  static Outcomes outcomes(Self& self, std::uint32_t node_state, InputKind kind, std::uint32_t id) {
    if (const Outcomes* const known = self.outcomes_.find(key_of(node_state, kind, id)))
      return *known;
    if constexpr (std::is_const_v<Self>) {
      return {};
    } else {
      return self.ask_node(node_state, kind, id);
    }
  }

  NodeInput input_of(InputKind kind, std::uint32_t id) const;

  Outcomes ask_node(std::uint32_t node_state, InputKind kind, std::uint32_t id);
  void add_branches(std::uint32_t node_state, InputKind kind, std::uint32_t id);

  // Calls branch(choices, strike) for each way that an event may go; it tells how many syncs it
  // saw.
  using Branch = std::function<std::size_t(Choices& choices, const MidstepCrash& midstep_crash)>;
  void for_each_branch(std::uint32_t node_state, InputKind kind, const Branch& branch);

  Outcome one_branch(std::uint32_t node_state, InputKind kind, std::uint32_t id, Choices& choices,
                     const MidstepCrash& midstep_crash);

  // What properties may see, and what is told.
  void note(const Event& event, std::vector<Observed>& seen);

  std::uint32_t output_of_event(const AnyValue& output);

  // --- What the properties say ---

  template <typename Self>
  static std::uint32_t judged(Self& self, std::uint32_t monitor, std::uint32_t observation) {
    if (observation == 0) return monitor;
    const std::uint64_t key = (std::uint64_t{monitor} << 32U) | observation;
    const std::uint32_t* const known = self.judgments_.find(key);
    if (known != nullptr) return *known;
    if constexpr (std::is_const_v<Self>) {
      return no_monitor;
    } else {
      const bool all_names = (observation & under_all_names) != 0;
      const std::uint32_t next =
          all_names ? self.judge_together(monitor, observation) : self.judge(monitor, observation);
      self.judgments_.put(key, next);
      return next;
    }
  }
  static constexpr std::uint32_t no_monitor = UINT32_MAX;

  std::uint32_t judge(std::uint32_t monitor, std::uint32_t observation);

  // --- What follows a state: explorer_steps.cpp ---
  //
  // Self is const while threads only read the tables; then false means that something is lacking.

  template <typename Self>
  static bool follow_all(Self& self, const Visit& at, Successors& out);
  template <typename Self>
  static bool follow_envelope(Self& self, const Visit& at, std::size_t place, Successors& out);
  template <typename Self>
  static bool follow_slot(Self& self, const Visit& at, std::uint32_t slot, bool is_quiet,
                          Successors& out);

  // One step: the node's life is another, `removed` (the place of a message; 0: none) is gone, and
  // what the node has sent is under way.
  template <typename Self>
  static bool follow(Self& self, const Visit& at, std::uint32_t label, std::uint32_t slot,
                     const Outcome& outcome, std::uint64_t cost, std::size_t removed,
                     Successors& out);
  static Outcome nothing_happens(std::uint32_t node_state) { return {.node_state = node_state}; }

  bool affords(std::uint64_t faults, std::uint64_t cost) const {
    return cost == one_more(crashes) ? may(faults, crashes) : may(faults, power_losses);
  }

  // --- What need not be followed (explorer_reductions.cpp) ---

  enum class Redundancy : std::uint8_t { no, yes, unknown };

  // Whether another order of two deliveries to different nodes is followed instead.
  template <typename Self>
  static Redundancy is_redundant(Self& self, const Visit& at, std::uint32_t envelope,
                                 const Outcomes& branches);

  bool merges() const { return renamings_.size() > 1; }
  void tell_apart(const Asymmetry& found) {
    asymmetry_ = found.what();
    renamings_.clear();
  }
  void take_symmetric(const Checkers& checkers);
  void number_renamed(std::vector<std::uint32_t>& table, std::uint32_t number,
                      const std::function<std::uint32_t(std::uint32_t)>& number_under);
  std::uint32_t canonical(std::span<std::uint32_t> words) const;
  std::uint32_t renamed_id(InputKind kind, std::uint32_t id, std::uint32_t renaming);
  std::vector<std::uint32_t> really(const std::vector<std::uint32_t>& path);
  void compare_branches(std::uint32_t node_state, InputKind kind, std::uint32_t id,
                        Outcomes branches);
  std::uint32_t together(const std::vector<std::uint32_t>& seen);
  std::uint32_t judge_together(std::uint32_t monitor, std::uint32_t observation);

  // --- The opening, and paths ---

  void report(const Event& event) { path_observer_.report(event); }
  void say(const std::string& text) { report({.kind = EventKind::fault, .text = text}); }

  // What is done to a node, in a sentence; nothing for messages and timers, which tell themselves.
  void say_input(InputKind kind, NodeId node, const MidstepCrash& midstep_crash);

  // Every node starts; then the steps of the opening.
  std::vector<std::uint32_t> open();
  // The state at the end of a path.
  std::vector<std::uint32_t> after(const std::vector<std::uint32_t>& path);

  void open_step(std::string_view text, std::vector<std::uint32_t>& words,
                 std::vector<std::uint32_t>& queue);
  void open_link(std::string_view text, std::vector<std::uint32_t>& words,
                 std::vector<std::uint32_t>& queue);
  void settle(std::string_view but, std::vector<std::uint32_t>& words,
              std::vector<std::uint32_t>& queue);

  // The first way that it may go, with what is sent at the end of `queue`.
  void happen(std::vector<std::uint32_t>& words, std::uint32_t slot, InputKind kind,
              std::uint32_t id, std::vector<std::uint32_t>& queue);

  // Takes a step of a path, and tells it.
  void take_step(std::vector<std::uint32_t>& words, std::uint32_t label);

  static InputKind input_kind(StepKind kind);

  Outcome take_branch(std::uint32_t node_state, InputKind kind, std::uint32_t id,
                      std::uint32_t variant);

  Exploration exploration_;
  Reductions reduces_;
  std::vector<NodeSlot> slots_;
  std::vector<std::uint32_t> root_;
  PathObserver path_observer_;
  std::uint64_t handler_calls_ = 0;
  std::size_t syncs_of_last_branch_ = 0;
  std::vector<std::uint32_t> in_order_;  // what the last way sent, as it was sent

  // A deque keeps its elements where they are.
  std::deque<Envelope> envelopes_;
  std::vector<std::uint32_t> envelope_slots_;  // to whom
  std::deque<NodeState> node_states_;
  std::deque<NodeTimer> node_timers_;
  std::deque<SharedValue> outputs_;
  std::deque<std::vector<Observed>> observations_;
  CheckerStates checker_states_;
  std::deque<Monitor> monitors_;
  std::unordered_map<std::string, std::uint32_t> envelope_numbers_;
  std::unordered_map<std::string, std::uint32_t> node_state_numbers_;
  std::unordered_map<std::string, std::uint32_t> node_timer_numbers_;
  std::unordered_map<std::string, std::uint32_t> output_numbers_;
  std::unordered_map<std::string, std::uint32_t> observation_numbers_;
  std::unordered_map<std::string, std::uint32_t> monitor_numbers_;
  // What the inner loop asks, in flat arrays.
  std::vector<std::uint8_t> is_up_;                // of each life
  std::vector<std::size_t> first_armed_timer_{0};  // of each life, in armed_timers_; and the end
  std::vector<ArmedTimer> armed_timers_;
  std::vector<std::uint32_t> violations_;  // of each monitor: the place of the property
  FlatTable<Outcomes> outcomes_;
  std::vector<Outcome> outcome_list_;
  std::vector<std::uint32_t> sent_;
  FlatTable<std::uint32_t> judgments_;

  // Of symmetric nodes; each table has for each number what it is under each renaming.
  std::string asymmetry_;
  std::vector<Renaming> renamings_;
  std::vector<std::uint32_t> one_after_other_;  // the number of two renamings in a row
  std::vector<std::uint32_t> renamed_slots_;    // by renaming, then node slot
  std::vector<std::uint32_t> renamed_node_states_;
  std::vector<std::uint32_t> renamed_envelopes_;
  std::vector<std::uint32_t> renamed_monitors_;
  std::deque<std::vector<std::uint32_t>> together_;
  std::unordered_map<std::string, std::uint32_t> together_numbers_;
};

}  // namespace dsys::model_checker

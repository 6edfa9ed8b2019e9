// The simulator: nodes, a network, disks and clocks in virtual time, driven by one seed. The same
// seed gives the same run, byte for byte, with every compiler.
//
// Rules that a reader of traces needs:
//   - Events at one instant happen in the order in which they were scheduled.
//   - A handler runs to its end; then its effects are carried out in order. A crash that strikes
//     between two effects takes the rest with it.
//   - A sync takes `sync_delay`; the node does nothing else meanwhile, and what it asked for after
//     the sync (sends too) happens only then.
//   - A split cuts a message that leaves or arrives during it. One that left before and arrives
//     after is delivered.
//   - A paused node keeps its memory; what reaches it meanwhile waits, and so do its timers.
#pragma once

#include "common/core/node.hpp"
#include "common/simulator/clock.hpp"
#include "common/simulator/event_queue.hpp"
#include "common/simulator/fault.hpp"
#include "common/simulator/network.hpp"
#include "common/simulator/script.hpp"
#include "common/trace/event.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::simulator {

// Which node plays which part now: {"leader": n2}. Only for faults that name a part.
using Roles = std::map<std::string, NodeId, std::less<>>;

using RoleTracker = void (*)(const Event& event, Roles& roles);

struct WorldOptions {
  std::uint64_t seed = 1;
  Link link;
  Duration sync_delay{};
  bool clients_connect = false;                       // see Scenario
  WallTime epoch{std::chrono::hours{24} * 365 * 56};  // the date at which every run begins
  std::uint64_t inputs_max = 1'000'000'000;           // handler calls, after which a run ends
  std::uint64_t inputs_at_once_max = 20'000;          // the same, of one instant
  std::size_t in_flight_max = 20'000;                 // messages, after which a run ends
  RoleTracker track_roles = nullptr;
};

// Counts of one run.
struct WorldCounts {
  std::uint64_t inputs = 0;  // handler calls: starts, messages and timers
  std::uint64_t sends = 0;
  std::uint64_t writes = 0;
  std::uint64_t syncs = 0;
};

class World {
 public:
  explicit World(const WorldOptions& options) : options_(options), random_(options.seed) {}
  World(const World&) = delete;
  World& operator=(const World&) = delete;
  ~World() = default;

  // Before `start` only. Nodes start in the order in which they were added. One without a factory
  // takes no part, and the others have the same chance as with it.
  void add(NodeId id, NodeFactory factory);
  void observe(Observer& observer) { observers_.push_back(&observer); }

  // The steps are taken one after the other; several scripts run side by side.
  void add_script(std::vector<ScriptStep> steps) { scripts_.push_back({std::move(steps)}); }
  std::size_t steps_taken(std::size_t script) const { return scripts_.at(script).next; }

  void start();

  // Takes the next event; false if there is none left or a limit was reached.
  bool step();

  // Runs up to and including the given time.
  void run_until(Time end);

  // Ends `run_until` after the present event; for observers that have seen enough.
  void stop() { stopped_ = true; }

  // --- For whoever runs a world in real time ---

  // When it has next something to do by itself.
  std::optional<Time> next() const;
  // Whether a timer runs, a message travels, or a script waits for its time.
  bool has_plans() const;
  // What was due before, and is taken only now, is late for the nodes too.
  void pass_to(Time time);
  // Something from outside the world happens to a node, unless that is down or paused.
  void happen_to(NodeId id, const std::function<void(Node&, AnyContext&)>& handler);
  bool is_paused(NodeId id) const { return slots_[slot_index(id)].paused; }
  bool is_stopped() const { return stopped_; }
  Roles& roles() { return roles_; }

  // --- What has happened ---

  Time now() const { return now_; }
  const WorldCounts& counts() const { return counts_; }
  std::uint64_t events() const { return event_number_; }

  // True when a run was ended because it would not have ended by itself: a storm of messages, or
  // endless effects at one instant.
  bool exhausted() const {
    return counts_.inputs >= options_.inputs_max || in_flight_count_ >= options_.in_flight_max ||
           counts_.inputs - inputs_before_now_ >= options_.inputs_at_once_max;
  }

 private:
  struct Armed {
    SharedValue timer;
    Time due{};  // on the node's clock
    Time at{};   // the same on the world's
    std::uint64_t number = 0;
    std::uint64_t queued = 0;  // the number of its item in the queue, and its time; 0: none
    Time queued_at{};
  };
  struct Waiting {  // an input that reached a node while it was paused or busy with its disk
    std::uint32_t flight = no_flight;
    std::uint64_t timer_number = 0;
  };
  struct NodeSlot {
    NodeId id{};
    NodeFactory factory;
    Random chance;  // from which each life's seed is drawn
    std::uint64_t seed = 0;
    Random random{0};  // of this life
    std::unique_ptr<Node> node{};
    std::uint32_t incarnation = 0;  // grows with each loss of memory
    bool paused = false;
    bool syncing = false;
    Clock clock{};
    std::vector<SharedValue> disk{};
    std::size_t synced = 0;
    std::vector<Armed> timers{};
    std::deque<Waiting> waiting{};
    Effects after_sync{};
  };
  struct Flight {
    std::uint32_t from = 0;
    std::uint32_t to = 0;
    SharedValue message;
  };
  struct Leaving {  // what a fault does to the message that is being sent
    bool is_lost = false;
    Duration extra{};
    std::optional<Duration> again_after{};
  };
  static constexpr std::uint32_t no_flight = UINT32_MAX;
  static constexpr std::uint32_t no_slot = UINT32_MAX;

  void dispatch(const Item& item);

  void happen(Event event);
  // A fault is told once it has struck.
  void say(std::string_view text);

  // --- Nodes ---

  void index_slots();
  std::uint32_t slot_index(NodeId id) const;
  static bool takes_part(const NodeSlot& slot) { return slot.factory != nullptr; }
  std::uint32_t index_of(const NodeSlot& slot) const {
    return static_cast<std::uint32_t>(&slot - slots_.data());
  }
  HandlerEnvironment moment_of(const NodeSlot& slot) const;

  // Calls a handler and carries out what it asked for.
  template <typename Handler>
  void handle(NodeSlot& slot, Handler&& handler);

  void boot(NodeSlot& slot, EventKind kind);
  void perform(NodeSlot& slot, Effects& effects, std::size_t first);
  void carry_out(NodeSlot& slot, Send& effect) { send(slot, effect.to, std::move(effect.message)); }
  void carry_out(NodeSlot& slot, SetTimer& effect);
  void carry_out(NodeSlot& slot, CancelTimer& effect);
  void carry_out(NodeSlot& slot, Write& effect);
  void carry_out(NodeSlot& slot, const Sync& effect);
  void carry_out(NodeSlot& slot, Emit& effect);
  void carry_out(NodeSlot& slot, Note& effect);
  void begin_sync(NodeSlot& slot, Effects& effects, std::size_t rest);
  void finish_sync(NodeSlot& slot, std::uint32_t incarnation);

  // --- Inputs ---

  void schedule(const NodeSlot& slot, Armed& armed, Time at);
  void enqueue(const NodeSlot& slot, Armed& armed);
  void turn_of_timer(NodeSlot& slot, std::uint64_t item);
  static bool is_free(const NodeSlot& slot) { return !slot.paused && !slot.syncing; }
  void expire(NodeSlot& slot, std::uint64_t number);
  void deliver(NodeSlot& slot, std::uint32_t flight);
  // Gives a node what waited for it, in the order in which it came.
  void drain(NodeSlot& slot);

  // --- The network: world_network.cpp ---

  void send(NodeSlot& slot, NodeId to_id, SharedValue message);
  [[noreturn]] void throw_unknown(NodeId sender, NodeId to) const;
  void launch(std::uint32_t from, std::uint32_t to, SharedValue message, Duration delay);
  void release_flight(std::uint32_t flight);
  void lose(NodeId from, NodeId to, const AnyValue& message, std::string_view why);
  void lose_flight(std::uint32_t flight, std::string_view why);
  void arrive(std::uint32_t flight);
  void arrive_again(const std::vector<std::uint32_t>& flights);

  // --- Scripts and faults: world_faults.cpp ---

  void advance_script(std::size_t index);
  void take_step(std::size_t index);
  void trigger_scripts(const Event& event);
  bool matches(const Pattern& pattern, const Event& event) const;
  bool names(const std::string& word, NodeId node) const;
  std::string played_by(const std::string& word) const;
  std::vector<std::uint32_t> resolve(const std::string& word) const;

  bool is_server(std::uint32_t index) const { return is_under_test(slots_[index].id); }
  unsigned connected_servers() const;
  bool clients_connected() const;

  void apply(const Fault& fault);
  void apply_to(NodeSlot& slot, const Fault& fault);
  void crash(NodeSlot& slot, EventKind kind);
  void change_clock(NodeSlot& slot, const Fault& fault);
  void fire(NodeSlot& slot, const std::string& timer_type);
  void split(const Fault& fault);
  void heal();
  void change_message(const Fault& fault);
  void change_links(const Fault& fault);
  void change_direction(const Fault& fault, const std::string& from, const std::string& to);

  WorldOptions options_;
  Random random_;
  Time now_{};
  bool stopped_ = false;
  bool watched_ = false;  // without observers and scripts, a run pays nothing for its events
  WorldCounts counts_;
  std::uint64_t inputs_before_now_ = 0;
  std::vector<NodeSlot> slots_;
  Network network_;
  std::vector<Observer*> observers_;
  std::vector<Script> scripts_;
  int scripts_waiting_ = 0;
  Roles roles_;
  Queue queue_;
  std::uint64_t event_number_ = 0;
  std::vector<Flight> flights_;
  std::vector<std::uint32_t> free_flights_;
  std::size_t in_flight_count_ = 0;
  Leaving* leaving_ = nullptr;  // while observers are told of a send
  Effects spare_effects_;
  std::array<std::vector<std::uint32_t>, 256> slot_of_;
};

}  // namespace dsys::simulator

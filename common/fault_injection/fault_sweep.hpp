// Every fault at every moment: a run is made once as it is, and then again for each place in it
// where a fault can matter to a node under test, with exactly that fault. A mistake shows in one of
// them without anybody having thought of it.
//
// Which runs there are depends on the events of the first run only: whoever behaves the same is
// tried the same, on every machine.
#pragma once

#include "common/core/ordered.hpp"
#include "common/trace/event.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::fault_injection {

// What can go wrong at a place.
enum class FaultType : std::uint8_t {
  lost,        // a message is lost,
  repeated,    // or arrives again when it is no longer expected,
  late,        // or arrives only then
  crash,       // a node crashes before it handles an input,
  power_loss,  // or loses power right after an effect; both for longer than the others wait
  blackout,    // loses power right after an effect, and is back at once
  pause,       // does nothing for longer than the others wait, and does not know
  cut_off,     // hears nobody for so long, and nobody hears it
  broken_off,  // two do not hear each other for so long, from this message on
  doubled,     // a message arrives twice at once, while it is still expected
  overtaken,   // it takes a little longer than those behind it
  unsynced,    // a node crashes between a write and its sync, and is back at once
};

std::string_view to_string(FaultType fault_type);
std::vector<FaultType> all_fault_types();

// How long things take in a problem that others give up on, and how long it takes to be back at
// once.
struct FaultDurations {
  Duration long_time{};
  Duration short_time = 10ms;
  // Messages travel on connections: these break, and what is lost is lost with one. Only then is
  // anything broken off.
  bool has_connections = false;
};

// A moment of a run at which a fault can matter.
struct InjectionPoint {
  std::uint64_t event = 0;
  Time time{};
  EventKind kind{};
  NodeId node{};               // under test, unless it is a send to one
  NodeId peer{};               // of a send
  std::string_view type{};     // of the message, record, timer or output; of a sync the last record
  bool is_scripted = false;    // the node plays a fixed game: only its messages can be struck
  std::uint64_t choices = 0;   // the same where its truths and enumerators are: commit, or abort
  std::uint64_t subjects = 0;  // a bit for each other field with its value: key=x, request=7

  bool operator==(const InjectionPoint&) const = default;
};

// Gathers the places of a run.
class InjectionPointFinder final : public Observer {
 public:
  explicit InjectionPointFinder(std::vector<NodeId> scripted = {})
      : scripted_(std::move(scripted)) {}

  void observe(const Event& event) override;
  std::vector<InjectionPoint> take() { return std::move(injection_points_); }

 private:
  std::vector<NodeId> scripted_;
  std::vector<InjectionPoint> injection_points_;
  Map<NodeId, SharedValue> written_;  // the last record
};

// One fault at one place: what to add to the run, as for `--fault`.
struct InjectedFault {
  FaultType fault_type{};
  std::vector<std::string> faults;
  std::string sentence{};    // "n1 loses power right after event 63, at 210ms, for 500ms"
  std::string event_text{};  // "n1 sends Vote": what happens at that place
  InjectionPoint point{};
  bool is_pair = false;  // `faults` and `sentence` go on with a second one
};

bool can_inject(FaultType fault_type, const InjectionPoint& point,
                const FaultDurations& fault_durations);
InjectedFault injected_fault_at(const InjectionPoint& point, FaultType fault_type,
                                const FaultDurations& fault_durations);

// All of these kinds at all places, fault type by fault type, each in the order of the run.
std::vector<InjectedFault> injected_faults(std::span<const InjectionPoint> injection_points,
                                           std::span<const FaultType> fault_types,
                                           const FaultDurations& fault_durations);

// So many of each fault type; all if there are no more. What happens once is not left out for what
// happens all the time: each kind of moment has its share, spread evenly over the run.
std::vector<InjectedFault> spread(const std::vector<InjectedFault>& all, std::size_t most);

}  // namespace dsys::fault_injection

// A property is checked only against externally visible behavior: messages, outputs, the clients'
// history, and crashes. It never reads a node's fields, so the same code checks a learner's program
// and the reference.
//
// A property's state is a plain struct that declares the derived state it needs (monitors.hpp) and
// has these members:
//   Reason observe(const Event&)   the reason, at the event that violates it; or observe_before
//   Reason finish(const RunEnd&)   optional; the obligation that was still pending at the end
//   Duration waits_for() const     optional; the time allowed for the pending obligation, or 0 if
//                                  there is none. If a run ends sooner than that after its last
//                                  fault, the property is not judged
// A `sometimes` property inverts this: observe returns a description once the expected event
// occurs. It accompanies the other properties so that none of them holds vacuously.
#pragma once

#include "common/core/rename.hpp"
#include "common/properties/monitors.hpp"
#include "common/trace/event.hpp"

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::properties {

enum class PropertyKind : std::uint8_t { always, sometimes, eventually };

std::string_view to_string(PropertyKind kind);

struct PropertyText {
  std::string_view id;    // RF-S1
  std::string_view name;  // Election Safety
  PropertyKind kind{};
  std::string_view sentence;  // what must hold, for a checker
  std::string_view source;    // the paper's section, or the system's page
};

// A property before a run: its text, and what gives a monitor registry its state, as the last
// entry.
struct Property {
  PropertyText text;
  std::function<void(MonitorRegistry&)> enter;
};

// One property alone, with a monitor registry of its own that keeps just the facts that it names.
class Checker {
 public:
  Checker() = default;
  explicit Checker(const Property& property) { property.enter(registry_); }

  Reason observe(const Event& event);
  Reason finish(const RunEnd& run_end);

  // A checker in the same state, and that state as bytes, equal exactly for equal states. Null from
  // one that no search carries along.
  std::unique_ptr<Checker> clone() const;
  void encode_to(std::string& out) const;

  // The checker as it would be if some nodes had each other's names. Null if its state is not seen.
  std::unique_ptr<Checker> renamed(const Renaming& names) const;

 private:
  MonitorRegistry registry_;
};

// What a property says; its kind is the function that makes it.
struct PropertyDescription {
  std::string_view id;
  std::string_view name;
  std::string_view sentence;
  std::string_view source;
};

namespace detail {

Property property(PropertyKind kind, const PropertyDescription& words,
                  void (*enter)(MonitorRegistry&));

template <typename State, Searched searched>
Property property(PropertyKind kind, const PropertyDescription& words) {
  return property(kind, words, [](MonitorRegistry& registry) { registry.add<State, searched>(); });
}

template <typename Output, typename Tell>
struct OutputIsSeen {
  static constexpr std::array event_filter{EventKind::emit};

  static Reason observe(const Event& event) {
    const auto* const output = output_of<Output>(event);
    if (output == nullptr) return std::nullopt;
    return Tell{}(event.node, *output);
  }
};

}  // namespace detail

// Must hold at each event; a search can look for the event that breaks it, if it says so.
template <typename State, Searched searched = Searched::no>
Property always(const PropertyDescription& words) {
  return detail::property<State, searched>(PropertyKind::always, words);
}

// Must come about within a time, where nothing hinders it.
template <typename State>
Property eventually(const PropertyDescription& words) {
  return detail::property<State, Searched::no>(PropertyKind::eventually, words);
}

// Should be seen in some run, so that the others do not hold only because nothing happened.
template <typename State>
Property sometimes(std::string_view id, std::string_view name, std::string_view sentence) {
  return detail::property<State, Searched::no>(PropertyKind::sometimes,
                                               {id, name, sentence, "witness"});
}

// The commonest of these: an output is seen. `tell(NodeId, const Output&)` is what is said of it,
// an optional text if not every such output counts.
template <typename Output, typename Tell>
Property seen(std::string_view id, std::string_view name, std::string_view sentence,
              Tell /*tell*/) {
  return sometimes<detail::OutputIsSeen<Output, Tell>>(id, name, sentence);
}

// Stands between a run and the strict judge of a property, where a real system cannot be held to
// all that a simulated one is: it shows that judge what it sees fit. Each run gets a copy.
using CheckerFilter = std::function<Reason(const Event& event, Checker& strict)>;

// The property with this id, which must be there, is judged through the allowance from now on, and
// owes nothing at the end of a run.
Property& allow(std::vector<Property>& properties, std::string_view id,
                const CheckerFilter& filter);

// The ids of all properties of a kind, and others: what a scenario judges.
std::vector<std::string_view> ids_of(const std::vector<Property>& properties, PropertyKind kind,
                                     const std::vector<std::string_view>& others = {});

// Lists of properties as one, in the order of their ids: those of safety, of liveness, others, the
// witnesses; within them by number.
std::vector<Property> in_order(const std::vector<std::vector<Property>>& lists);

// The judgement of one property on one run.
struct Verdict {
  enum class Outcome : std::uint8_t { holds, broken, seen, not_seen, not_judged };

  PropertyText text;
  Outcome outcome = Outcome::holds;
  std::string reason;       // why it broke, what was seen, or how long a run it needs
  std::uint64_t event = 0;  // where it broke; 0: at the end of the run
  Time time{};

  bool is_broken() const { return outcome == Outcome::broken; }
};

// Shows a run to several properties. Each is judged until it breaks (or is seen), then no more.
class RunChecker final : public Observer {
 public:
  explicit RunChecker(const std::vector<Property>& properties);

  void observe(const Event& event) override;
  void finish(const RunEnd& run_end);
  void break_off();  // in place of that: nobody knows what would have come in the end

  const std::vector<Verdict>& verdicts() const { return verdicts_; }
  bool any_broken() const { return broken_; }

 private:
  struct Turn {
    Monitor* monitor = nullptr;
    Phase phase{};
  };
  void decide(const Monitor* checker, std::string_view reason, std::uint64_t event, Time time);

  MonitorRegistry registry_;
  std::vector<Monitor*> checkers_;  // in the order of the verdicts; null: it has decided
  // For each kind of event who is shown it, in order.
  std::array<std::vector<Turn>, static_cast<std::size_t>(EventKind::fault) + 1> turns_;
  std::vector<Verdict> verdicts_;
  Time last_fault_{};
  bool broken_ = false;
};

}  // namespace dsys::properties

// The MonitorRegistry keeps one shared copy of the state that checkers derive from a run, such as
// which nodes are up and which node holds what.
//
// Derived state and a checker's own state are both plain structs. Each declares the derived state
// that it needs as its first members, which are const references, and has one or both of
//   observe(const Event&)          called after that derived state has seen the event
//   observe_before(const Event&)   called before it has; all of these calls come first
//
//   struct NobodyWaits {
//     static constexpr std::array event_filter{EventKind::timer};  // optional; default: all
//     const Stability& stability;
//     Time asked_at{};
//     Reason observe(const Event& event);
//   };
#pragma once

#include "common/core/encode.hpp"
#include "common/core/rename.hpp"
#include "common/properties/struct_members.hpp"
#include "common/trace/event.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace dsys::properties {

// Why a property is broken, or what was seen; none: it goes on.
using Reason = std::optional<std::string>;

// How a run ended.
struct RunEnd {
  Time time{};
  bool exhausted = false;  // it would not have ended by itself: a storm
};

// Whether a search may carry a checker and its facts along: they are copied, compared and renamed.
enum class Searched : bool { no, yes };

// When an event is shown: before the facts have seen it, or after.
enum class Phase : std::uint8_t { before, after };

class MonitorRegistry;

// A fact or a checker's state, whatever its type.
class Monitor {
 public:
  struct Interest {
    bool before = false;
    bool after = true;
    std::span<const EventKind> kinds;  // none: all
  };

  explicit Monitor(const Interest& interest) : interest_(interest) {}
  Monitor(const Monitor&) = delete;
  Monitor& operator=(const Monitor&) = delete;
  virtual ~Monitor() = default;

  bool observes(EventKind kind, Phase phase) const;
  virtual Reason observe(const Event& event, Phase phase) = 0;
  virtual Reason finish(const RunEnd& /*run_end*/) { return std::nullopt; }
  virtual Duration waits_for() const { return {}; }

  // For a search; false from one that cannot do it. The other monitor registry has its facts
  // already.
  virtual bool copy_to(MonitorRegistry& /*other*/) const { return false; }
  virtual bool rename(const Renaming& /*names*/) { return false; }
  virtual void encode_to(std::string& /*out*/) const {}

 private:
  Interest interest_;
};

class MonitorRegistry {
 public:
  struct Entry {
    std::unique_ptr<Monitor> monitor;
    const void* type = nullptr;
    const void* state = nullptr;
  };

  // Each stands behind the facts that it names, so events are shown in this order.
  const std::vector<Entry>& entries() const { return entries_; }

  // Keeps a new one, as the last entry.
  template <typename State, Searched searched>
  State& add();
  // Owns the listener from now on. A smart pointer here would be compiled anew for each type.
  void adopt(Monitor* monitor, const void* type = nullptr, const void* state = nullptr);

  // The one of this type; it is made when it is first named.
  template <typename DerivedState, Searched searched>
  const DerivedState& derived_state() {
    const void* const known = find(&type_mark<DerivedState>);
    return known != nullptr ? *static_cast<const DerivedState*>(known)
                            : add<DerivedState, searched>();
  }

 private:
  template <typename State>
  static inline char type_mark = 0;  // its address stands for the type

  const void* find(const void* type) const;

  std::vector<Entry> entries_;
};

namespace detail {

// Becomes the fact that a member refers to.
template <typename State, Searched searched, std::size_t place>
struct DerivedStateRef {
  MonitorRegistry& registry;

  template <OtherThan<State> DerivedState>
  operator const DerivedState&() const {  // NOLINT(google-explicit-constructor)
    return registry.derived_state<DerivedState, searched>();
  }
};

template <typename State, Searched searched>
struct StateMonitor : Monitor {
  static constexpr bool looks_before = requires { &State::observe_before; };
  static constexpr bool looks_after = requires { &State::observe; };
  static_assert(looks_before || looks_after,
                "this type has neither observe nor observe_before; if it is a member, it must "
                "stand behind the references to facts");

  State state;

  template <std::size_t... place>
  StateMonitor([[maybe_unused]] MonitorRegistry& registry, std::index_sequence<place...> /*facts*/)
      : Monitor({looks_before, looks_after, kinds()}),
        state{DerivedStateRef<State, searched, place>{registry}...} {}

  static std::span<const EventKind> kinds() {
    if constexpr (requires { State::event_filter; }) return State::event_filter;
    return {};
  }

  Reason observe(const Event& event, [[maybe_unused]] Phase phase) override {
    if constexpr (looks_before) {
      if (!looks_after || phase == Phase::before) {
        return reason_of([&] { return state.observe_before(event); });
      }
    }
    if constexpr (looks_after) return reason_of([&] { return state.observe(event); });
    return std::nullopt;
  }

  Reason finish([[maybe_unused]] const RunEnd& run_end) override {
    if constexpr (requires { state.finish(run_end); }) return state.finish(run_end);
    return std::nullopt;
  }

  Duration waits_for() const override {
    if constexpr (requires { &State::waits_for; }) return state.waits_for();
    return {};
  }

  // Who only takes note returns nothing.
  template <typename Look>
  static Reason reason_of(Look look) {
    if constexpr (std::is_void_v<decltype(look())>) {
      look();
      return std::nullopt;
    } else {
      return look();
    }
  }
};

template <typename State>
struct CopyableMonitor final : StateMonitor<State, Searched::yes> {
  using StateMonitor<State, Searched::yes>::StateMonitor;

  bool copy_to(MonitorRegistry& other) const override {
    own_members(other.add<State, Searched::yes>()) = own_members(this->state);
    return true;
  }
  bool rename(const Renaming& names) override {
    const auto rename_all = [&]<typename... Member>([[maybe_unused]] Member&... members) {
      constexpr bool is_possible = (is_renameable<Member>() && ...);
      if constexpr (is_possible) (dsys::rename(members, names), ...);
      return is_possible;
    };
    return std::apply(rename_all, own_members(this->state));
  }
  void encode_to(std::string& out) const override {
    std::apply([&](const auto&... members) { (encode(out, members), ...); },
               own_members(this->state));
  }
};

}  // namespace detail

template <typename State, Searched searched>
State& MonitorRegistry::add() {
  using Holder = std::conditional_t<searched == Searched::yes, detail::CopyableMonitor<State>,
                                    detail::StateMonitor<State, Searched::no>>;
  auto* const holder =
      new Holder(*this, std::make_index_sequence<detail::references_in<State>()>());
  adopt(holder, &type_mark<State>, &holder->state);
  return holder->state;
}

}  // namespace dsys::properties

// What several properties of the store share. Included by their files only.
#pragma once

#include "common/core/ordered.hpp"
#include "common/properties/checker_support.hpp"
#include "problems/cap/harness/parts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cap {

using properties::is_crash;
using properties::Reason;
using properties::Stability;
using properties::value_at;

std::vector<Property> consistency_properties();   // what answers must say
std::vector<Property> copy_properties();          // what replicas do with copies
std::vector<Property> availability_properties();  // that there are answers
std::vector<Property> merging_properties();       // what becomes of answers given apart

// What clients were promised.
struct Promise {
  static constexpr std::array event_filter{EventKind::emit};
  std::optional<Mode> mode;
  std::uint32_t copies = 0;

  void observe(const Event& event) {
    const auto* const one = output_of<Connected>(event);
    if (one == nullptr) return;
    mode = one->mode;
    copies = one->copies;
  }
  bool is(Mode one) const { return mode == one; }
  bool is_majority(std::size_t replicas) const { return 2 * replicas > copies; }
  bool keeps_copies(NodeId node) const {
    return is_under_test(node) && node_number(node) <= copies;
  }
};

// What clients have asked their replicas for.
struct Requests {
  static constexpr std::array event_filter{EventKind::deliver};
  Map<std::pair<NodeId, NodeId>, Request> last;  // by replica and client

  void observe(const Event& event) {
    const auto* const request = properties::delivered<Request>(event);
    if (request == nullptr) return;
    Request& known = last[{event.node, event.peer}];
    if (known.call <= request->call) known = *request;  // else it is a late copy of an old one
  }
  // The one to which this event sends the answer `done`.
  const Request* done_by(const Event& event) const {
    const auto* const reply = properties::sent<Reply>(event);
    if (reply == nullptr || reply->outcome != Outcome::done) return nullptr;
    const auto found = last.find({event.node, event.peer});
    return found != last.end() && found->second.call == reply->call ? &found->second : nullptr;
  }
};

inline std::string request_text(const Requested& one) {
  switch (one.action) {
    case Action::get:
      return fmt::format("a read of {}", one.key);
    case Action::put:
      return fmt::format("{} := {}", one.key, one.value);
    case Action::increment:
      return fmt::format("{} += {}", one.key, one.value);
    case Action::add:
      return fmt::format("the addition of {} to {}", one.value, one.key);
    case Action::remove:
      return fmt::format("the removal of {} from {}", one.value, one.key);
  }
  return {};
}

inline std::string values_text(const std::vector<Number>& values) {
  return values.empty() ? "nothing" : fmt::format("{}", fmt::join(values, " and "));
}

}  // namespace dsys::cap

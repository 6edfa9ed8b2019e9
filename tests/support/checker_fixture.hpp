// One property before hand-made events: each must say no when it should, and only then.
#pragma once

#include "common/properties/property.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace dsys {

template <Protocol P>
class CheckerFixture {
 public:
  CheckerFixture(const std::vector<properties::Property>& properties, std::string_view id) {
    for (const properties::Property& one : properties) {
      if (one.text.id == id) checker_ = std::make_unique<properties::Checker>(one);
    }
    REQUIRE(checker_ != nullptr);
  }

  // Each is true if the property breaks at this event.
  bool sends(NodeId node, NodeId peer, const typename P::Message& message) {
    return observes(
        {.kind = EventKind::send, .node = node, .peer = peer, .message = message.shared().get()});
  }
  bool gets(NodeId node, NodeId peer, const typename P::Message& message) {
    return observes({.kind = EventKind::deliver,
                     .node = node,
                     .peer = peer,
                     .message = message.shared().get()});
  }
  bool emits(NodeId node, const typename P::Output& output) {
    return observes({.kind = EventKind::emit, .node = node, .output = output.shared().get()});
  }
  bool writes(NodeId node, const typename P::Record& record) {
    return observes({.kind = EventKind::write, .node = node, .record = record.shared().get()});
  }
  bool happens(EventKind kind, NodeId node) { return observes({.kind = kind, .node = node}); }
  bool ends(Time time) { return checker_->finish({.time = time}).has_value(); }

  Time now{};

 private:
  bool observes(Event event) {
    event.number = ++number_;
    event.time = now;
    return checker_->observe(event).has_value();
  }

  std::unique_ptr<properties::Checker> checker_;
  std::uint64_t number_ = 0;
};

}  // namespace dsys

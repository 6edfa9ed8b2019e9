// What the properties of the service framework share. Each judges by a book that is kept for one
// life of one node under test, from the events at that node.
#pragma once

#include "common/core/ordered.hpp"
#include "common/properties/checker_support.hpp"
#include "problems/service/harness/parts.hpp"

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::service {

using properties::delivered;
using properties::Reason;
using properties::sent;

std::vector<Property> list_properties();       // what a registry says
std::vector<Property> discovery_properties();  // what a caller knows
std::vector<Property> choice_properties();     // whom it calls
std::vector<Property> call_properties();       // how long it waits, and what it answers
std::vector<Property> limit_properties();      // that it makes nothing worse
std::vector<Property> outcome_properties();    // what all that comes to for users

// Two times that differ by no more may be taken for the same, in either order.
constexpr Duration slack = 1ms;

// A handler begins: what was to be done at once in the one before must have been done.
inline bool is_input(const Event& event) {
  return event.kind == EventKind::deliver || event.kind == EventKind::timer;
}

// No attempt may follow one that has ended so.
constexpr bool is_final(Status status) {
  return status != Status::refused && status != Status::timed_out;
}

// To the millisecond.
inline std::string rounded(Duration duration) {
  return to_string((duration + 500us) / 1ms * 1ms);
}

// Whether a node's time is the world's.
struct Pace {
  bool clock_is_true = true;  // nobody has touched it
  Time resumed_at{};          // from its last pause in this life; 0: it had none

  void observe(const Event& fault, NodeId node) {
    const std::string name = to_string(node);
    if (fault.text.starts_with("the clock of " + name + " ")) clock_is_true = false;
    if (fault.text == name + " resumes") resumed_at = fault.time;
  }
  // Each of its timers has expired when it should.
  bool is_punctual() const { return clock_is_true && resumed_at == Time{}; }
};

// The books of all nodes under test that have its role. A book has
//   config, pace
//   void open(const Event&)    before the event is judged: time has passed
//   void enter(const Event&)   after it
template <typename Book>
struct Books {
  Map<NodeId, Book> all;
  Book* current = nullptr;  // open for the event that is being judged

  void observe_before(const Event& event) { current = open(event); }
  void observe(const Event& event) {
    if (current != nullptr) std::exchange(current, nullptr)->enter(event);
  }

  // The book that this event belongs into; null if there is none.
  Book* open(const Event& event) {
    if (event.kind == EventKind::fault) {
      for (auto& [node, book] : all) book.pace.observe(event, node);
    } else if (const auto* const given = output_of<Given>(event)) {
      const bool is_mine = !is_under_test(event.node) && given->config.role == Book::role;
      if (is_mine) all[given->node].config = given->config;
    }
    const bool matters = is_input(event) || event.kind == EventKind::send ||
                         event.kind == EventKind::emit || properties::is_boot(event);
    const auto found = matters && is_under_test(event.node) ? all.find(event.node) : all.end();
    if (found == all.end()) return nullptr;
    found->second.open(event);
    return &found->second;
  }

  void encode_to(std::string& out) const { encode(out, all); }
};

// A property that needs nothing but the book.
template <typename Book, Reason (*judge)(const Book&, const Event&)>
struct ByThe {
  const Books<Book>& books;

  Reason observe_before(const Event& event) {
    return books.current == nullptr ? std::nullopt : judge(*books.current, event);
  }
};

}  // namespace dsys::service

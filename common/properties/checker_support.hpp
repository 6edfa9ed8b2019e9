// Helpers that the checkers of many problems share: event predicates, and tracking of when a run
// was stable. Only the files that define properties include it.
#pragma once

#include "common/core/ordered.hpp"
#include "common/core/rename.hpp"
#include "common/properties/property.hpp"
#include "common/trace/event.hpp"

#include <array>
#include <cstddef>
#include <string>

namespace dsys::properties {

// What `map[key]` would be, of a map that must stay as it is, as those of facts must.
template <typename AnyMap>
const typename AnyMap::mapped_type& value_at(const AnyMap& map,
                                             const typename AnyMap::key_type& key) {
  static const typename AnyMap::mapped_type none{};
  const auto found = map.find(key);
  return found == map.end() ? none : found->second;
}

inline bool is_crash(const Event& event) {
  return event.kind == EventKind::crash || event.kind == EventKind::power_loss;
}

inline bool is_boot(const Event& event) {
  return event.kind == EventKind::start || event.kind == EventKind::restart;
}

// A message of this type that is being sent, or that arrives; null if the event is another.
template <typename Message>
const Message* sent(const Event& event) {
  return event.kind == EventKind::send ? message_of<Message>(event) : nullptr;
}
template <typename Message>
const Message* delivered(const Event& event) {
  return event.kind == EventKind::deliver ? message_of<Message>(event) : nullptr;
}

// Nodes, and how many there are of a kind, which is the letter of their names.
class NodeSet {
 public:
  void insert(NodeId node) { count(node) += nodes_.insert(node).second ? 1 : 0; }
  void erase(NodeId node) { count(node) -= static_cast<unsigned>(nodes_.erase(node)); }
  const Set<NodeId>& nodes() const { return nodes_; }
  unsigned with(char letter) const { return counts_[place_of(letter)]; }

  void encode_to(std::string& out) const;
  void rename(const Renaming& names);  // within a kind

 private:
  static std::size_t place_of(char letter) { return static_cast<std::size_t>(letter - 'a'); }
  unsigned& count(NodeId node) { return counts_[place_of(node_letter(node))]; }

  Set<NodeId> nodes_;
  std::array<unsigned, 26> counts_{};
};

// Since when the nodes can work together without a disturbance: no fault, no crash, no start.
class Stability {
 public:
  static constexpr std::array event_filter{EventKind::start, EventKind::restart,
                                           EventKind::crash, EventKind::power_loss,
                                           EventKind::lose,  EventKind::fault};

  void observe(const Event& event);

  Time since() const { return since_; }
  const Set<NodeId>& up() const { return up_.nodes(); }
  // Who started, or was sent something in vain.
  const Set<NodeId>& members() const { return members_.nodes(); }

  // Of those whose names begin with this letter.
  unsigned up_with(char letter) const { return up_.with(letter); }
  unsigned members_with(char letter) const { return members_.with(letter); }
  bool has_majority_up(char letter) const { return 2 * up_with(letter) > members_with(letter); }

  // Nodes under test that can work together; and whether that are all that are up.
  unsigned connected() const { return connected_; }
  bool all_connected() const { return connected_ == up_with('n'); }
  // Every other node reaches every node under test.
  bool links_are_whole() const { return links_are_whole_; }

  // A search carries it along: its state as bytes, and with other names of nodes.
  void encode_to(std::string& out) const;
  void rename(const Renaming& names);

 private:
  NodeSet members_;
  NodeSet up_;
  unsigned connected_ = 0;
  bool links_are_whole_ = true;
  Time since_{};
};

}  // namespace dsys::properties

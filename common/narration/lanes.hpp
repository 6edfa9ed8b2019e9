// A run as lanes: a line for each node while it is up, and arrows for messages.
#pragma once

#include "common/core/node_id.hpp"
#include "common/core/ordered.hpp"
#include "common/narration/output_form.hpp"
#include "common/terminal/terminal.hpp"
#include "common/trace/trace.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {

struct Arrow {
  NodeId from{};
  NodeId to{};
  bool is_lost = false;
};

// What a story or a trace has a line for, with the message that belongs to it.
struct StoryEntry {
  trace::Entry entry;
  std::optional<Arrow> arrow{};
};

// Finds the arrows. It is shown every event of a run.
class Arrows {
 public:
  void see(const Event& event);

  // For the event that was seen last: of a message its own; of what a node does at once when a
  // message has come, that message's, unless it has been drawn.
  std::optional<Arrow> take(const Event& event);

  // A note without an arrow gets that of a message which leaves with it, for somebody it names.
  static void add_later(const Event& event, StoryEntry& last);

 private:
  struct Arrival {
    NodeId from{};
    Time time{};
  };

  Map<NodeId, Arrival> arrivals_;  // what each node is handling
};

class Lanes {
 public:
  // Prints the head. None if they are not wanted, or if the screen is too narrow for these nodes.
  static std::optional<Lanes> begin(LaneChoice choice, TraceForm form, std::vector<NodeId> nodes,
                                    terminal::Terminal& terminal);

  // Of these nodes the ones under test, and those of whom the story tells.
  static std::vector<NodeId> topology_of(std::vector<NodeId> nodes,
                                         std::span<const StoryEntry> story);

  // Nothing for a send, whose arrow is drawn when it arrives.
  void print(const StoryEntry& story_entry);
  // With something else than its time in front, of `when_width` columns.
  static constexpr std::size_t when_width = 8;
  void print(const StoryEntry& story_entry, std::string_view when);
  // It goes on with the last row.
  void print_more(std::string_view text) { print_rows({}, text); }

  // What stands for lines that are left out; `pass` is told of those.
  void print_gap(std::string_view text);
  void pass(const trace::Entry& entry);

 private:
  enum class NodeStatus : std::uint8_t { up, paused, down };

  Lanes(std::vector<NodeId> nodes, std::size_t lane_width, terminal::Terminal& terminal);

  std::optional<std::size_t> place_of(NodeId node) const;
  std::vector<std::string> bare_cells() const;
  std::vector<std::string> cells_of(const StoryEntry& story_entry) const;
  void draw(const Arrow& arrow, std::vector<std::string>& cells) const;
  void print_head(std::string_view legend);
  void print_rows(std::string label, std::string_view text);

  std::vector<NodeId> nodes_;
  std::size_t lane_width_;
  terminal::Terminal* terminal_;
  Map<NodeId, NodeStatus> statuses_;
  std::size_t rows_ = 0;  // below the last head
};

}  // namespace dsys::narration

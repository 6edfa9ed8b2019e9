#include "common/narration/lanes.hpp"

#include "common/core/ordered.hpp"
#include "common/core/text.hpp"
#include "common/narration/output_form.hpp"
#include "common/narration/run_report.hpp"
#include "common/terminal/colors.hpp"
#include "common/terminal/terminal.hpp"
#include "common/terminal/wrapping.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::narration {
namespace {

// In columns. A row is the time, the lanes, a name and a text.
constexpr std::size_t lanes_screen_min = 100;
constexpr std::size_t lanes_time_width = Lanes::when_width + 1;
constexpr std::size_t lanes_name_width = 5;
constexpr std::size_t lane_width_max = 6;
constexpr std::size_t lanes_text_good = 64;
constexpr std::size_t lanes_text_readable = 48;
constexpr std::size_t lanes_text_min = 24;

struct LaneSigns {
  std::string_view up;
  std::string_view paused;
  std::string_view dash;
  std::string_view right;
  std::string_view left;
  std::string_view origin;
  std::string_view mark;
  std::string_view cross;
};

LaneSigns lane_signs(const terminal::Terminal& terminal) {
  if (terminal.unicode()) return {"│", "┊", "─", "▶", "◀", "○", "●", "✗"};
  return {"|", ":", "-", ">", "<", "o", "*", "x"};
}

enum class Blow : std::uint8_t { crash, pause, recovery };

struct Struck {
  NodeId node{};
  Blow blow{};
};

// The world tells these in sentences that begin with the node, and a story has no more than those.
std::optional<Struck> struck_by(const trace::Entry& entry) {
  constexpr std::array<std::pair<std::string_view, Blow>, 4> sentences{
      {{" crashes: its memory is gone", Blow::crash},
       {" loses power: its memory is gone", Blow::crash},
       {" pauses: it does nothing", Blow::pause},
       {" restarts with what its disk kept", Blow::recovery}}};
  if (entry.kind != EventKind::fault) return std::nullopt;
  const std::string_view name = std::string_view(entry.fields).substr(0, entry.fields.find(' '));
  const std::string_view rest = std::string_view(entry.fields).substr(name.size());
  const std::optional<NodeId> node = parse_node_id(name);
  if (!node) return std::nullopt;
  if (rest == " resumes") return Struck{*node, Blow::recovery};
  for (const auto& [sentence, blow] : sentences) {
    if (rest.starts_with(sentence)) return Struck{*node, blow};
  }
  return std::nullopt;
}

// n1 is not in n12.
bool mentions_node(std::string_view sentence, NodeId node) {
  const std::string name = " " + to_string(node);
  for (std::size_t at = sentence.find(name); at != std::string_view::npos;
       at = sentence.find(name, at + 1)) {
    const std::size_t end = at + name.size();
    if (end == sentence.size() || !is_digit(sentence[end])) return true;
  }
  return false;
}

// A send is drawn when it arrives, and the others have a fault's sentence beside them.
bool has_row(EventKind kind) {
  return kind != EventKind::send && kind != EventKind::crash && kind != EventKind::power_loss &&
         kind != EventKind::restart;
}

std::string lane_text(const trace::Entry& entry, const terminal::Terminal& terminal) {
  std::string content = trace::content_of(entry);
  if (entry.kind == EventKind::fault) return terminal.styled(terminal::Style::fault, content);
  if (entry.kind == EventKind::note) return content;
  const std::string from = terminal::in_own_color(terminal, entry.peer, to_string(entry.peer));
  if (entry.kind == EventKind::deliver) return fmt::format("from {}: {}", from, content);
  if (entry.kind == EventKind::lose) return fmt::format("lost from {}: {}", from, content);
  return fmt::format("{} {}", to_string(entry.kind), content);
}

std::string joined_cells(const std::vector<std::string>& cells) {
  return fmt::format("{}", fmt::join(cells, ""));
}

}  // namespace

// --- Arrows ---

void Arrows::see(const Event& event) {
  if (event.kind == EventKind::deliver) arrivals_[event.node] = {event.peer, event.time};
  if (event.kind == EventKind::timer || event.kind == EventKind::restart) {
    arrivals_.erase(event.node);
  }
}

std::optional<Arrow> Arrows::take(const Event& event) {
  if (event.kind == EventKind::send) return Arrow{event.node, event.peer};
  if (event.kind == EventKind::lose) return Arrow{event.peer, event.node, true};
  const auto arrival = arrivals_.take(event.node);
  if (!arrival || arrival->time != event.time) return std::nullopt;
  return Arrow{arrival->from, event.node};
}

void Arrows::add_later(const Event& event, StoryEntry& last) {
  const bool leaves_with_it = event.kind == EventKind::send && event.node == last.entry.node &&
                              event.time == last.entry.time;
  if (leaves_with_it && !last.arrow && mentions_node(last.entry.fields, event.peer)) {
    last.arrow = Arrow{event.node, event.peer};
  }
}

// --- Lanes ---

std::optional<Lanes> Lanes::begin(LaneChoice choice, TraceForm form, std::vector<NodeId> nodes,
                                  terminal::Terminal& terminal) {
  if (choice == LaneChoice::never || form == TraceForm::none || nodes.empty()) return std::nullopt;
  std::size_t narrowest = 0;
  for (const NodeId node : nodes) narrowest = std::max(narrowest, to_string(node).size() + 1);
  const auto each_beside = [&](std::size_t text) {
    const std::size_t used = lanes_time_width + lanes_name_width + text;
    return terminal.width() > used ? (terminal.width() - used) / nodes.size() : 0;
  };
  const bool suit = terminal.height() && terminal.width() >= lanes_screen_min &&
                    form != TraceForm::all && nodes.size() > 1 &&
                    each_beside(lanes_text_readable) >= narrowest;
  if (choice == LaneChoice::by_screen && !suit) return std::nullopt;
  if (terminal.height() && each_beside(lanes_text_min) < narrowest) {
    terminal.paragraph(terminal.styled(
        terminal::Style::faint,
        fmt::format("This screen is too narrow for {}.", counted(nodes.size(), "lane"))));
    return std::nullopt;
  }
  const std::size_t width =
      std::max(narrowest, std::min(each_beside(lanes_text_good), lane_width_max));
  Lanes lanes(std::move(nodes), width, terminal);
  const bool explains = suit && form == TraceForm::story;
  lanes.print_head(explains ? "(an arrow: the message behind that step)" : "");
  return lanes;
}

std::vector<NodeId> Lanes::topology_of(std::vector<NodeId> nodes,
                                       std::span<const StoryEntry> story) {
  Set<NodeId> told;
  for (const StoryEntry& one : story) {
    told.insert(one.entry.node);
    if (one.arrow) told.insert_all({one.arrow->from, one.arrow->to});
    if (const auto struck = struck_by(one.entry)) told.insert(struck->node);
  }
  std::erase_if(nodes, [&](NodeId node) { return !is_under_test(node) && !told.contains(node); });
  return nodes;
}

Lanes::Lanes(std::vector<NodeId> nodes, std::size_t lane_width, terminal::Terminal& terminal)
    : nodes_(std::move(nodes)), lane_width_(lane_width), terminal_(&terminal) {
  std::sort(nodes_.begin(), nodes_.end());
  // The nodes that do the work first, their clients beside them.
  std::stable_partition(nodes_.begin(), nodes_.end(), is_under_test);
  for (const NodeId node : nodes_) statuses_[node] = NodeStatus::up;
}

void Lanes::print(const StoryEntry& story_entry) {
  print(story_entry, fmt::format("{:>{}}ms", story_entry.entry.time / 1ms, when_width - 2));
}

void Lanes::print(const StoryEntry& story_entry, std::string_view when) {
  const trace::Entry& entry = story_entry.entry;
  if (!has_row(entry.kind)) return;
  // Each screen has the names.
  if (terminal_->height() && rows_ + 2 >= *terminal_->height()) print_head("");
  pass(entry);
  print_rows(fmt::format("{} {} {} ", when, joined_cells(cells_of(story_entry)),
                         name_column(entry, *terminal_)),
             lane_text(entry, *terminal_));
}

void Lanes::print_gap(std::string_view text) {
  print_rows({}, terminal_->styled(terminal::Style::faint, text));
}

void Lanes::pass(const trace::Entry& entry) {
  const std::optional<Struck> struck = struck_by(entry);
  if (!struck) return;
  statuses_[struck->node] = struck->blow == Blow::crash   ? NodeStatus::down
                            : struck->blow == Blow::pause ? NodeStatus::paused
                                                          : NodeStatus::up;
}

std::optional<std::size_t> Lanes::place_of(NodeId node) const {
  const auto found = std::find(nodes_.begin(), nodes_.end(), node);
  if (found == nodes_.end()) return std::nullopt;
  return static_cast<std::size_t>(found - nodes_.begin()) * lane_width_ + 1;
}

// One for each column.
std::vector<std::string> Lanes::bare_cells() const {
  const LaneSigns signs = lane_signs(*terminal_);
  std::vector<std::string> cells(nodes_.size() * lane_width_, " ");
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const NodeStatus status = statuses_.at(nodes_[i]);
    if (status == NodeStatus::down) continue;
    cells[i * lane_width_ + 1] = terminal::in_own_color(
        *terminal_, nodes_[i], status == NodeStatus::up ? signs.up : signs.paused);
  }
  return cells;
}

std::vector<std::string> Lanes::cells_of(const StoryEntry& story_entry) const {
  const LaneSigns signs = lane_signs(*terminal_);
  std::vector<std::string> cells = bare_cells();
  const std::optional<Struck> struck = struck_by(story_entry.entry);
  const NodeId who = struck ? struck->node : story_entry.entry.node;
  const std::optional<std::size_t> place = place_of(who);
  if (place && struck && struck->blow == Blow::crash) {
    cells[*place] = terminal_->styled(terminal::Style::bad, signs.cross);
  } else if (place && !(story_entry.arrow && story_entry.arrow->is_lost)) {
    cells[*place] = terminal::in_own_color(*terminal_, who, signs.mark);
  }
  if (story_entry.arrow) draw(*story_entry.arrow, cells);
  return cells;
}

// In the colour of who sends it. It ends before the lane, where the mark of who acts may stand.
void Lanes::draw(const Arrow& arrow, std::vector<std::string>& cells) const {
  const std::optional<std::size_t> from = place_of(arrow.from);
  const std::optional<std::size_t> to = place_of(arrow.to);
  if (!from || !to || from == to) return;
  const LaneSigns signs = lane_signs(*terminal_);
  const auto colored = [&](std::string_view sign) {
    return terminal::in_own_color(*terminal_, arrow.from, sign);
  };
  for (std::size_t i = std::min(*from, *to) + 1; i < std::max(*from, *to); ++i) {
    cells[i] = colored(signs.dash);
  }
  if (cells[*from] != colored(signs.mark)) cells[*from] = colored(signs.origin);
  cells[*from < *to ? *to - 1 : *to + 1] =
      colored(arrow.is_lost ? signs.cross : (*from < *to ? signs.right : signs.left));
}

void Lanes::print_head(std::string_view legend) {
  std::string names(lanes_time_width + 1, ' ');
  for (const NodeId node : nodes_) {
    const std::string name = to_string(node);
    names += terminal::in_own_color(*terminal_, node, name);
    if (node != nodes_.back()) names.append(lane_width_ - name.size(), ' ');
  }
  if (!legend.empty())
    names += std::string(lane_width_, ' ') + terminal_->styled(terminal::Style::faint, legend);
  terminal_->line(names);
  rows_ = 0;
}

// The text beside the label, and further rows of it beside the bare lanes.
void Lanes::print_rows(std::string label, std::string_view text) {
  const std::size_t used = lanes_time_width + nodes_.size() * lane_width_ + lanes_name_width;
  const std::size_t room = std::max<std::size_t>(terminal_->width(), used + lanes_text_min) - used;
  for (const std::string& row : terminal::styled_lines_within(text, room)) {
    if (label.empty()) {
      label = fmt::format("{:{}}{}{:{}}", "", lanes_time_width, joined_cells(bare_cells()), "",
                          lanes_name_width);
    }
    terminal_->line(std::exchange(label, {}) + row);
    ++rows_;
  }
}

}  // namespace dsys::narration

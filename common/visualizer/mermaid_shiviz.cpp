// A still as text for other tools to draw: Mermaid and ShiViz.
#include "common/core/ordered.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/formats/statements.hpp"
#include "common/terminal/wrapping.hpp"
#include "common/visualizer/export.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::visualizer {
namespace {

constexpr std::size_t sentence_size_max = 600;

std::vector<std::string> rows_of_note(std::string_view text, std::size_t columns) {
  std::vector<std::string> rows;
  std::size_t left = sentence_size_max;
  for (const std::string_view line : pieces_between(text, '\n')) {
    if (line.empty() || left == 0) continue;
    const std::vector<std::string> more =
        terminal::lines_within(printable_line(line, left), columns);
    rows.insert(rows.end(), more.begin(), more.end());
    left -= std::min(left, line.size());
  }
  return rows;
}

// What could mean something to Mermaid or to HTML is written as its number: #59;
std::string mermaid_text(std::string_view text, std::size_t columns = 44) {
  constexpr std::string_view harmless = " .,:=()+-/'_[]|*!?";
  std::string out;
  for (const std::string& line : rows_of_note(text, columns)) {
    if (!out.empty()) out += "<br/>";
    for (const char letter : line) {
      const auto byte = static_cast<unsigned char>(letter);
      const bool is_plain =
          byte > 127 || std::isalnum(byte) != 0 || harmless.find(letter) != std::string_view::npos;
      out += is_plain ? std::string(1, letter) : fmt::format("#{};", static_cast<int>(byte));
    }
  }
  return out.empty() ? "#32;" : out;
}

std::string mermaid_arrow(const Recording& recording, const Arrow& arrow) {
  const trace::Entry& sent = recording.frames[arrow.sending].entry;
  const std::string_view line = arrow.outcome == Arrow::Outcome::arrives   ? "->>"
                                : arrow.outcome == Arrow::Outcome::is_lost ? "--x"
                                                                           : "--)";
  return fmt::format("  {}{}{}: {}\n", sent.node, line, sent.peer, mermaid_text(sent.type));
}

std::string all_lanes(const Layout& layout) {
  if (layout.lanes.size() == 1) return to_string(layout.lanes[0]);
  return fmt::format("{},{}", layout.lanes.front(), layout.lanes.back());
}

std::string mermaid_row(const Recording& recording, const Layout& layout, std::size_t place) {
  const Frame& frame = recording.frames[place];
  const std::string all = all_lanes(layout);
  const bool has_lane = layout.lane_of(frame.entry.node).has_value();
  std::string out =
      fmt::format("  Note over {}: {}\n", has_lane ? to_string(frame.entry.node) : all,
                  mermaid_text(frame.sentence));
  for (const Remark& one : recording.remarks) {
    if (one.frame != place) continue;
    const std::string note = fmt::format("  Note over {}: {}\n", all, mermaid_text(one.text, 70));
    out += one.tone == Tone::plain ? note : "  rect rgba(220, 40, 50, 0.2)\n  " + note + "  end\n";
  }
  return out;
}

using VectorClock = Map<std::string, std::uint64_t>;

}  // namespace

std::string mermaid_of(const Diagram& diagram) {
  const Recording& recording = *diagram.recording;
  Layout layout = layout_of(recording, diagram.detail, diagram.cut);
  if (layout.lanes.empty()) layout.lanes.push_back(node_id('n', 1));  // a note needs somebody
  std::string out = "sequenceDiagram\n";
  for (const NodeId lane : layout.lanes) out += fmt::format("  participant {}\n", lane);
  if (!diagram.premise.empty()) {
    out +=
        fmt::format("  Note over {}: {}\n", all_lanes(layout), mermaid_text(diagram.premise, 70));
  }
  // A message stands before the row that tells of it; else behind the row that has sent it.
  std::vector<std::string> before(layout.rows.size());
  std::vector<std::string> behind(layout.rows.size());
  for (const Arrow& one : layout.arrows) {
    const auto row = static_cast<std::size_t>(one.named_at.value_or(one.top));
    (one.named_at ? before : behind)[row] += mermaid_arrow(recording, one);
  }
  for (std::size_t row = 0; row < layout.rows.size(); ++row) {
    out += before[row] + mermaid_row(recording, layout, layout.rows[row]) + behind[row];
  }
  out.pop_back();
  return out;
}

// Each event but the setting of timers. The first line is the pattern of a record, the second that
// of what parts executions: there is one.
std::string shiviz_of(const Diagram& diagram) {
  const Recording& recording = *diagram.recording;
  std::string out = R"((?<host>\S+) (?<clock>{.*})\n(?<event>.*))"
                    "\n";
  Map<std::string, VectorClock> clocks;
  Map<std::size_t, VectorClock> sent;
  for (const std::size_t place : rows_of(recording, trace::Detail::all, diagram.cut)) {
    const Frame& frame = recording.frames[place];
    const EventKind kind = frame.entry.kind;
    if (kind == EventKind::set_timer || kind == EventKind::cancel_timer) continue;
    const bool is_of_world = kind == EventKind::fault || kind == EventKind::lose;
    const std::string host = is_of_world ? "world" : to_string(frame.entry.node);
    VectorClock& clock = clocks[host];
    if (kind == EventKind::deliver && frame.sending) {
      for (const auto& [other, count] : sent[*frame.sending]) {
        clock[other] = std::max(clock[other], count);
      }
    }
    ++clock[host];
    if (kind == EventKind::send) sent[place] = clock;
    std::string text = kind == EventKind::lose ? to_string(frame.entry.node) + " " : "";
    text += frame.sentence;
    for (const Remark& one : recording.remarks) text += one.frame == place ? ". " + one.text : "";
    out += fmt::format("\n{} {}\n[{}] {}", host, Json(clock).dump(), when_text(recording, frame),
                       printable_line(text, sentence_size_max));
  }
  return out;
}

}  // namespace dsys::visualizer

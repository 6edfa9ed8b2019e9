#include "common/visualizer/layout.hpp"

#include "common/core/ordered.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <iterator>
#include <string_view>
#include <utility>

namespace dsys::visualizer {
namespace {

bool has_row(const Frame& frame, trace::Detail detail) {
  if (frame.is_told || detail == trace::Detail::all) return true;
  if (detail != trace::Detail::messages) return false;
  const EventKind kind = frame.entry.kind;
  return kind == EventKind::deliver || kind == EventKind::lose || kind == EventKind::timer ||
         kind == EventKind::emit || kind == EventKind::note || kind == EventKind::fault;
}

// The world says in a sentence who is on which side: "n1,n2 | n3", or "n1 is alone".
std::vector<int> sides_in(std::string_view sentence, const Layout& layout) {
  std::vector<int> sides(layout.lanes.size(), sentence.ends_with(" is alone") ? 1 : -1);
  int side = 0;
  std::string word;
  for (const char letter : std::string(sentence) + " ") {
    if (std::isalnum(static_cast<unsigned char>(letter)) != 0) {
      word += letter;
      continue;
    }
    const auto lane = layout.lane_of(parse_node_id(std::exchange(word, {})).value_or(NodeId{}));
    if (lane) sides[*lane] = side;
    if (letter == '|') ++side;
  }
  return sides;
}

class Placing {
 public:
  Placing(const Recording& recording, trace::Detail detail, FrameRange cut)
      : frames_(recording.frames), cut_(cut) {
    layout_.rows = rows_of(recording, detail, cut);
    for (std::size_t row = 0; row < layout_.rows.size(); ++row) {
      rows_of_turn_[frames_[layout_.rows[row]].turn].push_back(row);
    }
  }

  Layout take() {
    if (layout_.rows.empty()) return {};
    find_arrows();
    choose_lanes();
    find_bands();
    return std::move(layout_);
  }

 private:
  // Of the frame itself, else the nearest of its handler.
  std::optional<double> row_near(std::size_t frame) const {
    const auto turn = rows_of_turn_.find(frames_[frame].turn);
    if (turn == rows_of_turn_.end()) return std::nullopt;
    std::size_t nearest = turn->second.front();
    for (const std::size_t row : turn->second) {
      if (layout_.rows[row] <= frame) nearest = row;
    }
    return static_cast<double>(nearest);
  }

  double height_of(std::size_t frame) const {
    if (const auto row = row_near(frame)) return *row;
    const std::vector<std::size_t>& rows = layout_.rows;
    const auto next = std::upper_bound(rows.begin(), rows.end(), frame);
    const auto before = static_cast<double>(next - rows.begin()) - 1;
    if (next == rows.begin() || next == rows.end()) return before + 0.5;
    const std::size_t last = *std::prev(next);
    return before + 0.3 +
           0.4 * static_cast<double>(frame - last) / static_cast<double>(*next - last);
  }

  bool is_row(std::size_t frame) const {
    return std::binary_search(layout_.rows.begin(), layout_.rows.end(), frame);
  }

  // A message is drawn if a row is of the handler that sent it, or of the one that it came to.
  void add_arrow(std::size_t sending, std::size_t end, Arrow::Outcome outcome) {
    const auto arrival = outcome == Arrow::Outcome::is_in_flight ? std::nullopt : row_near(end);
    if (!arrival && !row_near(sending)) return;
    const double top = height_of(sending);
    const double bottom = outcome == Arrow::Outcome::is_in_flight ? top + 0.45 : height_of(end);
    layout_.arrows.push_back({.sending = sending,
                              .end = end,
                              .top = top,
                              .bottom = std::max(top, bottom),
                              .outcome = outcome,
                              .named_at = arrival           ? arrival
                                          : is_row(sending) ? std::optional(top)
                                                            : std::nullopt});
  }

  void find_arrows() {
    std::vector<bool> has_ended(frames_.size());
    for (std::size_t i = 0; i < frames_.size(); ++i) {
      const std::optional<std::size_t> sending = frames_[i].sending;
      if (!sending) continue;
      has_ended[*sending] = true;
      const bool is_lost = frames_[i].entry.kind == EventKind::lose;
      add_arrow(*sending, i, is_lost ? Arrow::Outcome::is_lost : Arrow::Outcome::arrives);
    }
    for (std::size_t i = 0; i < frames_.size(); ++i) {
      if (frames_[i].entry.kind != EventKind::send || has_ended[i]) continue;
      add_arrow(i, i, Arrow::Outcome::is_in_flight);
    }
  }

  // Everybody if they are few; else only those of whom a row tells.
  void choose_lanes() {
    constexpr std::size_t few = 7;
    Set<NodeId> told;
    for (const std::size_t row : layout_.rows) told.insert(frames_[row].entry.node);
    for (const Arrow& one : layout_.arrows) {
      const trace::Entry& sent = frames_[one.sending].entry;
      if (one.named_at) told.insert_all({sent.node, sent.peer});
    }
    for (const Frame& one : frames_) {
      if (one.entry.kind == EventKind::start) layout_.lanes.push_back(one.entry.node);
    }
    if (layout_.lanes.size() > few) {
      std::erase_if(layout_.lanes, [&](NodeId node) { return !told.contains(node); });
    }
    std::vector<Arrow> kept;
    for (Arrow one : layout_.arrows) {
      const auto from = layout_.lane_of(frames_[one.sending].entry.node);
      const auto to = layout_.lane_of(frames_[one.sending].entry.peer);
      if (!from || !to) continue;
      one.from = *from;
      one.to = *to;
      kept.push_back(one);
    }
    layout_.arrows = std::move(kept);
  }

  // --- Bands. A node has one at a time, and so has the network, which is nobody. ---

  void end_band(NodeId node, std::size_t frame) {
    const auto open = open_.find(node);
    if (open == open_.end()) return;
    open->second.bottom = height_of(frame);
    if (open->second.bottom > open->second.top) layout_.bands.push_back(std::move(open->second));
    open_.erase(open);
  }

  void begin_band(NodeId node, std::size_t frame, Band::Kind kind) {
    end_band(node, frame);
    const auto lane = layout_.lane_of(node);
    if (!lane && kind != Band::Kind::split) return;
    Band band{.kind = kind, .top = height_of(frame), .lane = lane.value_or(0)};
    if (!lane) band.sides = sides_in(frames_[frame].entry.fields, layout_);
    open_[node] = std::move(band);
  }

  void heed_fault(std::size_t frame) {
    const std::string& text = frames_[frame].entry.fields;
    if (text.starts_with("the network splits: ")) return begin_band({}, frame, Band::Kind::split);
    if (text == "the network heals") return end_band({}, frame);
    const auto node = parse_node_id(text.substr(0, text.find(' ')));
    if (!node) return;
    const std::string_view rest = std::string_view(text).substr(to_string(*node).size());
    if (rest.starts_with(" pauses: ")) begin_band(*node, frame, Band::Kind::paused);
    if (rest == " resumes") end_band(*node, frame);
  }

  // The row of a crash or a restart is the world's sentence right before it.
  std::size_t with_sentence(std::size_t frame) const {
    return frame > 0 && frames_[frame - 1].entry.kind == EventKind::fault ? frame - 1 : frame;
  }

  void find_bands() {
    const std::size_t end = std::min(cut_.end, frames_.size());
    for (std::size_t i = 0; i < end; ++i) {
      const trace::Entry& entry = frames_[i].entry;
      if (entry.kind == EventKind::fault) heed_fault(i);
      if (entry.kind == EventKind::restart) end_band(entry.node, with_sentence(i));
      if (entry.kind == EventKind::crash || entry.kind == EventKind::power_loss) {
        begin_band(entry.node, with_sentence(i), Band::Kind::down);
      }
    }
    for (auto& [node, band] : open_) {
      band.bottom = static_cast<double>(layout_.rows.size()) - 0.5;
      if (band.bottom > band.top) layout_.bands.push_back(std::move(band));
    }
  }

  const std::vector<Frame>& frames_;
  FrameRange cut_;
  Layout layout_{};
  Map<std::size_t, std::vector<std::size_t>> rows_of_turn_;
  Map<NodeId, Band> open_;
};

}  // namespace

std::optional<std::size_t> Layout::lane_of(NodeId node) const {
  const auto found = std::find(lanes.begin(), lanes.end(), node);
  if (found == lanes.end()) return std::nullopt;
  return static_cast<std::size_t>(found - lanes.begin());
}

std::vector<std::size_t> rows_of(const Recording& recording, trace::Detail detail, FrameRange cut) {
  std::vector<std::size_t> rows;
  for (std::size_t i = cut.first; i < std::min(cut.end, recording.frames.size()); ++i) {
    if (has_row(recording.frames[i], detail)) rows.push_back(i);
  }
  return rows;
}

Layout layout_of(const Recording& recording, trace::Detail detail, FrameRange cut) {
  return Placing(recording, detail, cut).take();
}

std::string when_text(const Recording& recording, const Frame& frame) {
  const auto count = frame.entry.time / 1ms;
  if (recording.has_clock) return fmt::format("{}ms", count);
  return count == 0 ? "" : std::to_string(count);
}

}  // namespace dsys::visualizer

// The layout of a diagram of a recording: a lane per node and a row per step, with time running
// downward. Heights are measured in rows, from 0. An event without its own row lies between two
// rows.
#pragma once

#include "common/visualizer/recording.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace dsys::visualizer {

struct Arrow {
  enum class Outcome : std::uint8_t { arrives, is_lost, is_in_flight };

  std::size_t sending = 0;  // frames
  std::size_t end = 0;      // the sending again while it is under way
  std::size_t from = 0;     // lanes
  std::size_t to = 0;
  double top = 0;
  double bottom = 0;
  Outcome outcome{};
  std::optional<double> named_at{};  // the row that tells of it: its top or its bottom
};

// A time in which something is the matter.
struct Band {
  enum class Kind : std::uint8_t { down, paused, split };

  Kind kind{};
  double top = 0;
  double bottom = 0;
  std::size_t lane = 0;      // unless it is a split
  std::vector<int> sides{};  // of a split, for each lane; -1: it is on none
};

struct Layout {
  std::vector<NodeId> lanes;
  std::vector<std::size_t> rows;  // frames
  std::vector<Arrow> arrows;
  std::vector<Band> bands;

  std::optional<std::size_t> lane_of(NodeId node) const;
};

// The frames from `first` up to, and without, `end`.
struct FrameRange {
  std::size_t first = 0;
  std::size_t end = SIZE_MAX;
};

std::vector<std::size_t> rows_of(const Recording& recording, trace::Detail detail,
                                 FrameRange cut = {});
Layout layout_of(const Recording& recording, trace::Detail detail, FrameRange cut = {});

// "524ms"; in a search the step, and nothing in its opening.
std::string when_text(const Recording& recording, const Frame& frame);

}  // namespace dsys::visualizer

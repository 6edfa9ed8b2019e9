#include "common/visualizer/labels.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace dsys::visualizer {
namespace {

constexpr std::size_t neighbors = 40;  // in the order of the arrows; those beyond lie elsewhere

Spot between(const Stroke& stroke, double share) {
  return {stroke.from.x + share * (stroke.to.x - stroke.from.x),
          stroke.from.y + share * (stroke.to.y - stroke.from.y)};
}

// By how much the label comes nearer to the stroke than `room`, summed along its length.
double crowding(const Stroke& label, const Stroke& stroke, double room) {
  const auto [top, bottom] = std::minmax(label.from.y, label.to.y);
  if (std::max(stroke.from.y, stroke.to.y) < top - room) return 0;
  if (std::min(stroke.from.y, stroke.to.y) > bottom + room) return 0;
  const double across = stroke.to.x - stroke.from.x;
  const double down = stroke.to.y - stroke.from.y;
  double sum = 0;
  for (int part = 0; part <= 8; ++part) {
    const Spot spot = between(label, part / 8.0);
    const double share = ((spot.x - stroke.from.x) * across + (spot.y - stroke.from.y) * down) /
                         (across * across + down * down);
    const Spot nearest = between(stroke, std::clamp(share, 0.0, 1.0));
    sum += std::max(0.0, room - std::hypot(spot.x - nearest.x, spot.y - nearest.y));
  }
  return sum;
}

}  // namespace

Labels::Labels(std::vector<Stroke> arrows, double left, double right)
    : arrows_(std::move(arrows)), left_(left), right_(right) {}

double Labels::cost_of(const Stroke& label, std::size_t arrow) const {
  double cost = 5 * (std::max(0.0, left_ - label.from.x) + std::max(0.0, label.to.x - right_));
  const std::size_t end = std::min(arrows_.size(), arrow + neighbors);
  for (std::size_t i = arrow - std::min(arrow, neighbors); i < end; ++i) {
    if (i != arrow) cost += crowding(label, arrows_[i], 9);
  }
  for (std::size_t i = placed_.size() - std::min(placed_.size(), neighbors); i < placed_.size();
       ++i) {
    cost += 4 * crowding(label, placed_[i], 13);
  }
  return cost;
}

// Tries places along the arrow, above and below it; the first of equals is taken.
Stroke Labels::place(std::size_t arrow, std::size_t letters) {
  const Stroke& line = arrows_[arrow];
  const double length = std::hypot(line.to.x - line.from.x, line.to.y - line.from.y);
  const double width = 6.2 * static_cast<double>(letters);
  const double sense = line.to.x < line.from.x ? -1 : 1;
  const Spot along{sense * (line.to.x - line.from.x) / length,
                   sense * (line.to.y - line.from.y) / length};
  const double first = std::min(width / 2 + 12, length / 2);
  Stroke best;
  double least = HUGE_VAL;
  for (int step = 0; step < 16 && first + 14 * step <= length - first && least > step; ++step) {
    const Spot foot = between(line, (first + 14 * step) / length);
    for (const double above : {7.5, -7.5}) {
      const Spot middle{foot.x + above * along.y, foot.y - above * along.x};
      const Stroke label{{middle.x - along.x * width / 2, middle.y - along.y * width / 2},
                         {middle.x + along.x * width / 2, middle.y + along.y * width / 2}};
      const double cost = cost_of(label, arrow) + step + (above < 0 ? 3 : 0);
      if (cost >= least) continue;
      least = cost;
      best = label;
    }
  }
  return placed_.emplace_back(best);
}

}  // namespace dsys::visualizer

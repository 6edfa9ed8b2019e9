#include "common/terminal/chart.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

namespace dsys::terminal {

Chart::Chart(std::vector<std::string> labels, std::size_t column_width)
    : labels_(std::move(labels)),
      column_width_(column_width),
      lines_(height, std::string(labels_.size() * column_width, ' ')) {}

void Chart::mark(std::size_t column, double place, char letter) {
  const double top = height - 1;
  std::string& line =
      lines_[static_cast<std::size_t>(std::lround(std::clamp(place, 0.0, 1.0) * top))];
  const std::size_t begin = column * column_width_;
  std::size_t free = begin;
  while (free < begin + column_width_ - 1 && line[free] != ' ') ++free;
  line[free] = line[free] == ' ' ? letter : '+';
}

void Chart::show(const std::function<std::string(double place)>& label, Terminal& terminal) const {
  for (std::size_t i = height; i-- > 0;) {
    const bool is_labeled = i % 5 == 0;
    terminal.line(fmt::format(
        "{:>8} | {}", is_labeled ? label(static_cast<double>(i) / (height - 1)) : "", lines_[i]));
  }
  terminal.line(fmt::format("{:>8} + {}", "", std::string(lines_[0].size(), '-')));
  std::string below;
  for (std::size_t i = 0; i < labels_.size(); ++i) {
    below.resize(std::max(below.size(), i * column_width_), ' ');
    below += labels_[i];
  }
  terminal.line(fmt::format("{:>8}   {}", "", below));
}

}  // namespace dsys::terminal

// Where the name of a message stands in a picture: along its own arrow, clear of the others.
// sheet.js does the same for the page, whose widths only a browser knows.
#pragma once

#include <cstddef>
#include <vector>

namespace dsys::visualizer {

struct Spot {
  double x = 0;
  double y = 0;
};

struct Stroke {
  Spot from;
  Spot to;
};

class Labels {
 public:
  // Each arrow from the end near which it is named. Names keep between `left` and `right`.
  Labels(std::vector<Stroke> arrows, double left, double right);

  // The line through the middle of its letters, from left to right.
  Stroke place(std::size_t arrow, std::size_t letters);

 private:
  double cost_of(const Stroke& label, std::size_t arrow) const;

  std::vector<Stroke> arrows_;
  double left_;
  double right_;
  std::vector<Stroke> placed_{};
};

}  // namespace dsys::visualizer

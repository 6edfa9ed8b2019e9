// A chart of letters, for any terminal: each letter is explained below it by whoever draws it.
#pragma once

#include "common/terminal/terminal.hpp"

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

namespace dsys::terminal {

class Chart {
 public:
  static constexpr std::size_t height = 16;  // lines

  // The labels stand below the columns; an empty one leaves room for the one before.
  Chart(std::vector<std::string> labels, std::size_t column_width);

  // From 0, the lowest line, to 1. Letters at the same place stand side by side, and are a + where
  // there is no room.
  void mark(std::size_t column, double place, char letter);

  // Every fifth line says where it is.
  void show(const std::function<std::string(double place)>& label, Terminal& terminal) const;

 private:
  std::vector<std::string> labels_;
  std::size_t column_width_;
  std::vector<std::string> lines_;
};

}  // namespace dsys::terminal

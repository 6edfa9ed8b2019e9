#include "common/terminal/colors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace dsys::terminal {

std::string in_own_color(const Terminal& terminal, std::size_t place, std::string_view text) {
  // Of the 256: legible on dark and on light ground, and neither the red of a violation nor the
  // yellow of a fault.
  constexpr std::array colors{33, 35,  170, 166, 37,  99, 100, 168, 67,  137, 71, 133,
                              31, 173, 135, 64,  162, 30, 130, 69,  107, 175, 97, 73};
  if (!terminal.color() || text.empty()) return std::string(text);
  return fmt::format("\033[38;5;{}m{}\033[0m", colors[place % colors.size()], text);
}

std::string in_own_color(const Terminal& terminal, NodeId node, std::string_view text) {
  // The first colour of each kind. Kinds that meet in a problem lie apart.
  constexpr std::array<std::pair<char, std::size_t>, 11> firsts{{{'n', 0},
                                                                 {'c', 5},
                                                                 {'s', 8},
                                                                 {'a', 10},
                                                                 {'b', 11},
                                                                 {'p', 14},
                                                                 {'r', 17},
                                                                 {'k', 18},
                                                                 {'g', 22},
                                                                 {'d', 9},
                                                                 {'m', 19}}};
  const auto* const kind = std::find_if(firsts.begin(), firsts.end(), [&](const auto& one) {
    return one.first == node_letter(node);
  });
  std::size_t place = (kind == firsts.end() ? 20 : kind->second) + node_number(node) - 1;
  if (is_under_test(node) && place >= 5) place += 14;  // past the clients
  return in_own_color(terminal, place, text);
}

}  // namespace dsys::terminal

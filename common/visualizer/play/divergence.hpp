// Where and how the nodes of one game do otherwise than those of another.
#pragma once

#include "common/visualizer/recording.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace dsys::visualizer {

// A program has words, timers and fields of its own choosing: only its deeds can be compared.
enum class Compared : std::uint8_t { messages, actions, everything };

struct Divergence {
  std::size_t frame = 0;  // of the first recording
  std::string sentence;   // "n1 commits up to index 2; the reference would not"
};

// Within one move of two recordings of ways; 0 is the opening.
std::optional<Divergence> divergence_in(const Recording& own, const Recording& reference,
                                        std::size_t move, Compared compared);

}  // namespace dsys::visualizer

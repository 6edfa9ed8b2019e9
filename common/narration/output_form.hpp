// How much of a run is printed, and in which layout.
#pragma once

#include <cstdint>

namespace dsys::narration {

enum class TraceForm : std::uint8_t { story, messages, all, json, none };
enum class LaneChoice : std::uint8_t { by_screen, always, never };
enum class VerdictForm : std::uint8_t { brief, each };

}  // namespace dsys::narration

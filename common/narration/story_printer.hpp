// The story of a run: its notes and faults, each with time, node and sentence.
#pragma once

#include "common/narration/lanes.hpp"
#include "common/terminal/terminal.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

namespace dsys::narration {

// What a node says over and over is said once; a story of more lines than `lines_max` is shortened
// in the middle. It stands beside the lanes, if there are any.
void print_story(std::span<const StoryEntry> story, std::size_t lines_max,
                 std::optional<Lanes>& lanes, terminal::Terminal& terminal);

// Of the notes and faults among these entries, without lanes.
void print_story(std::span<const trace::Entry> entries, std::size_t lines_max,
                 terminal::Terminal& terminal);

// What stands for lines that are left out.
void print_gap(std::string_view text, std::optional<Lanes>& lanes, terminal::Terminal& terminal);

}  // namespace dsys::narration

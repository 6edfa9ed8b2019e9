#include "apps/dsys/engine_commands/live_story.hpp"

#include "common/core/text.hpp"
#include "common/narration/story_printer.hpp"
#include "common/trace/event.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <string>

namespace dsys::engines {

constexpr std::size_t long_story = 24;  // lines
constexpr std::size_t often = 3;
constexpr std::size_t last_lines = 4;

void LiveStory::tell(const narration::StoryEntry& story_entry) {
  if (story_entry.entry.kind == EventKind::fault) told_.clear();
  std::string shape = story_entry.entry.fields;
  std::erase_if(shape, is_digit);
  if (++told_[shape] > often && lines_ >= long_story) {
    ++held_;
    last_held_.push_back(story_entry);
    if (last_held_.size() > last_lines) last_held_.pop_front();
    return;
  }
  tell_held(held_ == 1 ? 1 : 0);
  narration::print_story({&story_entry, 1}, 1, lanes_, terminal_);
  ++lines_;
}

void LiveStory::end() {
  tell_held(last_held_.size());
}

// The last of them in words, the others as a number.
void LiveStory::tell_held(std::size_t lines) {
  if (held_ > lines) {
    narration::print_gap(fmt::format("{} more like these", held_ - lines), lanes_, terminal_);
  }
  for (std::size_t i = last_held_.size() - lines; i < last_held_.size(); ++i) {
    narration::print_story({&last_held_[i], 1}, 1, lanes_, terminal_);
  }
  held_ = 0;
  last_held_.clear();
}

}  // namespace dsys::engines

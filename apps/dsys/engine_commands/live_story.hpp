// A story that is told while it happens. It cannot be shortened afterwards: so once it is long,
// what has been told often since the last fault is counted, and no longer told.
#pragma once

#include "common/narration/lanes.hpp"
#include "common/terminal/terminal.hpp"

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>

namespace dsys::engines {

class LiveStory {
 public:
  LiveStory(std::optional<narration::Lanes>& lanes, terminal::Terminal& terminal)
      : lanes_(lanes), terminal_(terminal) {}

  void tell(const narration::StoryEntry& story_entry);

  // Its last lines are told, whatever they repeat: a verdict may be about them.
  void end();

 private:
  void tell_held(std::size_t lines);

  std::optional<narration::Lanes>& lanes_;
  terminal::Terminal& terminal_;
  std::size_t lines_ = 0;
  std::map<std::string, std::size_t> told_;  // how often, without its numbers
  std::size_t held_ = 0;
  std::deque<narration::StoryEntry> last_held_;
};

}  // namespace dsys::engines

// A script under way.
#pragma once

#include "common/sim/fault.hpp"

#include <cstddef>
#include <vector>

namespace dsys::sim {

struct Script {
  std::vector<Step> steps;
  std::size_t next = 0;
  bool advancing = false;
  bool awaits_event = false;
  bool awaits_time = false;
};

// The message, timer, record or output of an event; null if it has none.
const AnyValue* content_of(const Event& event);

// Whether that has the pattern's type, and fields as it says.
bool has_content(const Event& event, const Pattern& pattern);

}  // namespace dsys::sim

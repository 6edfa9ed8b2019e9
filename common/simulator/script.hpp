// The state of a running fault script.
#pragma once

#include "common/simulator/fault.hpp"

#include <cstddef>
#include <string_view>
#include <vector>

namespace dsys::simulator {

struct Script {
  std::vector<ScriptStep> steps;
  std::size_t next = 0;
  bool advancing = false;
  bool awaits_event = false;
  bool awaits_time = false;
};

// The message, timer, record or output of an event; null if it has none.
const AnyValue* content_of(const Event& event);

// Whether that has the pattern's type, and fields as it says.
bool has_content(const Event& event, const Pattern& pattern);

// For whoever knows no roles: whether a word of a pattern means this node, and a pattern this
// event.
bool is_named_by(std::string_view word, NodeId node);
bool is_meant_by(const Pattern& pattern, const Event& event);

}  // namespace dsys::simulator

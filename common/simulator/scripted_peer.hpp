// A node that performs its lines of a scripted exchange and otherwise behaves as usual.
#pragma once

#include "common/core/node.hpp"
#include "common/simulator/fault.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace dsys::simulator {

struct ScriptedAction {
  enum class Kind : std::uint8_t { sends, emits, writes, handles };

  Kind kind{};
  Duration after{};  // since its line was due
  NodeId to{};       // nobody: whoever has asked
  const TypeList* type_list = nullptr;
  std::string value{};  // in the notation of traces, with quotations: Fill lease={lease}
};

struct ExchangeLine {
  std::optional<Pattern> cue{};  // a message that arrives; without one it is due at `from`
  Time from{};
  Time until = Time::max();
  bool once = false;
  std::vector<ScriptedAction> actions{};
};

NodeFactory with_script(NodeFactory usual, std::vector<ExchangeLine> lines);

}  // namespace dsys::simulator

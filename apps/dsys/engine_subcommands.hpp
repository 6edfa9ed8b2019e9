// The interface to a problem's subcommands on a real system. A build may leave out its
// implementation, apps/dsys/engine_commands.
#pragma once

#include "apps/dsys/commands/break.hpp"
#include "apps/dsys/commands/demo.hpp"
#include "common/engines/engine_options.hpp"
#include "common/terminal/terminal.hpp"

#include <string_view>

namespace dsys::cli {

class EngineSubcommands {
 public:
  EngineSubcommands() = default;
  EngineSubcommands(const EngineSubcommands&) = delete;
  EngineSubcommands& operator=(const EngineSubcommands&) = delete;
  virtual ~EngineSubcommands() = default;

  virtual bool has_scenario(std::string_view word) const = 0;  // also one that needs the system
  virtual int demo(const engines::EngineOptions& on, DemoOptions options,
                   terminal::Terminal& terminal) const = 0;
  virtual int break_flaw(const engines::EngineOptions& on, const BreakOptions& options,
                         terminal::Terminal& terminal) const = 0;
  virtual int list(const engines::EngineOptions& on, bool json,
                   terminal::Terminal& terminal) const = 0;
};

}  // namespace dsys::cli

// The subcommands that run on a real system, shared by all problems that have an engine.
#pragma once

#include "apps/dsys/commands/break.hpp"
#include "apps/dsys/commands/demo.hpp"
#include "apps/dsys/engine_subcommands.hpp"
#include "common/engines/engine_options.hpp"
#include "common/terminal/terminal.hpp"

#include <functional>
#include <string_view>

namespace dsys::engines {

struct Engine;
class Catalog;

// Each in a file of its name.
int demo(const Catalog& catalog, cli::DemoOptions options, terminal::Terminal& terminal);
int break_flaw(const Catalog& catalog, const cli::BreakOptions& options,
               terminal::Terminal& terminal);
int list(const Catalog& catalog, bool json, terminal::Terminal& terminal);

// Calls a subcommand. What ends it early, a failure of the system or a signal, is said in one line.
int status_of(const std::function<int()>& subcommand);

// As the command line calls them.
class EngineCommands final : public cli::EngineSubcommands {
 public:
  explicit EngineCommands(const Engine& (*engine)()) : engine_(engine) {}

  bool has_scenario(std::string_view word) const override;
  int demo(const EngineOptions& on, cli::DemoOptions options,
           terminal::Terminal& terminal) const override;
  int break_flaw(const EngineOptions& on, const cli::BreakOptions& options,
                 terminal::Terminal& terminal) const override;
  int list(const EngineOptions& on, bool json, terminal::Terminal& terminal) const override;

 private:
  const Engine& (*engine_)();
};

template <const Engine& (*engine)()>
const cli::EngineSubcommands* subcommands_of() {
  static const EngineCommands subcommands(engine);
  return &subcommands;
}

}  // namespace dsys::engines

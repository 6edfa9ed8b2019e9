#include "apps/dsys/engine_commands/engine_commands.hpp"

#include "common/core/exit_status.hpp"
#include "common/engines/catalog.hpp"
#include "common/engines/engine.hpp"
#include "common/net/run_resources.hpp"
#include "common/os/external_error.hpp"
#include "common/problem/problem.hpp"

#include <algorithm>
#include <csignal>
#include <functional>
#include <string_view>
#include <utility>

namespace dsys::engines {

// By then the RunResources are gone, with their servers and folder.
int status_of(const std::function<int()>& subcommand) {
  try {
    return subcommand();
  } catch (const ExternalError& failure) {
    terminal::complain(failure.what());
    return exit_not_judged;
  } catch (const net::Interrupted& interrupted) {
    if (interrupted.signal == SIGPIPE) return exit_fine;
    terminal::complain("interrupted: what this run had started and stored is gone");
    // So a shell knows that its loop is to end, too.
    (void)std::signal(interrupted.signal, SIG_DFL);
    (void)std::raise(interrupted.signal);
    return exit_not_judged;
  }
}

bool EngineCommands::has_scenario(std::string_view word) const {
  const auto& own = engine_().scenarios;
  return find_scenario(engine_().problem, word) != nullptr ||
         std::any_of(own.begin(), own.end(), [&](const RealScenario& one) {
           return one.scenario.name == word || one.scenario.id == word;
         });
}

int EngineCommands::demo(const EngineOptions& on, cli::DemoOptions options,
                         terminal::Terminal& terminal) const {
  const Catalog catalog(engine_(), on, options.scenario);
  return status_of([&] { return engines::demo(catalog, std::move(options), terminal); });
}

int EngineCommands::break_flaw(const EngineOptions& on, const cli::BreakOptions& options,
                               terminal::Terminal& terminal) const {
  return status_of([&] { return engines::break_flaw(Catalog(engine_(), on), options, terminal); });
}

int EngineCommands::list(const EngineOptions& on, bool json, terminal::Terminal& terminal) const {
  return engines::list(Catalog(engine_(), on), json, terminal);
}

}  // namespace dsys::engines

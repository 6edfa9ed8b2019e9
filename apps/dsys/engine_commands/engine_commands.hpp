// The verbs on a real system, written once for every problem that has an engine.
#pragma once

#include "apps/dsys/commands/break.hpp"
#include "apps/dsys/commands/demo.hpp"
#include "apps/dsys/live_verbs.hpp"
#include "common/engines/engine_options.hpp"
#include "common/terminal/terminal.hpp"

#include <functional>
#include <string_view>

namespace dsys::engines {

struct Engine;
class Offer;

// Each in a file of its name.
int demo(const Offer& offer, cli::DemoOptions options, terminal::Terminal& terminal);
int break_flaw(const Offer& offer, const cli::BreakOptions& options, terminal::Terminal& terminal);
int list(const Offer& offer, bool json, terminal::Terminal& terminal);

// Calls a verb. What ends it early, a failure of the system or a signal, is said in one line.
int status_of(const std::function<int()>& verb);

// As the command line calls them.
class Verbs final : public cli::LiveVerbs {
 public:
  explicit Verbs(const Engine& (*engine)()) : engine_(engine) {}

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
const cli::LiveVerbs* verbs_of() {
  static const Verbs verbs(engine);
  return &verbs;
}

}  // namespace dsys::engines

// The verbs on a real system, written once for every problem that has an engine.
#pragma once

#include "apps/dsys/verbs.hpp"

#include <functional>
#include <string_view>

namespace dsys::live {

struct Engine;
class Offer;

// Each in a file of its name.
int demo(const Offer& offer, cli::DemoOptions options, cli::Terminal& terminal);
int break_flaw(const Offer& offer, const cli::BreakOptions& options, cli::Terminal& terminal);
int list(const Offer& offer, bool json, cli::Terminal& terminal);
int doctor(bool json, cli::Terminal& terminal);

// Calls a verb. What ends it early, a failure of the system or a signal, is said in one line.
int status_of(const std::function<int()>& verb);

// As the command line calls them.
class Verbs final : public cli::LiveVerbs {
 public:
  explicit Verbs(const Engine& (*engine)()) : engine_(engine) {}

  bool has_scenario(std::string_view word) const override;
  int demo(const cli::EngineOptions& on, cli::DemoOptions options,
           cli::Terminal& terminal) const override;
  int break_flaw(const cli::EngineOptions& on, const cli::BreakOptions& options,
                 cli::Terminal& terminal) const override;
  int list(const cli::EngineOptions& on, bool json, cli::Terminal& terminal) const override;

 private:
  const Engine& (*engine_)();
};

template <const Engine& (*engine)()>
const cli::LiveVerbs* verbs_of() {
  static const Verbs verbs(engine);
  return &verbs;
}

}  // namespace dsys::live

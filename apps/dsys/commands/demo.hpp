// What the simulated `demo` shares with the `demo` that runs on a real system.
#pragma once

#include "common/formats/json.hpp"
#include "common/narration/output_form.hpp"
#include "common/narration/run_report.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <functional>

namespace dsys::cli {

struct ChosenRun {
  const simulator::Scenario* scenario = nullptr;
  problem::ImplementationChoice implementation;
};

// An empty scenario means the problem's default.
struct DemoOptions : narration::RunSpec {
  narration::TraceForm form = narration::TraceForm::story;
  narration::LaneChoice lanes = narration::LaneChoice::by_screen;
  narration::VerdictForm verdicts = narration::VerdictForm::brief;
  bool metrics = false;  // nothing but these
  bool json = false;
  std::function<problem::RunOutput(const problem::RunRequest& request)>
      on_engine{};     // none: in the simulator
  Json engine_json{};  // with `on_engine`: the "engine" member of the JSON output
};

int demo(const problem::Problem& problem, DemoOptions options, terminal::Terminal& terminal);

}  // namespace dsys::cli

// A run on the screen, line by line as it happens: what `demo` and `break` share.
#pragma once

#include "common/engines/catalog.hpp"
#include "common/engines/run.hpp"
#include "common/formats/json.hpp"
#include "common/narration/output_form.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <functional>

namespace dsys::engines {

struct RunPrinter {
  narration::TraceForm form = narration::TraceForm::story;  // no JSON
  narration::LaneChoice lanes = narration::LaneChoice::never;
  std::function<void(const RunInfo&)> print_head;
};

properties::RunResult tell_run(const Catalog& catalog, problem::RunRequest request,
                               const RunPrinter& printer, terminal::Terminal& terminal);

// Who is who, and what faults do to them.
void print_who(const RunInfo& run_info, terminal::Terminal& terminal);

// The "engine" member of the JSON output.
Json engine_json(const Catalog& catalog);

}  // namespace dsys::engines

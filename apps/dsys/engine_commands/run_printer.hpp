// A run on the screen, line by line as it happens: what `demo` and `break` share.
#pragma once

#include "common/engines/run.hpp"

#include <functional>
#include <string>

namespace dsys::live {

struct Telling {
  cli::TraceForm form = cli::TraceForm::story;  // no JSON
  cli::LaneChoice lanes = cli::LaneChoice::never;
  std::function<void(const Opening&)> print_head;
};

check::RunResult tell_run(const Offer& offer, problem::RunRequest request, const Telling& telling,
                          cli::Terminal& terminal);

// Who is who, and what faults do to them.
void print_who(const Opening& opening, cli::Terminal& terminal);

// `"engine":{...},` for a document.
std::string engine_member(const Offer& offer);

}  // namespace dsys::live

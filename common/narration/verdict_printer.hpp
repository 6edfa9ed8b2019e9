// The verdicts on a run, for a person: what is broken, and the rest in a sentence.
#pragma once

#include "common/narration/output_form.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

namespace dsys::narration {

void tell_verdicts(const problem::Problem& problem, const properties::RunResult& result,
                   VerdictForm form, terminal::Terminal& terminal);

}  // namespace dsys::narration

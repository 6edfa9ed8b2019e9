// The verdicts on a run, for a person: what is broken, and the rest in a sentence.
#pragma once

#include "common/narration/output_form.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

namespace dsys::story {

void tell_verdicts(const problem::Problem& problem, const check::RunResult& result,
                   VerdictForm form, screen::Terminal& terminal);

}  // namespace dsys::story

// The verdicts on a run, for a person: what is broken, and the rest in a sentence.
#pragma once

#include "apps/dsys/verbs.hpp"

namespace dsys::cli {

void tell_verdicts(const Problem& problem, const check::RunResult& result, VerdictForm form,
                   Terminal& terminal);

}  // namespace dsys::cli

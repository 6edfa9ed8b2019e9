// Identifies and describes lost points, so that one failing run is reported once.
#pragma once

#include "common/grading/scoring.hpp"
#include "common/narration/shrunk_run.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace dsys::grading {

// The run that a loss comes from, and what broke in it.
std::string run_key(const Deduction& deduction);
narration::FailingRun failing_run_of(const Deduction& deduction);

// A loss that is told in full: the first of those that come from the same.
struct ReportedDeduction {
  const GroupResult* result = nullptr;
  const Deduction* deduction = nullptr;
  std::string_view same_as;  // the group that told it before; empty: this one does
};

std::vector<ReportedDeduction> reported_deductions(const Grade& grade);

// One sentence: what was lost by what.
std::string deduction_sentence(const Deduction& deduction);

}  // namespace dsys::grading

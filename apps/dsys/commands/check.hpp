// The options of `dsys PROBLEM check`.
#pragma once

#include "common/model_checker/outcome.hpp"
#include "common/narration/output_form.hpp"
#include "common/properties/run.hpp"

#include <cstdint>
#include <string>

namespace dsys::cli {

struct CheckOptions {
  std::string scenario;  // empty: all
  std::string implementation = "reference";
  std::uint64_t first_seed = 1;
  std::uint64_t seeds = 100;
  unsigned jobs = 1;
  properties::RunOptions run;
  bool runs_seeds = true;
  bool every_fault = false;            // the first seed again, with each fault at each moment
  std::string exploration = "all";     // one by its name; empty: none
  model_checker::SearchLimits limits;  // of each
  bool names_apart = false;            // also those of symmetric nodes
  std::string save;                    // a file for the way to a violation
  narration::VerdictForm verdicts = narration::VerdictForm::brief;
  bool json = false;
};

}  // namespace dsys::cli

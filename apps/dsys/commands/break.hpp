// What the simulated `break` shares with the `break` that runs on a real system.
#pragma once

#include "common/formats/json.hpp"
#include "common/narration/output_form.hpp"
#include "common/properties/flaw.hpp"

#include <optional>
#include <span>
#include <string>

namespace dsys::cli {

struct BreakOptions {
  std::string flaw;        // empty: list them
  std::string property;    // empty: the first that the flaw breaks
  bool scheduled = false;  // in place of its story: the pinned schedule
  bool searched = false;   // or the shortest way that a search finds
  std::string save;        // a file for the way that the search has found
  unsigned jobs = 1;
  std::optional<narration::TraceForm> form;
  narration::VerdictForm verdicts = narration::VerdictForm::brief;
  narration::LaneChoice lanes = narration::LaneChoice::by_screen;  // of its story
  bool json = false;
};

// One element of "flaws" in the output of `break --json`.
Json flaw_json(const properties::Flaw& flaw, std::span<const properties::Exposure> exposures);

}  // namespace dsys::cli

// The words that the verbs take from the layers below: what a problem is, and where words go.
#pragma once

#include "common/problem/problem.hpp"
#include "common/terminal/progress_bar.hpp"
#include "common/terminal/terminal.hpp"

namespace dsys::cli {

using check::Flaw;
using problem::Alternative;
using problem::Explored;
using problem::ExploreRequest;
using problem::OwnOption;
using problem::OwnValues;
using problem::OwnVerb;
using problem::Path;
using problem::Problem;
using problem::Recording;
using problem::RunRequest;
using screen::ProgressBar;
using screen::Style;
using screen::Terminal;
using search::Exploration;
using sim::Scenario;

}  // namespace dsys::cli

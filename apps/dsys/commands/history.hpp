// `dsys history` and its verbs.
#pragma once

#include "apps/dsys/option_parser.hpp"

namespace dsys::verdict {

// The words after `history`. Throws UsageError, or Answered if help was asked for.
int history_command(cli::Words words);

}  // namespace dsys::verdict

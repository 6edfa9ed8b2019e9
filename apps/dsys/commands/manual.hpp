// The pages for man(1), in the notation of man(7): dsys.1 has the problems and the commands beside
// them, and dsys-PROBLEM.1 the verbs, scenarios and flaws of one problem.
#pragma once

#include "apps/dsys/usage.hpp"
#include "common/terminal/terminal.hpp"

#include <string>

namespace dsys::cli {

// Makes the folder if it is missing. Throws UsageError if a page cannot be written.
int write_manual(const Commands& commands, const std::string& folder, screen::Terminal& terminal);

}  // namespace dsys::cli

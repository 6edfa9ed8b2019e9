// What happens when a command needs a problem or an optional part that this build left out (see
// CMakeLists.txt). For each part that is left out, a file in left_out/ defines its entry points.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {

// Keeps the program's arguments, so that the command can be restarted after a build.
void remember_arguments(const std::vector<std::string>& arguments);

// scripts/dsys names itself in the environment variable DSYS_BUILDER. In that case, this process is
// replaced by `$DSYS_BUILDER --add NAME ARGUMENT...`, which builds the part and runs the command
// again, so call this before the command prints or reads anything. Otherwise it throws UsageError.
[[noreturn]] void require_left_out(std::string_view name);

}  // namespace dsys::cli

// Replaces the optional part `solution` in a build without it.
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/left_out.hpp"

namespace dsys::cli {

int solution_command(const problem::Problem& /*problem*/, const Args& /*args*/) {
  require_left_out("solution");
}

}  // namespace dsys::cli

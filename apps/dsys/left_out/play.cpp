// Replaces the optional part `play` in a build without it.
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/left_out.hpp"

namespace dsys::cli {

int play_command(const problem::Problem& /*problem*/, const Args& /*args*/) {
  require_left_out("play");
}

}  // namespace dsys::cli

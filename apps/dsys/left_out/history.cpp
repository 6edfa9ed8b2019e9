// Replaces the optional part `history` in a build without it.
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/left_out.hpp"

namespace dsys::cli {

int history_command(const Args& /*args*/) {
  require_left_out("history");
}

}  // namespace dsys::cli

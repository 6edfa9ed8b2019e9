// Replaces the optional part `engines` in a build without it.
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/left_out.hpp"

namespace dsys::cli {

int doctor_command(const Args& /*args*/) {
  require_left_out("engines");
}

}  // namespace dsys::cli

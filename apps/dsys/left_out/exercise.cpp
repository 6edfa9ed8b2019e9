// Replaces the optional part `exercise` in a build without it.
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/left_out.hpp"

namespace dsys::cli {

int start_command(const problem::Problem& /*problem*/, const Args& /*args*/) {
  require_left_out("exercise");
}

int grade_command(const problem::Problem& /*problem*/, const Args& /*args*/) {
  require_left_out("exercise");
}

int grade_folder_command(std::span<const PlannedProblem> /*problems*/, const Args& /*args*/) {
  require_left_out("exercise");
}

int solution_command(const problem::Problem& /*problem*/, const Args& /*args*/) {
  require_left_out("exercise");
}

}  // namespace dsys::cli

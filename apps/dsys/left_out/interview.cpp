// Replaces the optional part `interview` in a build without it.
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/left_out.hpp"
#include "apps/dsys/output/anki_export.hpp"

namespace dsys::cli {

int interview_command(const problem::Problem& /*problem*/, const Args& /*args*/) {
  require_left_out("interview");
}

int drawn_interview_command(std::span<const PlannedProblem> /*problems*/, const Args& /*args*/) {
  require_left_out("interview");
}

int plan_command(std::span<const PlannedProblem> /*problems*/, const Args& /*args*/) {
  require_left_out("interview");
}

int write_cards(const std::vector<const problem::Problem*>& /*problems*/,
                const std::string& /*file*/, terminal::Terminal& /*terminal*/) {
  require_left_out("interview");
}

}  // namespace dsys::cli

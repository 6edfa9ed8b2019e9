// `dsys PROBLEM solution`: shows a full-score solution beside the learner's program.

#include "common/starter_kits/solution_viewer/solution.hpp"
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "common/core/exit_status.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

namespace dsys::cli {

int solution_command(const problem::Problem& problem, const Args& args) {
  OptionParser parser("Shows a program with 100 points beside yours, handler by handler.");
  starter_kits::SolutionOptions options;
  parser.add_option("dir", "DIR", options.directory, "the folder of yours");
  parser.add_option("--handler", "NAME", options.handler, "only this one");
  parser.add_option("--lang", "LANG", options.language, "in this language, not in yours");
  parser.add_flag("--whole", options.whole, "only its file, as it is").excludes("--handler");
  parser.add_flag("--anyway", options.anyway, "also before you have 100 points");
  parser.parse(fmt::format("dsys {} solution", problem.name), args);
  terminal::Terminal terminal;
  starter_kits::show_solution(problem, options, terminal);
  return finished(terminal, exit_fine);
}

}  // namespace dsys::cli

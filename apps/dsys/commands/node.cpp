// `dsys PROBLEM node`: runs the reference or a flaw as a program that speaks the node protocol.
#include "apps/dsys/commands/node.hpp"

#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/output/play_table.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/os/os.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/problem/implementation_choice.hpp"

#include <fmt/format.h>

#include <iostream>
#include <string>

#include <unistd.h>

namespace dsys::cli {
namespace {

// Throws UsageError for a flaw of what stands beside the nodes under test.
void check_runs_as_program(const problem::Problem& problem, const properties::Flaw* flaw) {
  if (flaw == nullptr || flaw->part.empty()) return;
  throw UsageError(
      fmt::format("flaw '{}' is one of {}, and a program plays a {}; see it with: dsys {} break {}",
                  flaw->id, flaw->part, problem.role, problem.name, flaw->id));
}

int serve_node(const problem::Problem& problem, const std::string& flaw) {
  const properties::Flaw* const chosen =
      flaw.empty() ? nullptr : &problem::flaw_named(problem, flaw);
  check_runs_as_program(problem, chosen);
  if (isatty(STDIN_FILENO) != 0) {
    std::cerr << fmt::format(
        "dsys: a {} of {}, waiting for events: one JSON object a line (`dsys {} protocol` shows "
        "them; end with Ctrl-D). For instance: dsys {} demo --impl \"exec:dsys {} node\"\n",
        problem.role, problem.name, problem.name, problem.name, problem.name);
  }
  std::ios::sync_with_stdio(false);
  std::cin.tie(nullptr);
  problem.serve(chosen, std::cin, std::cout);
  return exit_fine;
}

}  // namespace

std::string own_node_command(const problem::Problem& problem, const properties::Flaw* flaw) {
  const std::string program = os::own_program();
  check_runs_as_program(problem, flaw);
  return fmt::format("{} {} node{}", program.empty() ? "dsys" : shell_quote(program), problem.name,
                     flaw == nullptr ? "" : fmt::format(" --flaw {}", flaw->id));
}

int node_command(const problem::Problem& problem, const Args& args) {
  OptionParser parser(fmt::format(
      "Speaks the node protocol on standard input and output: a {} of {}, the reference or a flaw.",
      problem.role, problem.name));
  std::string flaw;
  parser.add_option("--flaw", "NAME", flaw, "a flaw instead of the reference");
  parser.parse(fmt::format("dsys {} node", problem.name), args);
  return serve_node(problem, flaw);
}

}  // namespace dsys::cli

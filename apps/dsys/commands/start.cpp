// `dsys PROBLEM start`: writes a starter kit.

#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "common/core/exit_status.hpp"
#include "common/problem/problem.hpp"
#include "common/starter_kits/generator/kit_writer.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace dsys::cli {

int start_command(const problem::Problem& problem, const Args& args) {
  OptionParser parser(fmt::format("Writes a starter kit for {} into a new folder.", problem.name));
  starter_kits::StartOptions options;
  parser.add_option("dir", "DIR", options.directory, "the folder to make").required();
  parser.add_option("--lang", "LANG", options.language,
                    fmt::format("one of {}; {} if it is not given",
                                fmt::join(starter_kits::kit_languages(), ", "), options.language));
  parser.parse(fmt::format("dsys {} start", problem.name), args);
  terminal::Terminal terminal;
  starter_kits::start_kit(problem, options, terminal);
  return finished(terminal, exit_fine);
}

}  // namespace dsys::cli

// Subcommands that only one problem has, such as `dsys cache simulate`. A problem's own demo uses
// the same options and output.
#pragma once

#include "apps/dsys/option_parser.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <map>
#include <string>

namespace dsys::cli {

// Adds the options that a problem declares to a parser, and collects their values.
class CustomOptions {
 public:
  void add_to(OptionParser& parser, const problem::CustomSubcommand& subcommand);

  // After parsing. A flag that was given has the value "yes".
  problem::CustomValues values() const;

 private:
  problem::CustomValues values_;
  std::map<std::string, bool> flags_;
};

// Runs it and, unless the output is JSON, records it in the learner's progress as a demo.
void show_own(const problem::Problem& problem, const problem::CustomSubcommand& subcommand,
              const problem::CustomValues& values, bool json, terminal::Terminal& terminal);

}  // namespace dsys::cli

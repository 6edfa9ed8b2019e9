// The entry points of `dsys doctor` and `dsys history`. A build may leave out doctor.cpp and
// history.cpp, so this file reaches them only through the pointers in Extras.

#include "apps/dsys/command_line.hpp"
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/problem_lookup.hpp"
#include "common/terminal/terminal.hpp"

#include <utility>

namespace dsys::cli {

int doctor_command(const Extras& extras, const Words& words) {
  OptionParser parser(
      "Says which real systems are installed, how to get the others, and what runs on\neach, such "
      "as `dsys lock demo --engine etcd`.");
  bool json = false;
  parser.add_flag("--json", json, "one JSON document");
  parser.parse("dsys doctor", words);
  if (extras.doctor == nullptr) refuse_left_out("doctor");
  screen::Terminal terminal;
  return finished(terminal, extras.doctor(json, terminal));
}

int history_command(const Extras& extras, Words words) {
  if (extras.history == nullptr) refuse_left_out("history");
  return extras.history(std::move(words));
}

}  // namespace dsys::cli

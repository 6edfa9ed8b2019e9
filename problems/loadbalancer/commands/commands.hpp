// What `dsys lb` shows when no scenario is named: the same requests by each policy, side by side.
#pragma once

#include "common/problem/problem.hpp"
#include "problems/loadbalancer/commands/load.hpp"

#include <vector>

namespace dsys::loadbalancer {

struct Exhibit {
  Question question;
  std::vector<const Entrant*> policies;
  std::vector<double> loads;  // more than one: a chart of them
  bool is_table = false;      // for a spreadsheet
};

// Throws UsageError that names the argument and says what would be right.
Exhibit read_exhibit(const problem::CustomValues& values);

problem::CustomSubcommand exhibit_demo();

}  // namespace dsys::loadbalancer

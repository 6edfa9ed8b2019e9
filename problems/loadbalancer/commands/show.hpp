// The exhibit on a screen, as a table for a spreadsheet, or as JSON.
#pragma once

#include "common/terminal/terminal.hpp"
#include "problems/loadbalancer/commands/commands.hpp"

namespace dsys::loadbalancer {

void show(const Exhibit& exhibit, bool json, terminal::Terminal& terminal);

}  // namespace dsys::loadbalancer

// A comparison for people, for programs and for spreadsheets. What a screen says about the outcome
// is read from the rows; what is computed from the options alone is marked as theory.
#pragma once

#include "common/terminal/terminal.hpp"
#include "problems/service/commands/storm_systems.hpp"

#include <vector>

namespace dsys::service::storm {

// At most 30 lines of 80 columns.
void print_screen(const Question& question, const std::vector<Row>& rows,
                  terminal::Terminal& terminal);

void print_json(const Question& question, const std::vector<Row>& rows,
                terminal::Terminal& terminal);

// A line for each system and second.
void print_csv(const std::vector<Row>& rows, terminal::Terminal& terminal);

}  // namespace dsys::service::storm

// Explains lost points: the violated property, the schedule, the events that led to the violation,
// a hint, the section to read, and the command that repeats the run.
#pragma once

#include "common/grading/grade.hpp"
#include "common/grading/scoring.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/recording.hpp"

#include <string>
#include <vector>

namespace dsys::grading {

// The run that a loss comes from, shrunk if it could be, as it is made again with the whole trace.
std::string replay_command(const Graded& graded, const Deduction& deduction);

// Every lost point as a story.
void print_stories(const Graded& graded, terminal::Terminal& terminal);

// The same as a text for each group.
std::vector<std::string> group_stories(const Graded& graded);

// And as runs to look at.
visualizer::Page page_of_deductions(const Graded& graded);

}  // namespace dsys::grading

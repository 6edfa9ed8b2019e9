// Tables that tests write for people to read. They go to reports/ in the build tree, not into git.
#pragma once

#include <string>
#include <string_view>

namespace dsys {

// Writes reports/PROBLEM-NAME.md.
void write_report(std::string_view problem, std::string_view name, const std::string& table);

}  // namespace dsys

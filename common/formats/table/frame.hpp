// What clients of databases, and Markdown, draw around the rows of a table.
#pragma once

#include <string_view>

namespace dsys::table {

bool is_rule(std::string_view line);    // "-----", "+---+---+", "|:--|--:|", or of a drawn box
bool is_footer(std::string_view line);  // "(12 rows)", "12 rows selected."
std::string_view without_borders(std::string_view line);  // of "| a | 5 |" the outer bars go

}  // namespace dsys::table

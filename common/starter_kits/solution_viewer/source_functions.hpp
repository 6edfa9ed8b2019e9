// The functions of a program's text, in the languages of the kits. It goes by the look of the
// lines, as a reader would: what it does not recognise is left out.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::starter_kits {

struct SourceFunction {
  std::string key;                 // see function_key
  std::vector<std::string> lines;  // with the comments above it, moved to the left margin
  std::set<std::string> calls;     // keys
};

// The same for on_AddNode, onAddNode and OnAddNode. In C++ `handle` of an AddNode has it too.
std::string function_key(std::string_view name);

std::vector<SourceFunction> functions_in(std::string_view text, std::string_view language);

// Printable, and with blanks for tabs.
std::vector<std::string> source_lines(std::string_view text);

}  // namespace dsys::starter_kits

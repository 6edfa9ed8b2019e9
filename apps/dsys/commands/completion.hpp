// Tab in a shell. Its script knows nothing of dsys: at each Tab it runs `dsys completion --of
// WORD...` with the words behind `dsys`, the last of them being the one that is begun, or empty.
#pragma once

#include "apps/dsys/usage.hpp"
#include "common/terminal/terminal.hpp"

#include <string_view>

namespace dsys::cli {

// A line for each word that could be meant: the whole word, a tab, and what it is. If there is none
// and the shell should look for a file, the one line ":files" or ":folders".
int print_completions(const Commands& commands, Words typed, screen::Terminal& terminal);

// Throws UsageError if there is none for this shell.
int print_completion_script(std::string_view shell, screen::Terminal& terminal);

}  // namespace dsys::cli

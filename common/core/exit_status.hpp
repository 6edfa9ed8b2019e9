// The exit statuses of the program.
#pragma once

namespace dsys {

constexpr int exit_fine = 0;
constexpr int exit_violation = 1;   // a property was violated
constexpr int exit_usage = 2;       // the command line or an input file is invalid
constexpr int exit_internal = 3;    // a bug in dsys
constexpr int exit_not_judged = 3;  // the machine starved a program or ran out of memory

}  // namespace dsys

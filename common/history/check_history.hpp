// `dsys history check`: whether a history, of whatever system, could be that of a correct object,
// or of a database with the isolation that it promises. And `dsys history sort`.
#pragma once

#include "common/history/checker.hpp"

namespace dsys::history {

// Each gives the exit status, or throws UsageError.
int check_history(const HistoryOptions& options, Terminal& terminal);
int sort_history(const HistoryOptions& options, Terminal& terminal);

}  // namespace dsys::history

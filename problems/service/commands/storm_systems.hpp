// The systems that each screen compares. All are settings of the one model.
#pragma once

#include "problems/service/commands/storm_model.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::service::storm {

enum class View : std::uint8_t { opening, each, rescue };

struct Question {
  View view = View::opening;
  Incident incident{};
  System naive{.tries = 3};
  int budget_percent = 10;
};

struct Row {
  std::string_view name;  // for programs: the same with all options
  std::string label;      // for the screen
  Record record;
};

// Only orders retries, with a budget and backoff; deadlines, a bounded queue, a breaker.
System protected_system(const Question& question);

// The opening has no retries, naive and protected, in this order; the others begin with naive.
std::vector<Row> compare(const Question& question);

}  // namespace dsys::service::storm

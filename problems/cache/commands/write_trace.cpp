// `dsys cache trace`: traces for `dsys cache simulate`, a key a line.
#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "common/terminal/terminal.hpp"
#include "problems/cache/commands/commands.hpp"
#include "problems/cache/commands/made_trace.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

namespace dsys::cache {
namespace {

using problem::CustomValues;
using problem::last_value;

double skew_of(const std::string& word) {
  const auto skew = decimal_of(word);
  if (skew && *skew <= 5) return *skew;
  throw UsageError(fmt::format("--skew {}: must be a number from 0 to 5", in_quotes(word)));
}

void write_trace(const CustomValues& values, bool json, terminal::Terminal& terminal) {
  if (json) throw UsageError("--json: a trace is lines of keys, and no JSON");
  const std::string word = last_value(values, "KIND", "");
  const TraceText& kind = chosen_row("cache trace", word, all_made_traces(), &TraceText::name);
  const auto whole = [&](std::string_view name, std::string_view otherwise, std::uint64_t highest) {
    return parse_integer(fmt::format("--{}", name), last_value(values, name, otherwise), 1,
                         highest);
  };
  const TraceWish wish{.requests = whole("requests", "1000000", 10'000'000'000),
                       .keys = static_cast<std::uint32_t>(whole("keys", "100000", 100'000'000)),
                       .skew = skew_of(last_value(values, "skew", "0.99")),
                       .seed = parse_integer("--seed", last_value(values, "seed", "1"), 0,
                                             std::numeric_limits<std::uint64_t>::max())};
  constexpr std::size_t enough = 1U << 15U;
  const auto trace = kind.make(wish);
  std::string lines;
  for (std::uint64_t i = 0; i < wish.requests; ++i) {
    lines += fmt::format_int(trace->next()).c_str();
    if (lines.size() < enough && i + 1 < wish.requests) {
      lines += '\n';
      continue;
    }
    terminal.line(lines);
    lines.clear();
  }
}

}  // namespace

problem::CustomSubcommand trace_verb() {
  return {.name = "trace",
          .summary = "a trace of requests for `dsys cache simulate`: a key a line",
          .options = {{"KIND", "KIND", "zipf, scan, loop, shift or mix"},
                      {"--requests", "N", "how many (1000000)"},
                      {"--keys", "N", "how many there are (100000)"},
                      {"--skew", "S", "the key of rank r is asked for as often as 1 / r^S (0.99)"},
                      {"--seed", "S", "the number that all chance comes from"}},
          .show = write_trace};
}

}  // namespace dsys::cache

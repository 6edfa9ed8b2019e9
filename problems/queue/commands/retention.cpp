// `dsys queue retention`: the same records under each way to get rid of old ones, what is still
// there, and where a group goes on that was away.
#include "common/core/numbers.hpp"
#include "common/formats/json.hpp"
#include "common/terminal/terminal.hpp"
#include "problems/queue/commands/commands.hpp"
#include "problems/queue/commands/segments.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::queue {
namespace {

using problem::CustomValues;
using problem::last_value;
using terminal::Terminal;

constexpr std::uint64_t hourly_records = 20;
constexpr std::size_t segment_records = 5;
constexpr std::size_t record_bytes = 1000;

// A record an hour, most of them with the key a, half as many with b, and so on.
SegmentedLog filled_log() {
  SegmentedLog log(segment_records);
  for (std::uint64_t i = 0; i < hourly_records; ++i) {
    const char key = static_cast<char>('a' + std::countr_zero(i + 1));
    log.append({.at = i * 1h, .key = {key}, .value = std::string(record_bytes - 1, '.')});
  }
  return log;
}

struct Kept {
  std::string_view name;
  std::string title;
  SegmentedLog log = filled_log();
};

std::vector<Kept> each_way(std::uint64_t hours, std::uint64_t kilobytes) {
  const Time now = (hourly_records - 1) * 1h;
  std::vector<Kept> all{{"all", "everything"},
                        {"time", fmt::format("for {} h", hours)},
                        {"bytes", fmt::format("{} KB", kilobytes)},
                        {"compact", "the latest of each key"}};
  all[1].log.keep_for(hours * 1h, now);
  all[2].log.keep_bytes(kilobytes * record_bytes);
  all[3].log.compact(24h, now);
  return all;
}

// What the broker sends first to whoever asks for it. Before the start it refuses, and the reader
// begins there if it was told so.
Offset resumes_at(const SegmentedLog& log, Offset committed) {
  const Stored* const next = log.next(std::max(committed, log.start()));
  return next == nullptr ? log.end() : next->offset;
}

std::vector<Offset> offsets_of(const Segment& segment) {
  std::vector<Offset> all;
  all.reserve(segment.records.size());
  for (const Stored& one : segment.records) all.push_back(one.offset);
  return all;
}

// "0-4 | 7 | 15-19".
std::string in_segments(const SegmentedLog& log) {
  std::vector<std::string> all;
  for (const Segment& one : log.segments()) {
    std::vector<std::string> runs;
    Offset first = 0;
    for (std::size_t i = 0; i < one.records.size(); ++i) {
      const Offset offset = one.records[i].offset;
      if (i == 0 || one.records[i - 1].offset + 1 != offset) {
        first = offset;
        runs.push_back(fmt::format("{}", offset));
      } else {
        runs.back() = fmt::format("{}-{}", first, offset);
      }
    }
    if (!runs.empty()) all.push_back(fmt::format("{}", fmt::join(runs, " ")));
  }
  return fmt::format("{}", fmt::join(all, " | "));
}

Json in_json(const Kept& kept, Offset committed) {
  return {{"keeps", kept.name},
          {"segments", Json::array_of(kept.log.segments(), offsets_of)},
          {"log_start", kept.log.start()},
          {"resumes_at", resumes_at(kept.log, committed)}};
}

void retain(const CustomValues& values, bool json, Terminal& terminal) {
  const std::uint64_t hours = parse_integer("--hours", last_value(values, "hours", "8"), 1, 1000);
  const std::uint64_t kilobytes =
      parse_integer("--kilobytes", last_value(values, "kilobytes", "12"), 1, 1000);
  const Offset committed =
      parse_integer("--committed", last_value(values, "committed", "3"), 0, hourly_records);
  const std::vector<Kept> ways = each_way(hours, kilobytes);
  if (json) {
    Json logs = Json::array();
    for (const Kept& one : ways) logs.push_back(in_json(one, committed));
    return terminal.line(Json{{"committed", committed}, {"logs", logs}}.dump());
  }
  terminal.paragraph(
      fmt::format("A partition got {} records of 1 KB, one an hour, {} to a segment. A group has "
                  "committed offset {} and was away since.",
                  hourly_records, segment_records, committed));
  terminal.line();
  terminal.line(terminal.styled(terminal::Style::strong,
                                fmt::format("{:<24}{:>8}  {}", "kept", "goes on", "still there")));
  for (const Kept& one : ways) {
    terminal.line(fmt::format("{:<24}{:>8}  {}", one.title, resumes_at(one.log, committed),
                              in_segments(one.log)));
  }
  terminal.line();
  terminal.paragraph(
      "Reading removes nothing. Old records go by whole segments, so more stays than was asked "
      "for; and nobody asks whether all groups have read them. Who comes too late is refused, and "
      "begins with the first one that is there (auto.offset.reset=earliest) or, by default, behind "
      "the last one.");
  terminal.paragraph(
      "A compacted log keeps the latest record of each key, with its offset: a table that can be "
      "read again. The segment that is written to is left alone, and its records replace no older "
      "ones yet.");
}

}  // namespace

problem::CustomSubcommand retention_verb() {
  return {.name = "retention",
          .summary = "what is still in a log after a while, by each way to delete old records",
          .options = {{.flag = "--hours", .value = "N", .help = "how long records are kept"},
                      {.flag = "--kilobytes", .value = "N", .help = "how much is kept"},
                      {.flag = "--committed",
                       .value = "OFFSET",
                       .help = "of a group that was away; 3 if it is not said"}},
          .show = retain};
}

}  // namespace dsys::queue

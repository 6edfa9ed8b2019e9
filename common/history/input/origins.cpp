#include "common/history/input/origins.hpp"

#include "common/core/assert.hpp"
#include "common/core/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace dsys::history {

void Origins::add_record(std::uint64_t record, std::uint64_t line) {
  if (record <= latest_.record) return;
  const Run run{.record = record, .line = line, .stride = line - latest_.line};
  if (run.stride != latest_.stride) runs_.push_back(run);
  if (run.stride == 0) has_shared_lines_ = true;
  latest_ = run;
}

std::uint64_t Origins::process_named(const std::string& name) {
  const auto [found, is_new] = processes_.try_emplace(name, no_process + names_.size());
  if (is_new) names_.push_back(printable_line(name, 40));
  return found->second;
}

std::uint64_t Origins::line_of(std::uint64_t record) const {
  const auto after = std::partition_point(runs_.begin(), runs_.end(),
                                          [&](const Run& one) { return one.record <= record; });
  DSYS_ASSERT(after != runs_.begin());
  const Run& run = *std::prev(after);
  return run.line + (record - run.record) * run.stride;
}

std::uint64_t Origins::shown(std::uint64_t record) const {
  return has_shared_lines_ ? record : line_of(record);
}

std::string Origins::text(std::uint64_t record) const {
  return fmt::format("{} {}", has_shared_lines_ ? "record" : "line", shown(record));
}

std::string Origins::text(const RecordRange& records) const {
  if (records.first == records.last) return text(records.first);
  return fmt::format("{} {}-{}", has_shared_lines_ ? "records" : "lines", shown(records.first),
                     records.last == 0 ? "" : std::to_string(shown(records.last)));
}

std::string Origins::process_text(std::uint64_t number) const {
  return number < no_process ? std::to_string(number) : names_[number - no_process];
}

}  // namespace dsys::history

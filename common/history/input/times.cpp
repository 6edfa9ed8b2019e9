#include "common/history/input/times.hpp"

#include "common/core/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <optional>
#include <string_view>
#include <utility>

namespace dsys::history {
namespace {

// Of a text such as "12:00:00.5": seconds since midnight.
std::optional<RecordedTime> time_of_day(std::string text) {
  std::replace(text.begin(), text.end(), ',', '.');
  std::tm parts{};
  char* rest = strptime(text.c_str(), "%H:%M:%S", &parts);
  if (rest == nullptr) return std::nullopt;
  const RecordedTime fraction = *rest == '.' ? std::strtold(rest, &rest) : 0;
  if (*rest != '\0') return std::nullopt;
  return (parts.tm_hour * 60 + parts.tm_min) * 60 + parts.tm_sec + fraction;
}

// A number may be in quotes. Jepsen writes -1 where it has no time.
std::optional<RecordedTime> time_in(const JsonView& view) {
  if (const auto whole = view.integer()) {
    return *whole == -1 ? std::nullopt : std::optional(static_cast<RecordedTime>(*whole));
  }
  if (const auto instant = view.instant()) return static_cast<RecordedTime>(*instant);
  const std::string text(view.kind() == JsonKind::number ? view.source() : view.word());
  if (text.empty() || !is_digit(text.back())) return std::nullopt;
  char* end = nullptr;
  const RecordedTime time = std::strtold(text.c_str(), &end);
  return *end == '\0' ? std::optional(time) : time_of_day(text);
}

[[noreturn]] void refuse_time(const HistoryLine& line, std::uint64_t later) {
  const RecordReader& reader = *line.reader;
  const std::string_view name = line.is_stamped ? "timestamp" : "time";
  const std::string with_jq =
      fmt::format(" or `jq {}-c 'sort_by(.{})[]'`", reader.is_in_list() ? "" : "-s ", name);
  const bool lacks_date = time_of_day(line.time->unescaped()).has_value();
  line.refuse(fmt::format(
      "\"{}\" {} is before that of {}; records must be in the order of time: sort them with "
      "`dsys history sort`{}, or give --ignore-times if their order is right{}",
      name, line.time->text(), reader.origins().text(later), reader.is_json() ? with_jq : "",
      lacks_date ? ", as when midnight has passed" : ""));
}

}  // namespace

void TimeCheck::take(const HistoryLine& line, Latest& of_process) {
  const auto time = time_in(*line.time);
  if (!time) {
    const bool is_left_out = line.time->is_null() || line.time->integer() == -1;
    if (!is_left_out && first_unreadable_ == 0) first_unreadable_ = line.record;
    return;
  }
  if (*time >= latest_.time) {
    latest_ = {.time = *time, .record = line.record};
  } else {
    // Threads that share a recorder can overtake each other between the clock and the record. The
    // order of the indexes is true all the same, and no thread falls behind its own last record.
    const bool was_overtaken = line.has_index && *time >= of_process.time;
    if (!was_overtaken) refuse_time(line, latest_.record);
    if (first_overtaken_ == 0) first_overtaken_ = line.record;
  }
  of_process = latest_;
}

std::vector<std::string> sorted_by_time(RecordReader& reader) {
  std::vector<std::pair<RecordedTime, std::string>> records;
  while (const auto record = reader.next()) {
    std::optional<JsonView> written;
    for (auto at = record->begin(); at != record->end(); ++at) {
      const std::string_view name = (*at).word();
      ++at;
      if (name == "time" || (name == "timestamp" && !written)) written = *at;
    }
    const auto time = written ? time_in(*written) : std::nullopt;
    if (!time) reader.refuse(fmt::format(R"("time" must be {})", forms_of_time));
    records.emplace_back(*time, record->source());
  }
  std::stable_sort(records.begin(), records.end(),
                   [](const auto& one, const auto& other) { return one.first < other.first; });
  std::vector<std::string> texts;
  texts.reserve(records.size());
  for (auto& one : records) texts.push_back(std::move(one.second));
  return texts;
}

}  // namespace dsys::history

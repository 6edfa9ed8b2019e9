#include "common/history/input/lines.hpp"

#include "common/core/error.hpp"

#include <fmt/format.h>

#include <string>
#include <utility>

namespace dsys::history {
namespace {

using namespace std::string_view_literals;

struct Members {
  std::optional<JsonView> process;
  std::optional<JsonView> type;
  std::optional<JsonView> f;
};

Members take_members(const JsonView& record, HistoryLine& line) {
  Members members;
  for (auto at = record.begin(); at != record.end(); ++at) {
    const std::string_view name = (*at).word();
    ++at;
    std::optional<JsonView>* const member = name == "f"sv         ? &members.f
                                            : name == "type"sv    ? &members.type
                                            : name == "process"sv ? &members.process
                                            : name == "value"sv   ? &line.value
                                            : name == "time"sv    ? &line.time
                                            : name == "key"sv     ? &line.key
                                                                  : nullptr;
    if (member != nullptr) {
      if (*member) {
        const bool replaces_stamp = member == &line.time && std::exchange(line.is_stamped, false);
        if (!replaces_stamp) line.refuse(fmt::format("{} is there twice", in_quotes(name)));
      }
      *member = *at;
    } else if (name == "index"sv) {
      line.has_index = true;
    } else if (name == "final?"sv || name == "final"sv || name == "seek-to-beginning?"sv) {
      line.is_final = (*at).is_true();
    } else if (name == "timestamp"sv && !line.time) {
      line.time = *at;
      line.is_stamped = true;
    }
  }
  return members;
}

LineType type_of(const HistoryLine& line, const std::optional<JsonView>& type) {
  const std::string_view word = type ? type->word() : std::string_view();
  if (word == "invoke"sv) return LineType::invoke;
  if (word == "ok"sv) return LineType::ok;
  if (word == "fail"sv) return LineType::fail;
  if (word == "info"sv) return LineType::info;
  line.refuse(R"("type" must be "invoke", "ok", "fail" or "info")");
}

// None for the nemesis.
std::optional<std::uint64_t> process_of(const std::optional<JsonView>& asker, Origins& origins) {
  if (!asker || asker->is_null()) return no_process;
  const auto number = asker->integer();
  if (number && *number >= 0) return static_cast<std::uint64_t>(*number);
  const std::string_view word = asker->word();
  if (word == "nemesis"sv) return std::nullopt;
  if (asker->kind() == JsonKind::text) return origins.process_named(asker->unescaped());
  return origins.process_named(word.empty() ? asker->text() : std::string(word));
}

}  // namespace

bool read_history_line(RecordReader& reader, HistoryLine& line) {
  while (const auto record = reader.next()) {
    line = {.reader = &reader, .record = reader.record()};
    const Members members = take_members(*record, line);
    const auto asker = process_of(members.process, reader.origins());
    if (!asker) continue;
    line.process = *asker;
    line.type = type_of(line, members.type);
    if (members.f && !members.f->is_null()) {
      line.f = members.f->word();
      if (line.f.empty()) line.f = members.f->source();
    }
    if (line.key && line.key->is_null()) line.key.reset();
    return true;
  }
  return false;
}

}  // namespace dsys::history

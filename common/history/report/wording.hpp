// What verdicts of all models say alike.
#pragma once

#include "common/formats/json.hpp"
#include "common/history/checker.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace dsys::history {

template <typename Operation>
RecordRange records_of(const Operation& one) {
  return {static_cast<std::uint64_t>(one.invoked), static_cast<std::uint64_t>(one.completed)};
}

std::string short_text(const std::string& text);  // of a value: how it begins, if it is long

// Of something that failed, as its client says, and yet was seen.
constexpr std::string_view failed_yet_seen =
    "was reported as failed, and yet was seen. What may have happened, such as all that timed out, "
    "must end as info.";

constexpr std::string_view null_enqueued =
    R"("value" of an enqueue must not be null, which means empty)";

// For a model that begins with nothing: throws UsageError if --initial says otherwise.
void refuse_initial(const CheckerContext& setting);

// "7 operations by 2 processes", if the thing is an operation
std::string effort_text(const HistoryCounts& counts, std::string_view thing);

// "5 ok, 1 failed, 1 of unknown outcome"
std::string outcomes_text(const HistoryCounts& counts);

void print_notes(const HistoryCounts& counts, Terminal& terminal);

// Adds the counts and the notes; `things`: what that of all is called.
void add_counts(Json& document, const char* things, const HistoryCounts& counts);

// Adds who did an operation, and where it stands in the file.
void add_origin(Json& operation, const Origins& origins, std::uint64_t process,
                const RecordRange& records);

// The text of the document with one more member, a list. As values its elements would take many
// times the memory of their text, so only one is made at a time.
std::string with_list(const Json& document, std::string_view name, std::size_t size,
                      const std::function<Json(std::size_t)>& element);

}  // namespace dsys::history

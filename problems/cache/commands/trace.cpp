#include "problems/cache/commands/trace.hpp"

#include "common/core/hash.hpp"
#include "common/core/suggestion.hpp"

#include <fmt/format.h>

#include <array>
#include <cstring>
#include <limits>
#include <set>
#include <string_view>
#include <utility>

namespace dsys::cache {
namespace {

constexpr std::size_t requests_at_once = 1U << 16U;

struct FormatText {
  std::string_view name;
  TraceFormat format;
};
constexpr std::array<FormatText, 3> formats{{{"keys", TraceFormat::keys},
                                             {"columns", TraceFormat::columns},
                                             {"oracle-general", TraceFormat::oracle_general}}};

template <typename Number>
Number number_at(std::string_view bytes, std::size_t place) {
  Number number = 0;
  std::memcpy(&number, bytes.data() + place, sizeof(number));
  return number;
}

// Fewer than eight bytes as a number, from loads that overlap: a copy of unknown length is a call.
[[gnu::always_inline]] inline std::uint64_t short_word(std::string_view text) {
  if (text.size() >= 4) {
    const std::size_t last = text.size() - 4;
    return number_at<std::uint32_t>(text, 0) | std::uint64_t{number_at<std::uint32_t>(text, last)}
                                                   << (8 * last);
  }
  const auto byte = [&](std::size_t place) {
    return std::uint64_t{number_at<std::uint8_t>(text, place)} << (8 * place);
  };
  return text.empty() ? 0 : byte(0) | byte(text.size() / 2) | byte(text.size() - 1);
}

// Eight bytes at a time: texts are long, and traces longer.
[[gnu::always_inline]] inline Key key_of(std::string_view text) {
  std::uint64_t hash = text.size();
  for (; text.size() >= 8; text.remove_prefix(8)) {
    hash = (hash ^ number_at<std::uint64_t>(text, 0)) * 0x9e3779b97f4a7c15U;
    hash ^= hash >> 32U;
  }
  return mix(hash ^ short_word(text));
}

table::LayoutRequest wish_of(const TraceSource& source) {
  table::LayoutRequest wish{.columns = source.columns, .separator = source.separator};
  if (source.format == TraceFormat::keys) wish.separator = table::no_separator;
  for (const OperationWord& one : source.operations) wish.operations.push_back(one.word);
  return wish;
}

// What the files of one trace must have in common.
std::set<table::Column> columns_used(const std::optional<table::Reader>& rows) {
  if (!rows) return {};
  std::set<table::Column> used(rows->layout().columns.begin(), rows->layout().columns.end());
  used.erase(table::Column::ignored);
  return used;
}

}  // namespace

TraceFormat trace_format_named(const std::string& word) {
  return chosen_row("--format", word, formats, &FormatText::name).format;
}

// --- Files ---

TraceReader::TraceReader(const TraceSource& source) : source_(source), meaning_(source.operations) {
  if (source.made != nullptr) {
    made_ = source.made->make({});
  } else {
    open_next();
  }
}

void TraceReader::open_next() {
  const std::set<table::Column> used_before = columns_used(rows_);
  const table::Layout before = rows_ ? rows_->layout() : table::Layout{};
  rows_.reset();
  input_.emplace(source_.paths[opened_++]);
  const bool has_records = source_.format ? source_.format == TraceFormat::oracle_general
                                          : source_.columns.empty() && input_->looks_binary();
  if (!has_records) {
    rows_.emplace(*input_, wish_of(source_), &before);
    const table::Layout& layout = rows_->layout();
    const bool is_list = layout.separator == table::no_separator && layout.names.empty();
    if (is_list && source_.format == TraceFormat::columns) {
      input_->refuse("names no column \"key\"; say what the columns are with --columns");
    }
    meaning_.begin(*input_, layout);
  }
  if (opened_ > 1 && columns_used(rows_) != used_before) {
    input_->refuse("has other columns than the file before it; the files must be of one trace");
  }
}

void TraceReader::end_file() {
  if (!rows_) {
    remarks_.push_back(
        fmt::format("{}: took it as libCacheSim's oracleGeneral; records of size 0 left out: {}",
                    input_->name(), std::exchange(sizeless_records_, 0)));
  } else if (std::string account = rows_->account(); !account.empty()) {
    remarks_.push_back(std::move(account));
  }
  if (opened_ < source_.paths.size()) return open_next();
  if (!has_requests_)
    input_->refuse(fmt::format("has no requests with a {}", rows_ ? "key" : "size"));
  is_over_ = true;
  for (std::string& one : meaning_.remarks()) remarks_.push_back(std::move(one));
}

// --- Requests ---

bool TraceReader::read(std::vector<Request>& requests) {
  requests.clear();
  requests.reserve(requests_at_once);
  if (made_) take_made(requests);
  while (!made_ && !is_over_ && requests.size() < requests_at_once) {
    const bool goes_on = !rows_                                ? read_records(requests)
                         : rows_->layout().columns.size() == 1 ? read_keys(requests)
                                                               : read_rows(requests);
    has_requests_ = has_requests_ || !requests.empty();
    if (!goes_on) end_file();
  }
  return !requests.empty();
}

// As if it had come through a pipe: some policies go by the hash of a key.
void TraceReader::take_made(std::vector<Request>& requests) {
  for (; made_left_ > 0 && requests.size() < requests_at_once; --made_left_) {
    const fmt::format_int key(made_->next());
    requests.push_back({.key = key_of({key.data(), key.size()})});
  }
}

// Flattened, as is the next: in a unit as large as a whole problem g++ gives up inlining.
[[gnu::flatten]] bool TraceReader::read_keys(std::vector<Request>& requests) {
  for (std::size_t count = requests.size(); count < requests_at_once; ++count) {
    if (!rows_->next()) return false;
    requests.push_back({.key = key_of(rows_->key())});
  }
  return true;
}

[[gnu::flatten]] bool TraceReader::read_rows(std::vector<Request>& requests) {
  for (std::size_t count = requests.size(); count < requests_at_once; ++count) {
    while (repeats_ == 0) {
      if (!rows_->next()) return false;
      repeated_ = {.key = key_of(rows_->key())};
      repeats_ = meaning_.read(*rows_, repeated_);
    }
    requests.push_back(repeated_);
    --repeats_;
  }
  return true;
}

// Time, key, size, and the number of the next request for the same key. The format has no mark, so
// only that number tells it from other bytes. Like libCacheSim, it leaves out what has no size.
bool TraceReader::read_records(std::vector<Request>& requests) {
  constexpr std::size_t record_size = 24;
  constexpr std::int64_t requests_max = std::int64_t{1} << 40U;
  constexpr std::string_view known =
      "of files that are no text, only libCacheSim's oracleGeneral can be read";
  while (requests.size() < requests_at_once) {
    const std::string_view record = input_->next_record(record_size);
    if (record.empty()) return false;
    if (record.size() < record_size) input_->refuse_here(fmt::format("is cut off; {}", known));
    const Request request{.key = number_at<Key>(record, 4),
                          .size = number_at<std::uint32_t>(record, 12)};
    const auto next = number_at<std::int64_t>(record, 16);
    const bool is_plausible =
        (next >= -1 && next < requests_max) || next == std::numeric_limits<std::int64_t>::max();
    if (!is_plausible || (request.size == 0 && request.key == 0 && next == 0)) {
      input_->refuse_here(fmt::format("is of an unknown kind; {}", known));
    }
    if (request.size == 0) {
      ++sizeless_records_;
    } else {
      requests.push_back(request);
    }
  }
  return true;
}

}  // namespace dsys::cache

#include "problems/cache/commands/rows.hpp"

#include "common/core/error.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <optional>
#include <utility>

namespace dsys::cache {
namespace {

using table::Column;

constexpr std::uint64_t repeats_max = 1'000'000'000;
constexpr std::uint64_t seconds_max = 100'000'000'000;  // since 1970: beyond the year 5000

// Digits and nothing else, as nearly every number of a trace is.
[[gnu::always_inline]] inline bool read_digits(std::string_view field, std::uint64_t& number) {
  for (const char letter : field) {
    const std::uint64_t digit = static_cast<unsigned char>(letter) - std::uint64_t{'0'};
    if (digit > 9) return false;
    number = 10 * number + digit;
  }
  return !field.empty() && field.size() < 20;
}

// 1.500 is fifteen hundred in half of Europe.
bool may_be_thousands(std::string_view field) {
  const std::size_t point = field.find('.');
  return point >= 1 && point <= 3 && field.size() == point + 4 && field.front() != '0' &&
         field.find_first_of("eE") == std::string_view::npos;
}

std::uint32_t at_most_32_bits(std::uint64_t number) {
  return static_cast<std::uint32_t>(
      std::min<std::uint64_t>(number, std::numeric_limits<std::uint32_t>::max()));
}

// As logs, databases and data frames write a value that is missing.
[[gnu::noinline]] bool is_missing(std::string_view field) {
  constexpr std::array<std::string_view, 8> words{"",     "null", "\\n", "nil",
                                                  "none", "na",   "n/a", "nan"};
  return table::number_in(field) == -1 ||
         std::find(words.begin(), words.end(), table::plain_name(field)) != words.end();
}

// Too common as words to show that a column has operations. RFC 9111, 4.4: a method that is not
// safe invalidates what is stored.
std::optional<table::Operation> http_method_called(std::string_view name) {
  if (name == "options" || name == "trace" || name == "propfind") return table::Operation::get;
  if (name == "post" || name == "patch" || name == "connect") return table::Operation::remove;
  return std::nullopt;
}

}  // namespace

std::vector<OperationWord> operations_named(std::string_view words) {
  if (words.empty()) return {};
  table::Fields pairs;
  (void)pairs.split(words, ',');
  std::vector<OperationWord> explained;
  for (const std::string_view pair : pairs.all()) {
    const std::size_t sign = pair.find('=');
    const std::string_view meant = sign == std::string_view::npos ? "" : pair.substr(sign + 1);
    const auto operation =
        meant == "-" ? table::Operation::ignored : table::operation_called(meant);
    if (!operation) {
      throw UsageError(fmt::format(
          "--operations {}: must be a word of the trace, =, and one of get, set, add, replace, "
          "append, incr, touch, delete, -",
          in_quotes(pair)));
    }
    explained.push_back({table::plain_name(pair.substr(0, sign)), *operation});
  }
  return explained;
}

void Lifetimes::complete(Request& request) {
  using Kind = Request::Kind;
  if (request.kind == Kind::look || request.kind == Kind::change) return;
  const Slot known = keys_.find(request.key);
  if (request.kind == Kind::read) {
    if (request.ttl > 0 || known == no_slot || lives_[known].ttl == 0) return;
    Life& life = lives_[known];
    if (life.end <= request.time) life.end = request.time + life.ttl;  // it is loaded anew
    request.ttl = at_most_32_bits(life.end - request.time);
  } else if (request.kind == Kind::removal) {
    if (known != no_slot) lives_[known].end = 0;
  } else if (request.kind != Kind::addition || known == no_slot ||
             lives_[known].end <= request.time) {
    (void)keys_.request(request.key);
    const Slot slot = known == no_slot ? keys_.find(request.key) : known;
    if (slot == lives_.size()) lives_.emplace_back();
    const std::uint64_t never = std::numeric_limits<std::uint64_t>::max();
    lives_[slot] = {request.ttl == 0 ? never : request.time + request.ttl, request.ttl};
  }
}

// --- Fields ---

struct RowMeaning::Values {
  std::array<std::uint64_t, static_cast<std::size_t>(Column::ignored)> numbers{};
  table::Operation operation = table::Operation::get;
  bool says_size = false;  // though it may be 0

  std::uint64_t& of(Column column) { return numbers[static_cast<std::size_t>(column)]; }
  std::uint64_t of(Column column) const { return numbers[static_cast<std::size_t>(column)]; }
};

RowMeaning::RowMeaning(std::vector<OperationWord> explained) : explained_(std::move(explained)) {}

// Without times to live only the order of requests counts, so times are not even read.
void RowMeaning::begin(const table::Input& input, const table::Layout& layout) {
  input_ = &input;
  has_sizes_ = layout.has(Column::size);
  has_operations_ = layout.has(Column::operation);
  has_ttls_ = layout.has(Column::ttl);
  expires_ = has_ttls_ && layout.has(Column::time);
  // `time` and `ttl` are our own names, and have one unit. Others write a ttl in seconds.
  const auto has_name = [&](std::string_view name) {
    return std::find(layout.names.begin(), layout.names.end(), name) != layout.names.end();
  };
  const bool names_ttl = std::any_of(
      layout.names.begin(), layout.names.end(),
      [](const std::string& name) { return table::column_called(name) == Column::ttl; });
  has_ttls_in_seconds_ = names_ttl && !(has_name("time") && has_name("ttl"));
  used_.clear();
  for (std::size_t i = 0; i < layout.columns.size(); ++i) {
    Column column = layout.columns[i];
    if (column == Column::key || column == Column::ignored) continue;
    if (!expires_ && (column == Column::time || column == Column::ttl)) continue;
    // Of `size,size` beside an operation the first is the key's, as in Twitter's traces.
    const bool is_doubled = i + 1 < layout.columns.size() && layout.columns[i + 1] == column;
    if (column == Column::size && is_doubled && has_operations_) column = Column::key_size;
    used_.push_back({i, column});
  }
}

[[gnu::always_inline]] inline table::Operation RowMeaning::operation_of(std::string_view field) {
  for (const OperationWord& one : met_) {
    if (one.word == field) return one.operation;
  }
  return learn_operation(field);
}

table::Operation RowMeaning::learn_operation(std::string_view field) {
  constexpr std::size_t spellings_max = 64;
  std::optional<table::Operation> operation = table::operation_called(field);
  if (!operation) operation = http_method_called(table::plain_name(field));
  for (const OperationWord& one : explained_) {
    if (one.word == table::plain_name(field)) operation = one.operation;
  }
  if (!operation) {
    input_->refuse_here(fmt::format(
        "has the operation {0}; say what it is: --operations {0}=get, or =set, =delete, or =- to "
        "leave it out",
        in_quotes(field)));
  }
  if (met_.size() < spellings_max) met_.push_back({std::string(field), *operation});
  return *operation;
}

[[gnu::always_inline]] inline void RowMeaning::take(Column column, std::string_view field,
                                                    Values& values) {
  if (column == Column::operation) {
    values.operation = operation_of(field);
    return;
  }
  std::uint64_t number = 0;
  if (!read_digits(field, number)) {
    if (column != Column::time && (field.empty() || is_missing(field))) return;
    number = unusual_number(column, field);
  }
  if (column == Column::size) {
    values.says_size = true;
    number += values.of(column);
  }
  values.of(column) = number;
}

std::uint64_t RowMeaning::unusual_number(Column column, std::string_view field) {
  const auto number = table::number_in(field);
  if (!number || *number < 0 || *number >= 0x1p63) {
    const auto date = table::date_in(field);
    if (date && column == Column::time) return *date;
    input_->refuse_here(fmt::format("has {} where a number must be: the {}", in_quotes(field),
                                    column == Column::time
                                        ? "time, which may also be like 2025-03-21 10:00:00"
                                        : table::name_of(column)));
  }
  if (column != Column::time && may_be_thousands(field)) {
    input_->refuse_here(
        fmt::format("has the {} {}, whose point may mark thousands; write it without",
                    table::name_of(column), in_quotes(field)));
  }
  const auto whole = static_cast<std::uint64_t>(*number);
  if (static_cast<double>(whole) == *number) return whole;
  has_fractions_ = true;
  return column == Column::time ? whole : std::max<std::uint64_t>(1, whole);  // 0 would be "none"
}

// Milli-, micro- and nanoseconds since 1970 are known by giving a year from 2001 to 2096.
std::uint64_t RowMeaning::in_unit_of_ttls(std::uint64_t time) {
  if (!has_ttls_in_seconds_) return time;
  std::uint64_t seconds = time;
  while (seconds > seconds_max) seconds /= 1000;
  if (seconds < 1'000'000'000 || seconds > 4'000'000'000) return time;
  has_cut_times_ = true;
  return seconds;
}

// --- Requests ---

[[gnu::always_inline]] inline void RowMeaning::set_kind_and_size(const Values& values,
                                                                 Request& request) {
  using Kind = Request::Kind;
  const std::uint64_t value_size = values.of(Column::size);
  const std::uint64_t size = std::max<std::uint64_t>(1, value_size + values.of(Column::key_size));
  request.size = values.says_size || !has_sizes_ ? at_most_32_bits(size) : 0;
  if (values.operation == table::Operation::get) {
    if (value_size > 0 || !has_sizes_) return;
    ++sizeless_reads_;
    request.size = 0;
    if (has_operations_) request.kind = Kind::look;  // else no write will come
    return;
  }
  // In the order of Operation.
  constexpr std::array kinds{Kind::read,   Kind::write,  Kind::addition,    Kind::replacement,
                             Kind::change, Kind::change, Kind::replacement, Kind::removal};
  request.kind = kinds[static_cast<std::size_t>(values.operation)];
  if (values.operation == table::Operation::append) request.size = at_most_32_bits(value_size);
  const bool keeps_size = values.operation == table::Operation::increment ||
                          values.operation == table::Operation::touch;
  if (keeps_size) request.size = 0;
}

std::uint64_t RowMeaning::read(const table::Reader& row, Request& request) {
  Values values;
  values.of(Column::count) = 1;
  const auto fields = row.fields();
  for (const Used& one : used_) {
    if (one.place < fields.size()) take(one.column, fields[one.place], values);
  }
  if (values.operation == table::Operation::ignored) {
    ++ignored_;
    return 0;
  }
  set_kind_and_size(values, request);
  if (expires_) {
    request.time = values.of(Column::time);
    if (request.time > seconds_max) request.time = in_unit_of_ttls(request.time);
    request.ttl = at_most_32_bits(values.of(Column::ttl));
    if (request.time < latest_ && ttl_max_ > 0) refuse_time(request.time);
    latest_ = request.time;
    ttl_max_ = std::max(ttl_max_, request.ttl);
    if (has_operations_ && ttl_max_ > 0) lifetimes_.complete(request);
  }
  if (values.of(Column::count) <= repeats_max) return values.of(Column::count);
  input_->refuse_here(fmt::format("has a count of more than {}; see --columns", repeats_max));
}

void RowMeaning::refuse_time(std::uint64_t time) const {
  input_->refuse_here(fmt::format(
      "goes back in time, from {} to {}, while times to live run; sort the rows by time, or leave "
      "the ttl out with --columns",
      latest_, time));
}

std::vector<std::string> RowMeaning::remarks() const {
  std::vector<std::string> all;
  if (has_ttls_ && !expires_) all.emplace_back("no column has the time, so nothing expires");
  if (ttl_max_ > 0 && latest_ > seconds_max) {
    all.emplace_back(
        "times seem to be finer than seconds; each ttl was taken in the same unit (a column called "
        "ttl_seconds has seconds beside times since 1970)");
  }
  if (ttl_max_ > 0 && has_cut_times_) {
    all.emplace_back(
        "times were cut to whole seconds, and each ttl was taken as seconds; if both have one "
        "unit, call the columns time and ttl");
  }
  if (has_fractions_) {
    all.emplace_back(
        "fractions were cut off: sizes count in bytes, times and ttls in whole numbers of one "
        "unit");
  }
  if (sizeless_reads_ > 0) {
    all.push_back(fmt::format("reads without a size: {}; they bring nothing {}", sizeless_reads_,
                              has_operations_ ? "in, a write does" : "into a cache of bytes"));
  }
  if (ignored_ > 0) all.push_back(fmt::format("rows left out by --operations: {}", ignored_));
  return all;
}

}  // namespace dsys::cache

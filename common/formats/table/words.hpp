// What people call the columns of a table of requests, and how they write operations, numbers and
// dates in it. Case, blanks and dashes do not count in a name: `Object ID` is `object_id`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::table {

// Several keys are the parts of one, such as a volume and a block. Several sizes are added up.
enum class Column : std::uint8_t { time, key, size, key_size, ttl, operation, count, ignored };

// Those of memcached.
enum class Operation : std::uint8_t {
  get,
  set,
  add,        // only if the key is not there
  replace,    // only if it is there, as are the next three
  append,     // the value grows, and its end stays
  increment,  // size and end stay
  touch,      // the end is set anew
  remove,
  ignored,
};

std::string plain_name(std::string_view name);

std::string_view name_of(Column column);      // as --columns has it
Column column_called(std::string_view name);  // also by a synonym; `ignored` if it is unknown
std::optional<Operation> operation_called(std::string_view name);

// Such as 12, -1, 0.5 or 1.2E+03.
std::optional<double> number_in(std::string_view field);
// Seconds since 1970 of 2025-03-21T10:00:00, also with a blank, a fraction, and Z or +01:00.
std::optional<std::uint64_t> date_in(std::string_view field);

// The values of --columns and --separator; nothing for an empty word. Throws UsageError.
std::vector<Column> columns_named(std::string_view words);
std::optional<char> separator_named(std::string_view word);

}  // namespace dsys::table

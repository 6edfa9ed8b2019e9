// What the rows of a trace mean: sizes, times to live and operations, as those who record them use
// them.
#pragma once

#include "common/formats/table/reader.hpp"
#include "problems/cache/commands/request.hpp"
#include "problems/cache/eviction.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cache {

struct OperationWord {
  std::string word;
  table::Operation operation{};
};

// The value of --operations: "0=get,1=set,ping=-". Throws UsageError.
std::vector<OperationWord> operations_named(std::string_view words);

// Only writes say how long a value lives. A read that brings it back after an eviction must not
// make it live for ever, so the ends of the keys that were written last are remembered.
class Lifetimes {
 public:
  void complete(Request& request);

 private:
  struct Life {
    std::uint64_t end = 0;
    std::uint32_t ttl = 0;
  };
  Lru keys_{1U << 22U};
  std::vector<Life> lives_;  // of each slot
};

class RowMeaning {
 public:
  explicit RowMeaning(std::vector<OperationWord> explained);

  // The following rows are those of this file.
  void begin(const table::Input& input, const table::Layout& layout);
  // Fills in all but the key. Returns how often the request is made. Throws UsageError.
  [[gnu::noinline]] std::uint64_t read(const table::Reader& row, Request& request);

  bool expires() const { return expires_; }
  std::vector<std::string> remarks() const;

 private:
  struct Values;
  struct Used {
    std::size_t place;
    table::Column column;
  };

  void take(table::Column column, std::string_view field, Values& values);
  std::uint64_t unusual_number(table::Column column, std::string_view field);
  std::uint64_t in_unit_of_ttls(std::uint64_t time);
  table::Operation operation_of(std::string_view field);
  table::Operation learn_operation(std::string_view field);
  void set_kind_and_size(const Values& values, Request& request);
  [[noreturn]] void refuse_time(std::uint64_t time) const;

  std::vector<OperationWord> explained_;  // plain names
  std::vector<OperationWord> met_;        // as the trace spells them
  const table::Input* input_ = nullptr;
  std::vector<Used> used_;
  bool has_sizes_ = false;
  bool has_operations_ = false;
  bool has_ttls_ = false;
  bool expires_ = false;
  bool has_ttls_in_seconds_ = false;  // else in the unit of the times
  bool has_cut_times_ = false;
  Lifetimes lifetimes_;
  std::uint64_t latest_ = 0;
  std::uint32_t ttl_max_ = 0;
  bool has_fractions_ = false;
  std::uint64_t sizeless_reads_ = 0;
  std::uint64_t ignored_ = 0;
};

}  // namespace dsys::cache

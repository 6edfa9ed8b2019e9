// Traces of requests to a cache, in whatever form and in however many files, read piece by piece.
#pragma once

#include "common/formats/table/reader.hpp"
#include "problems/cache/commands/made_trace.hpp"
#include "problems/cache/commands/request.hpp"
#include "problems/cache/commands/rows.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace dsys::cache {

enum class TraceFormat : std::uint8_t {
  keys,            // a key a line
  columns,         // a table
  oracle_general,  // libCacheSim's records of 24 bytes
};

// What is not said is recognised.
struct TraceSource {
  std::vector<std::string> paths;  // -: standard input
  std::optional<TraceFormat> format{};
  std::vector<table::Column> columns{};
  std::optional<char> separator{};
  std::vector<OperationWord> operations{};
  const TraceText* made = nullptr;  // in place of paths
};

// Throws UsageError that names the option and the word.
TraceFormat trace_format_named(const std::string& word);

class TraceReader {
 public:
  // Throws UsageError that names the file, as does `read`: and the line or record.
  explicit TraceReader(const TraceSource& source);

  // The next requests, in place of what was there; false if there are none.
  bool read(std::vector<Request>& requests);

  bool expires() const { return meaning_.expires(); }  // entries have a time to live
  bool has_sizes() const { return !made_ && (!rows_ || rows_->layout().has(table::Column::size)); }
  // When all is read: what was taken for what, and what was left out.
  const std::vector<std::string>& remarks() const { return remarks_; }

 private:
  void open_next();
  void end_file();
  void take_made(std::vector<Request>& requests);
  // Each returns false at the end of the file.
  bool read_keys(std::vector<Request>& requests);
  bool read_rows(std::vector<Request>& requests);
  bool read_records(std::vector<Request>& requests);

  TraceSource source_;
  std::size_t opened_ = 0;  // files
  bool is_over_ = false;
  bool has_requests_ = false;
  std::optional<table::Input> input_;
  std::optional<table::Reader> rows_;  // none: the file has records
  std::unique_ptr<MadeTrace> made_;
  std::uint64_t made_left_ = TraceWish{}.requests;
  RowMeaning meaning_;
  Request repeated_;
  std::uint64_t repeats_ = 0;  // that are still to come
  std::uint64_t sizeless_records_ = 0;
  std::vector<std::string> remarks_;
};

}  // namespace dsys::cache

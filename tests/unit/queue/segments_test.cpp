// What stays of a log on a disk.
#include "problems/queue/commands/segments.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <vector>

namespace dsys::queue {
namespace {

// A record a minute, two to a segment; a dot deletes its key.
SegmentedLog log_of(const std::string& keys) {
  SegmentedLog log(2);
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const bool deletes = keys[i] == '.';
    log.append({.at = i * 1min,
                .key = {deletes ? keys[i - 1] : keys[i]},
                .value = deletes ? "" : "123456789"});
  }
  return log;
}

std::vector<Offset> offsets_in(const SegmentedLog& log) {
  std::vector<Offset> all;
  for (const Segment& segment : log.segments()) {
    for (const Stored& one : segment.records) all.push_back(one.offset);
  }
  return all;
}

using Offsets = std::vector<Offset>;

TEST_CASE("a segment goes when all of it is too old, and the one that is written to stays") {
  SegmentedLog log = log_of("abcdefg");
  log.keep_for(4min, 7min);  // the record of minute 3 is just young enough
  CHECK(log.start() == 2);
  CHECK(offsets_in(log) == Offsets{2, 3, 4, 5, 6});
  log.keep_for(1min, 60min);
  CHECK(offsets_in(log) == Offsets{6});
  CHECK(log.append({.key = "h", .value = "1"}) == 7);
}

TEST_CASE("by size the oldest segments go as long as enough is left") {
  SegmentedLog log = log_of("abcdefgh");  // 20 bytes a segment
  log.keep_bytes(41);
  CHECK(log.start() == 2);
  log.keep_bytes(40);
  CHECK(log.start() == 4);
  log.keep_bytes(1);
  CHECK(offsets_in(log) == Offsets{6, 7});
}

TEST_CASE("compaction keeps the latest record of each key, at its place") {
  SegmentedLog log = log_of("abaacbabd");
  log.compact(1h, 8min);
  CHECK(offsets_in(log) == Offsets{4, 6, 7, 8});
  CHECK(log.start() == 0);  // a reader is not refused: it gets what is next
  CHECK(log.next(1)->offset == 4);
  CHECK(log.next(9) == nullptr);
}

TEST_CASE("a record in the segment that is written to replaces no older one") {
  SegmentedLog log = log_of("abaaab");
  log.compact(1h, 8min);
  CHECK(offsets_in(log) == Offsets{1, 3, 4, 5});
}

TEST_CASE("that a key is deleted can be read for a while, and then nothing of it is left") {
  SegmentedLog log = log_of("ab.abcd");  // b is deleted by the record at 2, and comes again
  log.compact(1h, 8min);
  CHECK(offsets_in(log) == Offsets{3, 4, 5, 6});
  SegmentedLog other = log_of("ab.acd");
  other.compact(10min, 12min);  // the deletion is just young enough
  CHECK(offsets_in(other) == Offsets{2, 3, 4, 5});
  other.compact(9min, 12min);
  CHECK(offsets_in(other) == Offsets{3, 4, 5});
}

TEST_CASE("a reader can begin at a time") {
  const SegmentedLog log = log_of("abcde");
  CHECK(log.since(90s)->offset == 2);
  CHECK(log.since(2min)->offset == 2);
  CHECK(log.since(5min) == nullptr);
}

}  // namespace
}  // namespace dsys::queue

// A partition on a disk, as Kafka keeps it: a log in segments, of which only the latest is written
// to. Reading removes nothing. What is old goes by whole segments; or, compacted, what a later
// record of its key has replaced.
#pragma once

#include "common/core/time.hpp"
#include "problems/queue/log_record.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace dsys::queue {

struct Stored {
  Offset offset = 0;
  Time at{};
  std::string key;
  std::string value;  // empty: the key is deleted
  bool operator==(const Stored&) const = default;
};

// A file of its own, named by its first offset.
struct Segment {
  Offset first = 0;
  std::vector<Stored> records;  // by offset; a compacted one has gaps

  std::uint64_t bytes() const;  // of keys and values
};

class SegmentedLog {
 public:
  explicit SegmentedLog(std::size_t segment_records) : segment_records_(segment_records) {}

  Offset append(Stored record);  // gets the next offset

  Offset start() const { return segments_.front().first; }  // whoever wants less is out of range
  Offset end() const { return end_; }
  const std::vector<Segment>& segments() const { return segments_; }
  // The first record from this offset on; null if there is none yet.
  const Stored* next(Offset offset) const;
  // The first record of that time or a later one; null if all are older.
  const Stored* since(Time time) const;

  // retention.ms: a segment goes when its latest record is older.
  void keep_for(Duration age, Time now);
  // retention.bytes: the oldest go while the others still have as much.
  void keep_bytes(std::uint64_t bytes);
  // cleanup.policy=compact: the latest record of each key stays, with its offset; one that says
  // that the key is deleted only until it is that old (delete.retention.ms), so that readers see
  // it. Kafka's cleaner does not read the segment that is written to: its records replace none yet.
  void compact(Duration deletions, Time now);

 private:
  std::size_t segment_records_;
  std::vector<Segment> segments_{1};  // the last one is written to, and stays
  Offset end_ = 0;
};

}  // namespace dsys::queue

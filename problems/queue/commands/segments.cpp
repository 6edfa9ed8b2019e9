#include "problems/queue/commands/segments.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

namespace dsys::queue {

std::uint64_t Segment::bytes() const {
  return std::accumulate(
      records.begin(), records.end(), std::uint64_t{0},
      [](std::uint64_t sum, const Stored& one) { return sum + one.key.size() + one.value.size(); });
}

Offset SegmentedLog::append(Stored record) {
  if (segments_.back().records.size() == segment_records_) segments_.push_back({.first = end_});
  record.offset = end_;
  segments_.back().records.push_back(std::move(record));
  return end_++;
}

const Stored* SegmentedLog::next(Offset offset) const {
  for (const Segment& segment : segments_) {
    const auto found =
        std::lower_bound(segment.records.begin(), segment.records.end(), offset,
                         [](const Stored& one, Offset wanted) { return one.offset < wanted; });
    if (found != segment.records.end()) return &*found;
  }
  return nullptr;
}

const Stored* SegmentedLog::since(Time time) const {
  for (const Segment& segment : segments_) {
    const auto found = std::find_if(segment.records.begin(), segment.records.end(),
                                    [time](const Stored& one) { return one.at >= time; });
    if (found != segment.records.end()) return &*found;
  }
  return nullptr;
}

// --- What may go ---

void SegmentedLog::keep_for(Duration age, Time now) {
  const auto is_young = [&](const Segment& one) {
    return std::any_of(one.records.begin(), one.records.end(),
                       [&](const Stored& record) { return record.at + age >= now; });
  };
  segments_.erase(segments_.begin(),
                  std::find_if(segments_.begin(), segments_.end() - 1, is_young));
}

void SegmentedLog::keep_bytes(std::uint64_t bytes) {
  std::uint64_t all = 0;
  for (const Segment& one : segments_) all += one.bytes();
  while (segments_.size() > 1 && all - segments_.front().bytes() >= bytes) {
    all -= segments_.front().bytes();
    segments_.erase(segments_.begin());
  }
}

void SegmentedLog::compact(Duration deletions, Time now) {
  std::map<std::string, Offset> latest;
  for (auto segment = segments_.begin(); segment != segments_.end() - 1; ++segment) {
    for (const Stored& one : segment->records) latest[one.key] = one.offset;
  }
  for (auto segment = segments_.begin(); segment != segments_.end() - 1; ++segment) {
    std::erase_if(segment->records, [&](const Stored& one) {
      const bool is_over = one.value.empty() && one.at + deletions < now;
      return latest.at(one.key) != one.offset || is_over;
    });
  }
}

}  // namespace dsys::queue

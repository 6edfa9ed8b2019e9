// W-TinyLFU (Einziger, Friedman and Manes 2017): what is new gets a place only if it was asked for
// more often than what would have to go. A sketch remembers that also of keys that are not there.
//
// It has no doorkeeper in front of the sketch, like Caffeine's.
#pragma once

#include "problems/cache/eviction.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace dsys::cache {

// How often a key was asked for lately: at least what it says if nobody else shares its counters,
// and up to 15. A count-min sketch with four counters of four bits for a key, in one line of
// memory.
class Sketch {
 public:
  // For about so many keys that matter: four bytes each.
  explicit Sketch(std::uint64_t keys)
      : lines_(std::max<std::uint64_t>(1, keys / 16)),
        halve_after_(10 * std::max<std::uint64_t>(1, keys)) {}

  void add(Key key) {
    const std::uint64_t hash = hash_of(key);
    Line& line = lines_[line_of(hash)];
    for (unsigned row = 0; row < 4; ++row) {
      std::uint64_t& word = line[word_of(hash, row)];
      const unsigned shift = shift_of(hash, row);
      if (((word >> shift) & 15U) < 15) word += std::uint64_t{1} << shift;
    }
    if (++additions_ < halve_after_) return;
    additions_ /= 2;
    for (Line& each : lines_) {
      for (std::uint64_t& word : each) word = (word >> 1U) & 0x7777777777777777U;
    }
  }
  std::uint32_t count(Key key) const {
    const std::uint64_t hash = hash_of(key);
    const Line& line = lines_[line_of(hash)];
    std::uint64_t least = 15;
    for (unsigned row = 0; row < 4; ++row) {
      least = std::min(least, (line[word_of(hash, row)] >> shift_of(hash, row)) & 15U);
    }
    return static_cast<std::uint32_t>(least);
  }

 private:
  using Line = std::array<std::uint64_t, 8>;  // two words a row

  static std::uint64_t hash_of(Key key) {
    const std::uint64_t hash = (key ^ (key >> 32U)) * 0xff51afd7ed558ccdU;
    return hash ^ (hash >> 32U);
  }
  std::size_t line_of(std::uint64_t hash) const {
    return static_cast<std::size_t>(((hash >> 32U) * lines_.size()) >> 32U);
  }
  // Five bits of the hash for each row: one chooses the word, four the counter.
  static std::size_t word_of(std::uint64_t hash, unsigned row) {
    return std::size_t{2} * row + ((hash >> (5 * row)) & 1U);
  }
  static unsigned shift_of(std::uint64_t hash, unsigned row) {
    return 4 * static_cast<unsigned>((hash >> (5 * row + 1)) & 15U);
  }

  std::vector<Line> lines_;
  std::uint64_t additions_ = 0;
  std::uint64_t halve_after_;
};

// A hundredth of the cache is a window for what is new, an LRU. Who drops out of it has to beat the
// oldest on probation in the main part, which is a segmented LRU.
class TinyLfu : public Policy<TinyLfu> {
 public:
  explicit TinyLfu(std::uint64_t capacity)
      : Policy(capacity, capacity + 1),
        window_part_(std::max<std::uint64_t>(1, capacity / 100)),
        sketch_(std::min(capacity, sketched_max)) {}

 private:
  friend Policy;
  static constexpr std::uint64_t sketched_max = 1U << 20U;  // a bound in bytes has fewer keys
  enum Part : std::uint32_t { window, probation, proven };

  void hit(Slot slot) {
    sketch_.add(shelf()[slot].key);
    if (shelf()[slot].mark == window) return parts_[window].renew(shelf(), slot);
    move(slot, proven);
    while (parts_[proven].size() > (capacity() - window_part_) * 4 / 5) {
      move(parts_[proven].oldest(), probation);
    }
  }
  void admit(Key key, std::uint32_t size) {
    sketch_.add(key);
    put(add(key, size), window);
    while (parts_[window].size() > window_part_) compete(parts_[window].oldest());
  }
  // Window and main part each have a bound of their own.
  void make_room(std::uint32_t size) {
    while (parts_[window].size() > window_part_) compete(parts_[window].oldest());
    while (parts_[probation].size() + parts_[proven].size() + size > capacity() - window_part_) {
      evict(parts_[parts_[probation].entries() > 0 ? probation : proven].oldest());
    }
  }
  Queue* queue_of(Slot slot) { return &parts_[shelf()[slot].mark]; }
  void compete(Slot candidate) {
    const std::uint64_t room = capacity() - window_part_;
    const std::uint32_t size = shelf()[candidate].size;
    while (parts_[probation].size() + parts_[proven].size() + size > room) {
      const Part part = parts_[probation].entries() > 0 ? probation : proven;
      const Slot victim = parts_[part].oldest();
      const bool is_better = victim != no_slot && sketch_.count(shelf()[candidate].key) >
                                                      sketch_.count(shelf()[victim].key);
      if (!is_better) return evict(candidate);
      evict(victim);
    }
    move(candidate, probation);
  }
  void move(Slot slot, Part part) {
    leave(slot);
    put(slot, part);
  }
  void put(Slot slot, Part part) {
    shelf()[slot].mark = part;
    parts_[part].push(shelf(), slot);
  }
  void leave(Slot slot) { parts_[shelf()[slot].mark].take(shelf(), slot); }

  std::uint64_t window_part_;
  std::array<Queue, 3> parts_;
  Sketch sketch_;
};

}  // namespace dsys::cache

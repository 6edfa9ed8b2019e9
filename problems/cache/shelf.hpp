// Where the policies of eviction.hpp and commands/policies.hpp keep what a cache holds: entries in
// one array, found by key, and linked into queues by their places.
//
// A link has 32 bits, and the index is an array of links too: each leads to the first of the
// entries that share its place, and from there on to the others. So a request allocates nothing,
// and touches few lines of memory. Arrays grow by doubling.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace dsys::cache {

using Key = std::uint64_t;   // a number, or hash_text of a text
using Slot = std::uint32_t;  // a place on the shelf

inline constexpr Slot no_slot = ~Slot{0};

// Two of them fill a line of memory.
struct alignas(32) Entry {
  Key key = 0;
  std::uint32_t size = 1;
  std::uint32_t mark = 0;  // what the policy remembers of it
  Slot newer = no_slot;    // in its queue
  Slot older = no_slot;
  Slot next = no_slot;  // of those that share a place in the index
};

class Shelf {
 public:
  // It will never have more entries than that.
  explicit Shelf(std::uint64_t entries_max) : entries_max_(entries_max), index_(1, no_slot) {}

  // Of this key; no_slot if it is not there.
  [[gnu::always_inline]] Slot find(Key key) const {
    Slot slot = index_[place_of(key)];
    while (slot != no_slot && entries_[slot].key != key) slot = entries_[slot].next;
    return slot;
  }
  // The key must not be there.
  Slot add(Key key, std::uint32_t size, std::uint32_t mark = 0);
  // It must be in no queue.
  void remove(Slot slot);

  Entry& operator[](Slot slot) { return entries_[slot]; }
  const Entry& operator[](Slot slot) const { return entries_[slot]; }

  // For a key that will be asked for soon: its memory is fetched meanwhile, first the place in the
  // index, then, when that is there, what most probably is its entry.
  void fetch_place(Key key) const { __builtin_prefetch(&index_[place_of(key)]); }
  void fetch_entry(Key key) const {
    const Slot slot = index_[place_of(key)];
    __builtin_prefetch(entries_.data() + (slot == no_slot ? 0 : slot));
  }

  std::size_t bytes() const {
    return entries_.capacity() * sizeof(Entry) + index_.capacity() * sizeof(Slot);
  }

 private:
  // Said to be inline: g++ finds it too large at first, and then LRU takes 24 ns in place of 17.
  [[gnu::always_inline]] std::size_t place_of(Key key) const {
    const std::uint64_t hash = (key * 0x9e3779b97f4a7c15U) >> 32U;
    return static_cast<std::size_t>((hash * index_.size()) >> 32U);
  }
  void enter(Slot slot) {
    Slot& first = index_[place_of(entries_[slot].key)];
    entries_[slot].next = first;
    first = slot;
  }
  void grow();

  std::uint64_t entries_max_;
  std::vector<Entry> entries_;
  std::vector<Slot> index_;  // four times as many as there may be entries: few have to share
  Slot free_ = no_slot;      // those without an entry, linked by `next`
};

// Some of a shelf's entries, in order.
class Queue {
 public:
  [[gnu::always_inline]] void push(Shelf& shelf, Slot slot) {  // it is the newest from now on
    Entry& entry = shelf[slot];
    entry.newer = no_slot;
    entry.older = newest_;
    (newest_ == no_slot ? oldest_ : shelf[newest_].newer) = slot;
    newest_ = slot;
    ++entries_;
    size_ += entry.size;
  }
  [[gnu::always_inline]] void take(Shelf& shelf, Slot slot) {
    const Entry& entry = shelf[slot];
    (entry.newer == no_slot ? newest_ : shelf[entry.newer].older) = entry.older;
    (entry.older == no_slot ? oldest_ : shelf[entry.older].newer) = entry.newer;
    --entries_;
    size_ -= entry.size;
  }
  // As take and push, without the sums, which stay: it is what most hits do.
  void renew(Shelf& shelf, Slot slot) {
    if (slot == newest_) return;
    Entry& entry = shelf[slot];
    shelf[entry.newer].older = entry.older;
    (entry.older == no_slot ? oldest_ : shelf[entry.older].newer) = entry.newer;
    entry.newer = no_slot;
    entry.older = newest_;
    shelf[newest_].newer = slot;
    newest_ = slot;
  }
  // Before the entry itself is changed.
  void resize(const Entry& entry, std::uint32_t size) { size_ = size_ - entry.size + size; }

  Slot newest() const { return newest_; }  // no_slot if there is none
  Slot oldest() const { return oldest_; }
  std::uint32_t entries() const { return entries_; }
  std::uint64_t size() const { return size_; }  // the sum of theirs

 private:
  Slot newest_ = no_slot;
  Slot oldest_ = no_slot;
  std::uint32_t entries_ = 0;
  std::uint64_t size_ = 0;
};

}  // namespace dsys::cache

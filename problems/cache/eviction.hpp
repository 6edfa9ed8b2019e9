// Who has to go when a cache is full: LRU and LFU in O(1), as a library without messages. Eleven
// others with the same functions are in commands/policies.hpp, sampled.hpp and tiny_lfu.hpp.
//
//   Lru cache(100);                  // entries; or bytes, if each request says its size
//   if (!cache.request(key)) { ... } // a miss: it is in the cache from now on,
//   cache.evicted()                  // and these are not any more
//
// Values are the caller's to keep. Policies know nothing of time: commands/expiry.hpp adds it.
#pragma once

#include "problems/cache/shelf.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace dsys::cache {

// What all policies share. `Own` is one of them, and says what it does with an entry:
//   hit(slot)         it was asked for, and is there
//   admit(key, size)  it was not; others go until it fits, and it is added
//   leave(slot)       it goes: out of its queue, whoever wants it gone
//   make_room(size)   entries go until so much more fits
//   queue_of(slot)    where it stands, if the policy has queues
template <typename Own>
class Policy {
 public:
  // In whatever a request's size counts.
  explicit Policy(std::uint64_t capacity) : Policy(capacity, capacity) {}

  // Whether the key was there. It is now, unless that would not do any good: it is larger than the
  // whole cache, or the policy prefers what it has. The size counts when a key comes in; at
  // least 1.
  [[gnu::always_inline]] bool request(Key key, std::uint32_t size = 1) {
    evicted_.clear();
    if (const Slot found = shelf_.find(key); found != no_slot) {
      own().hit(found);
      return true;
    }
    if (size <= capacity_) own().admit(key, size);
    return false;
  }
  // A write has changed the size of a key, if it is there. It keeps its place and its merits; if it
  // has grown, the policy evicts as ever, and may choose this very key.
  void resize(Key key, std::uint32_t size) {
    const Slot slot = shelf_.find(key);
    if (slot == no_slot) return;
    if (size > capacity_) return evict(slot);
    if (Queue* const queue = own().queue_of(slot)) queue->resize(shelf_[slot], size);
    size_ = size_ - shelf_[slot].size + size;
    shelf_[slot].size = size;
    own().make_room(0);
  }
  // By the latest request, and since.
  std::span<const Key> evicted() const { return evicted_; }

  // False if it was not there.
  bool erase(Key key) {
    const Slot found = shelf_.find(key);
    if (found != no_slot) remove(found);
    return found != no_slot;
  }

  // A place for its value in an array of the caller's, as long as the key is there; else no_slot.
  Slot find(Key key) const { return shelf_.find(key); }
  std::uint32_t size_of(Key key) const {  // 0 if it is not there
    const Slot slot = shelf_.find(key);
    return slot == no_slot ? 0 : shelf_[slot].size;
  }
  std::uint64_t size() const { return size_; }  // of all that is there
  std::uint64_t capacity() const { return capacity_; }

  // For a key that will be asked for soon: see Shelf.
  void fetch_place(Key key) const { shelf_.fetch_place(key); }
  void fetch_entry(Key key) const { shelf_.fetch_entry(key); }
  std::size_t bytes() const { return shelf_.bytes(); }  // of memory, without what the policy adds

 protected:
  Policy(std::uint64_t capacity, std::uint64_t entries_max)
      : capacity_(capacity), shelf_(entries_max) {}

  static Queue* queue_of(Slot /*slot*/) { return nullptr; }
  bool fits(std::uint32_t size) const { return size_ + size <= capacity_; }
  Slot add(Key key, std::uint32_t size) {
    size_ += size;
    return shelf_.add(key, size);
  }
  void evict(Slot slot) {
    evicted_.push_back(shelf_[slot].key);
    const Slot next = shelf_[slot].newer;  // will go soon, most probably
    if (next != no_slot) shelf_.fetch_place(shelf_[next].key);
    remove(slot);
  }

  Shelf& shelf() { return shelf_; }
  const Shelf& shelf() const { return shelf_; }

 private:
  Own& own() { return static_cast<Own&>(*this); }
  void remove(Slot slot) {
    own().leave(slot);
    size_ -= shelf_[slot].size;
    shelf_.remove(slot);
  }

  std::uint64_t capacity_ = 0;
  std::uint64_t size_ = 0;
  Shelf shelf_;
  std::vector<Key> evicted_;
};

// --- Least recently used ---

// One queue. A hit makes an entry the newest; the oldest goes.
class Lru : public Policy<Lru> {
 public:
  using Policy::Policy;

 private:
  friend Policy;
  void hit(Slot slot) { queue_.renew(shelf(), slot); }
  void admit(Key key, std::uint32_t size) {
    make_room(size);
    queue_.push(shelf(), add(key, size));
  }
  void make_room(std::uint32_t size) {
    while (!fits(size)) evict(queue_.oldest());
  }
  Queue* queue_of(Slot /*slot*/) { return &queue_; }
  void leave(Slot slot) { queue_.take(shelf(), slot); }

  Queue queue_;
};

// --- Least frequently used ---

// A queue for each number of uses, in order. A hit moves an entry on to the next; the oldest of the
// first goes. What was popular once would stay for ever, so all numbers are halved now and then.
class Lfu : public Policy<Lfu> {
 public:
  // Halves after so many requests; 0: never. By default ten for each entry that it can have.
  explicit Lfu(std::uint64_t capacity) : Lfu(capacity, 10 * capacity) {}
  Lfu(std::uint64_t capacity, std::uint64_t halve_after)
      : Policy(capacity), halve_after_(halve_after) {}

 private:
  friend Policy;
  void hit(Slot slot);
  void admit(Key key, std::uint32_t size);
  void make_room(std::uint32_t size);
  Queue* queue_of(Slot slot) { return &groups_[shelf()[slot].mark].queue; }
  void leave(Slot slot);

  using Place = std::uint32_t;  // in `groups_`; an entry's mark
  static constexpr Place no_group = ~Place{0};
  struct Group {
    std::uint64_t uses = 0;
    Queue queue;
    Place fewer = no_group;  // the neighbours, by uses
    Place more = no_group;
  };

  void put(Slot slot, Place group);
  Place add_group(Place fewer, std::uint64_t uses);
  void remove_group(Place place);
  void count_request();
  void halve();
  void merge_with_fewer(Place place);

  std::vector<Group> groups_;
  Place fewest_ = no_group;
  Place free_ = no_group;               // groups that are empty, linked by `more`
  std::vector<std::uint32_t> used_at_;  // of each slot: the latest use, by `uses_`
  std::uint32_t uses_ = 0;              // of all; it wraps
  std::uint64_t requests_ = 0;          // since numbers were halved
  std::uint64_t halve_after_;
};

}  // namespace dsys::cache

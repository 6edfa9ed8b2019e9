// Policies of eviction beside LRU and LFU. All have the functions of Policy.
//
//   Fifo          in the order of arrival         what all others are measured by
//   Clock         ... and a second chance         nearly LRU, for less (Corbato 1969)
//   Sieve         ... where the hand left off     Zhang et al. 2024
//   SegmentedLru  two queues, by merit            Karedla et al. 1994
//   TwoQueues     ... and a memory of who went    2Q: Johnson and Shasha 1994
//   Arc           ... that learns how to divide   Megiddo and Modha 2003
//   S3Fifo        ... and a hit moves nothing     Yang et al. 2023
//
// Where a paper counts pages, these count sizes: the same if all have size 1. They differ from
// their papers in this: nobody is evicted while there is room; a key that comes back is no ghost
// any more; Arc divides by whole numbers.
#pragma once

#include "problems/cache/eviction.hpp"

#include <algorithm>
#include <array>
#include <cstdint>

namespace dsys::cache {

class Fifo : public Policy<Fifo> {
 public:
  using Policy::Policy;

 private:
  friend Policy;
  void hit(Slot /*slot*/) {}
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

// The oldest goes round once more if it was used: its mark.
class Clock : public Policy<Clock> {
 public:
  using Policy::Policy;

 private:
  friend Policy;
  void hit(Slot slot) { shelf()[slot].mark = 1; }
  void admit(Key key, std::uint32_t size) {
    make_room(size);
    queue_.push(shelf(), add(key, size));
  }
  void make_room(std::uint32_t size) {
    while (!fits(size)) {
      const Slot oldest = queue_.oldest();
      if (shelf()[oldest].mark == 0) {
        evict(oldest);
      } else {
        shelf()[oldest].mark = 0;
        queue_.renew(shelf(), oldest);
      }
    }
  }
  Queue* queue_of(Slot /*slot*/) { return &queue_; }
  void leave(Slot slot) { queue_.take(shelf(), slot); }

  Queue queue_;
};

// The hand moves in place of the entries, from the oldest to the newest: so what is new, and was
// not used until the hand comes by, goes before what was proven.
class Sieve : public Policy<Sieve> {
 public:
  using Policy::Policy;

 private:
  friend Policy;
  void hit(Slot slot) { shelf()[slot].mark = 1; }
  void admit(Key key, std::uint32_t size) {
    make_room(size);
    queue_.push(shelf(), add(key, size));
  }
  void make_room(std::uint32_t size) {
    while (!fits(size)) {
      if (hand_ == no_slot) hand_ = queue_.oldest();
      if (shelf()[hand_].mark == 0) {
        evict(hand_);
      } else {
        shelf()[hand_].mark = 0;
        hand_ = shelf()[hand_].newer;
      }
    }
  }
  Queue* queue_of(Slot /*slot*/) { return &queue_; }
  void leave(Slot slot) {
    if (slot == hand_) hand_ = shelf()[slot].newer;
    queue_.take(shelf(), slot);
  }

  Queue queue_;
  Slot hand_ = no_slot;
};

// Four fifths are for entries that were hit; the others are on probation. The mark is its segment.
class SegmentedLru : public Policy<SegmentedLru> {
 public:
  using Policy::Policy;

 private:
  friend Policy;
  enum Segment : std::uint32_t { probation, proven };

  void hit(Slot slot) {
    leave(slot);
    put(slot, proven);
    while (segments_[proven].size() > capacity() * 4 / 5) {
      const Slot oldest = segments_[proven].oldest();
      leave(oldest);
      put(oldest, probation);
    }
  }
  void admit(Key key, std::uint32_t size) {
    make_room(size);
    put(add(key, size), probation);
  }
  void make_room(std::uint32_t size) {
    while (!fits(size)) {
      const Slot oldest = segments_[probation].oldest();
      evict(oldest == no_slot ? segments_[proven].oldest() : oldest);
    }
  }
  Queue* queue_of(Slot slot) { return &segments_[shelf()[slot].mark]; }
  void put(Slot slot, Segment segment) {
    shelf()[slot].mark = segment;
    segments_[segment].push(shelf(), slot);
  }
  void leave(Slot slot) { segments_[shelf()[slot].mark].take(shelf(), slot); }

  std::array<Queue, 2> segments_;
};

// --- With a memory of who went ---

// Keys that were evicted, the latest ones, with the sizes that they had.
class Ghosts {
 public:
  explicit Ghosts(std::uint64_t entries_max) : shelf_(entries_max) {}

  bool contains(Key key) const { return shelf_.find(key) != no_slot; }
  void add(const Entry& gone) { queue_.push(shelf_, shelf_.add(gone.key, gone.size)); }
  bool remove(Key key) {
    const Slot found = shelf_.find(key);
    if (found != no_slot) remove_slot(found);
    return found != no_slot;
  }
  void keep(std::uint64_t size) {  // at most
    while (queue_.size() > size) remove_slot(queue_.oldest());
  }
  std::uint64_t size() const { return queue_.size(); }

 private:
  void remove_slot(Slot slot) {
    queue_.take(shelf_, slot);
    shelf_.remove(slot);
  }

  Shelf shelf_;
  Queue queue_;
};

// A new key has a quarter of the cache, in the order of arrival. If it comes back soon after it
// went from there it is worth a place in the rest.
class TwoQueues : public Policy<TwoQueues> {
 public:
  explicit TwoQueues(std::uint64_t capacity)
      : Policy(capacity), ghosts_(capacity / 2 + capacity + 1) {}

 private:
  friend Policy;
  enum Part : std::uint32_t { fresh, lasting };

  void hit(Slot slot) {
    if (shelf()[slot].mark == lasting) parts_[lasting].renew(shelf(), slot);
  }
  void admit(Key key, std::uint32_t size) {
    const Part part = ghosts_.remove(key) ? lasting : fresh;
    make_room(size);
    const Slot slot = add(key, size);
    shelf()[slot].mark = part;
    parts_[part].push(shelf(), slot);
  }
  void make_room(std::uint32_t size) {
    while (!fits(size)) evict_one();
  }
  Queue* queue_of(Slot slot) { return &parts_[shelf()[slot].mark]; }
  void evict_one() {
    const bool is_fresh = parts_[fresh].size() > capacity() / 4 || parts_[lasting].entries() == 0;
    if (!is_fresh) return evict(parts_[lasting].oldest());
    const Slot oldest = parts_[fresh].oldest();
    ghosts_.add(shelf()[oldest]);
    ghosts_.keep(capacity() / 2);
    evict(oldest);
  }
  void leave(Slot slot) { parts_[shelf()[slot].mark].take(shelf(), slot); }

  std::array<Queue, 2> parts_;
  Ghosts ghosts_;
};

// One part for what was asked for once, one for the rest, both LRU. A ghost that comes back says
// which of them should have been larger: T1 and T2, B1 and B2, and p of the paper.
class Arc : public Policy<Arc> {
 public:
  explicit Arc(std::uint64_t capacity)
      : Policy(capacity), once_gone_(2 * capacity + 1), often_gone_(3 * capacity + 1) {}

 private:
  friend Policy;
  enum Part : std::uint32_t { once, often };

  void hit(Slot slot) {
    leave(slot);
    put(slot, often);
  }
  void admit(Key key, std::uint32_t size) {
    const bool was_once = once_gone_.contains(key);
    const bool was_often = often_gone_.contains(key);
    if (was_once) {
      const std::uint64_t step = std::max<std::uint64_t>(1, often_gone_.size() / once_gone_.size());
      once_target_ = std::min(capacity(), once_target_ + step * size);
    } else if (was_often) {
      const std::uint64_t step = std::max<std::uint64_t>(1, once_gone_.size() / often_gone_.size());
      once_target_ -= std::min(once_target_, step * size);
    }
    while (!fits(size)) evict_one(was_often);
    once_gone_.remove(key);
    often_gone_.remove(key);
    put(add(key, size), was_once || was_often ? often : once);
    once_gone_.keep(capacity() - std::min(capacity(), parts_[once].size()));
    const std::uint64_t others = this->size() + once_gone_.size();
    often_gone_.keep(2 * capacity() - std::min(2 * capacity(), others));
  }
  void make_room(std::uint32_t size) {
    while (!fits(size)) evict_one(false);
  }
  Queue* queue_of(Slot slot) { return &parts_[shelf()[slot].mark]; }
  void evict_one(bool was_often) {
    const std::uint64_t size = parts_[once].size();
    const bool is_too_large = size > once_target_ || (was_often && size == once_target_);
    const bool is_once = parts_[often].entries() == 0 || (size > 0 && is_too_large);
    const Slot oldest = parts_[is_once ? once : often].oldest();
    (is_once ? once_gone_ : often_gone_).add(shelf()[oldest]);
    evict(oldest);
  }
  void put(Slot slot, Part part) {
    shelf()[slot].mark = part;
    parts_[part].push(shelf(), slot);
  }
  void leave(Slot slot) { parts_[shelf()[slot].mark].take(shelf(), slot); }

  std::array<Queue, 2> parts_;
  Ghosts once_gone_;
  Ghosts often_gone_;
  std::uint64_t once_target_ = 0;
};

// A tenth of the cache is for what is new. Who was asked for twice there, or comes back soon after
// it went, gets into the main part, which is a clock. A mark counts uses, up to 3.
class S3Fifo : public Policy<S3Fifo> {
 public:
  explicit S3Fifo(std::uint64_t capacity)
      : Policy(capacity),
        small_part_(std::max<std::uint64_t>(1, capacity / 10)),
        ghosts_(2 * capacity + 1) {}

 private:
  friend Policy;
  static constexpr std::uint32_t in_main = 4;  // beside the uses in a mark

  void hit(Slot slot) {
    std::uint32_t& mark = shelf()[slot].mark;
    if ((mark & 3U) < 3) ++mark;
  }
  void admit(Key key, std::uint32_t size) {
    const bool is_back = ghosts_.remove(key);
    make_room(size);
    const Slot slot = add(key, size);
    if (is_back) shelf()[slot].mark = in_main;
    (is_back ? main_ : small_).push(shelf(), slot);
  }
  void make_room(std::uint32_t size) {
    while (!fits(size)) {
      const bool is_main = main_.size() > capacity() - small_part_ || small_.entries() == 0;
      is_main ? step_main() : step_small();
    }
  }
  Queue* queue_of(Slot slot) { return (shelf()[slot].mark & in_main) != 0 ? &main_ : &small_; }
  void step_small() {
    const Slot oldest = small_.oldest();
    if (shelf()[oldest].mark > 1) {
      small_.take(shelf(), oldest);
      shelf()[oldest].mark = in_main;
      return main_.push(shelf(), oldest);
    }
    ghosts_.add(shelf()[oldest]);
    ghosts_.keep(capacity() - small_part_);
    evict(oldest);
  }
  void step_main() {
    const Slot oldest = main_.oldest();
    if (shelf()[oldest].mark == in_main) return evict(oldest);
    --shelf()[oldest].mark;
    main_.renew(shelf(), oldest);
  }
  void leave(Slot slot) { queue_of(slot)->take(shelf(), slot); }

  std::uint64_t small_part_;
  Queue small_;
  Queue main_;
  Ghosts ghosts_;
};

}  // namespace dsys::cache

// The policies of eviction once more, as slow and as plain as their papers' pseudo-code: lists that
// are searched from one end to the other.
#pragma once

#include "problems/cache/commands/tiny_lfu.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

namespace dsys::cache {

struct Item {
  Key key = 0;
  std::uint64_t size = 1;
  std::uint64_t uses = 0;
  std::uint64_t used_at = 0;
};

// In front is the newest.
class Line {
 public:
  Item* find(Key key) {
    const auto found = place(key);
    return found == items_.end() ? nullptr : &*found;
  }
  std::optional<Item> take(Key key) {
    const auto found = place(key);
    if (found == items_.end()) return std::nullopt;
    const Item item = *found;
    items_.erase(found);
    return item;
  }
  Item take_oldest() {
    const Item item = items_.back();
    items_.pop_back();
    return item;
  }
  void put(const Item& item) { items_.push_front(item); }
  bool is_empty() const { return items_.empty(); }
  std::uint64_t size() const {
    std::uint64_t size = 0;
    for (const Item& item : items_) size += item.size;
    return size;
  }
  std::deque<Item>& items() { return items_; }

 private:
  std::deque<Item>::iterator place(Key key) {
    return std::find_if(items_.begin(), items_.end(),
                        [key](const Item& item) { return item.key == key; });
  }
  std::deque<Item> items_;
};

struct OracleFifo {
  std::uint64_t capacity = 1;
  Line line{};

  bool request(Key key, std::uint64_t size) {
    if (line.find(key) != nullptr) return true;
    if (size > capacity) return false;
    while (line.size() + size > capacity) line.take_oldest();
    line.put({key, size});
    return false;
  }
  void erase(Key key) { line.take(key); }
};

struct OracleLru {
  std::uint64_t capacity = 1;
  Line line{};

  bool request(Key key, std::uint64_t size) {
    if (const auto item = line.take(key)) {
      line.put(*item);
      return true;
    }
    if (size > capacity) return false;
    while (line.size() + size > capacity) line.take_oldest();
    line.put({key, size});
    return false;
  }
  void erase(Key key) { line.take(key); }
};

// The least uses, then the least recent one.
struct OracleLfu {
  std::uint64_t capacity = 1;
  std::uint64_t halve_after = 10 * capacity;
  Line line{};
  std::uint64_t now = 0;

  bool request(Key key, std::uint64_t size) {
    Item* const item = line.find(key);
    const bool is_hit = item != nullptr;
    if (!is_hit && size > capacity) return false;
    ++now;
    if (is_hit) {
      ++item->uses;
      item->used_at = now;
    } else {
      while (line.size() + size > capacity) {
        const auto victim = std::min_element(
            line.items().begin(), line.items().end(), [](const Item& left, const Item& right) {
              return left.uses != right.uses ? left.uses < right.uses
                                             : left.used_at < right.used_at;
            });
        line.items().erase(victim);
      }
      line.put({key, size, 1, now});
    }
    if (halve_after > 0 && now % halve_after == 0) {
      for (Item& one : line.items()) one.uses = std::max<std::uint64_t>(1, one.uses / 2);
    }
    return is_hit;
  }
  void erase(Key key) { line.take(key); }
};

struct OracleClock {
  std::uint64_t capacity = 1;
  Line line{};

  bool request(Key key, std::uint64_t size) {
    if (Item* const item = line.find(key)) {
      item->uses = 1;
      return true;
    }
    if (size > capacity) return false;
    while (line.size() + size > capacity) {
      Item oldest = line.take_oldest();
      if (oldest.uses == 0) continue;
      oldest.uses = 0;
      line.put(oldest);
    }
    line.put({key, size});
    return false;
  }
  void erase(Key key) { line.take(key); }
};

// Algorithm 1 of the paper: the hand is an object, and goes from the tail to the head.
struct OracleSieve {
  std::uint64_t capacity = 1;
  Line line{};
  std::optional<Key> hand{};

  void advance() {
    const auto& items = line.items();
    std::size_t at = 0;
    while (items[at].key != *hand) ++at;
    hand = at == 0 ? std::nullopt : std::optional(items[at - 1].key);
  }
  bool request(Key key, std::uint64_t size) {
    if (Item* const item = line.find(key)) {
      item->uses = 1;
      return true;
    }
    if (size > capacity) return false;
    while (line.size() + size > capacity) {
      if (!hand) hand = line.items().back().key;
      while (line.find(*hand)->uses == 1) {
        line.find(*hand)->uses = 0;
        advance();
        if (!hand) hand = line.items().back().key;
      }
      const Key victim = *hand;
      advance();
      line.take(victim);
    }
    line.put({key, size});
    return false;
  }
  void erase(Key key) {
    if (hand == key) advance();
    line.take(key);
  }
};

struct OracleSegmentedLru {
  std::uint64_t capacity = 1;
  Line probation{};
  Line proven{};

  bool request(Key key, std::uint64_t size) {
    auto item = proven.take(key);
    if (!item) item = probation.take(key);
    if (item) {
      proven.put(*item);
      while (proven.size() > capacity * 4 / 5) probation.put(proven.take_oldest());
      return true;
    }
    if (size > capacity) return false;
    while (probation.size() + proven.size() + size > capacity) {
      (probation.is_empty() ? proven : probation).take_oldest();
    }
    probation.put({key, size});
    return false;
  }
  void erase(Key key) {
    probation.take(key);
    proven.take(key);
  }
};

// The full version: Am, A1in and A1out with Kin and Kout.
struct OracleTwoQueues {
  std::uint64_t capacity = 1;
  Line am{};
  Line a1in{};
  Line a1out{};

  bool request(Key key, std::uint64_t size) {
    if (const auto item = am.take(key)) {
      am.put(*item);
      return true;
    }
    if (a1in.find(key) != nullptr) return true;
    if (size > capacity) return false;
    const bool was_there = a1out.take(key).has_value();
    while (am.size() + a1in.size() + size > capacity) {
      if (a1in.size() > capacity / 4 || am.is_empty()) {
        a1out.put(a1in.take_oldest());
        while (a1out.size() > capacity / 2) a1out.take_oldest();
      } else {
        am.take_oldest();
      }
    }
    (was_there ? am : a1in).put({key, size});
    return false;
  }
  void erase(Key key) {
    am.take(key);
    a1in.take(key);
  }
};

// ARC(c), cases I to IV in their order.
struct OracleArc {
  std::uint64_t c = 1;
  Line t1{};
  Line t2{};
  Line b1{};
  Line b2{};
  std::uint64_t p = 0;

  void replace(std::uint64_t size, bool is_in_b2) {
    while (t1.size() + t2.size() + size > c) {
      const bool is_first =
          !t1.is_empty() && ((is_in_b2 && t1.size() == p) || t1.size() > p || t2.is_empty());
      if (is_first) {
        b1.put(t1.take_oldest());
      } else {
        b2.put(t2.take_oldest());
      }
    }
  }
  bool request(Key key, std::uint64_t size) {
    auto item = t1.take(key);
    if (!item) item = t2.take(key);
    if (item) {  // I
      t2.put(*item);
      return true;
    }
    if (size > c) return false;
    const bool is_in_b1 = b1.find(key) != nullptr;
    const bool is_in_b2 = b2.find(key) != nullptr;
    if (is_in_b1) {  // II
      p = std::min(c, p + std::max<std::uint64_t>(1, b2.size() / b1.size()) * size);
    } else if (is_in_b2) {  // III
      p -= std::min(p, std::max<std::uint64_t>(1, b1.size() / b2.size()) * size);
    }
    replace(size, is_in_b2);
    b1.take(key);
    b2.take(key);
    (is_in_b1 || is_in_b2 ? t2 : t1).put({key, size});
    // IV, for entries of any size: L1 has at most c, and both at most 2c.
    while (t1.size() + b1.size() > c) b1.take_oldest();
    while (t1.size() + b1.size() + t2.size() + b2.size() > 2 * c) b2.take_oldest();
    return false;
  }
  void erase(Key key) {
    t1.take(key);
    t2.take(key);
  }
};

struct OracleS3Fifo {
  std::uint64_t capacity = 1;
  Line small{};
  Line main{};
  Line ghosts{};

  bool request(Key key, std::uint64_t size) {
    for (Line* const part : {&small, &main}) {
      if (Item* const item = part->find(key)) {
        item->uses = std::min<std::uint64_t>(3, item->uses + 1);
        return true;
      }
    }
    if (size > capacity) return false;
    const std::uint64_t small_part = std::max<std::uint64_t>(1, capacity / 10);
    const bool was_there = ghosts.take(key).has_value();
    while (small.size() + main.size() + size > capacity) {
      if (main.size() > capacity - small_part || small.is_empty()) {
        Item oldest = main.take_oldest();
        if (oldest.uses == 0) continue;
        --oldest.uses;
        main.put(oldest);
        continue;
      }
      Item oldest = small.take_oldest();
      if (oldest.uses > 1) {
        oldest.uses = 0;
        main.put(oldest);
      } else {
        ghosts.put(oldest);
        while (ghosts.size() > capacity - small_part) ghosts.take_oldest();
      }
    }
    (was_there ? main : small).put({key, size});
    return false;
  }
  void erase(Key key) {
    small.take(key);
    main.take(key);
  }
};

// With the same sketch, which has a test of its own.
struct OracleTinyLfu {
  std::uint64_t capacity = 1;
  Sketch sketch{capacity};
  Line window{};
  Line probation{};
  Line proven{};

  bool request(Key key, std::uint64_t size) {
    const std::uint64_t window_part = std::max<std::uint64_t>(1, capacity / 100);
    const std::uint64_t room = capacity - window_part;
    const bool is_there = window.find(key) != nullptr || probation.find(key) != nullptr ||
                          proven.find(key) != nullptr;
    if (!is_there && size > capacity) return false;
    sketch.add(key);
    if (const auto item = window.take(key)) {
      window.put(*item);
      return true;
    }
    auto item = proven.take(key);
    if (!item) item = probation.take(key);
    if (item) {
      proven.put(*item);
      while (proven.size() > room * 4 / 5) probation.put(proven.take_oldest());
      return true;
    }
    window.put({key, size});
    while (window.size() > window_part) {
      const Item candidate = window.take_oldest();
      bool is_better = true;
      while (is_better && probation.size() + proven.size() + candidate.size > room) {
        Line& part = probation.is_empty() ? proven : probation;
        is_better =
            !part.is_empty() && sketch.count(candidate.key) > sketch.count(part.items().back().key);
        if (is_better) part.take_oldest();
      }
      if (is_better) probation.put(candidate);
    }
    return false;
  }
  void erase(Key key) {
    window.take(key);
    probation.take(key);
    proven.take(key);
  }
};

}  // namespace dsys::cache

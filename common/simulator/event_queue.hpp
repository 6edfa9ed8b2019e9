// What is to happen in a world: by time, and at one instant in the order in which it was put in.
#pragma once

#include "common/core/time.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace dsys::simulator {

enum class ItemKind : std::uint8_t { arrival, timer, synced, script };

struct Item {
  Time at{};
  std::uint64_t number = 0;
  ItemKind kind{};
  std::uint32_t slot = 0;   // or the script
  std::uint32_t extra = 0;  // the flight, or the incarnation
};

class Queue {
 public:
  // For the next item: from 1, one more each time.
  std::uint64_t take_number() { return ++last_number_; }

  void push(Time at, ItemKind kind, std::uint32_t slot, std::uint32_t extra = 0) {
    push({at, take_number(), kind, slot, extra});
  }
  void push(const Item& item) {
    items_.push_back(item);
    std::push_heap(items_.begin(), items_.end(), later);
  }
  Item pop() {
    std::pop_heap(items_.begin(), items_.end(), later);
    const Item item = items_.back();
    items_.pop_back();
    return item;
  }
  bool empty() const { return items_.empty(); }
  Time next() const { return items_.front().at; }

 private:
  static bool later(const Item& left, const Item& right) {
    return left.at != right.at ? left.at > right.at : left.number > right.number;
  }

  std::vector<Item> items_;
  std::uint64_t last_number_ = 0;
};

}  // namespace dsys::simulator

// Policies that draw: no queue at all, so a hit only marks its entry. Redis evicts like this.
#pragma once

#include "common/core/random.hpp"
#include "problems/cache/eviction.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace dsys::cache {

// Entries without an order, to be drawn from. Where one stands is kept in its link `newer`.
class Bag {
 public:
  void put(Shelf& shelf, Slot slot) {
    shelf[slot].newer = static_cast<Slot>(slots_.size());
    slots_.push_back(slot);
  }
  void take(Shelf& shelf, Slot slot) {
    const Slot place = shelf[slot].newer;
    slots_[place] = slots_.back();
    shelf[slots_[place]].newer = place;
    slots_.pop_back();
  }
  Slot draw(Random& random) const {
    return slots_[static_cast<std::size_t>(random.below(slots_.size()))];
  }

 private:
  std::vector<Slot> slots_;
};

class RandomEviction : public Policy<RandomEviction> {
 public:
  using Policy::Policy;

 private:
  friend Policy;
  void hit(Slot /*slot*/) {}
  void admit(Key key, std::uint32_t size) {
    make_room(size);
    bag_.put(shelf(), add(key, size));
  }
  void make_room(std::uint32_t size) {
    while (!fits(size)) evict(bag_.draw(random_));
  }
  void leave(Slot slot) { bag_.take(shelf(), slot); }

  Bag bag_;
  Random random_{1};
};

// The best candidates of all samples so far. What was found out of one is not looked at again.
class Candidates {
 public:
  void offer(Key key, std::uint32_t due) {
    const auto end = all_.begin() + static_cast<std::ptrdiff_t>(count_);
    const auto is_key = [&](const auto& one) { return one.second == key; };
    if (std::any_of(all_.begin(), end, is_key)) return;
    const std::pair candidate(due, key);
    const bool is_full = count_ == all_.size();
    if (is_full && all_.front().first >= due) return;
    // They stay sorted: the least due is in front, and gives way if there is no room.
    const auto place = std::upper_bound(all_.begin(), end, candidate);
    if (is_full) {
      *std::move(all_.begin() + 1, place, all_.begin()) = candidate;
    } else {
      std::move_backward(place, end, end + 1);
      *place = candidate;
      ++count_;
    }
  }
  bool is_empty() const { return count_ == 0; }
  Key take_best() { return all_[--count_].second; }

 private:
  std::array<std::pair<std::uint32_t, Key>, 16> all_{};
  std::size_t count_ = 0;
};

// Five entries are drawn, and the one that is most due goes: `Own` says how much with due(entry).
template <typename Own>
class Sampled : public Policy<Own> {
 public:
  using Policy<Own>::Policy;

 protected:
  void make_room(std::uint32_t size) {
    while (!this->fits(size)) evict_one();
  }
  void evict_one() {
    constexpr int samples = 5;
    for (int i = 0; i < samples; ++i) {
      const Entry& drawn = this->shelf()[bag_.draw(random_)];
      candidates_.offer(drawn.key, static_cast<const Own&>(*this).due(drawn));
    }
    while (!candidates_.is_empty()) {
      const Slot slot = this->find(candidates_.take_best());
      if (slot != no_slot) return this->evict(slot);
    }
  }
  void leave(Slot slot) { bag_.take(this->shelf(), slot); }

  Bag bag_;
  Random random_{1};

 private:
  Candidates candidates_;
};

// A mark is the time of the latest use, counted in requests.
class SampledLru : public Sampled<SampledLru> {
 public:
  using Sampled::Sampled;
  std::uint32_t due(const Entry& entry) const { return now_ - entry.mark; }

 private:
  friend Policy<SampledLru>;
  void hit(Slot slot) { shelf()[slot].mark = ++now_; }
  void admit(Key key, std::uint32_t size) {
    make_room(size);
    const Slot slot = add(key, size);
    shelf()[slot].mark = ++now_;
    bag_.put(shelf(), slot);
  }

  std::uint32_t now_ = 0;
};

// Eight bits count uses, by chance and more rarely the more there are: 255 is about a million. One
// goes for each period without a use, here as many requests as there are entries (Redis: a minute).
class SampledLfu : public Sampled<SampledLfu> {
 public:
  using Sampled::Sampled;
  std::uint32_t due(const Entry& entry) const { return 255 - uses(entry); }

 private:
  friend Policy<SampledLfu>;
  static constexpr std::uint32_t at_first = 5;

  std::uint32_t uses(const Entry& entry) const {
    const std::uint32_t periods = (period_ - (entry.mark >> 8U)) & 0xFFFFFFU;
    const std::uint32_t counted = entry.mark & 0xFFU;
    return counted - std::min(counted, periods);
  }
  void hit(Slot slot) {
    Entry& entry = shelf()[slot];
    std::uint32_t now = uses(entry);
    const std::uint32_t over = now - std::min(now, at_first);
    if (now < 255 && random_.below(10 * over + 1) == 0) ++now;
    entry.mark = (period_ << 8U) | now;
    count_request();
  }
  void admit(Key key, std::uint32_t size) {
    make_room(size);
    const Slot slot = add(key, size);
    shelf()[slot].mark = (period_ << 8U) | at_first;
    bag_.put(shelf(), slot);
    ++entries_;
    count_request();
  }
  void leave(Slot slot) {
    --entries_;
    Sampled::leave(slot);
  }
  void count_request() {
    if (++requests_ < entries_) return;
    requests_ = 0;
    ++period_;
  }

  std::uint64_t entries_ = 0;
  std::uint64_t requests_ = 0;
  std::uint32_t period_ = 0;
};

}  // namespace dsys::cache

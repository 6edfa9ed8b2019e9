// States of one shard that a search came to and has not looked up yet, one after another.
#pragma once

#include "common/model_checker/state_record.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace dsys::model_checker {

class StateList {
 public:
  // A state of the list. Good until the next `add`.
  class Iterator {
   public:
    Iterator() = default;
    explicit Iterator(const std::uint32_t* at) : at_(at) {}

    std::uint32_t hash() const { return at_[0]; }    // the lower half
    std::uint32_t number() const { return at_[1]; }  // as whoever added it counts
    StateRecord operator*() const { return StateRecord(at_ + header_words); }
    Iterator& operator++() {
      at_ += header_words + (**this).whole().size();
      return *this;
    }
    bool operator==(const Iterator&) const = default;

   private:
    const std::uint32_t* at_ = nullptr;
  };

  // Returns where it is, for `at`.
  std::size_t add(std::uint64_t hash, std::uint32_t number, const Arrival& arrival,
                  const PackedState& state) {
    const std::size_t place = used_;
    used_ += header_words + StateRecord::header_words + state.words().size();
    if (used_ > words_.size()) words_.resize(2 * used_);
    std::uint32_t* const to = words_.data() + place;
    to[0] = static_cast<std::uint32_t>(hash);
    to[1] = number;
    StateRecord::write(to + header_words, arrival, state);
    return place;
  }
  void clear() { used_ = 0; }

  Iterator at(std::size_t place) const { return Iterator(words_.data() + place); }
  Iterator begin() const { return at(0); }
  Iterator end() const { return at(used_); }

 private:
  static constexpr std::size_t header_words = 2;

  std::vector<std::uint32_t> words_;  // more than are used: it only grows
  std::size_t used_ = 0;
};

}  // namespace dsys::model_checker

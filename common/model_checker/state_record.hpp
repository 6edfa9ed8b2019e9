// What a search keeps of a state: how it was reached first, and its words, exactly.
//
// The words take one byte each, or two, or four, as the largest of them needs. A search mostly
// waits for memory: 9 words in 12 bytes in place of 36 make it a sixth faster.
#pragma once

#include "common/core/hash.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace dsys::model_checker {

using Words = std::span<const std::uint32_t>;

// Stable for the life of the store.
struct StateRef {
  std::uint32_t shard = 0;
  std::uint32_t place = 0;

  bool operator==(const StateRef&) const = default;
};

// How a state was reached first.
struct Arrival {
  StateRef from;            // itself, for a state that the search began with
  std::uint32_t label = 0;  // the step, as the model numbers it
};

// How the words of a state are packed, in 26 bits: how many packed words there are, at most four
// million; how many are lacking in the last one; and the logarithm of how many are in one.
class StateShape {
 public:
  static constexpr std::uint32_t bits = 26;

  explicit StateShape(std::uint32_t number) : number_(number) {}
  StateShape(std::size_t words, std::uint32_t packing) {
    const std::size_t packed = (words + (std::size_t{1} << packing) - 1) >> packing;
    const std::size_t lacking = (packed << packing) - words;
    number_ = static_cast<std::uint32_t>(packed | (lacking << 22U)) | (packing << 24U);
  }

  std::uint32_t number() const { return number_; }
  std::size_t packed() const { return number_ & ((1U << 22U) - 1); }
  std::size_t words() const { return (packed() << packing()) - ((number_ >> 22U) & 3U); }
  std::uint32_t packing() const { return (number_ >> 24U) & 3U; }

 private:
  std::uint32_t number_ = 0;
};

// The words of a state as a record keeps them. Good until the next `pack`.
class PackedState {
 public:
  // Inlined: called, it costs a search 3% more time.
  [[gnu::always_inline]] void pack(Words words) {
    if (words.size() > packed_.size()) packed_.resize(words.size());
    const std::uint32_t all = pack_as<2>(words);
    if (all >= (1U << 8U)) pack_larger(words, all);
  }

  StateShape shape() const { return shape_; }
  Words words() const { return {packed_.data(), shape_.packed()}; }
  std::uint64_t hash() const { return hash_of(shape_, words()); }

  static std::uint64_t hash_of(StateShape shape, Words packed) {
    constexpr std::uint64_t odd = 0x9e3779b97f4a7c15U;
    std::uint64_t hash = shape.number();
    for (const std::uint32_t one : packed) hash = hash * odd + one;
    hash = (hash ^ (hash >> 32U)) * odd;
    return hash ^ (hash >> 32U);
  }

 private:
  // Apart from the usual case, which is a third of all work of a search.
  [[gnu::noinline]] void pack_larger(Words words, std::uint32_t all) {
    all < (1U << 16U) ? pack_as<1>(words) : pack_as<0>(words);
  }

  // Returns the bits that any of the words has.
  template <std::uint32_t packing>
  std::uint32_t pack_as(Words words) {
    constexpr std::size_t in_one = std::size_t{1} << packing;
    constexpr std::size_t bits = 32 / in_one;
    shape_ = StateShape(words.size(), packing);
    std::uint32_t all = 0;
    std::uint32_t one = 0;
    const std::uint32_t* from = words.data();
    const auto take = [&](std::size_t i) {
      all |= from[i];
      one |= from[i] << (i * bits);
    };
    std::uint32_t* to = packed_.data();
    for (std::size_t left = words.size() / in_one; left > 0; --left, from += in_one) {
      one = 0;
      take(0);
      if constexpr (in_one > 1) take(1);
      if constexpr (in_one > 2) take(2), take(3);
      *to++ = one;
    }
    const std::size_t left = words.size() % in_one;
    if (left == 0) return all;
    one = 0;
    take(0);
    if (left > 1) take(1);
    if (left > 2) take(2);
    *to = one;
    return all;
  }

  std::vector<std::uint32_t> packed_;
  StateShape shape_{0};
};

// A record where it lies, in 32-bit words: the place that the state was reached from; its shard and
// the shape of the state; the label; the packed words.
class StateRecord {
 public:
  // A record takes this much beside the words of its state.
  static constexpr std::size_t header_words = 3;

  explicit StateRecord(const std::uint32_t* at) : at_(at) {}

  static void write(std::uint32_t* to, const Arrival& arrival, const PackedState& state) {
    *to++ = arrival.from.place;
    *to++ = (arrival.from.shard << StateShape::bits) | state.shape().number();
    *to++ = arrival.label;
    for (const std::uint32_t one : state.words()) *to++ = one;  // mostly few
  }

  Arrival arrival() const {
    return {.from = {.shard = at_[1] >> StateShape::bits, .place = at_[0]}, .label = at_[2]};
  }
  void read(std::vector<std::uint32_t>& words) const {
    words.resize(shape().words());
    const std::uint32_t in_one = 1U << shape().packing();
    const std::uint32_t bits = 32U >> shape().packing();  // of each word
    const std::uint32_t* from = at_ + header_words;
    for (std::size_t i = 0; i < words.size(); i += in_one) {
      std::uint64_t several = *from++;
      const std::size_t end = std::min(i + in_one, words.size());
      for (std::size_t k = i; k < end; ++k, several >>= bits) {
        words[k] = static_cast<std::uint32_t>(several) & (UINT32_MAX >> (32U - bits));
      }
    }
  }
  std::uint64_t hash() const { return PackedState::hash_of(shape(), packed()); }

  // Whether it is the same state, however it was reached.
  bool is_state_of(const StateRecord& other) const { return is(other.shape(), other.packed()); }
  bool is_of(const PackedState& state) const { return is(state.shape(), state.words()); }

  // All of it, to be copied.
  Words whole() const { return {at_, header_words + shape().packed()}; }

 private:
  bool is(StateShape shape, Words packed) const {
    if (shape.number() != this->shape().number()) return false;
    for (std::size_t i = 0; i < packed.size(); ++i) {  // mostly few: std::equal would call memcmp
      if (packed[i] != at_[header_words + i]) return false;
    }
    return true;
  }
  StateShape shape() const { return StateShape(at_[1] & ((1U << StateShape::bits) - 1)); }
  Words packed() const { return {at_ + header_words, shape().packed()}; }

  const std::uint32_t* at_;
};

}  // namespace dsys::model_checker

// The exact set of states that a search has visited, each with the step that first reached it.
//
// The store is sharded by state hash, so that threads can fill different shards without locks. In
// addition to its words, a state takes 12 bytes for the link to its predecessor and 7 to 14 bytes
// in the hash table, including the table's spare capacity.
#pragma once

#include "common/model_checker/chunks.hpp"
#include "common/model_checker/state_list.hpp"
#include "common/model_checker/state_record.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace dsys::model_checker {

class StateShard {
 public:
  static constexpr std::uint32_t none = UINT32_MAX;  // no place

  explicit StateShard(Chunks& memory);

  // Takes those states of the list that are not there, in its order, and calls taken(number, place)
  // for each. All must be of this shard.
  template <typename Taken>
  void take(const StateList& list, Taken&& taken) {
    // By groups: while one state is looked up, memory that the next ones need is on its way.
    constexpr std::size_t group = 32;
    std::array<StateList::Iterator, group> states;
    std::array<std::uint32_t, group> likely;  // NOLINT: filled as far as it is used
    for (StateList::Iterator next = list.begin(); next != list.end();) {
      std::size_t count = 0;
      for (; count < group && next != list.end(); ++next) {
        __builtin_prefetch(&buckets_[bucket_of(next.hash())]);
        states[count++] = next;
      }
      for (std::size_t i = 0; i < count; ++i) {
        likely[i] = likely_place(states[i].hash());
        if (likely[i] != none) prefetch(likely[i]);
      }
      for (std::size_t i = 0; i < count; ++i) {
        const StateList::Iterator one = states[i];
        if (likely[i] != none && record(likely[i]).is_state_of(*one)) continue;
        const std::uint32_t place = insert(one.hash(), *one);
        if (place != none) taken(one.number(), place);
      }
    }
  }

  StateRecord record(std::uint32_t place) const { return StateRecord(at(place)); }
  // Loads it ahead of time. Said to be inline, or g++ 12 takes it for a function without any
  // effect, and leaves out the calls.
  [[gnu::always_inline]] void prefetch(std::uint32_t place) const {
    __builtin_prefetch(at(place));
    __builtin_prefetch(at(place) + 5);  // a short record may lie in two lines of the cache
  }

  std::uint64_t count() const { return count_; }
  std::size_t bytes() const;

 private:
  struct Chunk {
    std::uint32_t* words = nullptr;
    std::size_t used = 0;
  };

  // One line of the cache: the places of up to 12 states, and 8 bits of the hash of each. So one
  // comparison finds the state in question, if it is there, however many others are beside it.
  struct alignas(64) Bucket {
    static constexpr std::size_t size = 12;
    std::array<std::uint64_t, 2> tags{};  // eight, and four; 0 where a place is free
    std::array<std::uint32_t, size> places{};

    // A bit for each place with this tag, and seldom for another one behind it.
    std::uint64_t with(std::uint64_t tag) const {
      constexpr std::uint64_t ones = 0x0101010101010101U;
      const std::uint64_t left = tags[0] ^ (tag * ones);
      const std::uint64_t right = tags[1] ^ (tag * ones);
      const std::uint64_t in_left = (left - ones) & ~left & (ones << 7U);
      const std::uint64_t in_right = (right - ones) & ~right & 0x80808080U;
      return (in_left >> 7U) | (in_right >> 6U);
    }
    // The first that such bits name.
    static std::size_t first(std::uint64_t bits) {
      const auto bit = static_cast<std::size_t>(std::countr_zero(bits));
      return bit / 8 + bit % 8 * 8;
    }
    // There must be a free place.
    void put(std::uint64_t tag, std::uint32_t place) {
      const std::size_t i = first(with(0));
      tags[i / 8] |= tag << (i % 8 * 8);
      places[i] = place;
    }
  };

  static std::uint64_t tag_of(std::uint32_t hash) { return std::max(hash >> 24U, 1U); }
  std::size_t bucket_of(std::uint32_t hash) const { return hash & (buckets_.size() - 1); }
  std::size_t next(std::size_t bucket) const { return (bucket + 1) & (buckets_.size() - 1); }

  // The place of a state that seems to be the one with this hash.
  std::uint32_t likely_place(std::uint32_t hash) const {
    const Bucket& bucket = buckets_[bucket_of(hash)];
    const std::uint64_t found = bucket.with(tag_of(hash));
    return found == 0 ? none : bucket.places[Bucket::first(found)];
  }
  // Its place, or none if it was there.
  std::uint32_t insert(std::uint32_t hash, const StateRecord& state);
  const std::uint32_t* at(std::uint32_t place) const {
    return chunks_[place / Chunks::size].words + place % Chunks::size;
  }
  std::uint32_t append(const StateRecord& state);
  void grow();

  Chunks& memory_;
  std::vector<Bucket> buckets_;
  std::vector<Chunk> chunks_;
  std::uint64_t count_ = 0;
};

class StateStore {
 public:
  StateStore() : shards_(shards_max, StateShard(memory_)) {}
  StateStore(const StateStore&) = delete;
  StateStore& operator=(const StateStore&) = delete;
  ~StateStore() = default;

  static constexpr std::size_t shards_max = 64;
  static std::uint32_t shard_of(std::uint64_t hash) {
    return static_cast<std::uint32_t>(hash >> 58U);
  }

  StateShard& shard(std::size_t index) { return shards_[index]; }

  StateRecord record(StateRef state) const { return shards_[state.shard].record(state.place); }
  [[gnu::always_inline]] void prefetch(StateRef state) const {
    shards_[state.shard].prefetch(state.place);
  }

  std::uint64_t count() const;
  std::size_t bytes() const;

 private:
  Chunks memory_;
  std::vector<StateShard> shards_;
};

}  // namespace dsys::model_checker

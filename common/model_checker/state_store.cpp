#include "common/model_checker/state_store.hpp"

#include "common/core/assert.hpp"

#include <algorithm>

namespace dsys::model_checker {
namespace {

constexpr std::size_t buckets_at_first = 4;

}  // namespace

StateShard::StateShard(Chunks& memory) : memory_(memory), buckets_(buckets_at_first) {}

std::uint32_t StateShard::insert(std::uint32_t hash, const StateRecord& state) {
  std::size_t i = bucket_of(hash);
  for (;; i = next(i)) {
    const Bucket& bucket = buckets_[i];
    for (std::uint64_t found = bucket.with(tag_of(hash)); found != 0; found &= found - 1) {
      if (record(bucket.places[Bucket::first(found)]).is_state_of(state)) return none;
    }
    if (bucket.with(0) != 0) break;
  }
  const std::uint32_t place = append(state);
  buckets_[i].put(tag_of(hash), place);
  if (++count_ * 4 >= buckets_.size() * Bucket::size * 3) grow();
  return place;
}

std::uint32_t StateShard::append(const StateRecord& state) {
  const Words whole = state.whole();
  if (chunks_.empty() || chunks_.back().used + whole.size() > Chunks::size) {
    DSYS_ASSERT(chunks_.size() < none / Chunks::size && whole.size() <= Chunks::size);
    chunks_.push_back({memory_.take()});
  }
  Chunk& chunk = chunks_.back();
  const std::size_t place = (chunks_.size() - 1) * Chunks::size + chunk.used;
  std::copy(whole.begin(), whole.end(), chunk.words + chunk.used);
  chunk.used += whole.size();
  return static_cast<std::uint32_t>(place);
}

void StateShard::grow() {
  buckets_ = std::vector<Bucket>(buckets_.size() * 2);
  for (std::size_t i = 0; i < chunks_.size(); ++i) {
    for (std::size_t at = 0; at < chunks_[i].used;) {
      const StateRecord one(chunks_[i].words + at);
      const auto hash = static_cast<std::uint32_t>(one.hash());
      std::size_t bucket = bucket_of(hash);
      while (buckets_[bucket].with(0) == 0) bucket = next(bucket);
      buckets_[bucket].put(tag_of(hash), static_cast<std::uint32_t>(i * Chunks::size + at));
      at += one.whole().size();
    }
  }
}

std::size_t StateShard::bytes() const {
  return buckets_.size() * sizeof(Bucket);
}

std::uint64_t StateStore::count() const {
  std::uint64_t sum = 0;
  for (const StateShard& one : shards_) sum += one.count();
  return sum;
}

std::size_t StateStore::bytes() const {
  std::size_t sum = memory_.bytes();
  for (const StateShard& one : shards_) sum += one.bytes();
  return sum;
}

}  // namespace dsys::model_checker

// Which transaction wrote which version of which key, and what is known of their order.
#pragma once

#include "common/history/isolation/dependency_graph.hpp"
#include "common/history/isolation/transactions.hpp"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace dsys::history {

struct Version {
  TransactionValue value = 0;
  TransactionId writer = 0;
  Key key = 0;
  bool is_final = true;      // the last of its transaction on its key
  bool is_traceable = true;  // written once, as it should be
};

// A version, or the initial state of a key, which is numbered after all versions.
using State = std::uint32_t;

// Versions are numbered in the order in which the history's operations wrote them.
class Versions {
 public:
  explicit Versions(const TransactionHistory& history);

  std::uint32_t size() const { return static_cast<std::uint32_t>(versions_.size()); }
  const Version& operator[](VersionId id) const { return versions_[id]; }
  VersionId find(Key key, TransactionValue value) const;  // no_version if nobody wrote it

  bool is_initial(State state) const { return state >= size(); }
  State initial_state(Key key) const { return size() + key; }
  std::uint32_t state_count() const { return size() + key_count_; }
  Key key_of(State state) const {
    return is_initial(state) ? state - size() : versions_[state].key;
  }

  // Writes of a value that its key had been given before: the first write and the repeated one.
  const std::vector<std::pair<Version, Version>>& repeated() const { return repeated_; }

 private:
  std::size_t slot_of(Key key, TransactionValue value) const;

  std::uint32_t key_count_;
  std::vector<Version> versions_;
  std::vector<VersionId> slots_;  // a hash table with linear probing, at most half full
  std::vector<std::pair<Version, Version>> repeated_;
};

// A transaction saw a key in this state before it did anything with it.
struct ExternalRead {
  State state = 0;
  TransactionId reader = 0;

  // NOLINTNEXTLINE(modernize-use-nullptr): version 14 misreads a defaulted <=>.
  auto operator<=>(const ExternalRead&) const = default;
};

// `later` came some time after `earlier`; both were installed.
struct Succession {
  State earlier = 0;
  State later = 0;

  // NOLINTNEXTLINE(modernize-use-nullptr)
  auto operator<=>(const Succession&) const = default;
};

// What a history tells of the versions of its keys.
struct VersionFacts {
  std::vector<std::uint8_t> happened;  // by transaction: it committed, or somebody read of it
  std::vector<ExternalRead> reads;     // of installed versions and initial states
  std::vector<Succession> order;       // not all of it; initial states come before all others
};

}  // namespace dsys::history

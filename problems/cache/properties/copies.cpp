// CA-S2, CA-S5, CA-S8, CA-S10 and CA-L3: what a cache may serve, and what it must.
#include "problems/cache/properties/checkers.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace dsys::cache {
namespace {

std::string text_of(const Row& row) {
  return row.exists ? fmt::format("version {}", row.version) : "that there is none";
}

// --- CA-S2 ---

struct NothingComesBack {
  static Reason judge(const Event& event, const GetReply& reply, const Ledger& ledger,
                      const CacheConfig& /*config*/, int /*slack*/) {
    if (reply.outcome != Outcome::hit) return std::nullopt;
    const Version known = value_at(ledger.known, reply.key);
    if (reply.row.version < known) {
      return fmt::format("{} serves version {} of {}, and has known of version {}", event.node,
                         reply.row.version, reply.key, known);
    }
    const Source* const source = ledger.source(reply.key, reply.row.version);
    if (source == nullptr || !source->is_before) return std::nullopt;
    return fmt::format("{} serves version {} of {} from before it was out of the list", event.node,
                       reply.row.version, reply.key);
  }
};

// --- CA-S5 ---

struct NothingOutlivesItsTime {
  static Reason judge(const Event& event, const GetReply& reply, const Ledger& ledger,
                      const CacheConfig& config, int slack) {
    if (reply.outcome != Outcome::hit) return std::nullopt;
    const Source* const source = ledger.source(reply.key, reply.row.version);
    const Duration most = slack * longest_life(config, reply.row);
    if (source == nullptr || event.time - source->at <= most) return std::nullopt;
    return fmt::format("{} serves {} of {}, which was filled in {} ago", event.node,
                       text_of(reply.row), reply.key, to_string(event.time - source->at));
  }
};

// --- CA-S8 ---

struct RowsComeFromTheDatabase {
  static Reason judge(const Event& event, const GetReply& reply, const Ledger& ledger,
                      const CacheConfig& /*config*/, int /*slack*/) {
    if (reply.outcome != Outcome::hit) return std::nullopt;
    const Source* const source = ledger.source(reply.key, reply.row.version);
    if (source != nullptr && source->row.exists == reply.row.exists) return std::nullopt;
    return fmt::format("{} serves {} of {}, and no fill with a good lease has brought it",
                       event.node, text_of(reply.row), reply.key);
  }
};

// --- CA-S10 and CA-L3 ---

// A row of that kind that is there, young and valid is served. As long as all keys have room
// nothing is evicted.
template <bool exists>
struct WhatIsThereIsServed {
  static Reason judge(const Event& event, const GetReply& reply, const Ledger& ledger,
                      const CacheConfig& config, int slack) {
    if (reply.outcome == Outcome::hit || ledger.sources.size() > config.capacity) {
      return std::nullopt;
    }
    const auto rows = ledger.sources.find(reply.key);
    if (rows == ledger.sources.end()) return std::nullopt;
    const auto& [version, source] = *rows->second.rbegin();
    const Duration least = longest_life(config, source.row) * 4 / 5 / slack;
    const bool is_there = source.is_sure && !source.is_before &&
                          version >= value_at(ledger.heard, reply.key) &&
                          event.time - source.at < least;
    if (source.row.exists != exists || !is_there) return std::nullopt;
    return fmt::format("{} was told {} of {} only {} ago, and has to ask again", event.node,
                       text_of(source.row), reply.key, to_string(event.time - source.at));
  }
};

}  // namespace

std::vector<Property> copy_properties() {
  return {
      properties::always<EachReply<NothingComesBack>, properties::Searched::yes>(
          {"CA-S2", "No way back",
           "A cache serves nothing older than it has served or heard of, for as long as it must "
           "remember that, and nothing from before it was out of the list.",
           "Nishtala et al. 2013, section 3.2.1"}),
      properties::always<EachReply<NothingOutlivesItsTime>>(
          {"CA-S5", "Expiry", "A row is served for no longer than its time to live.",
           "memcached, protocol.txt"}),
      properties::always<EachReply<RowsComeFromTheDatabase>>(
          {"CA-S8", "Source", "A cache serves only what was filled in with a good lease.",
           "Nishtala et al. 2013, section 3.2.1"}),
      properties::always<EachReply<WhatIsThereIsServed<true>>>(
          {"CA-S10", "Use", "A row that is there, young and valid is served.", "exercise"}),
      properties::always<EachReply<WhatIsThereIsServed<false>>>(
          {"CA-L3", "Absence", "That there is no row is remembered, too, for its own time.",
           "exercise"})};
}

}  // namespace dsys::cache

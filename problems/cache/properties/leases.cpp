// CA-S9, CA-L1 and CA-Q1: who loads, and when.
#include "common/core/ordered.hpp"
#include "problems/cache/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cache {
namespace {

// --- CA-L1 ---

struct OneLoads {
  // Also before a crash; to whom, and for which call.
  Map<std::pair<NodeId, LeaseNumber>, std::pair<NodeId, Call>> given{};

  Reason judge(const Event& event, const GetReply& reply, const Ledger& ledger,
               const CacheConfig& config, int slack) {
    if (reply.lease == 0) return std::nullopt;
    const std::pair asker{event.peer, reply.call};
    const auto [first, is_new] = given.try_emplace({event.node, reply.lease}, asker);
    if (!is_new) {
      const Grant& latest = value_at(ledger.grants, reply.key);
      const bool is_same_answer = first->second == asker && latest.lease == reply.lease &&
                                  !latest.is_used && event.time - latest.at <= config.lease_time;
      if (is_same_answer) return std::nullopt;  // to a Get that has come twice
      return fmt::format("{} gives lease {} for the second time", event.node, reply.lease);
    }
    if (auto reason = judge_refresh(event, reply, ledger, config, slack)) return reason;
    const auto found = ledger.grants.find(reply.key);
    if (found == ledger.grants.end()) return std::nullopt;
    const Grant& grant = found->second;
    const bool is_good =
        !grant.is_used && !grant.is_doubted && event.time - grant.at < config.lease_time / slack;
    if (!is_good) return std::nullopt;
    return fmt::format("{} gives a lease for {}, and has given one {} ago", event.node, reply.key,
                       to_string(event.time - grant.at));
  }
  // A row may be loaded again before it expires, but not in the first half of the shortest life.
  static Reason judge_refresh(const Event& event, const GetReply& reply, const Ledger& ledger,
                              const CacheConfig& config, int slack) {
    const Source* const source =
        reply.outcome == Outcome::hit ? ledger.source(reply.key, reply.row.version) : nullptr;
    if (source == nullptr || !source->is_sure) return std::nullopt;
    const Duration age = event.time - source->at;
    if (age >= longest_life(config, reply.row) * 2 / 5 / slack) return std::nullopt;
    return fmt::format("{} wants {} loaded again, which was filled in only {} ago", event.node,
                       reply.key, to_string(age));
  }
};

// --- CA-S9 ---

struct SomebodyLoads {
  static Reason judge(const Event& event, const GetReply& reply, const Ledger& ledger,
                      const CacheConfig& config, int slack) {
    if (reply.outcome == Outcome::load && reply.lease == 0) {
      return fmt::format("{} wants {} loaded, and gives no lease", event.node, reply.key);
    }
    if (reply.outcome != Outcome::wait) return std::nullopt;
    const auto found = ledger.grants.find(reply.key);
    const bool is_loaded = found != ledger.grants.end() && !found->second.is_used &&
                           event.time - found->second.at <= slack * config.lease_time;
    if (is_loaded) return std::nullopt;
    return fmt::format("{} lets {} wait for {}, and nobody has a good lease", event.node,
                       event.peer, reply.key);
  }
};

// --- CA-Q1 ---

// Rows that were filled in together, and when each had to be loaded again: known only if it was
// there a moment before.
struct TheyExpireApart {
  static constexpr std::size_t enough = 35;
  struct Batch {
    Time since{};
    Map<std::string, Time> ended{};
  };
  Map<NodeId, Batch> batches{};
  Map<std::pair<NodeId, std::string>, Time> served{};  // the latest hit

  Reason judge(const Event& event, const GetReply& reply, const Ledger& ledger,
               const CacheConfig& config, int /*slack*/) {
    const Duration moment = config.ttl / 50;
    Time& latest = served[{event.node, reply.key}];
    const bool was_there = event.time - latest < moment;
    if (reply.outcome == Outcome::hit) latest = event.time;
    const auto rows = ledger.sources.find(reply.key);
    if (reply.lease == 0 || !was_there || rows == ledger.sources.end()) return std::nullopt;
    Batch& batch = batches[event.node];
    const Source& source = rows->second.rbegin()->second;
    const bool is_new = source.at - batch.since > config.ttl / 20;
    if (is_new) batch = {.since = source.at};
    batch.ended[reply.key] = event.time;
    const auto together = static_cast<std::size_t>(
        std::count_if(batch.ended.begin(), batch.ended.end(),
                      [&](const auto& one) { return event.time - one.second < moment; }));
    if (together < enough) return std::nullopt;
    return fmt::format("{} has {} rows expire within {}, which were filled in together", event.node,
                       together, to_string(moment));
  }
};

}  // namespace

std::vector<Property> lease_properties() {
  return {
      properties::always<EachReply<OneLoads>>({"CA-L1", "One loads",
                                               "Of one key one lease is good at a time.",
                                               "Nishtala et al. 2013, section 3.2.1"}),
      properties::always<EachReply<SomebodyLoads>>(
          {"CA-S9", "Somebody loads",
           "Who has to wait waits for somebody with a lease, and not for ever.", "exercise"}),
      properties::always<EachReply<TheyExpireApart>>(
          {"CA-Q1", "Spread",
           "Of many rows that were filled in together only some expire together.", "exercise"})};
}

}  // namespace dsys::cache

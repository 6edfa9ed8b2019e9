#include "problems/cache/engine/engine.hpp"

#include "common/os/external_error.hpp"
#include "problems/cache/engine/adapter.hpp"
#include "problems/cache/engine/scenarios.hpp"

#include <fmt/format.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace dsys::cache {
namespace {

Tells tells_in(const Scenario& scenario) {
  if (scenario.name == "old-price" || scenario.name == "cold-start") return Tells::each_step;
  return scenario.name == "on-call" ? Tells::nothing : Tells::surprises;
}

// "k1 is a cache", or "k1 to k3 are caches".
std::string introduced(const std::vector<NodeId>& slots, const char* one, const char* several) {
  if (slots.size() == 1) return fmt::format("{} is {}", slots.front(), one);
  return fmt::format("{} {} {} are {}", slots.front(), slots.size() == 2 ? "and" : "to",
                     slots.back(), several);
}

// Redis takes each cache, whether that is given or under test.
class CacheVenue final : public engines::Deployment {
 public:
  CacheVenue(net::RunResources& resources, const engines::EngineSettings& settings,
             const Scenario& scenario)
      : resources_(resources), settings_(settings), tells_(tells_in(scenario)) {}

  NodeFactory configure(NodeId self, const Value& config, const Implementation& given) override {
    const auto note_slot = [&](NodeId slot, const CacheConfig& own) {
      slots_[own.role].push_back(slot);
      if (own.role == Role::cache) configs_[slot] = own;
      return given(slot, own);
    };
    return implementation<CacheConfig>(note_slot).make(self, config);
  }

  NodeFactory take(NodeId slot) override {
    if (!configs_.contains(slot)) return nullptr;
    servers_.try_emplace(slot, resources_, settings_, slot);
    return [this, slot] {
      return std::make_unique<RedisAdapter>(servers_.at(slot), configs_.at(slot), tells_);
    };
  }

  std::string who() const override {
    const std::string topology =
        fmt::format("c1, ... are users, {}, d1 is the database. {}",
                    introduced(slots_.at(Role::application), "an application", "applications"),
                    introduced(slots_.at(Role::cache), "the cache", "caches"));
    const auto& [slot, first] = *servers_.begin();
    if (!settings_.is_own()) {
      return fmt::format(
          "{}: keys in your Redis {}, which begin with {} and are removed afterwards. A cache that "
          "crashes comes back empty, and your Redis runs on.",
          topology, first.version(), settings_.prefix);
    }
    if (servers_.size() == 1)
      return fmt::format("{}: Redis {} at {}.", topology, first.version(), first.address());
    return fmt::format("{}: each a Redis {} ({} at {}).", topology, first.version(), slot,
                       first.address());
  }

  void open() override {
    resources_.start_servers();
    for (auto& [slot, server] : servers_) server.open();
  }

  // An endpoint that is gone is waited for once, and does not keep the others untidy.
  void tidy_up() override {
    std::map<std::string, std::string> troubles;  // by address
    for (auto& [slot, server] : servers_) {
      if (troubles.contains(server.address())) continue;
      if (const auto trouble = server.tidy_up()) troubles[server.address()] = *trouble;
    }
    if (troubles.empty()) return;
    throw ExternalError(
        fmt::format("the Redis at {} {}; keys {}:* that may be left there expire within an hour",
                    troubles.begin()->first, troubles.begin()->second, settings_.prefix));
  }

 private:
  net::RunResources& resources_;
  const engines::EngineSettings& settings_;
  Tells tells_;
  std::map<Role, std::vector<NodeId>> slots_;
  std::map<NodeId, CacheConfig> configs_;  // of caches
  std::map<NodeId, RedisServer> servers_;
};

problem::Problem problem_on_redis() {
  problem::Problem all = problem();
  all.properties = properties_on_redis();
  // Each pause of a user is a little longer in real time, and a run of 400 ms is gone in one stall.
  for (Scenario& one : all.scenarios) one.length += 1s;
  return all;
}

constexpr const char* evicts_otherwise =
    "Redis bounds bytes, not rows, and picks its victims from a sample";

std::vector<engines::Exclusion> not_played_on_redis() {
  return {{{"victims", "fashion"}, evicts_otherwise},
          {{"clock"}, "Redis goes by the date of the machine, which dsys does not set"},
          {{"first-rows", "changing-lru", "changing-lfu", "ageing-lru", "ageing-lfu", "lives",
            "careless", "careless-full", "careless-dates", "long-memory", "served-before",
            "absent-avalanche"},
           "it tries the cache of a learner, and Redis plays the caches"},
          {{"side-by-side", "long-wait", "silent-database", "second-life", "old-list", "restless",
            "bad-network", "rush", "five-shares", "ten-shares", "first-leaves", "hot-absent"},
           "its moments are set by the simulator's clock"},
          {{"through", "behind"}, "Redis does not write to a database"},
          {{"cache.random-replicas", "cache.never-main", "cache.no-bound", "cache.lfu-no-age",
            "cache.dead-branch", "cache.lru-as-expiry", "cache.wall-clock-ttl",
            "cache.lost-invalidate", "cache.no-negative", "cache.stale-set", "cache.reused-node",
            "cache.stampede", "cache.eternal-lease", "cache.same-ttl"},
           "it is the flaw of a cache, and Redis plays the caches"}};
}

}  // namespace

const engines::Engine& engine() {
  static const problem::Problem fitted = problem_on_redis();
  static const engines::Engine on_redis{
      .problem = fitted,
      .takes_endpoints = true,
      .scenarios = {{old_price_scenario()},
                    {cold_start_scenario()},
                    {one_of_five_scenario()},
                    {on_call_scenario()}},
      .default_scenario = "old-price",
      .scraped_scenario = "on-call",
      .not_judged = {{{"CA-S3", "CA-S4"}, evicts_otherwise}},
      .not_played = not_played_on_redis(),
      .flaws = {{"cache.no-limit", {"CA-L2", "cold-start"}},
                {"cache.mod-n", {"CA-S6", "one-of-five"}},
                {"cache.set-on-write", {"CA-S12", "few-writes"}},
                {"cache.delete-first", {"CA-S1", "writers"}},
                {"cache.replica-read", {"CA-S1", "writers"}},
                {"cache.write-behind-loss", {"CA-S7", "few-writes"}}},
      .make_deployment = engines::deployment_of<CacheVenue>};
  return on_redis;
}

}  // namespace dsys::cache

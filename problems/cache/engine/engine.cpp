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
std::string introduced(const std::vector<NodeId>& seats, const char* one, const char* several) {
  if (seats.size() == 1) return fmt::format("{} is {}", seats.front(), one);
  return fmt::format("{} {} {} are {}", seats.front(), seats.size() == 2 ? "and" : "to",
                     seats.back(), several);
}

// Redis takes each cache, whether that is given or under test.
class CacheVenue final : public engines::Venue {
 public:
  CacheVenue(net::Site& site, const engines::Setting& setting, const Scenario& scenario)
      : site_(site), setting_(setting), tells_(tells_in(scenario)) {}

  NodeFactory configure(NodeId self, const Value& config, const Implementation& given) override {
    const auto note_seat = [&](NodeId seat, const CacheConfig& own) {
      seats_[own.role].push_back(seat);
      if (own.role == Role::cache) configs_[seat] = own;
      return given(seat, own);
    };
    return implementation<CacheConfig>(note_seat).make(self, config);
  }

  NodeFactory take(NodeId seat) override {
    if (!configs_.contains(seat)) return nullptr;
    servers_.try_emplace(seat, site_, setting_, seat);
    return [this, seat] {
      return std::make_unique<RedisSeat>(servers_.at(seat), configs_.at(seat), tells_);
    };
  }

  std::string who() const override {
    const std::string topology =
        fmt::format("c1, ... are users, {}, d1 is the database. {}",
                    introduced(seats_.at(Role::application), "an application", "applications"),
                    introduced(seats_.at(Role::cache), "the cache", "caches"));
    const auto& [seat, first] = *servers_.begin();
    if (!setting_.is_own()) {
      return fmt::format(
          "{}: keys in your Redis {}, which begin with {} and are removed afterwards. A cache that "
          "crashes comes back empty, and your Redis runs on.",
          topology, first.version(), setting_.prefix);
    }
    if (servers_.size() == 1)
      return fmt::format("{}: Redis {} at {}.", topology, first.version(), first.address());
    return fmt::format("{}: each a Redis {} ({} at {}).", topology, first.version(), seat,
                       first.address());
  }

  void open() override {
    site_.start_servers();
    for (auto& [seat, server] : servers_) server.open();
  }

  // An endpoint that is gone is waited for once, and does not keep the others untidy.
  void tidy_up() override {
    std::map<std::string, std::string> troubles;  // by address
    for (auto& [seat, server] : servers_) {
      if (troubles.contains(server.address())) continue;
      if (const auto trouble = server.tidy_up()) troubles[server.address()] = *trouble;
    }
    if (troubles.empty()) return;
    throw ExternalError(
        fmt::format("the Redis at {} {}; keys {}:* that may be left there expire within an hour",
                    troubles.begin()->first, troubles.begin()->second, setting_.prefix));
  }

 private:
  net::Site& site_;
  const engines::Setting& setting_;
  Tells tells_;
  std::map<Role, std::vector<NodeId>> seats_;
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

std::vector<engines::SetAside> not_played_on_redis() {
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
      .make_venue = engines::venue_of<CacheVenue>};
  return on_redis;
}

}  // namespace dsys::cache

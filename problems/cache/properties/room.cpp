// CA-S3 and CA-S4: how much is there, and who has to go.
#include "problems/cache/properties/judges.hpp"

#include "common/core/hash.hpp"
#include "problems/cache/eviction.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cache {
namespace {

// --- CA-S3 ---

// Only a fill brings a key in: those that are served between two of them are there together.
struct ThereIsRoom {
  static constexpr std::array heeds{EventKind::crash, EventKind::power_loss, EventKind::deliver,
                                    EventKind::send};
  const Roles& roles;
  std::map<NodeId, std::set<std::string>> served{};

  Reason observe(const Event& event) {
    if (check::is_crash(event) || delivered<Fill>(event) != nullptr) served.erase(event.node);
    const auto* const reply = sent<GetReply>(event);
    if (reply == nullptr || reply->outcome != Outcome::hit) return std::nullopt;
    const CacheConfig* const config = roles.cache(event.node);
    if (config == nullptr) return std::nullopt;
    auto& keys = served[event.node];
    keys.insert(reply->key);
    if (keys.size() <= config->capacity) return std::nullopt;
    return fmt::format("{} has {} rows at once, and room for {}", event.node, keys.size(),
                       config->capacity);
  }
};

// --- CA-S4 ---

// The same requests, to a policy of the library. It knows what must be there only as long as
// nothing could have expired, and each fill was surely good.
struct Shadow {
  std::optional<Lru> lru{};
  std::optional<Lfu> lfu{};
  Time since{};
  bool is_lost = false;

  explicit Shadow(const CacheConfig& config, Time now) : since(now) {
    if (config.eviction == Eviction::lru) {
      lru.emplace(config.capacity);
    } else {
      lfu.emplace(config.capacity, config.halve_after);
    }
  }
  bool has(Key key) const { return (lru ? lru->find(key) : lfu->find(key)) != no_slot; }
  void use(Key key) { lru ? lru->request(key) : lfu->request(key); }
  void drop(Key key) { lru ? lru->erase(key) : lfu->erase(key); }
};

struct TheRightOneGoes {
  const Ledgers& ledgers;
  std::map<NodeId, Shadow> shadows{};

  Reason observe_before(const Event& event) {
    const CacheConfig* const config = ledgers.roles.cache(event.node);
    if (config == nullptr) return std::nullopt;
    if (check::is_crash(event)) shadows.erase(event.node);
    Shadow& shadow = shadows.try_emplace(event.node, *config, event.time).first->second;
    if (const auto* const get = delivered<Get>(event)) {
      if (get->tenure > value_at(ledgers.all, event.node).tenure)
        shadow = Shadow(*config, event.time);
    }
    if (const auto* const change = delivered<Invalidate>(event)) {
      shadow.drop(hash_text(change->key));
      shadow.is_lost = true;
    }
    const Duration shortest =
        std::min(config->ttl, config->absent_ttl) * 4 / 5 / ledgers.weather.slack();
    shadow.is_lost = shadow.is_lost || event.time - shadow.since >= shortest;
    const auto* const reply = sent<GetReply>(event);
    if (reply == nullptr || shadow.is_lost) return std::nullopt;
    const Key key = hash_text(reply->key);
    const bool is_hit = reply->outcome == Outcome::hit;
    if (is_hit == shadow.has(key)) {
      if (is_hit) shadow.use(key);
      return std::nullopt;
    }
    const std::string_view rule = config->eviction == Eviction::lru ? "LRU" : "LFU";
    return is_hit
               ? fmt::format("{} still has {}, which had to go by {}", event.node, reply->key, rule)
               : fmt::format("{} has evicted {}, which had to stay by {}", event.node, reply->key,
                             rule);
  }
  void observe(const Event& event) {
    const auto* const fill = delivered<Fill>(event);
    if (fill == nullptr) return;
    const auto found = shadows.find(event.node);
    if (found == shadows.end()) return;
    Shadow& shadow = found->second;
    const Source* const source =
        value_at(ledgers.all, event.node).source(fill->key, fill->row.version);
    const bool is_sure = source != nullptr && source->is_sure && source->at == event.time;
    if (!is_sure) shadow.is_lost = true;
    const Key key = hash_text(fill->key);
    if (!shadow.has(key)) shadow.use(key);
  }
};

}  // namespace

std::vector<Property> room_properties() {
  return {check::always<ThereIsRoom>({"CA-S3", "Capacity",
                                      "A cache never has more rows than it has room for.",
                                      "Redis, maxmemory"}),
          check::always<TheRightOneGoes>(
              {"CA-S4", "Victim",
               "When a cache is full the policy says who goes: the least recently, or the least "
               "frequently used.",
               "Redis, eviction policies"})};
}

}  // namespace dsys::cache

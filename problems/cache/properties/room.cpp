// CA-S3 and CA-S4: how much is there, and who has to go.
#include "problems/cache/properties/checkers.hpp"

#include "common/core/hash.hpp"
#include "common/core/ordered.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cache {
namespace {

// --- CA-S3 ---

// Only a fill brings a key in: those that are served between two of them are there together.
struct ThereIsRoom {
  static constexpr std::array event_filter{EventKind::crash, EventKind::power_loss,
                                           EventKind::deliver, EventKind::send};
  const Roles& roles;
  Map<NodeId, Set<std::string>> served{};

  Reason observe(const Event& event) {
    if (properties::is_crash(event) || delivered<Fill>(event) != nullptr) served.erase(event.node);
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

struct Held {
  std::uint64_t key = 0;  // its hash
  std::uint64_t uses = 0;
  Time filled{};
  Duration life{};  // the shortest that it may have
  Time served{};

  auto operator<=>(const Held&) const = default;  // NOLINT(modernize-use-nullptr)
  bool may_be_over(Time now, int slack) const {
    return now - filled >= life / slack && served != now;
  }
};

// What a cache may have, if it keeps to its policy.
struct Shadow {
  using Place = std::vector<Held>::iterator;
  std::vector<Held> rows{};   // the least recently used first
  std::uint32_t counted = 0;  // uses since they were halved

  auto operator<=>(const Shadow&) const = default;  // NOLINT(modernize-use-nullptr)

  Place find(std::uint64_t key) {
    return std::find_if(rows.begin(), rows.end(), [&](const Held& one) { return one.key == key; });
  }
  Shadow without(std::uint64_t key) const {
    Shadow rest = *this;
    std::erase_if(rest.rows, [&](const Held& one) { return one.key == key; });
    return rest;
  }
  // With LRU nobody has any uses, so it is the first.
  std::uint64_t victim() const {
    const auto has_fewer = [](const Held& one, const Held& other) { return one.uses < other.uses; };
    return std::min_element(rows.begin(), rows.end(), has_fewer)->key;
  }
  Shadow with(const Held& row, const CacheConfig& config) const {
    Shadow more = *this;
    more.rows.push_back(row);
    more.use(more.rows.end() - 1, config);
    return more;
  }
  void use(Place row, const CacheConfig& config) {
    std::rotate(row, row + 1, rows.end());
    if (config.eviction == Eviction::lru) return;
    ++rows.back().uses;
    if (config.halve_after == 0 || ++counted < config.halve_after) return;
    counted = 0;
    for (Held& one : rows) one.uses = std::max<std::uint64_t>(1, one.uses / 2);
  }
};

// Much cannot be seen: whether a row has expired, and has gone then; whether a doubtful fill was
// taken. So all that may be is kept, and each answer rules some of it out. Too much of it ends the
// judging of that cache.
struct TheRightOneGoes {
  static constexpr std::array event_filter{EventKind::crash, EventKind::power_loss,
                                           EventKind::deliver, EventKind::send};
  using Shadows = std::vector<Shadow>;
  const Ledgers& ledgers;
  Map<NodeId, Shadows> all{};
  Map<NodeId, Tenure> tenures{};

  Reason observe(const Event& event) {
    const CacheConfig* const config = ledgers.roles.cache(event.node);
    if (config == nullptr || config->capacity == 0) return std::nullopt;
    if (properties::is_crash(event)) all.erase(event.node);
    Shadows& shadows = all.try_emplace(event.node, 1U).first->second;
    const Ledger& ledger = value_at(ledgers.all, event.node);
    if (ledger.tenure > std::exchange(tenures[event.node], ledger.tenure)) forget(shadows);
    if (shadows.empty()) return std::nullopt;
    if (const auto* const reply = sent<GetReply>(event)) {
      return judge(event, *reply, *config, shadows);
    }
    if (const auto* const fill = delivered<Fill>(event)) {
      const Source* const source = ledger.source(fill->key, fill->row.version);
      const bool is_sure = source != nullptr && source->is_sure && source->at == event.time;
      const Held row{.key = hash_text(fill->key),
                     .filled = event.time,
                     .life = longest_life(*config, fill->row) * 4 / 5};
      Shadows next = is_sure ? Shadows{} : shadows;
      for (Shadow& one : shadows) add_filled(std::move(one), row, *config, next);
      shadows = tidied(std::move(next), *config);
    } else if (const auto* const done = sent<Invalidated>(event)) {
      // Whether the row had to go is for CA-S2 and CA-S10 to say.
      Shadows next = shadows;
      for (const Shadow& one : shadows) next.push_back(one.without(hash_text(done->key)));
      shadows = tidied(std::move(next), *config);
    }
    return std::nullopt;
  }

  // The count towards the next halving may go on, or begin anew.
  static void forget(Shadows& shadows) {
    for (Shadow& one : shadows) one.rows.clear();
    if (!shadows.empty()) shadows.emplace_back();
  }
  static Shadows tidied(Shadows shadows, const CacheConfig& config) {
    constexpr std::size_t rows_max = 1500;
    std::sort(shadows.begin(), shadows.end());
    shadows.erase(std::unique(shadows.begin(), shadows.end()), shadows.end());
    if (shadows.size() > 1 && shadows.size() * config.capacity > rows_max) shadows.clear();
    return shadows;
  }

  // A row that has expired may go at any time, or stay until it is the victim or is filled again.
  void add_filled(Shadow shadow, const Held& row, const CacheConfig& config, Shadows& into) const {
    const int slack = ledgers.weather.slack();
    const auto old = shadow.find(row.key);
    if (old != shadow.rows.end()) {
      const bool may_be_over = old->may_be_over(row.filled, slack);
      old->filled = row.filled;
      old->life = row.life;
      into.push_back(shadow);
      if (!may_be_over) return;
      into.push_back(shadow.without(row.key).with(row, config));
      shadow.use(old, config);
      into.push_back(std::move(shadow));
    } else if (shadow.rows.size() < config.capacity) {
      into.push_back(shadow.with(row, config));
    } else {
      const std::uint64_t victim = shadow.victim();
      for (const Held& one : shadow.rows) {
        const bool may_go = one.key == victim || one.may_be_over(row.filled, slack);
        if (may_go) into.push_back(shadow.without(one.key).with(row, config));
      }
    }
  }

  Reason judge(const Event& event, const GetReply& reply, const CacheConfig& config,
               Shadows& shadows) const {
    const std::uint64_t key = hash_text(reply.key);
    const bool is_hit = reply.outcome == Outcome::hit;
    Shadows left;
    for (Shadow& one : shadows) {
      const auto row = one.find(key);
      const bool has = row != one.rows.end();
      if (is_hit ? !has : has && !row->may_be_over(event.time, ledgers.weather.slack())) continue;
      if (is_hit) {
        row->served = event.time;
        one.use(row, config);
      }
      left.push_back(std::move(one));
    }
    shadows = std::move(left);
    const bool was_full = value_at(ledgers.all, event.node).sources.size() >= config.capacity;
    if (!shadows.empty() || !was_full) return std::nullopt;
    const std::string_view rule = config.eviction == Eviction::lru ? "LRU" : "LFU";
    return is_hit
               ? fmt::format("{} still has {}, which had to go by {}", event.node, reply.key, rule)
               : fmt::format("{} has evicted {}, which had to stay by {}", event.node, reply.key,
                             rule);
  }
};

}  // namespace

std::vector<Property> room_properties() {
  return {properties::always<ThereIsRoom>({"CA-S3", "Capacity",
                                           "A cache never has more rows than it has room for.",
                                           "Redis, maxmemory"}),
          properties::always<TheRightOneGoes>(
              {"CA-S4", "Victim",
               "When a cache is full the policy says who goes: the least recently, or the least "
               "frequently used.",
               "Redis, eviction policies"})};
}

}  // namespace dsys::cache

// CA-S6 and CA-Q3: how applications share the keys out among the caches.
#include "common/core/ordered.hpp"
#include "problems/cache/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace dsys::cache {
namespace {

// --- CA-S6 ---

struct AllAgreeOnOwners {
  static constexpr std::array event_filter{EventKind::start, EventKind::restart, EventKind::deliver,
                                           EventKind::send};
  struct List {
    std::vector<Listed> caches{};
    Map<std::string, NodeId> owners{};
  };
  const Roles& roles;
  Map<NodeId, ListVersion> highest{};  // that was told
  Map<NodeId, ListVersion> goes_by{};  // as it says
  Map<NodeId, Time> told_at{};
  Map<ListVersion, List> lists{};
  Set<std::tuple<NodeId, NodeId, std::string, Version>> changes{};  // who has told whom

  Reason observe(const Event& event) {
    const CacheConfig* const config = roles.application(event.node);
    if (config == nullptr) return std::nullopt;
    if (properties::is_boot(event)) highest[event.node] = goes_by[event.node] = 0;
    if (const auto* const list = delivered<SetCaches>(event)) {
      lists[list->version].caches = list->caches;
      ListVersion& told = highest[event.node];
      told = std::max(told, list->version);
      told_at[event.node] = event.time;
    } else if (const auto* const set = sent<CachesSet>(event)) {
      goes_by[event.node] = set->version;
      if (set->version != highest[event.node]) {
        return fmt::format("{} goes by list {}, and has had list {}", event.node, set->version,
                           highest[event.node]);
      }
    } else if (const auto* const get = sent<Get>(event)) {
      if (is_between_lists(event)) return std::nullopt;
      lists[0].caches = config->caches;
      Reason reason = judge_tenure(event, *get);
      return reason ? reason : judge(event, get->key, "asks");
    } else if (const auto* const change = sent<Invalidate>(event)) {
      const bool is_new =
          changes.insert({event.node, event.peer, change->key, change->version}).second;
      if (is_new && !is_between_lists(event)) return judge(event, change->key, "tells");
    }
    return std::nullopt;
  }
  // It may act on a list just before it confirms it.
  bool is_between_lists(const Event& event) {
    return goes_by[event.node] != highest[event.node] && told_at[event.node] == event.time;
  }
  Reason judge(const Event& event, const std::string& key, std::string_view does) {
    const ListVersion version = goes_by[event.node];
    List& list = lists[version];
    const auto [owner, is_new] = list.owners.try_emplace(key, event.peer);
    if (owner->second != event.peer) {
      return fmt::format(R"({} {} cache {} for row "{}", which belongs to cache {})", event.node,
                         does, event.peer, key, owner->second);
    }
    return is_new ? judge_moves(version) : std::nullopt;
  }
  Reason judge_tenure(const Event& event, const Get& get) {
    for (const Listed& one : lists[goes_by[event.node]].caches) {
      if (one.name != event.peer) continue;
      if (one.tenure == get.tenure) return std::nullopt;
      return fmt::format("{} tells {} of tenure {}; it is {}", event.node, event.peer, get.tenure,
                         one.tenure);
    }
    return fmt::format(R"({} asks cache {} for row "{}", and that cache is not in its list)",
                       event.node, event.peer, get.key);
  }
  // Since the list before: about one in n keys moves, and a checker allows twice as many.
  Reason judge_moves(ListVersion version) {
    constexpr std::size_t enough = 30;
    constexpr std::size_t by_chance = 5;
    const auto before = lists.find(version - 1);
    if (version == 0 || before == lists.end()) return std::nullopt;
    const List& list = lists[version];
    std::size_t seen = 0;
    std::size_t moved = 0;
    for (const auto& [key, owner] : list.owners) {
      const auto old = before->second.owners.find(key);
      if (old == before->second.owners.end()) continue;
      ++seen;
      moved += old->second == owner ? 0 : 1;
    }
    const std::size_t caches = std::max(list.caches.size(), before->second.caches.size());
    if (seen < enough || moved * caches <= 2 * seen + by_chance * caches) return std::nullopt;
    return fmt::format(
        "of the first {} keys that are wanted again, {} have another owner, and only one of {} "
        "caches has changed",
        seen, moved, caches);
  }
};

// --- CA-Q3 ---

struct NoCacheIsDrowned {
  const Roles& roles;
  const Weather& weather;
  Map<NodeId, std::uint64_t> reads{};
  Set<std::string> keys{};

  Reason observe(const Event& event) {
    if (const auto* const get = delivered<Get>(event)) {
      ++reads[event.node];
      keys.insert(get->key);
    }
    return std::nullopt;
  }
  Reason finish(const properties::RunEnd& /*run_end*/) const {
    constexpr std::uint64_t enough = 200;
    std::uint64_t all = 0;
    std::uint64_t caches = 0;
    for (const auto& one : roles.all) caches += one.second.role == Role::cache ? 1 : 0;
    for (const auto& one : reads) all += one.second;
    if (all < enough || !weather.is_fine) return std::nullopt;
    // Where some keys are asked for more often than others, half a mean more may be chance.
    const std::uint64_t halves = keys.size() == all ? 4 : 5;
    for (const auto& [cache, count] : reads) {
      if (2 * count * caches <= halves * all) continue;
      return fmt::format("{} has had {} of {} reads, and there are {} caches", cache, count, all,
                         caches);
    }
    return std::nullopt;
  }
};

}  // namespace

std::vector<Property> application_properties() {
  return {properties::always<AllAgreeOnOwners>(
              {"CA-S6", "Owners",
               "All applications ask and tell the same cache about a key, and few keys move when a "
               "cache comes or goes.",
               "Karger et al. 1997"}),
          properties::eventually<NoCacheIsDrowned>(
              {"CA-Q3", "Hot keys", "No cache gets more than twice the mean of all reads.",
               "exercise"})};
}

}  // namespace dsys::cache

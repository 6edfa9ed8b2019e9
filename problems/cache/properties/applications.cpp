// CA-S6, CA-S11, CA-S12, CA-L2 and CA-Q3: how applications use the caches and spare the database.
#include "problems/cache/properties/judges.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cache {
namespace {

// --- CA-S6 ---

struct AllAgreeOnOwners {
  static constexpr std::array heeds{EventKind::start, EventKind::restart, EventKind::deliver,
                                    EventKind::send};
  struct List {
    std::vector<Listed> caches{};
    std::map<std::string, NodeId> owners{};
  };
  const Roles& roles;
  std::map<NodeId, ListVersion> highest{};  // that was told
  std::map<NodeId, ListVersion> goes_by{};  // as it says
  std::map<ListVersion, List> lists{};

  Reason observe(const Event& event) {
    const CacheConfig* const config = roles.application(event.node);
    if (config == nullptr) return std::nullopt;
    if (check::is_boot(event)) highest[event.node] = goes_by[event.node] = 0;
    if (const auto* const list = delivered<SetCaches>(event)) {
      lists[list->version].caches = list->caches;
      ListVersion& told = highest[event.node];
      told = std::max(told, list->version);
    } else if (const auto* const set = sent<CachesSet>(event)) {
      goes_by[event.node] = set->version;
      if (set->version != highest[event.node]) {
        return fmt::format("{} goes by list {}, and has had list {}", event.node, set->version,
                           highest[event.node]);
      }
    } else if (const auto* const get = sent<Get>(event)) {
      lists[0].caches = config->caches;
      Reason reason = judge_tenure(event, *get);
      return reason ? reason : judge(event, get->key, "asks");
    } else if (const auto* const change = sent<Invalidate>(event)) {
      return judge(event, change->key, "tells");
    }
    return std::nullopt;
  }
  Reason judge(const Event& event, const std::string& key, std::string_view does) {
    const ListVersion version = goes_by[event.node];
    List& list = lists[version];
    const auto [owner, is_new] = list.owners.try_emplace(key, event.peer);
    if (owner->second != event.peer) {
      return fmt::format("{} {} {} for {}, which belongs to {}", event.node, does, event.peer, key,
                         owner->second);
    }
    return is_new ? judge_moves(version) : std::nullopt;
  }
  Reason judge_tenure(const Event& event, const Get& get) {
    for (const Listed& one : lists[goes_by[event.node]].caches) {
      if (one.name != event.peer || one.tenure == get.tenure) continue;
      return fmt::format("{} tells {} of tenure {}; it is {}", event.node, event.peer, get.tenure,
                         one.tenure);
    }
    return std::nullopt;
  }
  // Since the list before: about one in n keys moves, and a checker allows twice as many.
  Reason judge_moves(ListVersion version) {
    constexpr std::size_t enough = 30;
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
    if (seen < enough || moved * caches <= 2 * seen) return std::nullopt;
    return fmt::format("{} of {} keys have another owner, and one of {} caches has changed", moved,
                       seen, caches);
  }
};

// --- What an application has asked for ---

struct Asked {
  std::string key;
  Time at{};
  bool has_lease = false;  // it came just then, so the row is to be filled in
};

struct Desk {
  std::map<Call, Asked> gets{};          // without an answer
  std::map<Call, Asked> loads{};         // without an answer
  std::map<std::string, Time> leases{};  // that it has, and has not used
  std::set<std::string> owed{};          // it has the row, and must fill it in
  std::set<LeaseNumber> given{};         // all leases that it ever had
  std::map<std::string, Time> told_to_wait{};
  ListVersion list = 0;
  bool has_caches = true;
};

struct Desks {
  const Roles& roles;
  std::map<NodeId, Desk> all{};

  void observe(const Event& event) {
    if (event.kind == EventKind::timer) return;
    const CacheConfig* const config = roles.application(event.node);
    if (config == nullptr) return;
    if (check::is_crash(event)) all.erase(event.node);
    const auto [found, is_new] = all.try_emplace(event.node);
    Desk& desk = found->second;
    if (is_new) desk.has_caches = !config->caches.empty();
    if (const auto* const get = sent<Get>(event)) {
      desk.gets[get->call] = {get->key, event.time};
    } else if (const auto* const reply = delivered<GetReply>(event)) {
      desk.gets.erase(reply->call);
      if (reply->lease != 0) desk.given.insert(reply->lease);
      const auto is_among = [&](const std::map<Call, Asked>& open) {
        return std::any_of(open.begin(), open.end(),
                           [&](const auto& one) { return one.second.key == reply->key; });
      };
      const bool must_wait = reply->outcome == Outcome::wait && !is_among(desk.gets);
      if (must_wait) desk.told_to_wait[reply->key] = event.time;
      if (reply->lease != 0 && !is_among(desk.loads)) desk.leases[reply->key] = event.time;
    } else if (const auto* const load = sent<Load>(event)) {
      note_load(desk, *load, event.time);
    } else if (const auto* const loaded = delivered<Loaded>(event)) {
      desk.told_to_wait.erase(loaded->key);
      const auto open = desk.loads.extract(loaded->call);
      if (!open.empty() && open.mapped().has_lease) desk.owed.insert(loaded->key);
    } else if (const auto* const fill = sent<Fill>(event)) {
      desk.owed.erase(fill->key);
    } else if (const auto* const list = delivered<SetCaches>(event)) {
      if (list->version > desk.list) desk.has_caches = !list->caches.empty();
      desk.list = std::max(desk.list, list->version);
    }
  }
  // The same once more is the same load.
  static void note_load(Desk& desk, const Load& load, Time now) {
    if (desk.loads.contains(load.call)) return;
    const auto lease = desk.leases.extract(load.key);
    desk.loads[load.call] = {load.key, now, !lease.empty() && lease.mapped() == now};
  }
};

// --- CA-S11 ---

struct OneForAll {
  static constexpr std::array heeds{EventKind::send};
  const Desks& desks;

  Reason observe_before(const Event& event) {
    const auto* const load = sent<Load>(event);
    const CacheConfig* const config =
        load == nullptr ? nullptr : desks.roles.application(event.node);
    return config == nullptr ? Reason{} : judge(event, *load, *config);
  }
  Reason judge(const Event& event, const Load& load, const CacheConfig& config) {
    for (const auto& [call, asked] : value_at(desks.all, event.node).loads) {
      const bool is_open = asked.key == load.key && call != load.call &&
                           event.time - asked.at < config.database_timeout / clock_error;
      if (!is_open) continue;
      return fmt::format("{} loads {}, and has asked for it {} ago", event.node, load.key,
                         to_string(event.time - asked.at));
    }
    return std::nullopt;
  }
};

// --- CA-S12 ---

struct CachesAreUsed {
  const Desks& desks;
  const Weather& weather;
  Time now{};
  bool has_loaded = false;  // somebody, at this time: only that makes a debt
  std::map<std::pair<NodeId, std::string>, int> early{};  // in a row

  Reason observe_before(const Event& event) {
    Reason reason;
    if (event.time > now && std::exchange(has_loaded, false)) reason = judge_debts();
    now = event.time;
    if (delivered<Loaded>(event) != nullptr) has_loaded = true;
    const bool is_judged =
        sent<Load>(event) != nullptr || sent<Fill>(event) != nullptr || sent<Get>(event) != nullptr;
    if (reason || !is_judged) return reason;
    const CacheConfig* const config = desks.roles.application(event.node);
    return config == nullptr ? std::nullopt : judge(event, *config);
  }
  Reason judge(const Event& event, const CacheConfig& config) {
    if (const auto* const load = sent<Load>(event)) return judge_load(event, *load, config);
    const Desk& desk = value_at(desks.all, event.node);
    const auto* const fill = sent<Fill>(event);
    if (fill != nullptr && !desk.given.contains(fill->lease)) {
      return fmt::format("{} fills {} in with a lease that it never had", event.node, fill->key);
    }
    const auto* const get = sent<Get>(event);
    const auto told = get == nullptr ? desk.told_to_wait.end() : desk.told_to_wait.find(get->key);
    if (told == desk.told_to_wait.end()) return std::nullopt;
    // Once may be for another user, who came when the first one had its answer.
    constexpr int enough = 5;
    const bool is_early = event.time - told->second < config.wait_time / 4 / weather.slack();
    int& times = early[{event.node, get->key}];
    times = is_early ? times + 1 : 0;
    if (times < enough) return std::nullopt;
    return fmt::format("{} was told to wait for {}, and asks again after {}, time and again",
                       event.node, get->key, to_string(event.time - told->second));
  }
  Reason judge_load(const Event& event, const Load& load, const CacheConfig& config) {
    const Desk& desk = value_at(desks.all, event.node);
    const bool is_silent = std::any_of(desk.gets.begin(), desk.gets.end(), [&](const auto& one) {
      return one.second.key == load.key &&
             event.time - one.second.at >= config.cache_timeout / clock_error;
    });
    const bool is_right = desk.loads.contains(load.call) || desk.leases.contains(load.key) ||
                          is_silent || !desk.has_caches;
    if (is_right) return std::nullopt;
    return fmt::format("{} loads {} without a lease", event.node, load.key);
  }
  Reason judge_debts() const {
    for (const auto& [application, desk] : desks.all) {
      if (desk.owed.empty()) continue;
      return fmt::format("{} has loaded {} with a lease, and does not fill it in", application,
                         *desk.owed.begin());
    }
    return std::nullopt;
  }
};

// --- CA-L2 ---

struct TheDatabaseIsSpared {
  static constexpr std::array heeds{EventKind::send};
  const Desks& desks;

  Reason observe_before(const Event& event) {
    const auto* const load = sent<Load>(event);
    const auto* const reply = sent<ReadReply>(event);
    const bool turns_away = reply != nullptr && reply->status == Status::busy;
    if (load == nullptr && !turns_away) return std::nullopt;
    const CacheConfig* const config = desks.roles.application(event.node);
    if (config == nullptr) return std::nullopt;
    const auto& loads = value_at(desks.all, event.node).loads;
    const std::size_t open = loads.size();
    const bool is_more = load != nullptr && !loads.contains(load->call);
    if (is_more && open >= config->loads_max) {
      return fmt::format("{} has {} loads open, and begins one more", event.node, open);
    }
    if (turns_away && open < config->loads_max) {
      return fmt::format("{} turns {} away, and has {} of {} loads open", event.node, event.peer,
                         open, config->loads_max);
    }
    return std::nullopt;
  }
};

// --- CA-Q3 ---

struct NoCacheIsDrowned {
  const Roles& roles;
  const Weather& weather;
  std::map<NodeId, std::uint64_t> reads{};

  Reason observe(const Event& event) {
    if (delivered<Get>(event) != nullptr) ++reads[event.node];
    return std::nullopt;
  }
  Reason finish(const check::Ending& /*ending*/) const {
    constexpr std::uint64_t enough = 200;
    std::uint64_t all = 0;
    std::uint64_t caches = 0;
    for (const auto& one : roles.all) caches += one.second.role == Role::cache ? 1 : 0;
    for (const auto& one : reads) all += one.second;
    if (all < enough || !weather.is_fine) return std::nullopt;
    for (const auto& [cache, count] : reads) {
      // Keys are not spread evenly either: half a mean more may be chance.
      if (2 * count * caches <= 5 * all) continue;
      return fmt::format("{} has had {} of {} reads, and there are {} caches", cache, count, all,
                         caches);
    }
    return std::nullopt;
  }
};

}  // namespace

std::vector<Property> application_properties() {
  return {check::always<AllAgreeOnOwners>(
              {"CA-S6", "Owners",
               "All applications ask and tell the same cache about a key, and few keys move when a "
               "cache comes or goes.",
               "Karger et al. 1997"}),
          check::always<OneForAll>({"CA-S11", "Coalescing",
                                    "An application loads a key once for all who want it.",
                                    "exercise"}),
          check::always<CachesAreUsed>(
              {"CA-S12", "Cache first",
               "An application loads only with a lease, or when a cache does not answer; and what "
               "it has loaded with a lease it fills in.",
               "exercise"}),
          check::always<TheDatabaseIsSpared>(
              {"CA-L2", "Overload",
               "An application has only so many loads open, and turns users away only then.",
               "exercise"}),
          check::eventually<NoCacheIsDrowned>(
              {"CA-Q3", "Hot keys", "No cache gets more than twice the mean of all reads.",
               "exercise"})};
}

}  // namespace dsys::cache

// CA-S11, CA-S12 and CA-L2: when an application may load a row, and what it does with it.
#include "common/core/ordered.hpp"
#include "problems/cache/properties/desks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cache {
namespace {

// --- CA-S11 ---

// A refresh is for no user, so it is not counted.
struct OneForAll {
  static constexpr std::array event_filter{EventKind::send};
  const Desks& desks;

  Reason observe_before(const Event& event) {
    const auto* const load = sent<Load>(event);
    const CacheConfig* const config =
        load == nullptr ? nullptr : desks.roles.application(event.node);
    return config == nullptr ? Reason{} : judge(event, *load, *config);
  }
  Reason judge(const Event& event, const Load& load, const CacheConfig& config) {
    const Desk& desk = value_at(desks.all, event.node);
    const Offer& offer = value_at(desk.offers, load.key);
    const bool is_refresh = offer.is_refresh && offer.at == event.time;
    if (is_refresh || desk.loads.contains(load.call)) return std::nullopt;
    for (const auto& [call, open] : desk.loads) {
      if (!open.serves(load.key)) continue;
      const Duration age = event.time - open.at;
      if (age < config.database_timeout / clock_error) {
        return fmt::format("{} loads {}, and has asked for it {} ago", event.node, load.key,
                           to_string(age));
      }
      if (open.is_joined) continue;
      return fmt::format("{} asks the database for {} again, with call {} in place of {}",
                         event.node, load.key, load.call, call);
    }
    return std::nullopt;
  }
};

// --- CA-S12 ---

struct CachesAreUsed {
  const Desks& desks;
  const Wants& wants;
  const Weather& weather;
  Time now{};
  bool has_loaded = false;  // somebody, at this time: only that makes a debt
  Map<std::pair<NodeId, std::string>, int> early{};  // in a row

  Reason observe_before(const Event& event) {
    Reason reason;
    if (event.time > now && std::exchange(has_loaded, false)) reason = judge_debts();
    now = event.time;
    if (delivered<Loaded>(event) != nullptr) has_loaded = true;
    if (reason || event.kind != EventKind::send) return reason;
    const CacheConfig* const config = desks.roles.application(event.node);
    if (config == nullptr) return std::nullopt;
    const Desk& desk = value_at(desks.all, event.node);
    if (const auto* const load = sent<Load>(event)) return judge_load(event, *load, desk, *config);
    if (const auto* const fill = sent<Fill>(event)) return judge_fill(event, *fill, desk);
    if (const auto* const get = sent<Get>(event)) return judge_get(event, *get, desk, *config);
    return std::nullopt;
  }
  static Reason judge_load(const Event& event, const Load& load, const Desk& desk,
                           const CacheConfig& config) {
    const bool is_right = desk.loads.contains(load.call) || desk.offers.contains(load.key) ||
                          desk.may_pass_by(load.key, event.time, config);
    if (is_right) return std::nullopt;
    return fmt::format("{} loads {} without a lease", event.node, load.key);
  }
  static Reason judge_fill(const Event& event, const Fill& fill, const Desk& desk) {
    const auto& leases = value_at(desk.leases, fill.key);
    const auto found = leases.find({event.peer, fill.lease});
    if (found == leases.end()) {
      return fmt::format("{} fills {} in at {}, with a lease that {} has not given it for this key",
                         event.node, fill.key, event.peer, event.peer);
    }
    // The peer of a talk has its rows from nowhere.
    if (found->second || !is_under_test(event.node)) return std::nullopt;
    return fmt::format("{} fills {} in with a row that it had asked for before the lease came",
                       event.node, fill.key);
  }
  // Where several users wait, each Get may be for another one; and so may a single early one.
  Reason judge_get(const Event& event, const Get& get, const Desk& desk,
                   const CacheConfig& config) {
    constexpr int enough = 5;
    const auto told = desk.told_to_wait.find(get.key);
    if (told == desk.told_to_wait.end()) return std::nullopt;
    const Duration waited = event.time - told->second;
    const bool is_early = waited < config.wait_time / 4 / weather.slack() &&
                          wants.readers(event.node, get.key).size() <= 1;
    int& times = early[{event.node, get.key}];
    times = is_early ? times + 1 : 0;
    if (times < enough) return std::nullopt;
    return fmt::format("{} was told to wait for {}, and asks again after {}, time and again",
                       event.node, get.key, to_string(waited));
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
  static constexpr std::array event_filter{EventKind::send};
  const Desks& desks;
  const Wants& wants;

  Reason observe_before(const Event& event) {
    const auto* const load = sent<Load>(event);
    const auto* const reply = sent<ReadReply>(event);
    const bool turns_away = reply != nullptr && reply->status == Status::busy;
    if (load == nullptr && !turns_away) return std::nullopt;
    const CacheConfig* const config = desks.roles.application(event.node);
    if (config == nullptr) return std::nullopt;
    const Desk& desk = value_at(desks.all, event.node);
    if (load == nullptr) return judge_busy(event, *reply, desk, *config);
    const std::size_t open = desk.loads.size();
    if (desk.loads.contains(load->call) || open < config->loads_max) return std::nullopt;
    return fmt::format("{} has {} loads open, and begins one more", event.node, open);
  }
  Reason judge_busy(const Event& event, const ReadReply& reply, const Desk& desk,
                    const CacheConfig& config) const {
    const Want* const want = wants.find_open(event, reply.request);
    if (want == nullptr) return std::nullopt;  // the same answer once more
    if (desk.loads.size() < config.loads_max) {
      return fmt::format("{} turns {} away, and has {} of {} loads open", event.node, event.peer,
                         desk.loads.size(), config.loads_max);
    }
    const bool could_join = std::any_of(desk.loads.begin(), desk.loads.end(), [&](const auto& one) {
      return one.second.serves(want->key);
    });
    if (could_join) {
      return fmt::format("{} turns {} away, and is loading its key {} already", event.node,
                         event.peer, want->key);
    }
    const auto offer = desk.offers.find(want->key);
    const bool has_missed = offer != desk.offers.end() && !offer->second.is_refresh;
    if (has_missed || desk.may_pass_by(want->key, event.time, config)) return std::nullopt;
    return fmt::format("{} turns {} away, and no cache has said that {} must be loaded", event.node,
                       event.peer, want->key);
  }
};

}  // namespace

std::vector<Property> load_properties() {
  return {
      properties::always<OneForAll>({"CA-S11", "Coalescing",
                                     "An application loads a key once for all who want it.",
                                     "exercise"}),
      properties::always<CachesAreUsed>(
          {"CA-S12", "Cache first",
           "An application loads only with a lease, or when a cache does not answer; and what "
           "it has loaded with a lease it fills in, and nothing else.",
           "exercise"}),
      properties::always<TheDatabaseIsSpared>(
          {"CA-L2", "Overload",
           "An application has only so many loads open, and turns away only who needs one more.",
           "exercise"})};
}

}  // namespace dsys::cache

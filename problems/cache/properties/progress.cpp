// CA-L4 and CA-L5: nobody waits for ever, and nobody much longer than agreed.
#include "common/core/ordered.hpp"
#include "problems/cache/properties/desks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::cache {
namespace {

// --- CA-L4 ---

struct EverybodyIsAnswered {
  static constexpr Duration at_once = 20ms;
  static constexpr Duration grace = 100ms;
  const properties::Stability& stability;
  const Roles& roles;
  const Wants& wants;
  // What a cache under test owes, and to whom.
  Map<std::tuple<NodeId, NodeId, Call>, Time> gets{};
  Map<std::tuple<NodeId, NodeId, std::string>, std::pair<Version, Time>> changes{};
  Map<NodeId, Time> lists{};  // that an application has not confirmed
  Time no_want_before{};      // none can be overdue until then

  Reason observe(const Event& event) {
    if (event.kind == EventKind::timer) return judge(event.time);
    if (properties::is_crash(event)) {
      const auto is_its = [&](const auto& one) { return std::get<0>(one.first) == event.node; };
      erase_if(gets, is_its);
      erase_if(changes, is_its);
      lists.erase(event.node);
    } else if (delivered<SetCaches>(event) != nullptr) {
      if (roles.application(event.node) != nullptr) lists.try_emplace(event.node, event.time);
    } else if (sent<CachesSet>(event) != nullptr) {
      lists.erase(event.node);
    } else if (is_under_test(event.node) && roles.cache(event.node) != nullptr) {
      observe_cache(event);
    }
    return std::nullopt;
  }
  void observe_cache(const Event& event) {
    if (const auto* const get = delivered<Get>(event)) {
      gets[{event.node, event.peer, get->call}] = event.time;
    } else if (const auto* const reply = sent<GetReply>(event)) {
      gets.erase({event.node, event.peer, reply->call});
    } else if (const auto* const change = delivered<Invalidate>(event)) {
      changes[{event.node, event.peer, change->key}] = {change->version, event.time};
    } else if (const auto* const done = sent<Invalidated>(event)) {
      const auto open = changes.find({event.node, event.peer, done->key});
      const bool is_answer = open != changes.end() && done->version >= open->second.first;
      if (is_answer) changes.erase(open);
    }
  }
  Reason finish(const properties::RunEnd& run_end) { return judge(run_end.time); }

  Duration waits_for() const {
    Duration longest = gets.empty() && changes.empty() ? Duration{} : at_once;
    for (const auto& [node, config] : roles.all) {
      const bool owes = lists.contains(node) || !value_at(wants.open, node).empty();
      if (owes && config.role == Role::application) longest = std::max(longest, patience(config));
    }
    return longest;
  }
  static Duration patience(const CacheConfig& config) {
    const Duration waits =
        config.cache_timeout + config.lease_time + config.wait_time + config.database_timeout;
    return clock_error * waits + grace;
  }

  Reason judge(Time now) {
    if (!stability.all_connected()) return std::nullopt;
    for (const auto& [get, since] : gets) {
      if (now - std::max(since, stability.since()) <= at_once) continue;
      return fmt::format("{} has not answered the Get of {} that came at {}", std::get<0>(get),
                         std::get<1>(get), to_string(since));
    }
    for (const auto& [told, change] : changes) {
      if (now - std::max(change.second, stability.since()) <= at_once) continue;
      return fmt::format("{} has not confirmed version {} of {} since {}", std::get<0>(told),
                         change.first, std::get<2>(told), to_string(change.second));
    }
    return now <= no_want_before ? std::nullopt : judge_applications(now);
  }
  Reason judge_applications(Time now) {
    no_want_before = now + grace;
    const auto is_overdue = [&](NodeId application, Time since) {
      const CacheConfig* const config = roles.application(application);
      if (config == nullptr) return false;
      const Time due = std::max(since, stability.since()) + patience(*config);
      no_want_before = std::min(no_want_before, due);
      return now > due;
    };
    for (const auto& [application, open] : wants.open) {
      for (const auto& [asker, want] : open) {
        if (!is_overdue(application, want.at)) continue;
        return fmt::format("{} has not answered request {} of {} since {}", application,
                           asker.second, asker.first, to_string(want.at));
      }
    }
    for (const auto& [application, since] : lists) {
      if (!is_overdue(application, since)) continue;
      return fmt::format("{} has not answered the list of caches that came at {}", application,
                         to_string(since));
    }
    return std::nullopt;
  }
};

// --- CA-L5 ---

struct WaitsEnd {
  // Of an application, for a key: the latest Get is open, or its answer was "wait".
  struct Wait {
    Call call = 0;
    Time since{};
    Duration agreed{};
    bool is_told = false;

    // Enough for a slow clock, or for one who looks only now and then what is due.
    Duration allowed() const { return 3 * agreed + 50ms; }
  };
  const properties::Stability& stability;
  const Desks& desks;
  const Wants& wants;
  Map<std::pair<NodeId, std::string>, Wait> waits{};

  Reason observe(const Event& event) {
    if (event.kind == EventKind::timer) return judge(event.time);
    const CacheConfig* const config = desks.roles.application(event.node);
    if (config == nullptr) return std::nullopt;
    if (const auto* const get = sent<Get>(event)) {
      waits[{event.node, get->key}] = {get->call, event.time, config->cache_timeout};
    } else if (const auto* const reply = delivered<GetReply>(event)) {
      const auto found = waits.find({event.node, reply->key});
      if (found == waits.end() || found->second.call != reply->call) return std::nullopt;
      found->second = {reply->call, event.time, config->wait_time, true};
      if (reply->outcome != Outcome::wait) waits.erase(found);
    } else if (const auto* const loaded = delivered<Loaded>(event)) {
      waits.erase({event.node, loaded->key});
    }
    return std::nullopt;
  }
  Reason finish(const properties::RunEnd& run_end) const { return judge(run_end.time); }

  Duration waits_for() const {
    Duration longest{};
    for (const auto& [search, wait] : waits) {
      if (holds_up(search, wait)) longest = std::max(longest, wait.allowed());
    }
    return longest;
  }
  // A user has waited all the time, and no load is under way for it.
  bool holds_up(const std::pair<NodeId, std::string>& search, const Wait& wait) const {
    const std::vector<Time> readers = wants.readers(search.first, search.second);
    return !readers.empty() && readers.front() <= wait.since &&
           !value_at(desks.all, search.first).is_loading(search.second);
  }
  Reason judge(Time now) const {
    if (!stability.all_connected()) return std::nullopt;
    for (const auto& [search, wait] : waits) {
      const bool is_overdue = now - std::max(wait.since, stability.since()) > wait.allowed();
      if (!is_overdue || !holds_up(search, wait)) continue;
      const std::string waited = to_string(now - wait.since);
      if (wait.is_told) {
        return fmt::format("{} was to ask for {} again after {}, and has not done so for {}",
                           search.first, search.second, to_string(wait.agreed), waited);
      }
      return fmt::format("{} was to load {} after {} of silence, and has not done so for {}",
                         search.first, search.second, to_string(wait.agreed), waited);
    }
    return std::nullopt;
  }
};

}  // namespace

std::vector<Property> progress_properties() {
  return {
      properties::eventually<EverybodyIsAnswered>(
          {"CA-L4", "An answer", "Whoever asks is answered, whoever else is silent.", "exercise"}),
      properties::eventually<WaitsEnd>(
          {"CA-L5", "Short waits",
           "An application waits for a cache, or for another's load, about as long as agreed.",
           "exercise"})};
}

}  // namespace dsys::cache

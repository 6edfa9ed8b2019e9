// CA-S1, CA-S7, CA-S13 and CA-S14: what users are told, and when.
#include "common/core/ordered.hpp"
#include "problems/cache/properties/desks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cache {
namespace {

// --- CA-S1 ---

struct AnswersAreFresh {
  static constexpr std::array event_filter{EventKind::send};
  const Weather& weather;
  const Roles& roles;
  const Wants& wants;
  const Rows& rows;

  Reason observe(const Event& event) const {
    const auto* const reply = sent<ReadReply>(event);
    const CacheConfig* const config = reply == nullptr ? nullptr : roles.application(event.node);
    if (config == nullptr || reply->status != Status::ok) return std::nullopt;
    const Want* const want = wants.find(event, reply->request);
    if (want == nullptr) return std::nullopt;  // the same answer once more
    if (!rows.had(want->key, reply->row)) {
      return fmt::format("{} tells {} of version {} of {}, which the database never had",
                         event.node, event.peer, reply->row.version, want->key);
    }
    const auto until = rows.until(want->key, reply->row.version);
    if (!until || *until + bound(*config) >= want->at) return std::nullopt;
    return fmt::format("{} tells {} of version {} of {}, which was over {} before it was asked",
                       event.node, event.peer, reply->row.version, want->key,
                       to_string(want->at - *until));
  }
  // While nothing goes wrong an old row lives as long as an invalidation is on its way, and the
  // copies that others have for a moment.
  Duration bound(const CacheConfig& config) const {
    constexpr Duration way = 80ms;
    const Duration lives = config.ttl + config.lease_time + config.database_timeout;
    return way + config.local_time + config.database_lag +
           (weather.is_fine ? Duration{} : clock_error * lives);
  }
};

// --- CA-S7 ---

struct WritesAreInTheDatabase {
  static constexpr std::array event_filter{EventKind::deliver, EventKind::send, EventKind::emit};
  const Roles& roles;
  const Wants& wants;
  const Rows& rows;
  Map<std::string, std::int64_t> owed{};  // writes that were asked for, and not made

  Reason observe(const Event& event) {
    Reason reason = judge(event);
    if (const auto* const write = delivered<WriteRequest>(event)) ++owed[write->key];
    const auto* const committed = output_of<Committed>(event);
    const bool is_write = committed != nullptr && event.time > Time{};
    if (is_write && --owed[committed->key] < 0) {
      return fmt::format("{} is written more often than users have asked for it", committed->key);
    }
    return reason;
  }
  Reason judge(const Event& event) const {
    const auto* const reply = sent<WriteReply>(event);
    if (reply == nullptr || roles.application(event.node) == nullptr) return std::nullopt;
    const Want* const want = wants.find(event, reply->request);
    if (want == nullptr) {
      return fmt::format("{} tells {} that request {} is done, which it never had", event.node,
                         event.peer, reply->request);
    }
    const auto found = rows.all.find(want->key);
    const bool is_there =
        found != rows.all.end() &&
        std::any_of(found->second.begin(), found->second.end(), [&](const auto& one) {
          return one.second.version == reply->version && one.second.exists == want->exists &&
                 one.first >= want->at;
        });
    if (is_there) return std::nullopt;
    return fmt::format("{} tells {} that {} is written, and the database has no such write",
                       event.node, event.peer, want->key);
  }
};

// --- CA-S13 ---

// Of an application, about a key: at the database and at the caches.
struct Inquiry {
  Time asked_at{};
  std::optional<Time> row_at{};  // when the latest answer came that had a row
  Time
      row_asked_at{};  // the latest question before it, or the first who wanted it if that is later
};

struct OwnCopiesAreYoung {
  static constexpr std::array event_filter{EventKind::crash, EventKind::power_loss,
                                           EventKind::deliver, EventKind::send};
  const Weather& weather;
  const Roles& roles;
  const Wants& wants;
  Map<NodeId, Map<std::string, Inquiry>> latest{};

  Reason observe_before(const Event& event) {
    Reason reason = judge(event);
    if (properties::is_crash(event)) latest.erase(event.node);
    const auto* const reply = delivered<GetReply>(event);
    if (reply == nullptr || reply->outcome == Outcome::hit) note<Get, GetReply>(event);
    note<Load, Loaded>(event);
    note<Store, Stored>(event);
    return reason;
  }
  template <typename Question, typename Answer>
  void note(const Event& event) {
    if (const auto* const question = sent<Question>(event)) {
      latest[event.node][question->key].asked_at = event.time;
    } else if (const auto* const answer = delivered<Answer>(event)) {
      Inquiry& inquiry = latest[event.node][answer->key];
      const std::vector<Time> readers = wants.readers(event.node, answer->key);
      inquiry.row_at = event.time;
      inquiry.row_asked_at = std::max(
          {inquiry.row_asked_at, inquiry.asked_at, readers.empty() ? Time{} : readers.front()});
    }
  }
  // Who asks while an answer is on its way may share it.
  Reason judge(const Event& event) const {
    const auto* const reply = sent<ReadReply>(event);
    const CacheConfig* const config = reply == nullptr ? nullptr : roles.application(event.node);
    if (config == nullptr || reply->status != Status::ok) return std::nullopt;
    const Want* const want = wants.find_open(event, reply->request);
    if (want == nullptr) return std::nullopt;
    const Inquiry& inquiry = value_at(value_at(latest, event.node), want->key);
    if (!inquiry.row_at) {
      return fmt::format("{} tells {} of {}, and nobody has given it that row", event.node,
                         event.peer, want->key);
    }
    const Duration age = want->at - inquiry.row_asked_at;
    const bool is_young = age <= config->local_time * weather.slack();
    if (is_young || *inquiry.row_at >= want->at) return std::nullopt;
    return fmt::format("{} tells {} of {} out of its own copy, which it has asked for {} before",
                       event.node, event.peer, want->key, to_string(age));
  }
};

// --- CA-S14 ---

struct TheOwnerHearsFirst {
  static constexpr std::array event_filter{EventKind::crash, EventKind::power_loss,
                                           EventKind::deliver, EventKind::send};
  struct Telling {
    Map<std::string, Map<Version, std::pair<NodeId, Time>>> told{};  // whom, and when
    Map<std::string, Version> confirmed{};
    Map<NodeId, Time> silent_since{};  // of caches that owe an answer
  };
  const Desks& desks;
  const Wants& wants;
  Map<NodeId, Telling> all{};

  Reason observe_before(const Event& event) {
    const CacheConfig* const config = desks.roles.application(event.node);
    if (config == nullptr) return std::nullopt;
    if (properties::is_crash(event)) all.erase(event.node);
    Telling& telling = all[event.node];
    if (event.kind == EventKind::deliver) telling.silent_since.erase(event.peer);
    if (sent<Get>(event) != nullptr) telling.silent_since.try_emplace(event.peer, event.time);
    if (const auto* const change = sent<Invalidate>(event)) {
      telling.told[change->key].try_emplace(change->version, event.peer, event.time);
      telling.silent_since.try_emplace(event.peer, event.time);
    } else if (const auto* const done = delivered<Invalidated>(event)) {
      Version& confirmed = telling.confirmed[done->key];
      confirmed = std::max(confirmed, done->version);
    } else if (const auto* const reply = sent<WriteReply>(event)) {
      return judge(event, *reply, telling, *config);
    }
    return std::nullopt;
  }
  // A later version says all that this one would. Under a new list the owner is not sure.
  Reason judge(const Event& event, const WriteReply& reply, const Telling& telling,
               const CacheConfig& config) const {
    const Want* const want = wants.find_open(event, reply.request);
    const Desk& desk = value_at(desks.all, event.node);
    if (want == nullptr || desk.caches.empty() || desk.listed_at > want->at) return std::nullopt;
    if (value_at(telling.confirmed, want->key) >= reply.version) return std::nullopt;
    const auto& told = value_at(telling.told, want->key);
    const auto first = told.lower_bound(reply.version);
    if (first == told.end()) {
      return fmt::format("{} tells {} that {} is written, and has told no cache of version {}",
                         event.node, event.peer, want->key, reply.version);
    }
    for (auto one = first; one != told.end(); ++one) {
      const auto& [cache, at] = one->second;
      const auto silent = telling.silent_since.find(cache);
      const Time since = silent == telling.silent_since.end() ? at : std::min(at, silent->second);
      if (event.time - since >= config.cache_timeout / clock_error) return std::nullopt;
    }
    return fmt::format("{} tells {} that {} is written, and has not waited for {} to confirm it",
                       event.node, event.peer, want->key, first->second.first);
  }
};

// --- Sometimes ---

template <Outcome outcome>
struct CacheSays {
  static Reason observe(const Event& event) {
    const auto* const reply = sent<GetReply>(event);
    const bool is_it = reply != nullptr && reply->outcome == outcome;
    return is_it ? Reason(fmt::format("{}, by {}", reply->key, event.node)) : std::nullopt;
  }
};

struct RowsBecomeInvalid {
  static Reason observe(const Event& event) {
    const auto* const done = sent<Invalidated>(event);
    return done == nullptr ? Reason{} : fmt::format("{}, by {}", done->key, event.node);
  }
};

struct UsersAreTurnedAway {
  static Reason observe(const Event& event) {
    const auto* const reply = sent<ReadReply>(event);
    const bool is_it = reply != nullptr && reply->status == Status::busy;
    return is_it ? Reason(fmt::format("{}, by {}", event.peer, event.node)) : std::nullopt;
  }
};

struct WritesAreDone {
  static Reason observe(const Event& event) {
    const auto* const reply = sent<WriteReply>(event);
    return reply == nullptr ? Reason{} : fmt::format("request {}", reply->request);
  }
};

}  // namespace

std::vector<Property> answer_properties() {
  return {
      properties::always<AnswersAreFresh>(
          {"CA-S1", "Staleness",
           "A user reads a row that was current when it asked, or so long before as agreed.",
           "Bailis et al. 2012"}),
      properties::always<WritesAreInTheDatabase>(
          {"CA-S7", "Truth", "What a user was told to be written is in the database.", "exercise"}),
      properties::always<OwnCopiesAreYoung>(
          {"CA-S13", "Own copies",
           "An application answers out of a copy of its own only for a moment after it has asked.",
           "exercise"}),
      properties::always<TheOwnerHearsFirst>(
          {"CA-S14", "Owner first",
           "A user hears of its write when the owner of the key has confirmed it, or is silent.",
           "exercise"}),
      properties::sometimes<CacheSays<Outcome::hit>>("CA-W1", "a cache has the row",
                                                     "A request is a hit."),
      properties::sometimes<CacheSays<Outcome::load>>("CA-W2", "a row is loaded",
                                                      "A request is a miss."),
      properties::sometimes<CacheSays<Outcome::wait>>("CA-W3", "somebody waits",
                                                      "Another loads what somebody wants."),
      properties::sometimes<RowsBecomeInvalid>("CA-W4", "a row becomes invalid",
                                               "A cache hears of a change."),
      properties::sometimes<UsersAreTurnedAway>("CA-W5", "users are turned away",
                                                "The database has enough to do."),
      properties::sometimes<WritesAreDone>("CA-W6", "rows are written", "A write is confirmed.")};
}

std::vector<Property> properties() {
  return properties::in_order({copy_properties(), lease_properties(), room_properties(),
                               application_properties(), load_properties(), answer_properties(),
                               progress_properties()});
}

}  // namespace dsys::cache

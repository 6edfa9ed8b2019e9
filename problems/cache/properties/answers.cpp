// CA-S1, CA-S7, CA-S13 and CA-L4: what users are told, and when.
#include "problems/cache/properties/judges.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cache {
namespace {

// --- What users want ---

struct Want {
  std::string key;
  Time at{};
  bool exists = true;  // what it writes
};

struct Wants {
  static constexpr std::array heeds{EventKind::crash, EventKind::power_loss, EventKind::deliver,
                                    EventKind::send};
  using Asker = std::pair<NodeId, RequestNumber>;
  std::map<std::pair<NodeId, Asker>, Want> open{};  // by application

  void observe(const Event& event) {
    if (check::is_crash(event)) {
      std::erase_if(open, [&](const auto& one) { return one.first.first == event.node; });
    }
    if (const auto* const read = delivered<ReadRequest>(event)) {
      open.try_emplace({event.node, {event.peer, read->request}}, Want{read->key, event.time});
    } else if (const auto* const write = delivered<WriteRequest>(event)) {
      open.try_emplace({event.node, {event.peer, write->request}},
                       Want{write->key, event.time, write->exists});
    }
  }
  // Of an answer that is being sent.
  const Want* find(const Event& event, RequestNumber request) const {
    const auto found = open.find({event.node, {event.peer, request}});
    return found == open.end() ? nullptr : &found->second;
  }
  std::optional<Time> earliest(NodeId application, const std::string& key) const {
    std::optional<Time> first;
    for (auto one = open.lower_bound({application, {}}); one != open.end(); ++one) {
      const auto& [asker, want] = *one;
      if (asker.first != application) break;
      if (want.key == key) first = std::min(first.value_or(want.at), want.at);
    }
    return first;
  }
};

// Those of them that have no answer yet.
struct OpenWants : Wants {
  void observe(const Event& event) {
    Wants::observe(event);
    if (const auto* const read = sent<ReadReply>(event)) {
      open.erase({event.node, {event.peer, read->request}});
    } else if (const auto* const write = sent<WriteReply>(event)) {
      open.erase({event.node, {event.peer, write->request}});
    }
  }
};

// --- CA-S1 ---

struct AnswersAreFresh {
  static constexpr std::array heeds{EventKind::send};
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
  static constexpr std::array heeds{EventKind::deliver, EventKind::send, EventKind::emit};
  const Roles& roles;
  const Wants& wants;
  const Rows& rows;
  std::map<std::string, std::int64_t> owed{};  // writes that were asked for, and not made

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
  Time asked_at{};  // or when the first came who wants the answer, if that was later
  Time answered_at{};
};

struct OwnCopiesAreYoung {
  static constexpr std::array heeds{EventKind::crash, EventKind::power_loss, EventKind::deliver,
                                    EventKind::send};
  const Weather& weather;
  const Roles& roles;
  const OpenWants& wants;
  std::map<NodeId, std::map<std::string, Inquiry>> latest{};

  Reason observe_before(const Event& event) {
    Reason reason = judge(event);
    if (check::is_crash(event)) latest.erase(event.node);
    note<Get, GetReply>(event);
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
      inquiry.answered_at = event.time;
      const auto first = wants.earliest(event.node, answer->key);
      if (first) inquiry.asked_at = std::max(inquiry.asked_at, *first);
    }
  }
  // Who asks while an answer is on its way may share it.
  Reason judge(const Event& event) const {
    const auto* const reply = sent<ReadReply>(event);
    const CacheConfig* const config = reply == nullptr ? nullptr : roles.application(event.node);
    if (config == nullptr || reply->status != Status::ok) return std::nullopt;
    const Want* const want = wants.find(event, reply->request);
    if (want == nullptr) return std::nullopt;
    const auto& inquiries = value_at(latest, event.node);
    const auto found = inquiries.find(want->key);
    if (found == inquiries.end()) {
      return fmt::format("{} tells {} of {}, and has asked nobody", event.node, event.peer,
                         want->key);
    }
    const Inquiry& inquiry = found->second;
    const Duration age = want->at - inquiry.asked_at;
    const bool is_young = age <= config->local_time * weather.slack();
    if (is_young || inquiry.answered_at >= want->at) return std::nullopt;
    return fmt::format("{} tells {} of {} out of its own copy, and has asked {} before", event.node,
                       event.peer, want->key, to_string(age));
  }
};

// --- CA-L4 ---

struct EverybodyIsAnswered {
  const check::Calm& calm;
  const Roles& roles;
  const OpenWants& wants;
  std::map<std::pair<NodeId, Call>, Time> gets{};                                // to caches
  std::map<std::pair<NodeId, std::string>, std::pair<Version, Time>> changes{};  // to caches
  Time no_want_before{};  // none can be overdue until then

  Reason observe(const Event& event) {
    Reason reason = event.kind == EventKind::timer ? judge(event.time) : std::nullopt;
    if (check::is_crash(event)) {
      std::erase_if(gets, [&](const auto& one) { return one.first.first == event.node; });
      std::erase_if(changes, [&](const auto& one) { return one.first.first == event.node; });
    }
    if (const auto* const get = delivered<Get>(event)) {
      if (roles.cache(event.node) != nullptr) gets[{event.node, get->call}] = event.time;
    } else if (const auto* const reply = sent<GetReply>(event)) {
      gets.erase({event.node, reply->call});
    } else if (const auto* const change = delivered<Invalidate>(event)) {
      if (roles.cache(event.node) != nullptr) {
        changes[{event.node, change->key}] = {change->version, event.time};
      }
    } else if (const auto* const done = sent<Invalidated>(event)) {
      const auto open = changes.find({event.node, done->key});
      const bool is_answer = open != changes.end() && done->version >= open->second.first;
      if (is_answer) changes.erase(open);
    }
    return reason;
  }
  Reason finish(const check::Ending& ending) { return judge(ending.time); }

  Reason judge(Time now) {
    constexpr Duration at_once = 20ms;
    if (!calm.all_connected()) return std::nullopt;
    for (const auto& [key, since] : gets) {
      if (now - std::max(since, calm.since()) <= at_once) continue;
      return fmt::format("{} has not answered call {} since {}", key.first, key.second,
                         to_string(since));
    }
    for (const auto& [key, change] : changes) {
      if (now - std::max(change.second, calm.since()) <= at_once) continue;
      return fmt::format("{} has not confirmed version {} of {} since {}", key.first, change.first,
                         key.second, to_string(change.second));
    }
    return now <= no_want_before ? std::nullopt : judge_wants(now);
  }

  Reason judge_wants(Time now) {
    constexpr Duration grace = 100ms;
    no_want_before = now + grace;
    for (const auto& [asker, want] : wants.open) {
      const CacheConfig* const config = roles.application(asker.first);
      if (config == nullptr) continue;
      const Duration allowed = clock_error * (config->cache_timeout + config->lease_time +
                                              config->wait_time + config->database_timeout) +
                               grace;
      const Time due = std::max(want.at, calm.since()) + allowed;
      no_want_before = std::min(no_want_before, due);
      if (now <= due) continue;
      return fmt::format("{} has not answered request {} of {} since {}", asker.first,
                         asker.second.second, asker.second.first, to_string(want.at));
    }
    return std::nullopt;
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
      check::always<AnswersAreFresh>(
          {"CA-S1", "Staleness",
           "A user reads a row that was current when it asked, or so long before as agreed.",
           "Bailis et al. 2012"}),
      check::always<WritesAreInTheDatabase>(
          {"CA-S7", "Truth", "What a user was told to be written is in the database.", "exercise"}),
      check::always<OwnCopiesAreYoung>(
          {"CA-S13", "Own copies",
           "An application answers out of a copy of its own only for a moment after it has asked.",
           "exercise"}),
      check::eventually<EverybodyIsAnswered>(
          {"CA-L4", "An answer", "Whoever asks is answered, whoever else is silent.", "exercise"}),
      check::sometimes<CacheSays<Outcome::hit>>("CA-W1", "a cache has the row",
                                                "A request is a hit."),
      check::sometimes<CacheSays<Outcome::load>>("CA-W2", "a row is loaded",
                                                 "A request is a miss."),
      check::sometimes<CacheSays<Outcome::wait>>("CA-W3", "somebody waits",
                                                 "Another loads what somebody wants."),
      check::sometimes<RowsBecomeInvalid>("CA-W4", "a row becomes invalid",
                                          "A cache hears of a change."),
      check::sometimes<UsersAreTurnedAway>("CA-W5", "users are turned away",
                                           "The database has enough to do."),
      check::sometimes<WritesAreDone>("CA-W6", "rows are written", "A write is confirmed.")};
}

std::vector<Property> properties() {
  return check::in_order({copy_properties(), lease_properties(), room_properties(),
                          application_properties(), answer_properties()});
}

}  // namespace dsys::cache

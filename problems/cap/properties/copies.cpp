// CP-S9 and CP-S10: what the replicas of a consistent store do with copies, as their messages show
// it. Neither looks at a disk, so both fit a program that has none yet.
#include "common/core/ordered.hpp"
#include "problems/cap/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::cap {
namespace {

std::string stamp_text(const Stamp& stamp) {
  if (stamp.counter == 0) return "counter 0";
  return fmt::format("({}, {}, {})", stamp.counter, stamp.client, stamp.call);
}

// --- CP-S9 ---

struct MajoritiesHaveHeardOfIt {
  static constexpr std::array event_filter{EventKind::send, EventKind::deliver, EventKind::write};
  const Promise& promise;
  const Requests& requests;
  Map<std::string, Map<NodeId, Stamp>> newest;        // of each key, that has reached a node
  Map<std::pair<std::string, Number>, Stamp> stamps;  // no value is written twice
  Map<std::pair<NodeId, Call>, std::string> queried;  // which key

  Reason observe(const Event& event) {
    if (!promise.is(Mode::consistent)) return std::nullopt;
    if (const auto* const query = properties::sent<Query>(event)) {
      queried[{query->client, query->call}] = query->key;
    } else if (const auto* const reply = properties::delivered<QueryReply>(event)) {
      learn(event.node, queried[{reply->client, reply->call}], reply->copy);
    } else if (const auto* const store = message_of<Store>(event)) {
      learn(event.node, store->key, store->copy);
    } else if (const auto* const stored = record_of<Stored>(event)) {
      learn(event.node, stored->key, stored->copy);
    }
    const Request* const request = requests.done_by(event);
    return request == nullptr ? std::nullopt : judge(event, *request);
  }

  void learn(NodeId node, const std::string& key, const Copy& copy) {
    if (copy.stamp.counter == 0) return;
    stamps[{key, copy.value}] = copy.stamp;
    Stamp& known = newest[key][node];
    known = std::max(known, copy.stamp);
  }

  Reason judge(const Event& event, const Request& request) const {
    const auto& values = message_of<Reply>(event)->values;
    const bool reads = request.action == Action::get;
    // A single copy is a majority, and no message tells of it.
    if ((reads && values.empty()) || promise.is_majority(1)) return std::nullopt;
    const Number value = reads ? values.front() : request.value;
    const auto stamp = stamps.find({request.key, value});
    std::size_t reached = 0;
    for (const auto& [node, known] : value_at(newest, request.key)) {
      const bool has_heard = stamp != stamps.end() && !(known < stamp->second);
      if (has_heard && promise.keeps_copies(node)) ++reached;
    }
    if (promise.is_majority(reached)) return std::nullopt;
    return fmt::format(
        "{} tells {} that {} {} {}, and only {} of {} replicas have heard of that or a newer value",
        event.node, event.peer, request.key, reads ? "holds" : "is now", value, reached,
        promise.copies);
  }
};

// --- CP-S10 ---

struct StampsDecide {
  static constexpr std::array event_filter{EventKind::send, EventKind::deliver};
  using Question = std::tuple<NodeId, NodeId, Call>;  // who is asked, and for which request
  using KeyStamp = std::pair<std::string, Stamp>;
  const Requests& requests;
  Map<Question, KeyStamp> to_store;
  Map<Question, KeyStamp> least;  // what it had confirmed when the query came first
  Map<std::pair<NodeId, std::string>, Stamp> confirmed;
  Map<std::pair<NodeId, Call>, Stamp> given;  // to each write
  Set<std::pair<NodeId, Call>> answered;

  Reason observe(const Event& event) {
    if (const auto* const store = properties::delivered<Store>(event)) {
      to_store.try_emplace({event.node, store->client, store->call}, store->key, store->copy.stamp);
    } else if (const auto* const query = properties::delivered<Query>(event)) {
      least.try_emplace({event.node, query->client, query->call}, query->key,
                        confirmed[{event.node, query->key}]);
    } else if (const auto* const receipt = properties::sent<StoreReply>(event)) {
      const KeyStamp& one = value_at(to_store, {event.node, receipt->client, receipt->call});
      Stamp& known = confirmed[{event.node, one.first}];
      known = std::max(known, one.second);
    } else if (const auto* const reply = properties::sent<QueryReply>(event)) {
      return judge_copy(event, *reply);
    } else if (const auto* const answer = properties::sent<Reply>(event)) {
      answered.insert({event.peer, answer->call});
    }
    const auto* const sent = properties::sent<Store>(event);
    return sent == nullptr ? std::nullopt : judge_new_stamp(event.node, *sent);
  }

  Reason judge_copy(const Event& event, const QueryReply& reply) const {
    const KeyStamp& one = value_at(least, {event.node, reply.client, reply.call});
    if (one.second.counter == 0 || !(reply.copy.stamp < one.second)) return std::nullopt;
    return fmt::format(
        "{} tells {} that its copy of {} has the stamp {}, and has said before that it has stored "
        "the larger {}",
        event.node, event.peer, one.first, stamp_text(reply.copy.stamp), stamp_text(one.second));
  }

  Reason judge_new_stamp(NodeId replica, const Store& store) {
    const Stamp& stamp = store.copy.stamp;
    const std::pair name{store.client, store.call};
    if (given.contains(name) && answered.contains(name) && given[name] < stamp) {
      return fmt::format("{} has answered request {} of {}, and writes it once more, with stamp {}",
                         replica, store.call, store.client, stamp_text(stamp));
    }
    const Request& request = value_at(requests.last, {replica, store.client});
    const bool is_new = request.action == Action::put && request.call == store.call &&
                        request.value == store.copy.value && stamp.counter > 0;
    if (!is_new) return std::nullopt;
    given[name] = std::max(given[name], stamp);
    if (stamp.client == store.client && stamp.call == store.call) return std::nullopt;
    return fmt::format("{} gives request {} of {} the stamp {}: that is not its client and call",
                       replica, store.call, store.client, stamp_text(stamp));
  }
};

}  // namespace

std::vector<Property> copy_properties() {
  return {properties::always<MajoritiesHaveHeardOfIt>(
              {"CP-S9", "A majority has heard of it",
               "A client of a consistent store hears of a value, or that its own is stored, only "
               "when that or a newer one has reached a majority of those who keep copies.",
               "Attiya, Bar-Noy and Dolev 1995"}),
          properties::always<StampsDecide>(
              {"CP-S10", "The largest stamp stays",
               "A write gets one stamp, with its own client and call, and a replica never tells of "
               "a copy that is older than one that it has confirmed.",
               "the exercise"})};
}

}  // namespace dsys::cap

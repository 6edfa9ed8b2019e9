// LB-S5, LB-S7, LB-S9, LB-S10 and LB-L3: the list, retries, and what a client is told.
#include "common/core/ordered.hpp"
#include "problems/loadbalancer/properties/checkers.hpp"

#include "problems/loadbalancer/rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::loadbalancer {
namespace {

// --- LB-S5 ---

struct TheListCounts {
  const Balancers& balancers;
  Map<NodeId, ListVersion> highest;  // that a balancer was sent

  Reason observe_before(const Event& event) {
    Reason reason = judge(event);
    if (properties::is_crash(event)) highest.erase(event.node);
    if (const auto* const list = delivered<SetBackends>(event)) {
      highest[event.node] = std::max(highest[event.node], list->version);
    }
    return reason;
  }
  Reason judge(const Event& event) {
    const Seen* const seen = balancers.find(event.node);
    if (seen == nullptr) return std::nullopt;
    if (const auto* const call = sent<Call>(event)) {
      if (seen->is_in_list(event.peer) || !seen->offered.empty()) return std::nullopt;
      return fmt::format("{} sends request {} to {}, which {} in its list", event.node,
                         call->request, event.peer,
                         seen->weights.contains(event.peer) ? "has a weight of 0" : "is not");
    }
    const auto* const set = sent<BackendsSet>(event);
    if (set == nullptr || set->version == highest[event.node]) return std::nullopt;
    return fmt::format("{} goes by list {}, and has had list {}", event.node, set->version,
                       highest[event.node]);
  }
};

// --- What becomes of requests ---

struct Attempt {
  NodeId backend{};
  Time since{};
  std::optional<Status> status{};  // that has come back
  bool has_served = false;         // this very backend has said so

  bool may_have_ended(const BalancerConfig& config, Time now) const {
    return status || now - since >= config.call_timeout / clock_error;
  }
};

// A request may arrive again. A balancer may then do it once more, or say what it has said before.
struct Asked {
  std::uint32_t arrivals = 0;
  std::uint32_t answers = 0;
  std::optional<Status> told{};  // at last
  std::vector<Attempt> attempts{};
  NodeId client{};
  bool is_under_way = false;  // a backend was asked, and the client not answered since
  bool was_served = false;    // ever
};

// The requests that a balancer has had, and what it has spent on retries.
struct Desk {
  Map<RequestNumber, Asked> requests;
  std::uint64_t different = 0;  // that have arrived
  Spending spending;            // its requests are all that have arrived, however often
};

struct Desks {
  const Balancers& balancers;
  Map<NodeId, Desk> all;

  void observe(const Event& event) {
    if (properties::is_crash(event)) all.erase(event.node);
    if (balancers.find(event.node) == nullptr) return;
    Desk& desk = all[event.node];
    if (const auto* const request = delivered<Request>(event)) {
      ++desk.spending.requests;
      const bool is_new = ++desk.requests[request->request].arrivals == 1;
      desk.different += is_new ? 1 : 0;
      desk.requests[request->request].client = event.peer;
    } else if (const auto* const call = sent<Call>(event)) {
      std::vector<Attempt>& attempts = desk.requests[call->request].attempts;
      desk.spending.retries += call->attempt > 1 ? 1 : 0;
      if (call->attempt == 1) attempts.clear();
      attempts.push_back({event.peer, event.time});
      desk.requests[call->request].is_under_way = true;
    } else if (const auto* const reply = delivered<CallReply>(event)) {
      note_reply(desk.requests[reply->request], event.peer, *reply);
    } else if (const auto* const response = sent<Response>(event)) {
      Asked& asked = desk.requests[response->request];
      ++asked.answers;
      asked.told = response->status;
      asked.is_under_way = false;
    }
  }
  static void note_reply(Asked& asked, NodeId from, const CallReply& reply) {
    if (reply.status == Status::ok) asked.was_served = true;
    if (reply.attempt == 0 || reply.attempt > asked.attempts.size()) return;
    Attempt& attempt = asked.attempts[reply.attempt - 1];
    attempt.status = reply.status;
    if (reply.status == Status::ok && from == attempt.backend) attempt.has_served = true;
  }
  const Asked& asked(NodeId balancer, RequestNumber request) const {
    return value_at(value_at(all, balancer).requests, request);
  }
  // A backend that may be picked, and has not had this request.
  std::optional<NodeId> untried(NodeId balancer, RequestNumber request) const {
    const auto& tried = asked(balancer, request).attempts;
    for (const auto& one : balancers.find(balancer)->usable) {
      const bool is_new = std::none_of(tried.begin(), tried.end(), [&](const Attempt& attempt) {
        return attempt.backend == one.first;
      });
      if (is_new) return one.first;
    }
    return std::nullopt;
  }
};

// What is the same for S7, S9 and S10: `Rule` judges each such message of a balancer by its desk.
template <typename Message, typename Rule>
struct EachSent {
  static constexpr std::array event_filter{EventKind::send};
  const Desks& desks;

  Reason observe_before(const Event& event) {
    const auto* const message = sent<Message>(event);
    const Seen* const seen = message == nullptr ? nullptr : desks.balancers.find(event.node);
    return seen == nullptr ? Reason{} : Rule::judge(event, *message, *seen, desks);
  }
};

// --- LB-S7 ---

struct RetriesAreBounded {
  static Reason judge(const Event& event, const Call& call, const Seen& seen, const Desks& desks) {
    const Asked& asked = desks.asked(event.node, call.request);
    if (call.attempt == 1 && !asked.is_under_way) return std::nullopt;
    const auto& tried = asked.attempts;
    const std::string who = fmt::format("{} sends request {} again", event.node, call.request);
    if (call.attempt == 1) {
      return fmt::format("{}, as attempt 1, while it is under way: {} has it", who,
                         tried.back().backend);
    }
    if (asked.answers >= asked.arrivals) return fmt::format("{}, and has answered it", who);
    if (tried.empty() || call.attempt != tried.size() + 1) {
      return fmt::format("{}, as attempt {} after {}", who, call.attempt, tried.size());
    }
    if (call.attempt > seen.config.attempts) {
      return fmt::format("{}, as attempt {} of {}", who, call.attempt, seen.config.attempts);
    }
    const Attempt& last = tried.back();
    const bool has_ended = last.status == Status::failed ||
                           event.time - last.since >= seen.config.call_timeout / clock_error;
    if (!has_ended) return fmt::format("{}, and {} is still at it", who, last.backend);
    const auto other = std::find_if(seen.usable.begin(), seen.usable.end(),
                                    [&](const auto& one) { return one.first != last.backend; });
    if (event.peer == last.backend && other != seen.usable.end()) {
      return fmt::format("{} to {}, which has just failed it; {} is available", who, event.peer,
                         other->first);
    }
    const Spending& spent = value_at(desks.all, event.node).spending;
    if (reference_rules.can_afford_retry(spent, seen.config)) return std::nullopt;
    return fmt::format("{}: {} retries for {} requests", who, spent.retries + 1, spent.requests);
  }
};

// --- LB-S9 ---

// Why a client must not be told now that its request has come to nothing.
Reason why_not_over(const Asked& asked, const BalancerConfig& config, Time now) {
  if (!asked.is_under_way) return std::nullopt;
  for (const Attempt& one : asked.attempts) {
    if (one.has_served) return fmt::format("{} has served it", one.backend);
  }
  const Attempt& last = asked.attempts.back();
  if (last.may_have_ended(config, now)) return std::nullopt;
  return fmt::format("{} is still at it", last.backend);
}

struct RetriesAreMade {
  static Reason judge(const Event& event, const Response& response, const Seen& seen,
                      const Desks& desks) {
    if (response.status == Status::ok) return std::nullopt;
    const Asked& asked = desks.asked(event.node, response.request);
    if (asked.told == response.status) return std::nullopt;  // once more
    const std::size_t attempts = asked.attempts.size();
    if (attempts > 1) {  // what one attempt comes to is for LB-S10
      if (const Reason why = why_not_over(asked, seen.config, event.time)) {
        return fmt::format("{} gives request {} up, and {}", event.node, response.request, *why);
      }
    }
    if (response.status != Status::failed) return std::nullopt;
    const Desk& desk = value_at(desks.all, event.node);
    const std::uint64_t next = desk.spending.retries + 1;
    const bool is_affordable =  // a sum of fractions may fall just short of a whole retry
        next <= seen.config.retry_burst ||
        100 * (next - seen.config.retry_burst) < seen.config.retry_percent * desk.different;
    const auto other = desks.untried(event.node, response.request);
    if (attempts >= seen.config.attempts || !is_affordable || !other) return std::nullopt;
    return fmt::format("{} gives request {} up after {} of {} attempts, and {} was not asked",
                       event.node, response.request, attempts, seen.config.attempts, *other);
  }
};

// --- LB-S10 ---

struct AnswersAreTrue {
  static Reason judge(const Event& event, const Response& response, const Seen& seen,
                      const Desks& desks) {
    const Asked& asked = desks.asked(event.node, response.request);
    if (asked.answers >= asked.arrivals) {
      return fmt::format(
          "{} answers request {} {}", event.node, response.request,
          asked.arrivals == 0 ? "that nobody has sent it" : "again, and nobody has asked again");
    }
    if (event.peer != asked.client) {
      return fmt::format("{} answers request {} to {}; it is of {}", event.node, response.request,
                         event.peer, asked.client);
    }
    if (asked.told == response.status) return std::nullopt;  // once more
    const std::vector<Attempt>& attempts = asked.attempts;
    const auto complaint = [&](const std::string& what) {
      return fmt::format("{} tells {} that request {} {}", event.node, event.peer, response.request,
                         what);
    };
    if (response.status == Status::ok) {
      return asked.was_served ? Reason{} : complaint("is served, and no backend has said so");
    }
    const Reason why =
        attempts.size() == 1 ? why_not_over(asked, seen.config, event.time) : Reason{};
    if (why) return complaint("has come to nothing, and " + *why);
    if (response.status == Status::unavailable) {
      const bool has_one = !seen.usable.empty() && seen.offered.empty();
      return has_one ? complaint(fmt::format("finds no backend, and there is {}",
                                             seen.usable.begin()->first))
                     : Reason{};
    }
    if (attempts.empty()) return complaint("has failed, and has asked no backend");
    return attempts.back().has_served
               ? complaint(fmt::format("has failed, and {} has served it", attempts.back().backend))
               : Reason{};
  }
};

// --- LB-L3 ---

struct RequestsAreAnswered {
  const properties::Stability& stability;
  const Balancers& balancers;
  Map<std::pair<NodeId, RequestNumber>, Time> open;  // and its latest call
  Set<std::pair<NodeId, RequestNumber>> answered;
  Map<NodeId, std::pair<ListVersion, Time>> lists;  // the first that has had no answer
  Time nothing_before{};                            // nothing can be overdue until then
  Time latest{};

  Reason observe(const Event& event) {
    latest = event.time;
    Reason reason = event.kind == EventKind::timer ? judge(event.time) : std::nullopt;
    if (properties::is_crash(event) || sent<BackendsSet>(event) != nullptr) lists.erase(event.node);
    if (const auto* const list = delivered<SetBackends>(event)) {
      if (balancers.find(event.node) != nullptr)
        lists.try_emplace(event.node, list->version, latest);
    }
    if (properties::is_crash(event)) {
      erase_if(open, [&](const auto& one) { return one.first.first == event.node; });
      erase_if(answered, [&](const auto& one) { return one.first == event.node; });
    }
    if (const auto* const request = delivered<Request>(event)) {
      const std::pair key{event.node, request->request};
      const bool is_due = balancers.find(event.node) != nullptr && !answered.contains(key);
      if (is_due) open.try_emplace(key, event.time);
    } else if (const auto* const call = sent<Call>(event)) {
      const auto called = open.find({event.node, call->request});
      if (called != open.end()) called->second = event.time;
    } else if (const auto* const response = sent<Response>(event)) {
      open.erase({event.node, response->request});
      answered.insert({event.node, response->request});
    }
    return reason;
  }
  Reason finish(const properties::RunEnd& run_end) { return judge(run_end.time); }

  // Nothing is owed while a call has its time.
  Duration waits_for() const {
    Duration longest{};
    for (const auto& [key, since] : open) {
      if (latest - since <= balancers.find(key.first)->config.call_timeout) continue;
      longest = std::max(longest, due_of(key.first, since) - stability.since());
    }
    for (const auto& [balancer, list] : lists) {
      longest = std::max(longest, due_of(balancer, list.second) - stability.since());
    }
    return longest;
  }
  Time due_of(NodeId balancer, Time since) const {
    const Duration timeout = balancers.find(balancer)->config.call_timeout;
    return std::max(since, stability.since()) + clock_error * timeout + grace;
  }

  Reason judge(Time now) {
    if (now <= nothing_before || !stability.all_connected()) return std::nullopt;
    nothing_before = now + grace;
    for (const auto& [balancer, list] : lists) {
      const Time due = due_of(balancer, list.second);
      nothing_before = std::min(nothing_before, due);
      if (now <= due) continue;
      return fmt::format("{} has not answered list {}, which came at {}", balancer, list.first,
                         to_string(list.second));
    }
    for (const auto& [key, since] : open) {
      const Time due = due_of(key.first, since);
      nothing_before = std::min(nothing_before, due);
      if (now <= due) continue;
      return fmt::format("{} has done nothing for request {} since {}, and has not answered it",
                         key.first, key.second, to_string(since));
    }
    return std::nullopt;
  }
};

// --- Sometimes ---

template <Status status>
struct ClientIsTold {
  static Reason observe(const Event& event) {
    const auto* const response = delivered<Response>(event);
    const bool is_it = response != nullptr && response->status == status;
    return is_it ? Reason(fmt::format("request {}", response->request)) : std::nullopt;
  }
};

struct SomethingIsTriedAgain {
  static Reason observe(const Event& event) {
    const auto* const call = sent<Call>(event);
    const bool is_it = call != nullptr && call->attempt > 1;
    return is_it ? Reason(fmt::format("request {}", call->request)) : std::nullopt;
  }
};

}  // namespace

std::vector<Property> answer_properties() {
  return {
      properties::always<TheListCounts>(
          {"LB-S5", "The list",
           "Requests go only to backends of the latest list that was confirmed, and none to one "
           "with a weight of 0.",
           "Envoy, endpoint discovery"}),
      properties::always<EachSent<Call, RetriesAreBounded>>(
          {"LB-S7", "Bounded retries",
           "A request is tried again only after it has failed, on another backend if there is one, "
           "so often at most, and within the budget.",
           "Google SRE book, chapter 21"}),
      properties::always<EachSent<Response, RetriesAreMade>>(
          {"LB-S9", "Masked failures",
           "A client hears of a failure only when all calls have failed, and no other backend may "
           "be asked.",
           "Google SRE book, chapter 21"}),
      properties::always<EachSent<Response, AnswersAreTrue>>(
          {"LB-S10", "Honest answers", "A client is told what has become of its request.",
           "exercise"}),
      properties::eventually<RequestsAreAnswered>(
          {"LB-L3", "An answer",
           "Each list is answered, and each request, whatever becomes of its calls.",
           "Google SRE book, chapter 21"}),
      properties::sometimes<ClientIsTold<Status::ok>>("LB-W1", "requests are served",
                                                      "A client has a good answer."),
      properties::sometimes<ClientIsTold<Status::unavailable>>(
          "LB-W2", "there is no backend", "A client is told that there is none."),
      properties::sometimes<SomethingIsTriedAgain>("LB-W3", "requests are tried again",
                                                   "A request goes to a second backend.")};
}

}  // namespace dsys::loadbalancer

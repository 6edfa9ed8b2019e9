// SV-L2 and SV-L3: what users notice; and the witnesses of callers.
#include "common/core/ordered.hpp"
#include "problems/service/properties/checkers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

namespace dsys::service {
namespace {

const CallReply* heard_by_user(const Event& event) {
  return node_letter(event.node) == 'c' ? delivered<CallReply>(event) : nullptr;
}

// --- SV-L2 ---

// Judges the requests that come from two seconds after the last trouble on.
struct ItRecovers {
  const properties::Stability& stability;
  Set<NodeId> ill;
  Time well_since{};
  RequestNumber first = 0;  // of those that count
  int asked = 0;
  int served = 0;
  int attempts = 0;
  Time due{};  // of the last of them; until one has come, the soonest that it can be
  Time struck_at{};

  Time judged_from() const { return std::max(well_since, stability.since()) + 2s; }

  Reason observe(const Event& event) {
    if (event.kind == EventKind::timer) note_health(event);
    if (event.kind == EventKind::fault) struck_at = event.time;
    const auto* const call = sent<Call>(event);
    const bool is_request = call != nullptr && node_letter(event.node) == 'c';
    if (is_request) due = std::max(event.time, judged_from()) + call->within;
    if (event.time < judged_from()) {
      asked = served = attempts = 0;
      return std::nullopt;
    }
    if (is_request && asked++ == 0) first = call->request;
    if (asked == 0) return std::nullopt;
    if (call != nullptr && node_letter(event.peer) == 'p' && call->request >= first) ++attempts;
    const CallReply* const answer = heard_by_user(event);
    if (answer != nullptr && answer->request >= first && answer->status == Status::ok) ++served;
    return std::nullopt;
  }
  void note_health(const Event& event) {
    if (event.timer->as<Hang>() != nullptr || event.timer->as<Slow>() != nullptr)
      ill.insert(event.node);
    if (event.timer->as<Recover>() == nullptr) return;
    ill.erase(event.node);
    well_since = event.time;
  }
  bool is_whole() const {
    return ill.empty() && stability.up() == stability.members() && stability.all_connected() &&
           stability.links_are_whole();
  }
  Duration waits_for() const {
    return is_whole() && due != Time{} ? std::max(due, judged_from()) - struck_at : 0ns;
  }
  Reason finish(const properties::RunEnd& run_end) const {
    if (!is_whole() || run_end.time < due || asked < 50 || 10 * served >= 9 * asked)
      return std::nullopt;
    return fmt::format(
        "the fault has been over since {}, and the outage is not: the last {} requests "
        "led to {} calls to the instances, and {} were served",
        rounded(std::max(well_since, stability.since())), asked, attempts, served);
  }
};

// --- SV-L3 ---

struct ARestartCostsNobody {
  bool is_disturbed = false;

  Reason observe(const Event& event) {
    is_disturbed = is_disturbed || event.kind == EventKind::fault;
    const CallReply* const answer = heard_by_user(event);
    if (answer == nullptr || is_disturbed || !is_failure(answer->status)) return std::nullopt;
    return fmt::format("request {} of {} is {}, and nothing was wrong but that instances restart",
                       answer->request, event.node, enumerator_name(answer->status));
  }
};

// --- Sometimes ---

struct UsersAreServed {
  static Reason observe(const Event& event) {
    const CallReply* const answer = heard_by_user(event);
    if (answer == nullptr || answer->status != Status::ok) return std::nullopt;
    return fmt::format("request {} of {}", answer->request, event.node);
  }
};

struct SomethingIsTriedAgain {
  static Reason observe(const Event& event) {
    const auto* const call = sent<Call>(event);
    if (call == nullptr || call->attempt < 2) return std::nullopt;
    return fmt::format("request {} by {}", call->request, event.node);
  }
};

}  // namespace

std::vector<Property> outcome_properties() {
  return {
      properties::eventually<ItRecovers>(
          {"SV-L2", "Recovery",
           "Two seconds after an overload is over, users are served again without anybody's help.",
           "Bronson et al., Metastable Failures in Distributed Systems (2021)"}),
      properties::eventually<ARestartCostsNobody>(
          {"SV-L3", "Restarts cost nothing",
           "While instances stop in order and start again, no request fails.",
           "Kubernetes, termination of pods"}),
      properties::sometimes<UsersAreServed>("SV-W3", "users are served", "A user hears \"ok\"."),
      properties::sometimes<SomethingIsTriedAgain>("SV-W4", "something is tried again",
                                                   "A caller makes a second attempt.")};
}

std::vector<Property> properties() {
  return properties::in_order({list_properties(), discovery_properties(), choice_properties(),
                               call_properties(), limit_properties(), outcome_properties()});
}

}  // namespace dsys::service

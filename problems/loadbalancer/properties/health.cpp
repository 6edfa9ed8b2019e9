// LB-S3, LB-L2, LB-Q3 and LB-Q4: who is out, and for how long.
#include "common/core/ordered.hpp"
#include "problems/loadbalancer/properties/pulses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::loadbalancer {
namespace {

// --- LB-S3 ---

struct WhoIsOutGetsNothing {
  const properties::Stability& stability;
  const Balancers& balancers;
  Map<NodeId, Time> dead;
  Map<Pair, Time> trials;  // the latest call to a dead backend that was allowed

  Reason observe(const Event& event) {
    Reason reason = judge(event);
    if (properties::is_crash(event)) dead.try_emplace(event.node, event.time);
    if (properties::is_boot(event)) dead.erase(event.node);
    return reason;
  }
  Reason judge(const Event& event) {
    const auto* const call = sent<Call>(event);
    const Seen* const seen = call == nullptr ? nullptr : balancers.find(event.node);
    if (seen == nullptr || seen->may_panic) return std::nullopt;
    const auto complaint = [&](std::string_view what) {
      return fmt::format("{} sends request {} to {}, which {}", event.node, call->request,
                         event.peer, what);
    };
    if (seen->out.contains(event.peer)) {
      return complaint(fmt::format("it has taken out itself ({})", seen->shortage()));
    }
    const auto died = dead.find(event.peer);
    if (died == dead.end() || are_too_many_dead(*seen)) return std::nullopt;
    const BalancerConfig& config = seen->config;
    const Duration allowed = clock_error * (config.down_after + 2) * config.probe_interval;
    if (event.time - std::max(died->second, stability.since()) <= allowed) return std::nullopt;
    const auto trial = trials.try_emplace({event.node, event.peer}, Time::min() / 2).first;
    const bool is_trial = event.time - trial->second >= config.ejection_time / clock_error;
    if (is_trial) trial->second = event.time;
    return is_trial ? Reason{} : complaint("is down since " + to_string(died->second));
  }
  bool are_too_many_dead(const Seen& seen) const {
    const auto all = seen.weights.size();
    const auto alive = static_cast<std::size_t>(std::count_if(
        seen.weights.begin(), seen.weights.end(),
        [&](const auto& one) { return one.second > 0 && !dead.contains(one.first); }));
    return 100 * alive < seen.config.panic_percent * all;
  }
};

// --- LB-L2 ---

struct WhoIsWellAgainComesBack {
  struct Return {
    Time since{};      // from when on nothing speaks against it
    Duration takes{};  // at most, by a clock that is right
  };
  const properties::Stability& stability;
  const Pulses& pulses;
  Time now{};

  Reason observe(const Event& event) {
    now = event.time;
    const Seen* const seen = picked(event) == nullptr ? nullptr : pulses.balancers.find(event.node);
    if (seen == nullptr || !stability.all_connected()) return std::nullopt;
    for (const auto& [backend, due] : returns_of(event.node, *seen)) {
      if (now - due.since <= clock_error * due.takes) continue;
      return fmt::format("{} is up and connected since {}, and {} has not taken it back", backend,
                         to_string(due.since), event.node);
    }
    return std::nullopt;
  }
  Duration waits_for() const {
    Duration longest{};
    for (const auto& [balancer, seen] : pulses.balancers.all) {
      if (!stability.up().contains(balancer)) continue;
      for (const auto& [backend, due] : returns_of(balancer, seen)) {
        const Time limit = due.since + clock_error * due.takes;
        if (now - due.since > due.takes) longest = std::max(longest, limit - stability.since());
      }
    }
    return longest;
  }

  Map<NodeId, Return> returns_of(NodeId balancer, const Seen& seen) const {
    const BalancerConfig& config = seen.config;
    const Duration probing = (config.up_after + 2) * config.probe_interval;
    Map<NodeId, Return> returns;
    for (const auto& [backend, state] : seen.out) {
      const Pulse& pulse = pulses.of(balancer, backend);
      const Time marked = std::max(pulse.marks.latest, stability.since());
      const Time well =
          std::max({marked, pulse.probes.missed_at, pulse.ejected_until(config, now)});
      const Duration ejection = config.ejection_time * std::max(pulse.marks.ejections, 1U) + grace;
      const bool is_down = state == State::down || pulse.marks.was_down;
      returns[backend] = is_down ? Return{well, probing} : Return{marked, ejection};
    }
    for (const auto& [backend, since] : seen.doubted) {  // only turns show who is still out
      if (!seen.goes_in_turns() || seen.may_panic || !seen.is_in_list(backend)) continue;
      const Pulse& pulse = pulses.of(balancer, backend);
      returns[backend] = {std::max({since, pulse.probes.missed_at, stability.since()}),
                          probing + config.ejection_time * pulse.marks.ejections};
    }
    erase_if(returns, [&](const auto& one) { return !stability.up().contains(one.first); });
    return returns;
  }
};

// --- LB-Q3 ---

struct MostStayIn {
  static constexpr std::array event_filter{EventKind::emit};
  const Balancers& balancers;

  Reason observe(const Event& event) {
    const auto* const marked = output_of<Marked>(event);
    const Seen* const seen = marked == nullptr ? nullptr : balancers.find(event.node);
    if (seen == nullptr || marked->state != State::ejected) return std::nullopt;
    const std::size_t ejected = seen->ejected();
    const std::size_t all = seen->weights.size();
    const std::size_t most = seen->cap_among(all);
    if (ejected <= most) return std::nullopt;
    return fmt::format("{} has ejected {} of {} backends; at most {} may be out for errors",
                       event.node, ejected, all, most);
  }
};

// --- LB-Q4 ---

struct FailingFastDoesNotPay {
  struct Run {
    std::uint32_t failed = 0;  // answers in a row
    double picks = 0;          // of the balancer since there were enough of them
    double own = 0;
  };
  const properties::Stability& stability;
  const Balancers& balancers;
  Map<Pair, Run> runs;

  Reason observe(const Event& event) {
    const Seen* const seen = balancers.find(event.node);
    if (seen == nullptr) return std::nullopt;
    if (const auto* const reply = delivered<CallReply>(event)) {
      Run& run = runs[{event.node, event.peer}];
      run = reply->status == Status::ok ? Run{} : Run{run.failed + 1, run.picks, run.own};
    }
    const bool is_judged = sent<Call>(event) != nullptr && is_undisturbed(stability);
    return is_judged ? judge(event, *seen) : std::nullopt;
  }
  Reason judge(const Event& event, const Seen& seen) {
    for (auto& [pair, run] : runs) {
      if (pair.first != event.node || run.failed < seen.config.eject_after) continue;
      run.picks += 1;
      run.own += pair.second == event.peer ? 1 : 0;
      const double allowed = 1.2 * run.picks / static_cast<double>(seen.weights.size());
      if (run.own <= allowed + 3 * std::sqrt(allowed) + 1) continue;  // chance is not to blame
      return fmt::format("{} fails every request at once, and has had {} of the {} calls since",
                         pair.second, run.own, run.picks);
    }
    return std::nullopt;
  }
};

// --- Sometimes ---

template <State state>
Reason mark_text(NodeId balancer, const Marked& one) {
  if (one.state != state) return std::nullopt;
  return fmt::format("{} of {}", one.backend, balancer);
}

}  // namespace

std::vector<Property> health_properties() {
  return {
      properties::always<WhoIsOutGetsNothing>(
          {"LB-S3", "Health",
           "No request goes to a backend that the balancer has taken out, nor for long to one that "
           "is down.",
           "Envoy, health checking"}),
      properties::eventually<WhoIsWellAgainComesBack>(
          {"LB-L2", "Recovery", "A backend that is well again gets requests again.",
           "Envoy, outlier detection"}),
      properties::always<MostStayIn>(
          {"LB-Q3", "A cap on ejections",
           "However many fail, most backends stay in: at most so many are out for their errors.",
           "Envoy, max_ejection_percent"}),
      properties::eventually<FailingFastDoesNotPay>(
          {"LB-Q4", "No black hole",
           "A backend that fails each request at once gets no more than its share, and a fifth.",
           "Envoy, outlier detection"}),
      properties::seen<Marked>(
          "LB-W4", "a backend is taken out", "One that is down is noticed.",
          [](NodeId balancer, const Marked& one) { return mark_text<State::down>(balancer, one); }),
      properties::seen<Marked>("LB-W5", "a backend is ejected", "One that fails is noticed.",
                               [](NodeId balancer, const Marked& one) {
                                 return mark_text<State::ejected>(balancer, one);
                               }),
      properties::seen<Marked>("LB-W6", "a backend comes back",
                               "One that was out is available again.",
                               [](NodeId balancer, const Marked& one) {
                                 return mark_text<State::available>(balancer, one);
                               })};
}

}  // namespace dsys::loadbalancer

// LB-S3, LB-L1, LB-L2, LB-Q3 and LB-Q4: who is out, why, and for how long.
#include "problems/loadbalancer/properties/judges.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::loadbalancer {
namespace {

using Pair = std::pair<NodeId, NodeId>;  // a balancer and one of its backends

// --- LB-S3 ---

struct WhoIsOutGetsNothing {
  const check::Calm& calm;
  const Balancers& balancers;
  std::map<NodeId, Time> dead;
  std::map<Pair, Time> trials;  // the latest call to a dead backend that was allowed

  Reason observe(const Event& event) {
    Reason reason = judge(event);
    if (check::is_crash(event)) dead.try_emplace(event.node, event.time);
    if (check::is_boot(event)) dead.erase(event.node);
    return reason;
  }
  Reason judge(const Event& event) {
    const auto* const call = sent<Call>(event);
    const Seen* const seen = call == nullptr ? nullptr : balancers.find(event.node);
    if (seen == nullptr || seen->is_panic()) return std::nullopt;
    const auto complaint = [&](std::string_view what) {
      return fmt::format("{} sends request {} to {}, which {}", event.node, call->request,
                         event.peer, what);
    };
    if (seen->out.contains(event.peer)) return complaint("it has taken out itself");
    const auto died = dead.find(event.peer);
    if (died == dead.end() || are_too_many_dead(*seen)) return std::nullopt;
    const BalancerConfig& config = seen->config;
    const Duration allowed = clock_error * (config.down_after + 2) * config.probe_interval;
    if (event.time - std::max(died->second, calm.since()) <= allowed) return std::nullopt;
    const auto trial = trials.try_emplace({event.node, event.peer}, Time::min() / 2).first;
    const bool is_trial = event.time - trial->second >= config.ejection_time / clock_error;
    if (is_trial) trial->second = event.time;
    return is_trial ? Reason{} : complaint("is down since " + to_string(died->second));
  }
  bool are_too_many_dead(const Seen& seen) const {
    const auto all = seen.weights.size();
    const auto alive = static_cast<std::size_t>(
        std::count_if(seen.weights.begin(), seen.weights.end(),
                      [&](const auto& one) { return !dead.contains(one.first); }));
    return 100 * alive < seen.config.panic_percent * all;
  }
};

// --- What a balancer can know of a backend ---

struct Probes {
  ProbeNumber latest = 0;
  std::uint32_t unanswered = 0;  // in a row; the latest may still be answered
  std::uint32_t answered = 0;    // in a row
  Time answered_at{};            // the latest
};

struct Calls {
  std::map<std::pair<RequestNumber, std::uint32_t>, Time> open;
  std::uint32_t failed = 0;  // since the last that was fine
  Time failed_at{};
  std::uint32_t surely_failed = 0;  // answers in a row that came in time and said so
  Time surely_failed_at{};          // the latest
  Time counts_since{};              // the latest answer that was fine, or mark
  std::uint64_t waits = 0;          // picks of others since it had one
};

struct Marks {
  Time latest{};
  std::uint32_t ejections = 0;         // in a row, at most
  std::uint32_t ejections_surely = 0;  // at least
  Time young_until{};
};

struct Pulse {
  Probes probes;
  Calls calls;
  Marks marks;
};

struct Pulses {
  const check::Calm& calm;
  const Balancers& balancers;
  std::map<Pair, Pulse> all;

  void observe(const Event& event) {
    const Seen* const seen = balancers.find(event.node);
    if (seen != nullptr) observe_calls(event, *seen);
    if (check::is_crash(event)) {
      std::erase_if(all, [&](const auto& one) { return one.first.first == event.node; });
    }
    if (sent<BackendsSet>(event) != nullptr && seen != nullptr) {  // who comes back begins anew
      std::erase_if(all, [&](const auto& one) {
        return one.first.first == event.node && !seen->weights.contains(one.first.second);
      });
    }
  }
  void observe_calls(const Event& event, const Seen& seen) {
    Pulse& pulse = all[{event.node, event.peer}];
    if (const auto* const probe = sent<Probe>(event)) {
      if (pulse.probes.unanswered > 0) pulse.probes.answered = 0;
      ++pulse.probes.unanswered;
      pulse.probes.latest = probe->probe;
    } else if (const auto* const answer = delivered<ProbeReply>(event)) {
      const bool is_in_time = answer->probe == pulse.probes.latest && pulse.probes.unanswered > 0;
      if (!is_in_time) return;
      pulse.probes.unanswered = 0;
      ++pulse.probes.answered;
      pulse.probes.answered_at = event.time;
    } else if (const auto* const call = sent<Call>(event)) {
      pulse.calls.open[{call->request, call->attempt}] = event.time;
      if (call->attempt == 1) begin_waits(event, seen);
      for (auto& [pair, other] : all) other.calls.waits += pair.first == event.node ? 1 : 0;
      pulse.calls.waits = 0;
    } else if (const auto* const reply = delivered<CallReply>(event)) {
      const auto answered = pulse.calls.open.find({reply->request, reply->attempt});
      if (answered == pulse.calls.open.end()) return;
      pulse.calls.waits = 0;  // it was busy
      const bool is_late = event.time - answered->second >= seen.config.call_timeout / clock_error;
      pulse.calls.open.erase(answered);
      const bool is_fine = reply->status == Status::ok && !is_late;
      pulse.calls.failed = is_fine ? 0 : pulse.calls.failed + 1;
      if (reply->status == Status::ok) {
        pulse.calls.surely_failed = 0;
      } else if (!is_late) {
        ++pulse.calls.surely_failed;
        pulse.calls.surely_failed_at = event.time;
      }
      if (is_fine) pulse.marks.ejections = 0;
      if (reply->status == Status::ok) {
        pulse.marks.ejections_surely = 0;
        pulse.calls.counts_since = event.time;
      }
      if (!is_fine) pulse.calls.failed_at = event.time;
    } else if (const auto* const marked = output_of<Marked>(event)) {
      Pulse& known = all[{event.node, marked->backend}];
      known.marks.ejections += marked->state == State::ejected ? 1 : 0;
      known.marks.ejections_surely += marked->state == State::ejected ? 1 : 0;
      known.marks.latest = known.calls.counts_since = event.time;
      known.marks.young_until = event.time + clock_error * seen.config.slow_start;
      for (auto& [pair, other] : all) other.calls.waits = 0;
      known.calls.surely_failed = 0;
    } else if (sent<BackendsSet>(event) != nullptr) {
      for (auto& [pair, other] : all) other.calls.waits = 0;
    }
  }
  // A backend that was never probed or called waits too.
  void begin_waits(const Event& event, const Seen& seen) {
    if (!is_steady(seen, event.time)) return;
    for (const auto& one : seen.usable) all.try_emplace({event.node, one.first});
  }

  // Nobody is out, and nothing has happened for as long as a call may take.
  bool is_steady(const Seen& seen, Time now) const {
    const Time since = std::max(calm.since(), seen.marked_at);
    return seen.out.empty() && now - since >= clock_error * seen.config.call_timeout;
  }

  // Calls that have failed for want of an answer, at the latest by now.
  static std::uint32_t overdue(const Pulse& pulse, const Seen& seen, Time now) {
    return static_cast<std::uint32_t>(
        std::count_if(pulse.calls.open.begin(), pulse.calls.open.end(), [&](const auto& one) {
          return now - one.second >= seen.config.call_timeout / clock_error;
        }));
  }
};

// --- LB-L1 ---

struct WhoIsWellIsUsed {
  struct Due {
    Time since{};
    State state{};
  };
  const check::Calm& calm;
  const Pulses& pulses;
  std::map<Pair, Due> due;  // what must be marked before the next moment

  Reason observe_before(const Event& event) {
    Reason reason = judge_due(event.time);
    if (!reason) reason = judge(event);
    if (check::is_crash(event)) {
      std::erase_if(due, [&](const auto& one) { return one.first.first == event.node; });
    }
    if (sent<Probe>(event) != nullptr) note_probes(event);
    return reason;
  }
  // The next probe is due, so it is known whether the one before has failed.
  void note_probes(const Event& event) {
    const Seen* const seen = pulses.balancers.find(event.node);
    if (seen == nullptr || !seen->weights.contains(event.peer)) return;
    const Pulse& pulse = value_at(pulses.all, {event.node, event.peer});
    const auto out = seen->out.find(event.peer);
    const bool is_down = out != seen->out.end() && out->second == State::down;
    if (out == seen->out.end() && pulse.probes.unanswered >= seen->config.down_after) {
      due[{event.node, event.peer}] = {event.time, State::down};
    } else if (is_down && pulse.probes.unanswered == 0 &&
               pulse.probes.answered >= seen->config.up_after) {
      due[{event.node, event.peer}] = {event.time, State::available};
    }
  }
  void observe(const Event& event) {
    if (delivered<CallReply>(event) == nullptr) return;
    const Seen* const seen = pulses.balancers.find(event.node);
    if (seen == nullptr || !seen->weights.contains(event.peer)) return;
    const bool is_below_cap =
        100 * (seen->ejected() + 1) <= seen->config.ejected_percent * seen->weights.size();
    const Pulse& pulse = value_at(pulses.all, {event.node, event.peer});
    const bool may_wait = !seen->out.empty() && !is_below_cap;
    if (pulse.calls.surely_failed_at != event.time) return;  // late, or for the second time
    if (may_wait || pulse.calls.surely_failed < seen->config.eject_after) return;
    due[{event.node, event.peer}] = {event.time, State::ejected};
  }
  Reason judge_due(Time now) {
    for (auto one = due.begin(); one != due.end();) {
      const auto& [pair, wanted] = *one;
      if (wanted.since == now) {
        ++one;
        continue;
      }
      const Seen& seen = *pulses.balancers.find(pair.first);
      const bool is_out = seen.out.contains(pair.second);
      const bool is_done = is_out == (wanted.state != State::available);
      Reason reason = is_done || !seen.weights.contains(pair.second)
                          ? Reason{}
                          : fmt::format("{} does not take {} {}", pair.first, pair.second,
                                        text_of(wanted, seen));
      one = due.erase(one);
      if (reason) return reason;
    }
    return std::nullopt;
  }
  static std::string text_of(const Due& wanted, const Seen& seen) {
    if (wanted.state == State::available) {
      return fmt::format("back after {} answered probes in a row", seen.config.up_after);
    }
    return wanted.state == State::down
               ? fmt::format("out after {} failed probes in a row", seen.config.down_after)
               : fmt::format("out after {} failed calls in a row", seen.config.eject_after);
  }
  Reason judge(const Event& event) {
    const Seen* const seen = pulses.balancers.find(event.node);
    if (seen == nullptr) return std::nullopt;
    if (const auto* const marked = output_of<Marked>(event)) return judge_mark(event, *marked);
    if (picked(event) == nullptr) return std::nullopt;
    Reason reason = judge_silence(event, *seen);
    return reason ? reason : judge_waits(event, *seen);
  }
  Reason judge_mark(const Event& event, const Marked& marked) {
    const Seen& seen = *pulses.balancers.find(event.node);
    const BalancerConfig& config = seen.config;
    const Pulse& pulse = value_at(pulses.all, {event.node, marked.backend});
    const auto out = seen.out.find(marked.backend);
    const std::string who = fmt::format("{} takes {}", event.node, marked.backend);
    if (marked.state == State::down) {
      const bool is_right = pulse.probes.unanswered >= config.down_after &&
                            event.time - pulse.probes.answered_at >=
                                config.down_after * config.probe_interval / clock_error;
      return is_right ? Reason{}
                      : fmt::format("{} out after {} failed probes in a row; {} are needed", who,
                                    pulse.probes.unanswered, config.down_after);
    }
    if (marked.state == State::ejected) {
      const std::uint32_t failed = pulse.calls.failed + Pulses::overdue(pulse, seen, event.time);
      return failed >= config.eject_after
                 ? Reason{}
                 : fmt::format("{} out after {} failed calls in a row; {} are needed", who, failed,
                               config.eject_after);
    }
    if (out == seen.out.end()) return std::nullopt;
    if (out->second == State::ejected) {
      if (pulse.probes.unanswered > config.down_after) {  // the latest may still be answered
        return fmt::format("{} back, and its latest {} probes have failed", who,
                           pulse.probes.unanswered - 1);
      }
      const Duration shortest = config.ejection_time * pulse.marks.ejections_surely;
      const Duration longest = config.ejection_time * std::max(pulse.marks.ejections, 1U) +
                               config.probe_interval + 50ms;  // it may look only now and then
      const Duration was_out = event.time - pulse.marks.latest;
      const bool is_due = shortest <= was_out && was_out <= longest;
      if (is_due || !is_undisturbed(calm)) return std::nullopt;
      return fmt::format("{} back {} after ejection {} in a row; {} are due", who,
                         to_string(was_out), pulse.marks.ejections_surely, to_string(shortest));
    }
    if (pulse.probes.answered >= config.up_after) return std::nullopt;
    return fmt::format("{} back after {} answered probes in a row; {} are needed", who,
                       pulse.probes.answered, config.up_after);
  }
  // A call without an answer has failed, like one that says so. Whoever had to stay because too
  // many were out goes with its next failure.
  Reason judge_silence(const Event& event, const Seen& seen) {
    const Duration late = clock_error * seen.config.call_timeout;
    if (!pulses.is_steady(seen, event.time)) return std::nullopt;
    for (const auto& one : seen.usable) {
      const Pulse& pulse = value_at(pulses.all, {event.node, one.first});
      const auto lost = static_cast<std::uint32_t>(
          std::count_if(pulse.calls.open.begin(), pulse.calls.open.end(), [&](const auto& call) {
            return call.second > pulse.calls.counts_since && event.time - call.second >= late;
          }));
      if (lost < seen.config.eject_after) continue;
      return fmt::format("{} does not take {} out after {} calls without an answer in a row",
                         event.node, one.first, lost);
    }
    return std::nullopt;
  }
  // A backend that is available, has nothing to do and does nothing wrong gets its turn; if too few
  // are available, each does.
  Reason judge_waits(const Event& event, const Seen& seen) {
    const bool is_panic = seen.is_panic();
    const bool is_in_doubt = is_panic && !seen.goes_in_turns();
    if (seen.config.policy == Policy::least_reported || is_in_doubt) return std::nullopt;
    const auto& usable = seen.usable;
    const std::uint64_t enough = seen.goes_in_turns() ? 3 * total_of(usable) : 20 * usable.size();
    for (const auto& one : usable) {
      const auto found = pulses.all.find({event.node, one.first});
      if (found == pulses.all.end() || found->second.calls.waits <= enough) continue;
      const Pulse& pulse = found->second;
      const bool is_busy =
          std::any_of(pulse.calls.open.begin(), pulse.calls.open.end(), [&](const auto& at) {
            return event.time - at.second <= clock_error * seen.config.call_timeout;
          });
      const bool is_suspect = pulse.calls.failed > 0 &&
                              event.time - pulse.calls.failed_at <= 4 * seen.config.ejection_time;
      const bool is_excused = is_suspect || event.time <= pulse.marks.young_until;
      if (is_busy || (is_excused && !is_panic)) continue;
      return fmt::format("{} has had nothing from {} for {} requests, and is available", one.first,
                         event.node, pulse.calls.waits);
    }
    return std::nullopt;
  }
};

// --- LB-L2 ---

struct WhoIsWellAgainComesBack {
  const check::Calm& calm;
  const Pulses& pulses;
  std::map<Pair, Time> out_since;

  Reason observe(const Event& event) {
    Reason reason = judge(event);
    if (const auto* const marked = output_of<Marked>(event)) {
      if (marked->state == State::available) {
        out_since.erase({event.node, marked->backend});
      } else {
        out_since[{event.node, marked->backend}] = event.time;
      }
    }
    if (check::is_crash(event)) {
      std::erase_if(out_since, [&](const auto& one) { return one.first.first == event.node; });
    }
    return reason;
  }
  Reason judge(const Event& event) {
    const Seen* const seen = picked(event) == nullptr ? nullptr : pulses.balancers.find(event.node);
    if (seen == nullptr || !calm.all_connected()) return std::nullopt;
    for (const auto& [backend, state] : seen->out) {
      if (!calm.up().contains(backend)) continue;
      const Time since = std::max(out_since[{event.node, backend}], calm.since());
      const Duration allowed =
          state == State::down
              ? (seen->config.up_after + 2) * seen->config.probe_interval
              : seen->config.ejection_time *
                        std::max(value_at(pulses.all, {event.node, backend}).marks.ejections, 1U) +
                    50ms;
      if (event.time - since <= clock_error * allowed) continue;
      return fmt::format("{} is up and connected since {}, and {} has not taken it back", backend,
                         to_string(since), event.node);
    }
    return std::nullopt;
  }
};

// --- LB-Q3 ---

struct MostStayIn {
  static constexpr std::array heeds{EventKind::emit};
  const Balancers& balancers;

  Reason observe(const Event& event) {
    const auto* const marked = output_of<Marked>(event);
    const Seen* const seen = marked == nullptr ? nullptr : balancers.find(event.node);
    if (seen == nullptr || marked->state != State::ejected) return std::nullopt;
    const std::size_t ejected = seen->ejected();
    const std::size_t all = seen->weights.size();
    const std::size_t most =
        std::max<std::size_t>(1, (seen->config.ejected_percent * all + 99) / 100);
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
  const check::Calm& calm;
  const Balancers& balancers;
  std::map<Pair, Run> runs;

  Reason observe(const Event& event) {
    const Seen* const seen = balancers.find(event.node);
    if (seen == nullptr) return std::nullopt;
    if (const auto* const reply = delivered<CallReply>(event)) {
      Run& run = runs[{event.node, event.peer}];
      run = reply->status == Status::ok ? Run{} : Run{run.failed + 1, run.picks, run.own};
    }
    const bool is_judged = sent<Call>(event) != nullptr && is_undisturbed(calm);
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
      check::always<WhoIsOutGetsNothing>(
          {"LB-S3", "Health",
           "No request goes to a backend that the balancer has taken out, nor for long to one that "
           "is down.",
           "Envoy, health checking"}),
      check::eventually<WhoIsWellIsUsed>(
          {"LB-L1", "No starvation",
           "A backend is taken out, or back, after as many signs as agreed, no sooner and no "
           "later; all others get their turn.",
           "Envoy, health checking"}),
      check::eventually<WhoIsWellAgainComesBack>(
          {"LB-L2", "Recovery", "A backend that is well again gets requests again.",
           "Envoy, outlier detection"}),
      check::always<MostStayIn>(
          {"LB-Q3", "A cap on ejections",
           "However many fail, most backends stay in: at most so many are out for their errors.",
           "Envoy, max_ejection_percent"}),
      check::eventually<FailingFastDoesNotPay>(
          {"LB-Q4", "No black hole",
           "A backend that fails each request at once gets no more than its share, and a fifth.",
           "Envoy, outlier detection"}),
      check::seen<Marked>(
          "LB-W4", "a backend is taken out", "One that is down is noticed.",
          [](NodeId balancer, const Marked& one) { return mark_text<State::down>(balancer, one); }),
      check::seen<Marked>("LB-W5", "a backend is ejected", "One that fails is noticed.",
                          [](NodeId balancer, const Marked& one) {
                            return mark_text<State::ejected>(balancer, one);
                          }),
      check::seen<Marked>("LB-W6", "a backend comes back", "One that was out is available again.",
                          [](NodeId balancer, const Marked& one) {
                            return mark_text<State::available>(balancer, one);
                          })};
}

}  // namespace dsys::loadbalancer

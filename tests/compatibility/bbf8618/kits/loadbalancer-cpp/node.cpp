// A load balancer in another style than the reference: the least busy of all by its own calls,
// turns by credit that outlives changes of the list, and time-outs found by looking at the clock.
#include "messages.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

using Name = std::string;
using RequestNumber = std::uint64_t;
using dsys::Context;
using dsys::Duration;

struct Known {
  std::uint32_t weight = 1;
  std::int64_t credit = 0;  // for the next turn
  State state{};
  Duration since{};  // when it joined or came back
  std::uint64_t answered = 0;
  std::uint32_t good_probes = 0;  // in a row, as the next three
  std::uint32_t failed_probes = 0;
  std::uint32_t failed_calls = 0;
  std::uint32_t ejections = 0;
  std::uint32_t reported = 0;
};
DSYS_VALUE(Known, weight, credit, state, since, answered, good_probes, failed_probes, failed_calls,
           ejections, reported)

struct Open {
  Name client;
  std::vector<Name> tried;
  Duration deadline{};  // of the latest call
};
DSYS_VALUE(Open, client, tried, deadline)

struct Balancer {
  using Message = std::variant<Request, CallReply, SetBackends, ProbeReply>;
  using Timer = std::variant<CallTimeout, ProbeInterval, EjectionEnd>;
  using Record = std::variant<std::monostate>;

  BalancerConfig config;
  std::uint64_t version = 0;
  std::map<Name, Known> backends;
  std::map<RequestNumber, Open> open;
  std::uint64_t probe = 0;
  std::uint64_t requests = 0;
  std::uint64_t retries = 0;

  void on_start(Context& context, const std::vector<Record>& disk);
  void on_message(Context& context, const Name& from, const Message& message) {
    std::visit([&](const auto& one) { handle(context, from, one); }, message);
  }
  void on_timer(Context& context, const Timer& timer) {
    std::visit([&](const auto& one) { expire(context, one); }, timer);
  }

  void handle(Context& context, const Name& from, const Request& message);
  void handle(Context& context, const Name& from, const CallReply& message);
  void handle(Context& context, const Name& from, const SetBackends& message);
  void handle(Context& context, const Name& from, const ProbeReply& message);
  void expire(Context& context, const CallTimeout& timer);
  void expire(Context& context, const ProbeInterval& timer);
  void expire(Context& context, const EjectionEnd& timer);

  void adopt(const std::vector<Backend>& list, Duration now);
  void call(Context& context, RequestNumber request);
  void end_call(Context& context, RequestNumber request, Status status);
  void answer(Context& context, RequestNumber request, Status status);
  void count_failure(Context& context, const Name& name);
  void mark(Context& context, const Name& name, State state);

  std::vector<Name> usable() const;
  Name take_turn(const std::vector<Name>& names);
  Name least_busy(Context& context, const std::vector<Name>& names) const;
  Name better_of_two(Context& context, const std::vector<Name>& names) const;
  double load(const Name& name, std::uint32_t count, Duration now) const;
};
DSYS_VALUE(Balancer, config, version, backends, open, probe, requests, retries)

void Balancer::on_start(Context& context, const std::vector<Record>& /*disk*/) {
  config = context.config<BalancerConfig>();
  adopt(config.backends, context.now());
  const std::uint64_t first = config.first_turn ? *config.first_turn : context.random().next();
  std::uint64_t round = 0;
  for (const auto& one : backends) round += one.second.weight;
  for (std::uint64_t i = 0; round > 0 && i < first % round; ++i) take_turn(usable());
  context.set_timer(ProbeInterval{}, config.probe_interval);
}

// --- Requests ---

void Balancer::handle(Context& context, const Name& from, const Request& message) {
  if (open.count(message.request) > 0) return;
  open[message.request].client = from;
  ++requests;
  call(context, message.request);
}

void Balancer::call(Context& context, RequestNumber request) {
  Open& one = open[request];
  std::vector<Name> names = usable();
  if (names.empty()) return answer(context, request, Status::unavailable);
  std::vector<Name> fresh;
  std::copy_if(names.begin(), names.end(), std::back_inserter(fresh), [&](const Name& name) {
    return std::count(one.tried.begin(), one.tried.end(), name) == 0;
  });
  if (!fresh.empty()) {
    names = fresh;
  } else if (names.size() > 1) {
    names.erase(std::remove(names.begin(), names.end(), one.tried.back()), names.end());
  }
  const Name picked = config.policy == Policy::round_robin      ? take_turn(names)
                      : config.policy == Policy::least_requests ? least_busy(context, names)
                                                                : better_of_two(context, names);
  one.tried.push_back(picked);
  one.deadline = context.now() + config.call_timeout;
  const auto attempt = static_cast<std::uint32_t>(one.tried.size());
  context.send(picked, Call{request, attempt});
  context.set_timer(CallTimeout{request, attempt}, config.call_timeout);
}

void Balancer::handle(Context& context, const Name& /*from*/, const CallReply& message) {
  const auto found = open.find(message.request);
  if (found == open.end()) return;
  if (found->second.tried.size() == message.attempt) {
    end_call(context, message.request, message.status);
  } else if (message.status == Status::ok) {  // late, but good: the call behind it is forgotten
    answer(context, message.request, Status::ok);
  }
}

// A timer that was never cancelled: has this call really had its time?
void Balancer::expire(Context& context, const CallTimeout& timer) {
  const auto found = open.find(timer.request);
  const bool is_due = found != open.end() && found->second.tried.size() == timer.attempt &&
                      context.now() >= found->second.deadline;
  if (is_due) end_call(context, timer.request, Status::failed);
}

void Balancer::end_call(Context& context, RequestNumber request, Status status) {
  const std::vector<Name> tried = open[request].tried;
  const auto known = backends.find(tried.back());
  if (status == Status::ok) {
    if (known != backends.end()) known->second.failed_calls = known->second.ejections = 0;
    return answer(context, request, status);
  }
  open[request].deadline = Duration{};  // it is not in flight any more
  if (known != backends.end()) count_failure(context, tried.back());
  const bool can_retry =
      tried.size() < config.attempts &&
      100 * retries < config.retry_percent * requests + std::uint64_t{100} * config.retry_burst;
  if (!can_retry) return answer(context, request, status);
  ++retries;
  call(context, request);
}

void Balancer::answer(Context& context, RequestNumber request, Status status) {
  context.send(open[request].client, Response{request, status});
  open.erase(request);
}

// --- The list ---

void Balancer::handle(Context& context, const Name& from, const SetBackends& message) {
  if (message.version > version) {
    version = message.version;
    adopt(message.backends, context.now());
  }
  context.send(from, BackendsSet{version});
}

void Balancer::adopt(const std::vector<Backend>& list, Duration now) {
  std::map<Name, Known> next;
  for (const Backend& one : list) {
    const auto known = backends.find(one.name);
    if (known != backends.end()) {
      next[one.name] = known->second;
    } else {
      next[one.name].since = now;
      next[one.name].answered = probe;
    }
    next[one.name].weight = one.weight;
  }
  backends = next;
}

// --- Health ---

void Balancer::expire(Context& context, const ProbeInterval& /*timer*/) {
  for (auto& one : backends) {
    Known& known = one.second;
    if (known.answered == probe) continue;
    known.good_probes = 0;
    const bool is_down = ++known.failed_probes >= config.down_after && known.state != State::down;
    if (is_down) mark(context, one.first, State::down);
  }
  ++probe;
  for (const auto& one : backends) context.send(one.first, Probe{probe});
  context.set_timer(ProbeInterval{}, config.probe_interval);
}

void Balancer::handle(Context& context, const Name& from, const ProbeReply& message) {
  const auto found = backends.find(from);
  if (found == backends.end() || message.probe != probe || found->second.answered == probe) return;
  Known& known = found->second;
  known.answered = probe;
  known.failed_probes = 0;
  known.reported = message.requests;
  const bool is_up = ++known.good_probes >= config.up_after && known.state == State::down;
  if (is_up) mark(context, from, State::available);
}

void Balancer::count_failure(Context& context, const Name& name) {
  Known& known = backends[name];
  ++known.failed_calls;
  std::size_t ejected = 0;
  for (const auto& one : backends) ejected += one.second.state == State::ejected ? 1 : 0;
  const bool may_eject = ejected == 0 || 100 * ejected < config.ejected_percent * backends.size();
  if (known.state != State::available || known.failed_calls < config.eject_after || !may_eject) {
    return;
  }
  mark(context, name, State::ejected);
  context.set_timer(EjectionEnd{name}, config.ejection_time * ++known.ejections);
}

void Balancer::expire(Context& context, const EjectionEnd& timer) {
  const auto found = backends.find(timer.backend);
  if (found == backends.end() || found->second.state != State::ejected) return;
  mark(context, timer.backend, State::available);
}

void Balancer::mark(Context& context, const Name& name, State state) {
  Known& known = backends[name];
  known.state = state;
  if (state == State::available) {
    known.since = context.now();
    known.failed_calls = 0;
  }
  context.emit(Marked{name, state});
}

// --- Who gets it? ---

std::vector<Name> Balancer::usable() const {
  std::size_t available = 0;
  for (const auto& one : backends) available += one.second.state == State::available ? 1 : 0;
  const bool is_panic = 100 * available < config.panic_percent * backends.size();
  std::vector<Name> names;
  for (const auto& one : backends) {
    const bool is_usable = is_panic || one.second.state == State::available;
    if (is_usable && one.second.weight > 0) names.push_back(one.first);
  }
  return names;
}

Name Balancer::take_turn(const std::vector<Name>& names) {
  std::int64_t total = 0;
  Name richest = names.front();
  for (const Name& name : names) {
    Known& known = backends[name];
    total += known.weight;
    known.credit += known.weight;
    if (known.credit > backends[richest].credit) richest = name;
  }
  backends[richest].credit -= total;
  return richest;
}

Name Balancer::least_busy(Context& context, const std::vector<Name>& names) const {
  std::map<Name, std::uint32_t> calls;
  for (const auto& one : open) {
    const bool is_in_flight = !one.second.tried.empty() && one.second.deadline > context.now();
    if (is_in_flight) ++calls[one.second.tried.back()];
  }
  const std::size_t begin = context.random().below(names.size());  // of equals not always the first
  std::size_t best = begin;
  for (std::size_t i = 1; i < names.size(); ++i) {
    const std::size_t next = (begin + i) % names.size();
    const double load_of_best = load(names[best], calls[names[best]], context.now());
    if (load(names[next], calls[names[next]], context.now()) < load_of_best) best = next;
  }
  return names[best];
}

Name Balancer::better_of_two(Context& context, const std::vector<Name>& names) const {
  const std::size_t first = context.random().below(names.size());
  const std::size_t others = std::max<std::size_t>(names.size(), 2) - 1;
  const Name& one = names[first];
  const Name& other = names[(first + 1 + context.random().below(others)) % names.size()];
  const bool is_better = load(other, backends.at(other).reported, context.now()) <
                         load(one, backends.at(one).reported, context.now());
  return is_better ? other : one;
}

double Balancer::load(const Name& name, std::uint32_t count, Duration now) const {
  const Known& known = backends.at(name);
  const auto age = static_cast<double>((now - known.since).count());
  const auto cold = static_cast<double>(config.slow_start.count());
  const double warmth = age >= cold ? 1 : std::max(age / cold, 0.1);
  return (count + 1) / (known.weight * warmth);
}

int main() {
  return dsys::run<Balancer>();
}

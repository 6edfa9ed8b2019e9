// Both halves of a service framework, otherwise than the reference. The registry keeps for each
// instance from which revision to which it was there, and forgets none. The caller chooses by
// chance, pays for a retry when it leaves, pauses at least half the limit, and passes a late "ok"
// on.
#include "messages.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

using Name = std::string;
using dsys::Context;
using dsys::Duration;
using Addresses = std::map<std::string, Name>;  // by id

// --- The registry ---

struct Stay {
  Registration who;
  std::uint64_t from = 0;
  std::uint64_t until = UINT64_MAX;
};
DSYS_VALUE(Stay, who, from, until)

struct Registry {
  Duration lease{};
  std::uint64_t first = 0;
  std::uint64_t revision = 0;
  std::vector<Stay> stays;
  std::set<std::string> ended;
  std::map<std::pair<Name, std::string>, std::uint64_t> watches;

  void handle(Context& context, const Name& from, const Registration& message) {
    const std::string& id = message.instance.id;
    context.send(from, Registered{id});
    if (ended.count(id) > 0) return;
    context.set_timer(LeaseEnd{id}, lease);
    if (list_of(message.service, revision).count(id) > 0) return;
    stays.push_back({message, ++revision});
    tell(context);
  }
  void handle(Context& context, const Name& from, const Deregistration& message) {
    ended.insert(message.id);
    remove(context, message.id);
    context.send(from, Deregistered{message.id});
  }
  void handle(Context& context, const Name& from, const Lookup& message) const {
    Instances part{message.service, message.revision == 0 ? revision : message.revision, {}, true};
    if (!has(part.revision)) return context.send(from, Compacted{message.service, part.revision});
    for (const auto& [id, address] : list_of(message.service, part.revision)) {
      if (id <= message.after) continue;
      part.is_last = message.limit == 0 || part.instances.size() < message.limit;
      if (part.is_last) part.instances.push_back({id, address});
    }
    context.send(from, part);
  }
  void handle(Context& context, const Name& from, const Watch& message) {
    watches.erase({from, message.service});
    if (!has(message.revision))
      return context.send(from, Compacted{message.service, message.revision});
    watches[{from, message.service}] = message.revision;
    tell(context);
  }
  template <typename OfCallers>
  void handle(Context& /*context*/, const Name& /*from*/, const OfCallers& /*message*/) const {}

  void remove(Context& context, const std::string& id) {
    for (Stay& stay : stays) {
      if (stay.who.instance.id == id && stay.until > revision) stay.until = ++revision;
    }
    tell(context);
  }
  void tell(Context& context) {
    for (const auto& [who, since] : std::exchange(watches, {})) {
      const Addresses before = list_of(who.second, since);
      const Addresses now = list_of(who.second, revision);
      Changes news{who.second, since, revision, {}, {}};
      for (const auto& [id, address] : now) {
        if (before.count(id) == 0) news.joined.push_back({id, address});
      }
      for (const auto& one : before) {
        if (now.count(one.first) == 0) news.left.push_back(one.first);
      }
      if (before == now) {
        watches[who] = since;
      } else {
        context.send(who.first, news);
      }
    }
  }
  bool has(std::uint64_t asked) const { return first <= asked && asked <= revision; }
  Addresses list_of(const std::string& service, std::uint64_t at) const {
    Addresses list;
    for (const auto& [who, from, until] : stays) {
      if (who.service == service && from <= at && at < until)
        list[who.instance.id] = who.instance.address;
    }
    return list;
  }
};
DSYS_VALUE(Registry, lease, first, revision, stays, ended, watches)

// --- The caller ---

struct Target {
  bool is_listed = false;
  Duration left_at{};
  std::uint32_t failures = 0;
  std::uint32_t calls = 0;
  Duration open_until{};
};
DSYS_VALUE(Target, is_listed, left_at, failures, calls, open_until)

struct Work {
  Name from;
  Call call;
  Duration due{};
  std::vector<Name> tried{};
  bool is_waiting = false;
  Duration called_at{};
  Status failure = Status::unavailable;
};
DSYS_VALUE(Work, from, call, due, tried, is_waiting, called_at, failure)

struct Caller {
  ServiceConfig config;
  std::uint64_t revision = 0;
  bool needs_list = true;
  Addresses list;
  std::map<Name, Target> targets;
  std::map<std::uint64_t, Work> works;
  std::uint32_t spent = 0;  // of the budget, in hundredths

  void ask(Context& context) const {
    if (needs_list) {
      context.send(config.registry, Lookup{config.service, 0, "", 0});
    } else {
      context.send(config.registry, Watch{config.service, revision});
    }
    context.set_timer(WatchInterval{}, config.watch_interval);
  }
  void handle(Context& context, const Name& /*from*/, const Instances& message) {
    if (!needs_list || message.revision < revision) return;
    needs_list = false;
    list.clear();
    take(context, message.revision, message.instances);
  }
  void handle(Context& context, const Name& /*from*/, const Changes& message) {
    if (needs_list || message.since != revision) return;
    for (const std::string& id : message.left) list.erase(id);
    take(context, message.revision, message.joined);
  }
  void handle(Context& context, const Name& /*from*/, const Compacted& /*message*/) {
    needs_list = true;
    ask(context);
  }
  void take(Context& context, std::uint64_t newer, const std::vector<Instance>& joined) {
    revision = newer;
    for (const Instance& one : joined) list[one.id] = one.address;
    for (auto& one : targets) {
      if (std::exchange(one.second.is_listed, false)) one.second.left_at = context.now();
    }
    for (const auto& one : list) targets[one.second].is_listed = true;
    ask(context);
  }

  void handle(Context& context, const Name& from, const Call& message) {
    const Work work{from, message, context.now() + message.within};
    if (!works.emplace(message.request, work).second) return;
    spent -= std::min(spent, config.retry_percent);
    attempt(context, works.at(message.request));
  }
  void handle(Context& context, const Name& from, const CallReply& message) {
    if (works.count(message.request) == 0) return;
    Work& work = works.at(message.request);
    if (work.is_waiting && work.tried.size() == message.attempt && work.tried.back() == from) {
      end(context, work, message.status);
    } else if (!work.is_waiting && message.status == Status::ok) {
      context.cancel_timer(RetryPause{message.request});
      answer(context, work, Status::ok);
    }
  }
  template <typename OfRegistries>
  void handle(Context& /*context*/, const Name& /*from*/, const OfRegistries& /*message*/) const {}

  std::vector<Name> usable(Duration now, const std::vector<Name>& tried) const {
    const auto is_missed = [&](const Target& one) {
      return !one.is_listed && now - one.left_at < config.grace;
    };
    int doubt = 0;
    for (const auto& one : targets) doubt += int{is_missed(one.second)} - int{one.second.is_listed};
    std::vector<Name> all;
    for (const auto& [address, one] : targets) {
      if (!one.is_listed && !(doubt > 0 && is_missed(one))) continue;
      if (one.failures >= config.open_after && (now < one.open_until || one.calls > 0)) continue;
      if (std::count(tried.begin(), tried.end(), address) == 0) all.push_back(address);
    }
    return all.empty() && !tried.empty() ? usable(now, {}) : all;
  }
  void attempt(Context& context, Work& work) {
    const Duration patience = std::min(config.call_timeout, work.due - context.now());
    const std::vector<Name> all = usable(context.now(), work.tried);
    const std::uint32_t price = work.tried.empty() ? 0 : 100;
    if (patience <= config.travel_time || all.empty() || spent + price > 100 * config.retry_burst) {
      return answer(context, work, work.failure);
    }
    spent += price;
    work.tried.push_back(all[context.random().below(all.size())]);
    work.is_waiting = true;
    work.called_at = context.now();
    ++targets[work.tried.back()].calls;
    Call call = work.call;
    call.attempt = static_cast<std::uint32_t>(work.tried.size());
    call.within = patience - config.travel_time;
    if (call.key.empty()) call.key = "request " + std::to_string(call.request);
    context.send(work.tried.back(), call);
    context.set_timer(CallTimeout{call.request}, patience);
  }
  void end(Context& context, Work& work, Status status) {
    context.cancel_timer(CallTimeout{work.call.request});
    context.emit(Attempted{config.service, status, context.now() - work.called_at});
    work.is_waiting = false;
    Target& target = targets[work.tried.back()];
    --target.calls;
    target.failures = status == Status::ok || status == Status::invalid ? 0 : target.failures + 1;
    if (target.failures == 0) return answer(context, work, status);
    target.open_until = context.now() + config.open_time;
    if (status == Status::timed_out || status == Status::unknown) work.failure = Status::unknown;
    const bool is_harmless = work.call.action != Action::charge || config.knows_keys;
    const bool may_repeat =
        status == Status::refused || (status == Status::timed_out && is_harmless);
    const Duration limit =
        std::min(config.backoff * (1 << (work.tried.size() - 1)), config.backoff_max);
    const Duration pause = context.random().between(limit / 2, limit);
    if (!may_repeat || work.tried.size() >= config.attempts || context.now() + pause > work.due) {
      return answer(context, work, work.failure);
    }
    context.set_timer(RetryPause{work.call.request}, pause);
  }
  void answer(Context& context, const Work& work, Status status) {
    const CallReply reply{work.call.request, work.call.attempt, status};
    context.send(work.from, reply);
    works.erase(reply.request);
  }
};
DSYS_VALUE(Caller, config, revision, needs_list, list, targets, works, spent)

// --- One of the two ---

struct Framework {
  using Message = std::variant<Registration, Deregistration, Lookup, Watch, Instances, Changes,
                               Compacted, Call, CallReply>;
  using Timer = std::variant<LeaseEnd, WatchInterval, CallTimeout, RetryPause>;
  using Record = std::variant<Started>;

  Registry registry;
  Caller caller;

  void on_start(Context& context, const std::vector<Record>& disk) {
    caller.config = context.config<ServiceConfig>();
    if (caller.config.role == Role::caller) return caller.ask(context);
    context.write(Started{disk.size() + 1});
    context.sync();
    registry.lease = caller.config.lease;
    registry.first = registry.revision = (disk.size() + 1) << 32U;
  }
  void on_message(Context& context, const Name& from, const Message& message) {
    std::visit([&](const auto& one) { registry.handle(context, from, one); }, message);
    std::visit([&](const auto& one) { caller.handle(context, from, one); }, message);
  }
  void on_timer(Context& context, const Timer& timer) {
    if (const auto* const lease = std::get_if<LeaseEnd>(&timer)) {
      registry.remove(context, lease->id);
    } else if (const auto* const timeout = std::get_if<CallTimeout>(&timer)) {
      caller.end(context, caller.works.at(timeout->request), Status::timed_out);
    } else if (const auto* const pause = std::get_if<RetryPause>(&timer)) {
      caller.attempt(context, caller.works.at(pause->request));
    } else {
      caller.ask(context);
    }
  }
};
DSYS_VALUE(Framework, registry, caller)

int main() {
  return dsys::run<Framework>();
}

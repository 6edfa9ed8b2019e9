#include "problems/service/harness/parts.hpp"

#include "common/properties/flaw.hpp"
#include "problems/service/environment/provider.hpp"
#include "problems/service/node.hpp"
#include "problems/service/registry.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace dsys::service {
namespace {

NodeFactory node_of(NodeId /*self*/, const ServiceConfig& config, const Rules& rules) {
  switch (config.role) {
    case Role::registry:
      return factory_of<ServiceProtocol>(Registry{.config = config, .rules = &rules});
    case Role::caller:
      return factory_of<ServiceProtocol>(Caller{.config = config, .rules = &rules});
    case Role::provider:
      return factory_of<ServiceProtocol>(Provider{.config = config, .rules = &rules});
  }
  return {};
}

// --- A first answer ---

constexpr Rules first_instance{
    .pick = [](std::span<const loadbalancer::Load>, Random&) { return 0U; }};

// `instances[0]` of a service that nobody offers.
struct Panics {
  bool knows_somebody = false;
  bool is_dead = false;

  bool on_receive(ServiceContext& context, NodeId /*from*/, ServiceProtocol::Message& message) {
    const auto* const list = message.as<Instances>();
    if (message.is<Changes>() || (list != nullptr && !list->instances.empty()))
      knows_somebody = true;
    if (message.is<Call>() && !knows_somebody && !is_dead) {
      context.note("takes instances[0] of an empty list: the process is dead");
      is_dead = true;
    }
    return !is_dead;
  }
  void on_effects(Effects& effects) const {
    if (is_dead) effects.clear();
  }
};

constexpr Rules alias_list{.to_show = [](Revision, Revision latest) { return latest; }};

constexpr Rules dup_register{.is_same = [](const Instance&, const Instance&) { return false; }};

void trust_for_ever(const Input& /*input*/, Effects& effects) {
  for (Effect& effect : effects) {
    if (properties::timer_set<LeaseEnd>(effect) != nullptr)
      std::get<SetTimer>(effect).after = 1000h;
  }
}

void wait_for_ever(const Input& /*input*/, Effects& effects) {
  properties::drop_set<CallTimeout>(effects);
}

// `return nil, nil`: nobody is called.
void call_nobody(const Input& input, Effects& effects) {
  const auto* const call = input.message_as<Call>();
  if (call == nullptr) return;
  const CallReply reply{call->request, call->attempt, Status::ok};
  effects = {Send{input.from, ServiceProtocol::Message(reply).shared()}};
}

// --- A registry ---

constexpr Rules late_deregister{.is_meant = [](const Instance& known, const InstanceId&,
                                               NodeId sender) { return known.address == sender; }};

void forget_starts(const Input& /*input*/, Effects& effects) {
  std::erase_if(effects, [](const Effect& one) { return std::holds_alternative<Write>(one); });
}

// --- The list of a caller ---

// Once the first call has come, the registry is neither asked nor heard.
struct FetchesOnce {
  bool is_open = false;

  bool on_receive(ServiceContext& /*context*/, NodeId /*from*/, ServiceProtocol::Message& message) {
    is_open = is_open || message.is<Call>();
    return !is_open || message.is<Call>() || message.is<CallReply>();
  }
  void on_effects(Effects& effects) const {
    if (is_open) properties::drop_sent<Watch>(effects);
  }
};

// It names no revision, and takes whatever changes come.
struct WatchesFromNow {
  Revision revision = 0;

  bool on_receive(ServiceContext& /*context*/, NodeId /*from*/,
                  ServiceProtocol::Message& message) const {
    message.change<Changes>([this](Changes& news) {
      if (news.revision > revision) news.since = revision;
    });
    return true;
  }
  void on_effects(Effects& effects) {
    properties::change_sent<Watch>(
        effects, [this](Watch& watch) { revision = std::exchange(watch.revision, 0); });
  }
};

constexpr Rules empty_wipes{.is_doubtful = [](std::size_t, std::size_t) { return false; }};

constexpr Rules mass_expiry{
    .is_doubtful = [](std::size_t, std::size_t listed) { return listed == 0; }};

constexpr Rules zombie_heartbeat{
    .is_broken = [](std::uint32_t, const ServiceConfig&) { return false; }};

constexpr Rules breaker_global{.breaker_of = [](NodeId) { return NodeId{}; }};

constexpr Rules half_open_rush{.may_probe = [](std::uint32_t) { return true; }};

// --- Retries ---

constexpr Rules retry_same{.is_worth_a_try = [](std::span<const NodeId> tried, NodeId address) {
  return tried.empty() || tried.front() == address;
}};

constexpr Rules retry_nonidempotent{
    .is_repeatable = [](Action, Status, const ServiceConfig&) { return true; }};

void name_each_attempt(const Input& /*input*/, Effects& effects) {
  properties::change_sent<Call>(effects, [](Call& call) {
    if (!call.key.empty()) call.key += fmt::format("-{}", call.attempt);
  });
}

constexpr Rules retry_storm{
    .is_broken = [](std::uint32_t, const ServiceConfig&) { return false; },
    .is_final = [](Status status) { return status == Status::ok || status == Status::invalid; },
    .can_afford_retry = [](std::uint32_t) { return true; }};

constexpr Rules sync_backoff{
    .pause = [](std::uint32_t attempt, const ServiceConfig& config, Random&) {
      return std::min((1 << (attempt - 1)) * config.backoff, config.backoff_max);
    }};

// --- Time ---

constexpr Rules no_propagation{
    .patience = [](Duration, const ServiceConfig&) { return std::optional<Duration>(5s); }};

// --- An instance ---

constexpr Rules unbounded_queue{
    .may_wait = [](std::size_t, Duration, const ServiceConfig&) { return true; }};

// The process ends at once, and the registry hears of it from nobody.
void go_without_a_word(const Input& input, Effects& effects) {
  if (input.timer == nullptr || input.timer->as<Stop>() == nullptr) return;
  effects = {SetTimer{ServiceProtocol::Timer(PhaseEnd{}).shared(), Duration{0}}};
}

// --- Metrics ---

void label_each_request(const Input& input, Effects& effects) {
  const auto* const answer = input.message_as<CallReply>();
  for (Effect& effect : effects) {
    const auto* const attempted = properties::emitted<Attempted>(effect);
    if (attempted == nullptr || answer == nullptr) continue;
    Attempted labeled = *attempted;
    labeled.series += fmt::format("/orders/{}", answer->request);
    std::get<Emit>(effect).output = ServiceProtocol::Output(labeled).shared();
  }
}

// In the order in which the answer grows: the list, who is in it, whom to call, for how long, what
// to do again; then what keeps an overload from growing.
const std::vector<properties::FlawRow<Rules>> flaw_rows{
    {.id = "service.first-instance",
     .story = "\"Any instance will do\": the caller takes `instances[0]`, each time.",
     .exposures = {{"SV-S5", "shares", 1}},
     .rules = &first_instance},
    {.id = "service.empty-panic",
     .story = "\"There is always an instance\": who asks for a service that nobody offers ends the "
              "process.",
     .exposures = {{"SV-S6", "nobody", 1}},
     .interceptor = with_interceptor<ServiceProtocol, Panics>},
    {.id = "service.alias-list",
     .story =
         "The registry hands out its own list, and no copy: it changes while somebody reads it.",
     .exposures = {{"SV-S2", "parts", 1}},
     .exploration = "list-then-watch",
     .rules = &alias_list},
    {.id = "service.dup-register",
     .story = "The registry appends whoever registers: whoever does so twice is there twice.",
     .exposures = {{"SV-S3", "once", 1}},
     .rules = &dup_register},
    {.id = "service.no-heartbeat",
     .story = "\"Instances deregister when they stop\": one that crashes is in the list for ever.",
     .exposures = {{"SV-S13", "silence", 1}, {"SV-S4", "death", 1}},
     .mutator = trust_for_ever,
     .letter = properties::any_letter},
    {.id = "service.no-timeout",
     .story = "Calls have no time limit: who calls an instance that hangs, hangs.",
     .exposures = {{"SV-S6", "hung", 1}},
     .mutator = wait_for_ever},
    {.id = "service.fake-call",
     .story = "The call itself is left for later, and returns \"ok\": everything works, and "
              "nothing is done.",
     .exposures = {{"SV-S7", "few-calls", 1}, {"SV-S15", "few-calls", 1}},
     .mutator = call_nobody},
    {.id = "service.late-deregister",
     .story = "Who leaves is taken out by its address: the late goodbye of an old process takes "
              "its successor out.",
     .exposures = {{"SV-S3", "late-goodbye", 1}},
     .exploration = "successor",
     .rules = &late_deregister},
    {.id = "service.revision-reset",
     .story = "After a restart the registry counts its revisions from the beginning: one number "
              "names two lists, and a watcher goes on with the wrong one.",
     .exposures = {{"SV-S2", "new-life", 1}, {"SV-S14", "questions", 1}},
     .mutator = forget_starts},
    {.id = "service.stale-list",
     .story = "The list is fetched once, and nobody watches it.",
     .exposures = {{"SV-S4", "death", 1}},
     .interceptor = with_interceptor<ServiceProtocol, FetchesOnce>},
    {.id = "service.watch-gap",
     .story = "First the list, then a watch \"from now on\": what changed between the two is "
              "missed.",
     .exposures = {{"SV-S12", "late-list", 1}},
     .exploration = "gap",
     .interceptor = with_interceptor<ServiceProtocol, WatchesFromNow>},
    {.id = "service.empty-wipes",
     .story = "The registry comes back empty, and its callers believe it.",
     .exposures = {{"SV-S11", "registry-away", 1}},
     .rules = &empty_wipes},
    {.id = "service.mass-expiry",
     .story = "The registry does not hear the instances any more, and nobody wonders that most of "
              "them are gone at once.",
     .exposures = {{"SV-S11", "mass-expiry", 1}},
     .rules = &mass_expiry},
    {.id = "service.zombie-heartbeat",
     .story = "A heartbeat says that the process lives, not that it serves, and callers believe "
              "it.",
     .exposures = {{"SV-S4", "hung", 1}, {"SV-S10", "hung", 1}},
     .rules = &zombie_heartbeat},
    {.id = "service.breaker-global",
     .story = "There is one circuit breaker for all instances: one that is broken stops the "
              "calls to all.",
     .exposures = {{"SV-L1", "hung", 1}, {"SV-S10", "flapping", 1}},
     .rules = &breaker_global},
    {.id = "service.half-open-rush",
     .story = "When a breaker has been open long enough, all calls go to the instance at once.",
     .exposures = {{"SV-S10", "hung", 1}},
     .rules = &half_open_rush},
    {.id = "service.retry-same",
     .story = "What an instance has failed to do is given to the same one again.",
     .exposures = {{"SV-L1", "death", 1}},
     .rules = &retry_same},
    {.id = "service.no-propagation",
     .story = "Each call waits for 5 s, however long its own caller still waits.",
     .exposures = {{"SV-S6", "slow", 1}},
     .rules = &no_propagation},
    {.id = "service.retry-nonidempotent",
     .story = "A payment had no answer in time, and is made again.",
     .exposures = {{"SV-S7", "no-keys", 1}},
     .exploration = "charge-without-keys",
     .rules = &retry_nonidempotent},
    {.id = "service.key-per-try",
     .story = "Each attempt has a key of its own: so the service cannot know it again.",
     .exposures = {{"SV-S7", "lost-answers", 1}},
     .exploration = "charge",
     .mutator = name_each_attempt},
    {.id = "service.retry-storm",
     .story = "Each layer tries three times, whatever the one below it has tried; nobody counts, "
              "and nobody stops.",
     .exposures = {{"SV-L2", "overload", 1}, {"SV-S8", "overload", 1}},
     .rules = &retry_storm,
     .decisions = 3},
    {.id = "service.sync-backoff",
     .story = "Everybody waits for the same time before the next attempt, and comes back at the "
              "same moment.",
     .exposures = {{"SV-S9", "crowd", 1}},
     .rules = &sync_backoff},
    {.id = "service.unbounded-queue",
     .story = "An instance lets everybody wait, and works for those who have left.",
     .exposures = {{"SV-L2", "long-queue", 1}},
     .part = "the instances",
     .rules = &unbounded_queue},
    {.id = "service.stop-before-deregister",
     .story = "An instance that is to stop ends at once, and the registry finds out by itself.",
     .exposures = {{"SV-L3", "rolling", 1}},
     .part = "the instances",
     .mutator = go_without_a_word,
     .letter = 'p'},
    {.id = "service.label-cardinality",
     .story = "A label of a metric has a value for each request: there are as many time series.",
     .exposures = {{"SV-Q1", "shares", 1}},
     .mutator = label_each_request}};

}  // namespace

Implementation reference() {
  return properties::implementation_of(node_of, reference_rules);
}

std::vector<Flaw> flaws() {
  return properties::flaws_of(flaw_rows, node_of, reference_rules);
}

}  // namespace dsys::service

#include "problems/loadbalancer/harness/parts.hpp"

#include "common/core/hash.hpp"
#include "common/properties/flaw.hpp"
#include "problems/loadbalancer/node.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <variant>
#include <vector>

namespace dsys::loadbalancer {
namespace {

using Round = std::vector<NodeId>;
using Next = std::optional<NodeId>;

// --- First attempts ---

// `backends[rand.Intn(n)]`, which is called round robin.
constexpr Rules random_as_rr{.take_turn = [](const Round& round, std::uint64_t& turn) -> Next {
  if (round.empty()) return std::nullopt;
  return round[mix(++turn) % round.size()];
}};

constexpr Rules same_seed{.first_turn = [](Random&) -> std::uint64_t { return 0; }};

bool is_never(std::uint32_t /*in_a_row*/, std::uint32_t /*enough*/) {
  return false;
}
constexpr Rules no_health{.is_down = is_never, .is_outlier = is_never};

// `rand.Intn(0)` panics, and with it ends the request.
void panic_without_backends(const Input& /*input*/, Effects& effects) {
  std::erase_if(effects, [](const Effect& effect) {
    const auto* const response = properties::sent_message<Response>(effect);
    return response != nullptr && response->status == Status::unavailable;
  });
}

// --- Counters ---

// Behind the end of the list there is nothing.
Next element(const Round& round, std::uint64_t place) {
  return place < round.size() ? Next(round[static_cast<std::size_t>(place)]) : std::nullopt;
}

constexpr Rules stale_index{.take_turn = [](const Round& round, std::uint64_t& turn) -> Next {
  const Next picked = element(round, turn);
  if (picked) turn = (turn + 1) % round.size();
  return picked;
}};

constexpr Rules signed_wrap{.take_turn = [](const Round& round, std::uint64_t& turn) -> Next {
  if (round.empty()) return std::nullopt;
  const auto counter = static_cast<std::int32_t>(turn++);
  return element(round, static_cast<std::uint64_t>(counter % static_cast<int>(round.size())));
}};

// --- Rounds ---

Round round_of_all(const std::vector<Listed>& backends) {
  std::vector<Listed> all = backends;
  for (Listed& one : all) one.is_available = true;
  return reference_rules.round_of(all);
}

// Everybody has a turn, and who is dead leaves it to the next one.
constexpr Rules skip_dead_neighbour{.round_of = [](const std::vector<Listed>& backends) {
  const Round available = reference_rules.round_of(backends);
  Round round = round_of_all(backends);
  for (std::size_t i = 0; i < round.size() && !available.empty(); ++i) {
    std::size_t next = i;
    while (std::find(available.begin(), available.end(), round[next]) == available.end()) {
      next = (next + 1) % round.size();
    }
    round[i] = round[next];
  }
  return available.empty() ? available : round;
}};

constexpr Rules burst_weights{.round_of = [](const std::vector<Listed>& backends) {
  Round round = reference_rules.round_of(backends);
  std::sort(round.begin(), round.end());
  return round;
}};

// --- Loads ---

constexpr Rules one_choice{.less_busy = [](std::span<const Load> loads, Random& random) {
  return random_place(static_cast<std::uint32_t>(loads.size()), random);
}};

constexpr Rules stale_herd{
    .less_busy = [](std::span<const Load> loads, Random&) { return least_busy_of_all(loads); }};

constexpr Rules no_slow_start{.warmth = [](Duration, Duration) { return 100U; }};

// --- Health ---

bool is_any(std::uint32_t in_a_row, std::uint32_t /*enough*/) {
  return in_a_row > 0;
}
constexpr Rules flap{.is_down = is_any, .is_up_again = is_any};

constexpr Rules blackhole{.is_outlier = is_never};

constexpr Rules eject_all{
    .may_eject = [](std::size_t, std::size_t, std::uint32_t) { return true; }};

constexpr Rules no_return{.is_up_again = is_never};

// --- Retries ---

// Tries the same one once more: the second attempt finds it as it was.
struct AsksTheSameAgain {
  std::map<RequestNumber, NodeId> asked;

  static bool on_receive(BalancerContext&, NodeId, BalancerProtocol::Message&) { return true; }
  void on_effects(Effects& effects) {
    for (Effect& effect : effects) {
      const auto* const call = properties::sent_message<Call>(effect);
      if (call == nullptr) continue;
      NodeId& to = std::get<Send>(effect).to;
      to = asked.try_emplace(call->request, to).first->second;
    }
  }
};

constexpr Rules retry_storm{
    .can_afford_retry = [](const Spending&, const BalancerConfig&) { return true; }};

constexpr Rules no_retry{
    .can_afford_retry = [](const Spending&, const BalancerConfig&) { return false; }};

// --- Crooked contexts ---

// Only an answer ends a call in the account, and who gives up waiting is the client.
void wait_for_answers(const Input& /*input*/, Effects& effects) {
  properties::drop_set<CallTimeout>(effects);
}

// Reads the counter when a request comes, and writes it back when the call has ended: those that
// come between read the same.
struct WritesBackLate {
  std::optional<NodeId> read;

  bool on_receive(BalancerContext&, NodeId, BalancerProtocol::Message& message) {
    if (message.is<CallReply>()) read.reset();
    return true;
  }
  void on_effects(Effects& effects) {
    for (Effect& effect : effects) {
      if (properties::sent_message<Call>(effect) == nullptr) continue;
      NodeId& to = std::get<Send>(effect).to;
      if (!read) read = to;
      to = *read;
    }
  }
};

// Picks a backend for each connection, and a client has one.
struct SticksToConnections {
  NodeId client{};
  std::map<NodeId, NodeId> connected;

  bool on_receive(BalancerContext&, NodeId from, BalancerProtocol::Message& message) {
    client = message.is<Request>() ? from : NodeId{};
    return true;
  }
  void on_effects(Effects& effects) {
    if (client == NodeId{}) return;
    for (Effect& effect : effects) {
      if (properties::sent_message<Call>(effect) == nullptr) continue;
      NodeId& to = std::get<Send>(effect).to;
      to = connected.try_emplace(client, to).first->second;
    }
  }
};

// In the order in which an answer grows: turns, weights, the list, health, loads, retries.
const std::vector<properties::FlawRow<Rules>> flaw_rows{
    {.id = "lb.random-as-rr",
     .story = "A pick by chance is called round robin: some backends get several requests "
              "in a row, and others none.",
     .exposures = {{"LB-S1", "rotation", 1}, {"LB-S4", "rotation", 1}, {"LB-S2", "weights", 1}},
     .rules = &random_as_rr},
    {.id = "lb.same-seed",
     .story = "Every balancer begins at the same place, so twenty that start together pick the "
              "same backend at the same time, for ever.",
     .exposures = {{"LB-Q2", "many", 1}},
     .rules = &same_seed},
    {.id = "lb.sticky-connection",
     .story = "A backend is picked for each connection, and clients keep theirs for hours: one "
              "client, one backend, whatever the load.",
     .exposures = {{"LB-S1", "rotation", 1}},
     .interceptor = with_interceptor<BalancerProtocol, SticksToConnections>},
    {.id = "lb.signed-wrap",
     .story = "The counter of the turns has 32 bits and a sign: after 2^31 requests the place in "
              "the list is below 0.",
     .exposures = {{"LB-S10", "two-billion", 1}},
     .rules = &signed_wrap},
    {.id = "lb.burst-weights",
     .story = "A backend with the weight 5 gets its five requests in a row, and waits for the rest "
              "of the round.",
     .exposures = {{"LB-S8", "uneven", 1}},
     .rules = &burst_weights},
    {.id = "lb.race-counter",
     .story = "The counter is read when a request comes and written back later, so requests that "
              "overlap take the same turn.",
     .exposures = {{"LB-S4", "overlap", 1}, {"LB-S1", "overlap", 1}},
     .interceptor = with_interceptor<BalancerProtocol, WritesBackLate>},
    {.id = "lb.stale-index",
     .story = "The place in the list is kept while the list becomes shorter, and then lies behind "
              "its end, for ever.",
     .exposures = {{"LB-S10", "shrinking", 1}},
     .rules = &stale_index},
    {.id = "lb.empty-panic",
     .story = "Picking from an empty list throws: while there is no backend, requests end without "
              "an answer.",
     .exposures = {{"LB-L3", "nobody", 1}},
     .mutator = &panic_without_backends},
    {.id = "lb.no-health",
     .story = "The list is fixed and nobody looks whether a backend lives: each third request "
              "fails until a person comes.",
     .exposures = {{"LB-S3", "crash", 1}},
     .rules = &no_health,
     .decisions = 2},
    {.id = "lb.skip-dead-neighbour",
     .story = "Every backend has a turn, and a dead one leaves it to the next: that one has twice "
              "the load of the others.",
     .exposures = {{"LB-S1", "crash", 1}},
     .rules = &skip_dead_neighbour},
    {.id = "lb.flap",
     .story = "One lost probe takes a backend out, and one answer brings it back: the list is "
              "never still.",
     .exposures = {{"LB-L1", "lost-probes", 1}},
     .rules = &flap,
     .decisions = 2},
    {.id = "lb.no-return",
     .story = "A backend that was down stays out until somebody restarts the balancer.",
     .exposures = {{"LB-L2", "crash", 1}},
     .rules = &no_return},
    {.id = "lb.one-choice",
     .story = "A backend is drawn and taken, whatever it has to do: a slow one gets as much as the "
              "others, and its queue grows.",
     .exposures = {{"LB-Q1", "slow", 1}, {"LB-S6", "slow", 1}},
     .rules = &one_choice},
    {.id = "lb.leak-inflight",
     .story = "Only an answer takes a request out of the count: what was lost counts for ever, and "
              "the backend looks busy for ever.",
     .exposures = {{"LB-L1", "silence", 1}, {"LB-L3", "silence", 1}},
     .mutator = &wait_for_answers},
    {.id = "lb.no-slow-start",
     .story =
         "A new backend has nothing to do, so it gets most requests while its caches are cold.",
     .exposures = {{"LB-Q5", "newcomer", 1}},
     .rules = &no_slow_start},
    {.id = "lb.blackhole",
     .story = "A backend that fails every request at once has the shortest queue of all, and "
              "attracts what it can.",
     .exposures = {{"LB-Q4", "black-hole", 1}, {"LB-L1", "black-hole", 1}},
     .rules = &blackhole},
    {.id = "lb.eject-all",
     .story = "Whoever fails is taken out, without a limit: one bad kind of request, and nobody is "
              "left.",
     .exposures = {{"LB-Q3", "all-fail", 1}},
     .rules = &eject_all},
    {.id = "lb.stale-herd",
     .story = "Every balancer takes the backend that was least busy half a second ago: it is the "
              "same one for all.",
     .exposures = {{"LB-Q2", "old-news", 1}},
     .rules = &stale_herd},
    {.id = "lb.retry-same-host",
     .story = "A request that has failed is sent to the same backend once more, which fails it "
              "again.",
     .exposures = {{"LB-S7", "errors", 1}},
     .interceptor = with_interceptor<BalancerProtocol, AsksTheSameAgain>},
    {.id = "lb.retry-storm",
     .story = "Each failure is tried again, whatever it costs: when all fail, the load is three "
              "times as high.",
     .exposures = {{"LB-S7", "all-fail", 1}},
     .rules = &retry_storm},
    {.id = "lb.no-retry",
     .story = "A failure is passed on at once, though another backend could have served.",
     .exposures = {{"LB-S9", "errors", 1}},
     .rules = &no_retry}};

NodeFactory balancer_of(NodeId /*self*/, const BalancerConfig& config, const Rules& rules) {
  return factory_of<BalancerProtocol>(Balancer{.config = config, .rules = &rules});
}

}  // namespace

Implementation reference() {
  return properties::implementation_of(balancer_of, reference_rules);
}

std::vector<Flaw> flaws() {
  return properties::flaws_of(flaw_rows, balancer_of, reference_rules);
}

}  // namespace dsys::loadbalancer

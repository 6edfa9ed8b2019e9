#include "problems/cap/harness/parts.hpp"

#include "common/properties/flaw.hpp"
#include "problems/cap/available.hpp"
#include "problems/cap/node.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cap {
namespace {

NodeFactory replica_of(NodeId /*self*/, const StoreConfig& config, const Rules& rules) {
  if (config.mode == Mode::consistent) {
    return factory_of<StoreProtocol>(ConsistentReplica{.config = config, .rules = &rules});
  }
  return factory_of<StoreProtocol>(AvailableReplica{.config = config, .rules = &rules});
}

// --- Swapped rules ---

constexpr Rules cp_swapped{.quorums = [](std::size_t) { return Quorums{.read = 1, .write = 1}; }};

constexpr Rules ca_swapped{
    .quorums = [](std::size_t replicas) { return Quorums{.read = 1, .write = replicas}; }};

constexpr Rules read_replica{
    .quorums = [](std::size_t replicas) { return Quorums{.read = 1, .write = replicas / 2 + 1}; }};

constexpr Rules half_is_enough{.quorums = [](std::size_t replicas) {
  return Quorums{.read = (replicas + 1) / 2, .write = (replicas + 1) / 2};
}};

constexpr Rules anybody_counts{
    .keeps_copies = [](const std::vector<NodeId>&, NodeId) { return true; }};

constexpr Rules no_writeback{.is_settled = [](const std::vector<Stamp>&) { return true; }};

constexpr Rules timeout_means_failed{
    .outcome_in_time = [](Action, bool) { return Outcome::unavailable; }};

constexpr Rules latest_date{.replaces = [](const Update& update, const Update& other) {
  const bool are_values = update.action == Action::put && other.action == Action::put;
  return are_values ? update.date > other.date : reference_rules.replaces(update, other);
}};

constexpr Rules one_side_wins{.replaces = [](const Update& update, const Update& other) {
  const bool is_apart = count_in(update.seen, other.origin) < other.number &&
                        count_in(other.seen, update.origin) < update.number;
  return is_apart ? update.origin < other.origin : reference_rules.replaces(update, other);
}};

constexpr Rules no_sessions{
    .may_answer = [](const VectorClock&, const VectorClock&) { return true; }};

// --- Crooked contexts ---

void answer_with_an_error(const Input& input, Effects& effects) {
  const auto* const request = input.message_as<Request>();
  if (request == nullptr) return;
  const Reply error{.call = request->call, .outcome = Outcome::unavailable};
  effects = {Send{input.from, StoreProtocol::Message(error).shared()}};
}

void wait_for_ever(const Input& /*input*/, Effects& effects) {
  properties::drop_set<RequestTimeout>(effects);
}

void never_tell_others(const Input& /*input*/, Effects& effects) {
  properties::drop_sent<Digest>(effects);
}

// What was taken out leaves nothing behind, and the others still have it.
void tell_of_the_item(const Input& /*input*/, Effects& effects) {
  properties::change_sent<Updates>(effects, [](Updates& told) {
    for (Update& one : told.updates) {
      if (one.action == Action::remove) one.action = Action::add;
    }
  });
}

// --- Detours ---

// What each client has asked for, so that an answer tells what it is about.
struct Asked {
  std::map<NodeId, Request> last;

  template <typename Visit>
  void for_each_done(const Effects& effects, Visit visit) {
    for (const Effect& effect : effects) {
      const auto* const reply = properties::sent_message<Reply>(effect);
      const bool is_done = reply != nullptr && reply->outcome == Outcome::done;
      if (is_done) visit(last[std::get<Send>(effect).to], *reply);
    }
  }
};

// Answers what was asked not long ago as it did then.
struct Caches {
  struct Entry {
    std::vector<Number> values;
    Time until{};
  };
  std::map<std::string, Entry> entries;
  Asked asked;
  Time now{};

  bool on_receive(StoreContext& context, NodeId from, StoreProtocol::Message& message) {
    now = context.now();
    const auto* const request = message.as<Request>();
    if (request == nullptr) return true;
    asked.last[from] = *request;
    if (request->action != Action::get) entries.erase(request->key);
    const auto found = entries.find(request->key);
    if (found == entries.end() || found->second.until < now) return true;
    context.send(from, Reply{request->call, Outcome::done, found->second.values, {}});
    return false;
  }
  void on_effects(Effects& effects) {
    constexpr Duration kept_for = 1s;
    asked.for_each_done(effects, [&](const Request& request, const Reply& reply) {
      if (request.action == Action::get) entries[request.key] = {reply.values, now + kept_for};
    });
  }
};

// Who has written a key last takes itself for its leader, until it hears of another one.
struct LeadsWhatItWrote {
  std::map<std::string, Number> led;
  Asked asked;

  bool on_receive(StoreContext& context, NodeId from, StoreProtocol::Message& message) {
    if (const auto* const store = message.as<Store>()) led.erase(store->key);
    const auto* const request = message.as<Request>();
    if (request == nullptr) return true;
    asked.last[from] = *request;
    const auto found = led.find(request->key);
    if (request->action != Action::get || found == led.end()) return true;
    context.send(from, Reply{request->call, Outcome::done, {found->second}, {}});
    return false;
  }
  void on_effects(Effects& effects) {
    asked.for_each_done(effects, [&](const Request& request, const Reply& reply) {
      const bool is_register = request.action == Action::put && reply.seen.empty();
      if (is_register) led[request.key] = request.value;
    });
  }
};

// Who had to refuse once refuses until somebody starts it again.
struct StaysClosed {
  bool is_closed = false;

  bool on_receive(StoreContext& context, NodeId from, StoreProtocol::Message& message) const {
    const auto* const request = message.as<Request>();
    if (!is_closed || request == nullptr) return true;
    context.send(from, Reply{.call = request->call, .outcome = Outcome::unavailable});
    return false;
  }
  void on_effects(Effects& effects) {
    for (const Effect& effect : effects) {
      const auto* const reply = properties::sent_message<Reply>(effect);
      is_closed = is_closed || (reply != nullptr && reply->outcome != Outcome::done);
    }
  }
};

// Keeps of a count only what it comes to.
struct StoresSums {
  std::map<std::string, Number> sums;

  bool on_receive(StoreContext& /*context*/, NodeId /*from*/, StoreProtocol::Message& message) {
    if (const auto* const told = message.as<Updates>()) {
      for (const Update& one : told->updates) sums[one.key] = std::max(sums[one.key], one.value);
    }
    message.change<Request>([&](Request& request) {
      if (request.action != Action::increment) return;
      request.action = Action::put;
      request.value += sums[request.key];
      sums[request.key] = request.value;
    });
    return true;
  }
  static void on_effects(Effects& /*effects*/) {}
};

// In the order in which the answer grows: what the letters mean, majorities, honest answers, the
// disk; then what becomes of answers that were given apart.
const std::vector<properties::FlawRow<Rules>> flaw_rows{
    {.id = "cap.error-is-available",
     .story =
         "\"Available means that every request gets a response\": each gets an error, at once.",
     .exposures = {{"CP-L2", "proof", 1}, {"CP-L1", "everywhere", 1}},
     .mutator = answer_with_an_error},
    {.id = "cap.cp-swapped",
     .story = "\"CP means that it keeps running in a split\": both sides go on, each with the "
              "copies that it has.",
     .exposures = {{"CP-S1", "proof", 1}, {"CP-S7", "proof", 1}},
     .rules = &cp_swapped},
    {.id = "cap.ca-swapped",
     .story =
         "\"CA: consistent and available\": a write needs every copy, so in a split nobody writes.",
     .exposures = {{"CP-L2", "proof", 1}},
     .rules = &ca_swapped},
    {.id = "cap.read-replica",
     .story = "\"Reading from replicas keeps consistency\": a read is answered by whichever copy "
              "is near.",
     .exposures = {{"CP-S1", "proof", 1}},
     .exploration = "two-reads",
     .rules = &read_replica},
    {.id = "cap.cache-is-consistency-free",
     .story = "\"A cache adds availability for free\": what was read is answered again for a "
              "second, whatever has become of it.",
     .exposures = {{"CP-S1", "proof", 1}},
     .interceptor = with_interceptor<StoreProtocol, Caches>},
    {.id = "cap.two-node-tiebreak",
     .story = "Half of the copies are taken for a majority: of two replicas each goes on alone.",
     .exposures = {{"CP-S1", "two-nodes", 1}, {"CP-S7", "two-nodes", 1}},
     .rules = &half_is_enough},
    {.id = "cap.no-writeback",
     .story = "A read asks a majority and returns the latest copy, without seeing to it that a "
              "majority has it.",
     .exposures = {{"CP-S1", "inversion", 1}, {"CP-S7", "inversion", 1}},
     .exploration = "two-reads",
     .rules = &no_writeback},
    {.id = "cap.stale-leader-read",
     .story = "Who has written a value last takes itself for its leader, and answers reads alone.",
     .exposures = {{"CP-S1", "sides", 1}},
     .interceptor = with_interceptor<StoreProtocol, LeadsWhatItWrote>},
    {.id = "cap.sloppy-as-strict",
     .story = "Whoever is asked stands in for a copy that cannot be reached, and counts for the "
              "majority.",
     .exposures = {{"CP-S1", "home", 1}, {"CP-S9", "home", 1}},
     .rules = &anybody_counts},
    {.id = "cap.timeout-means-failed",
     .story = "A write that was sent out and not confirmed in time is reported as not done.",
     .exposures = {{"CP-S2", "lost-answers", 1}},
     .rules = &timeout_means_failed},
    {.id = "cap.blocked-forever",
     .story = "Who reaches no majority waits for one, and its clients with it.",
     .exposures = {{"CP-L4", "proof", 1}},
     .mutator = wait_for_ever},
    {.id = "cap.stays-closed",
     .story = "Who had to refuse once refuses until somebody starts it again.",
     .exposures = {{"CP-L3", "proof", 1}},
     .interceptor = with_interceptor<StoreProtocol, StaysClosed>},
    {.id = "cap.w1-ack",
     .story = "\"Done\" is said first, and written down afterwards.",
     .exposures = {{"CP-S1", "dark", 1}, {"CP-S6", "receipt", 1}, {"CP-S5", "receipt", 1}},
     .exploration = "lost-power",
     .mutator = properties::sync_last},
    {.id = "cap.no-merge",
     .story = "Replicas that went on alone never tell each other what they did.",
     .exposures = {{"CP-S4", "cart", 1}, {"CP-S5", "cart", 1}},
     .mutator = never_tell_others},
    {.id = "cap.counter-lww",
     .story = "Of a count only the sum is stored: two sides that both go from 10 to 11 are at 11 "
              "together.",
     .exposures = {{"CP-S5", "cart", 1}, {"CP-S3", "everywhere", 1}},
     .interceptor = with_interceptor<StoreProtocol, StoresSums>},
    {.id = "cap.heal-overwrite",
     .story = "When the two sides hear each other again, one side's changes take the place of the "
              "other's.",
     .exposures = {{"CP-S5", "cart", 1}},
     .rules = &one_side_wins},
    {.id = "cap.lww-skew",
     .story = "Of two values the one with the later date stays, and a clock is ahead.",
     .exposures = {{"CP-S5", "skew", 1}, {"CP-S3", "skew", 1}},
     .rules = &latest_date},
    {.id = "cap.delete-resurrect",
     .story = "A removal leaves no trace: the others still have the item, and it comes back.",
     .exposures = {{"CP-S4", "cart", 1}},
     .mutator = tell_of_the_item},
    {.id = "cap.session-switch",
     .story =
         "A client asks at another replica than before, and does not find what it has written.",
     .exposures = {{"CP-S3", "moving", 1}, {"CP-S11", "moving", 1}},
     .exploration = "moving-client",
     .rules = &no_sessions}};

}  // namespace

Implementation reference() {
  return properties::implementation_of(replica_of, reference_rules);
}

std::vector<Flaw> flaws() {
  return properties::flaws_of(flaw_rows, replica_of, reference_rules);
}

}  // namespace dsys::cap

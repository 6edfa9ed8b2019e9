#include "problems/lock/harness/parts.hpp"

#include "common/properties/flaw.hpp"
#include "problems/lock/environment/resource.hpp"
#include "problems/lock/environment/store.hpp"
#include "problems/lock/node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace dsys::lock {
namespace {

// The client at n1, n2, ..., the store at s1 and the resource at r1.
NodeFactory node_of(NodeId self, const LockConfig& config, const Rules& rules) {
  if (self == config.store) return factory_of<LockProtocol>(Store{.config = config});
  if (self == config.resource) return factory_of<LockProtocol>(Resource{.rules = &rules});
  return factory_of<LockProtocol>(Client{.config = config, .rules = &rules});
}

// --- Swapped rules ---

// The usual first answer has one key for all clients.
std::string one_key(const std::string& lock, LeaseId /*lease*/) {
  return lock + "/owner";
}

constexpr Rules unconditional_put{
    .queue_key = one_key,
    .create_guard = [](const std::string&) { return std::vector<Compare>{}; },
    .owns = [](const std::vector<KeyValue>&, Revision) { return true; }};

constexpr Rules exists_check{
    .queue_key = one_key,
    .owns = [](const std::vector<KeyValue>& oldest, Revision) { return !oldest.empty(); }};

constexpr Rules no_recheck{
    .may_enter = [](const std::vector<KeyValue>&, Revision, Duration) { return true; }};

constexpr Rules watch_gap{.watch_from = [](Revision) { return Revision{0}; }};

constexpr Rules ttl_mismatch{.trusted_for = [](const Renewal& renewal, std::uint32_t) -> Duration {
  return renewal.sent_at + 10s - renewal.answered_at;
}};

constexpr Rules lease_from_receipt{.trusted_for = [](const Renewal& renewal, std::uint32_t) {
  return renewal.ttl * Duration(1s);
}};

constexpr Rules no_fencing{.fencing_token = [](const Session&) { return Revision{0}; }};

// Spread over 20 bits by a prime of xxHash: as good as random, and the same in each run.
constexpr Rules token_random{.fencing_token = [](const Session& session) {
  constexpr std::uint32_t prime = 3266489917;
  const auto spread = static_cast<std::uint32_t>(session.create_revision) * prime;
  return static_cast<Revision>(spread >> 12U) + 1;
}};

constexpr Rules fence_strict{.accepts = [](Revision token, Revision highest_token) {
  return token == 0 || token > highest_token;
}};

// --- Crooked contexts ---

using properties::change_sent;

bool begins_with(const TxnRequest& request, RequestKind kind) {
  return !request.success.empty() && request.success.front().request == kind;
}

void put_without_lease(const Input& /*input*/, Effects& effects) {
  change_sent<TxnRequest>(effects, [](TxnRequest& request) {
    if (begins_with(request, RequestKind::put)) request.success.front().lease = 0;
  });
}

void renew_never(const Input& /*input*/, Effects& effects) {
  properties::drop_set<RenewalInterval>(effects);
}

void limit_nothing(const Input& /*input*/, Effects& effects) {
  properties::drop_set<HoldLimit>(effects);
}

// A watch of, or an operation on, all keys of the queue.
template <typename Request>
void widen(Request& request) {
  const KeyRange queue = queue_of(LockConfig{}.lock);
  request.key = queue.key;
  request.range_end = queue.range_end;
}

void watch_the_queue(const Input& /*input*/, Effects& effects) {
  change_sent<WatchCreateRequest>(effects, widen<WatchCreateRequest>);
}

// A release that only cancels contexts of finished calls: nothing is sent.
void release_nothing(const Input& /*input*/, Effects& effects) {
  std::erase_if(effects, [](const Effect& effect) {
    const auto* const request = properties::sent_message<TxnRequest>(effect);
    return (request != nullptr && begins_with(*request, RequestKind::delete_range)) ||
           properties::sent_message<LeaseRevokeRequest>(effect) != nullptr;
  });
}

// Deletes the lock by its name, whoever's it is by then.
void delete_by_name(const Input& /*input*/, Effects& effects) {
  change_sent<TxnRequest>(effects, [](TxnRequest& request) {
    if (!begins_with(request, RequestKind::delete_range)) return;
    widen(request.success.front());
    request.compare.clear();
  });
}

void read_without_token(const Input& /*input*/, Effects& effects) {
  change_sent<ReadRequest>(effects, [](ReadRequest& request) { request.token = 0; });
}

template <typename Output>
bool emits(const Effects& effects) {
  return std::any_of(effects.begin(), effects.end(), [](const Effect& effect) {
    return properties::emitted<Output>(effect) != nullptr;
  });
}

void lose_silently(const Input& /*input*/, Effects& effects) {
  std::erase_if(effects,
                [](const Effect& effect) { return properties::emitted<Lost>(effect) != nullptr; });
}

void end_with_the_loss(const Input& /*input*/, Effects& effects) {
  if (emits<Lost>(effects)) properties::drop_set<NextRound>(effects);
}

// The report comes when all that was asked for is on its way.
void report_last(const Input& /*input*/, Effects& effects) {
  if (!emits<Released>(effects)) return;
  std::stable_partition(effects.begin(), effects.end(),
                        [](const Effect& effect) { return !std::holds_alternative<Emit>(effect); });
}

// The other machine has not got it yet when the client is answered.
void replicate_later(const Input& /*input*/, Effects& effects) {
  std::erase_if(effects, [](const Effect& effect) { return std::holds_alternative<Sync>(effect); });
}

// --- Detours ---

// Puts its key under another name at each attempt, and goes by the last one.
struct NewKeyEachTime {
  std::string key;   // as the client calls it
  std::string last;  // as it was put last
  std::uint32_t attempts = 0;

  static bool on_receive(LockContext& /*context*/, NodeId /*from*/,
                         LockProtocol::Message& /*one*/) {
    return true;
  }

  void on_effects(Effects& effects) {
    change_sent<TxnRequest>(effects, [&](TxnRequest& request) {
      if (begins_with(request, RequestKind::put)) attempt(request.success.front().key);
      for (Compare& one : request.compare) rename(one.key);
      for (RequestOp& one : request.success) rename(one.key);
      for (RequestOp& one : request.failure) rename(one.key);
    });
    change_sent<RangeRequest>(effects, [&](RangeRequest& request) { rename(request.key); });
  }

  void attempt(const std::string& name) {
    attempts = name == key ? attempts + 1 : 1;
    key = name;
    last = fmt::format("{}-{}", key, attempts);
  }
  void rename(std::string& name) const {
    if (name == key) name = last;
  }
};

// Looks first and puts then: the transaction that puts the key and reads the oldest one goes out as
// a range request, and then a put. The client is answered as if it were one step.
struct TwoSteps {
  std::optional<TxnRequest> pending;
  std::vector<KeyValue> oldest;

  bool on_receive(LockContext& context, NodeId from, LockProtocol::Message& message) {
    const auto* const looked = message.as<RangeResponse>();
    const auto* const put = message.as<PutResponse>();
    if (pending && looked != nullptr && looked->call == pending->call) {
      oldest = looked->kvs;
      const RequestOp& wanted = pending->success.front();
      context.send(from, PutRequest{pending->call, wanted.key, wanted.value, wanted.lease});
      return false;
    }
    if (pending && put != nullptr && put->call == pending->call) message = as_transaction(*put);
    return true;
  }

  void on_effects(Effects& effects) {
    for (Effect& effect : effects) {
      const auto* const request = properties::sent_message<TxnRequest>(effect);
      if (request == nullptr || !begins_with(*request, RequestKind::put)) continue;
      pending = *request;
      const RequestOp& look = pending->success.back();
      const RangeRequest look_first{.call = pending->call,
                                    .key = look.key,
                                    .range_end = look.range_end,
                                    .limit = look.limit,
                                    .sort_order = look.sort_order,
                                    .sort_target = look.sort_target};
      std::get<Send>(effect).message = LockProtocol::Message(look_first).shared();
    }
  }

  // Its own key is the first if there was none when it looked.
  TxnResponse as_transaction(const PutResponse& put) {
    const KeyValue own{.key = pending->success.front().key, .create_revision = put.revision};
    TxnResponse answer{.call = put.call,
                       .revision = put.revision,
                       .succeeded = true,
                       .responses = {{}, {.kvs = oldest.empty() ? std::vector{own} : oldest}},
                       .error = put.error};
    pending.reset();
    oldest.clear();
    return answer;
  }
};

// A write that is not answered in time is done again as a new one, on what the counter is by then.
// So that there is room for the new calls, a thousand stand for each of the client's.
struct WritesAnew {
  static constexpr Call room = 1000;

  Call latest = 0;
  std::int64_t attempts = 0;

  static bool on_receive(LockContext& /*context*/, NodeId /*from*/,
                         LockProtocol::Message& message) {
    message.change<ResourceReply>([](ResourceReply& reply) { reply.call /= room; });
    return true;
  }

  void on_effects(Effects& effects) {
    change_sent<ReadRequest>(effects, [](ReadRequest& request) { request.call *= room; });
    change_sent<WriteRequest>(effects, [&](WriteRequest& request) {
      attempts = request.call == latest ? attempts + 1 : 0;
      latest = request.call;
      request.call = request.call * room + static_cast<Call>(attempts);
      request.value += attempts;
    });
  }
};
DSYS_DESCRIBE(WritesAnew, latest, attempts)

// In the order in which an answer grows: taking it, keeping it, giving it back, fencing.
const std::vector<properties::FlawRow<Rules>> flaw_rows{
    {.id = "lock.unconditional-put",
     .story = "The key is put without a condition: the put succeeds for everybody, so everybody "
              "owns.",
     .exposures = {{"LK-S1", "contention", 1}},
     .exploration = "contention",
     .rules = &unconditional_put,
     .decisions = 3},
    {.id = "lock.exists-check",
     .story = "The put is conditional, but then the client only looks whether the key exists. It "
              "does: it is another client's.",
     .exposures = {{"LK-S1", "contention", 1}},
     .exploration = "contention",
     .rules = &exists_check,
     .decisions = 2},
    {.id = "lock.check-then-set",
     .story = "The client looks whether the key is there, and puts it in a second call. Between "
              "the two another client puts its own.",
     .exposures = {{"LK-S1", "contention", 1}},
     .exploration = "contention",
     .interceptor = with_interceptor<LockProtocol, TwoSteps>},
    {.id = "lock.herd",
     .story = "All waiters watch the whole queue: each release wakes them all, and all ask again.",
     .exposures = {{"LK-L4", "crowd", 1}},
     .mutator = watch_the_queue},
    {.id = "lock.no-recheck",
     .story = "When its predecessors have gone, a client enters whether its own key is still there "
              "or not.",
     .exposures = {{"LK-S5", "expired-waiter", 1}},
     .exploration = "expiry",
     .rules = &no_recheck},
    {.id = "lock.watch-gap",
     .story = "The watch begins when it arrives, not where the reading ended: what happened "
              "between is missed.",
     .exposures = {{"LK-L2", "missed-wakeup", 1}, {"LK-L9", "missed-wakeup", 1}},
     .rules = &watch_gap},
    {.id = "lock.retry-new-key",
     .story = "Each attempt puts a key of another name: after a lost answer the client waits "
              "behind its own first key.",
     .exposures = {{"LK-S7", "lost-replies", 1}},
     .exploration = "lost-reply",
     .interceptor = with_interceptor<LockProtocol, NewKeyEachTime>},
    {.id = "lock.no-lease",
     .story = "The key has no lease: when its owner crashes it stays for ever.",
     .exposures = {{"LK-L1", "holder-crash", 1}},
     .mutator = put_without_lease},
    {.id = "lock.ttl-mismatch",
     .story = "The lease is shorter than the work and never renewed, and the client believes in a "
              "longer one.",
     .exposures = {{"LK-L5", "long-hold", 1}},
     .rules = &ttl_mismatch,
     .mutator = renew_never,
     .decisions = 2},
    {.id = "lock.renew-forever",
     .story = "Renewals do not depend on the work: an owner whose work hangs keeps the lock for "
              "ever.",
     .exposures = {{"LK-L1", "hung-work", 1}},
     .mutator = limit_nothing},
    {.id = "lock.lease-from-receipt",
     .story = "The deadline counts from when the renewal was answered, not from when it was sent.",
     .exposures = {{"LK-S6", "slow-renewal", 1}},
     .rules = &lease_from_receipt},
    {.id = "lock.wall-clock",
     .story = "The deadline is on the wall clock, which can be set back.",
     .exposures = {{"LK-S6", "wall-clock", 1}},
     .interceptor = properties::by_the_date},
    {.id = "lock.loss-unsaid",
     .story =
         "The owner that has lost the lock stops and begins anew without a word: nobody learns "
         "that its ownership is over.",
     .exposures = {{"LK-S9", "slow-renewal", 1}},
     .mutator = lose_silently},
    {.id = "lock.loss-final",
     .story = "The owner that has lost the lock does not begin its round again: its work is never "
              "done.",
     .exposures = {{"LK-L7", "wall-clock", 1}},
     .mutator = end_with_the_loss},
    {.id = "lock.write-anew",
     .story =
         "A write whose answer is late is done again as a new one, with a new call: both count.",
     .exposures = {{"LK-S11", "slow-answers", 1}, {"LK-S8", "slow-answers", 1}},
     .interceptor = with_interceptor<LockProtocol, WritesAnew>},
    {.id = "lock.release-unsaid",
     .story = "The request that gives the lock back leaves before the client says that it does not "
              "own it any more.",
     .exposures = {{"LK-S10", "release", 1}},
     .mutator = report_last},
    {.id = "lock.cancel-not-revoke",
     .story = "To release, the client only cancels its own calls, which are over. The store is "
              "told nothing.",
     .exposures = {{"LK-L2", "release", 1}},
     .mutator = release_nothing},
    {.id = "lock.delete-foreign",
     .story = "The release deletes the lock by name, without asking whose it is now.",
     .exposures = {{"LK-S4", "late-release", 1}, {"LK-S1", "late-release", 1}},
     .mutator = delete_by_name},
    {.id = "lock.no-fencing",
     .story = "The resource is shown no token, so it cannot tell a late writer from the owner.",
     .exposures = {{"LK-S2", "late-write", 1}, {"LK-S3", "contention", 1}},
     .exploration = "zombie",
     .rules = &no_fencing},
    {.id = "lock.token-random",
     .story =
         "The token is a random number, so a later owner's may be lower than an earlier one's.",
     .exposures = {{"LK-S3", "contention", 1}, {"LK-S2", "late-write", 4}},
     .exploration = "contention",
     .rules = &token_random},
    {.id = "lock.fence-writes-only",
     .story = "Reads carry no token, so the resource learns of a new owner only when that one "
              "writes.",
     .exposures = {{"LK-S2", "pause", 1}},
     .exploration = "zombie",
     .mutator = read_without_token},
    {.id = "lock.fence-strict",
     .story = "The resource accepts only tokens that are higher than the last: the owner's second "
              "request is refused.",
     .exposures = {{"LK-S2", "contention", 1}},
     .exploration = "zombie",
     .part = "the resource",
     .rules = &fence_strict},
    {.id = "lock.async-replica",
     .story = "The store answers before its replica has the change: a failover forgets the lock.",
     .exposures = {{"LK-S1", "failover", 1}, {"LK-S3", "failover", 1}},
     .part = "the store",
     .mutator = replicate_later,
     .letter = 's'}};

}  // namespace

Implementation reference() {
  return properties::implementation_of(node_of, reference_rules);
}

std::vector<Flaw> flaws() {
  return properties::flaws_of(flaw_rows, node_of, reference_rules);
}

}  // namespace dsys::lock

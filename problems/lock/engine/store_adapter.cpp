#include "problems/lock/engine/store_adapter.hpp"

#include "common/formats/json.hpp"
#include "common/os/external_error.hpp"
#include "problems/lock/engine/gateway.hpp"

#include <string>
#include <utility>

namespace dsys::lock {

// A request that a leader took with it is not answered for 7 s; its client has long asked again.
constexpr Duration talk_timeout = 3s;
constexpr std::size_t talks_max = 400;  // what a program asks beyond them is lost
constexpr Duration short_while = 15ms;

void StoreAdapter::on_message(AnyContext& context, NodeId from, const SharedValue& message) {
  const LockProtocol::Message request(message);
  const auto* const watch = request.as<WatchCreateRequest>();
  if (watch != nullptr) end_watch(from, watch->watch_id);
  if (const auto* const cancel = request.as<WatchCancelRequest>())
    end_watch(from, cancel->watch_id);
  const LeaseId granted = request.as<LeaseGrantRequest>() == nullptr ? 0 : etcd_.next_lease();
  const auto asked = to_gateway(etcd_.space(), request, granted);
  if (!asked || talks_.size() >= talks_max) return;
  talks_.push_back({.client = from,
                    .request = request,
                    .call = etcd_.call(asked->path, asked->json),
                    .attempt = watch != nullptr ? nullptr : &witness_.attempt(from, request),
                    .since = context.now()});
}

void StoreAdapter::look(AnyContext& context) {
  LockContext own(context);
  talks_.remove_if([&](Talk& talk) {
    talk.call->take([&](const JsonView& said) { hear(own, talk, said); });
    const bool is_late = talk.attempt != nullptr && context.now() - talk.since > talk_timeout;
    if (!talk.call->is_over() && !is_late) return false;
    if (talk.attempt != nullptr) talk.attempt->state = Attempt::State::in_doubt;
    return true;
  });
  if (etcd_.look(context)) hang_up();
  hear_changes(context.now());
  witness_.tell(own);
  give_answers(own);
  do_chores(own);
}

void StoreAdapter::end_watch(NodeId client, Call id) {
  talks_.remove_if([&](const Talk& talk) {
    const auto* const watch = talk.request.as<WatchCreateRequest>();
    return watch != nullptr && talk.client == client && watch->watch_id == id;
  });
}

// Watches end, and tell nobody.
void StoreAdapter::hang_up() {
  for (const Talk& talk : talks_) {
    if (talk.attempt != nullptr) talk.attempt->state = Attempt::State::in_doubt;
  }
  talks_.clear();
  changes_.reset();
  chore_.reset();
}

void StoreAdapter::hear(LockContext& context, Talk& talk, const JsonView& said) {
  const auto message = from_gateway(etcd_.space(), talk.request, said, witness_.told());
  if (!message)
    return context.note("etcd has no answer for {}: {}", talk.client, engines::error_in(said));
  Answer answer{talk.client, *message, engines::revision_in(said), context.now()};
  if (Attempt* const attempt = std::exchange(talk.attempt, nullptr)) {
    attempt->state = Attempt::State::answered;
    attempt->answer = message;
    attempt->answered_at = answer.rests_on;
  }
  // These two say nothing of keys, so they need not wait.
  if (const auto* const grant = message->as<LeaseGrantResponse>()) {
    witness_.tell_grant(context, talk.client, *grant);
    witness_.see_promise(grant->id, grant->ttl, talk.since);
    answer.rests_on = 0;
  } else if (const auto* const renewal = message->as<LeaseKeepAliveResponse>()) {
    witness_.see_promise(renewal->id, renewal->ttl, talk.since);
    answer.rests_on = 0;
  }
  if (const auto* const ended = message->as<LeaseRevokeResponse>();
      ended != nullptr && ended->found) {
    answer.revoked = talk.request.as<LeaseRevokeRequest>()->id;
  }
  answers_.push_back(std::move(answer));
}

void StoreAdapter::hear_changes(Time now) {
  if (changes_ == nullptr) {
    if (now < watch_again_at_) return;
    watch_again_at_ = now + short_while;
    Json watch = etcd_.space().all_keys();
    watch["start_revision"] = std::to_string(witness_.seen() + 1);
    changes_ = etcd_.call("watch", Json{{"create_request", watch}}.dump());
  }
  changes_->take([&](const JsonView& said) {
    const WatchResponse news = watch_response_in(etcd_.space(), said);
    if (news.canceled) {
      throw ExternalError(
          "etcd was compacted before the judges had seen its changes; run it again");
    }
    for (const WatchEvent& change : news.events) witness_.see(change);
  });
  if (changes_->is_over()) changes_.reset();
}

void StoreAdapter::give_answers(LockContext& context) {
  answers_.remove_if([&](const Answer& answer) {
    if (answer.rests_on > witness_.told()) return false;
    witness_.tell_end(context, answer.revoked, Cause::revoked);
    context.send(answer.client, answer.message);
    return true;
  });
}

void StoreAdapter::do_chores(LockContext& context) {
  if (chore_ != nullptr && !chore_->is_over()) return;
  chore_.reset();
  if (habits_.forgets_at_once && compacted_ < witness_.told()) {
    compacted_ = witness_.told();
    context.note("forgets what changed before revision {}", compacted_);
    chore_ = etcd_.call("kv/compaction", Json{{"revision", std::to_string(compacted_)}}.dump());
  }
  // The revisions of others never come by our watch. A put of our own shows that it is past them.
  if (!habits_.is_shared || answers_.empty()) return;
  Answer& oldest = answers_.front();
  if (oldest.rests_on <= witness_.seen() || context.now() - oldest.since < short_while) return;
  oldest.since = context.now();
  chore_ = etcd_.call("kv/put", Json{{"key", engines::base64(etcd_.space().prefix)}}.dump());
}

}  // namespace dsys::lock

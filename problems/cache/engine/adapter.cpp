#include "problems/cache/engine/adapter.hpp"

#include "common/os/external_error.hpp"
#include "problems/cache/node.hpp"

#include <fmt/format.h>

namespace dsys::cache {

constexpr std::size_t open_requests_max = 2'000;  // what comes beyond them is lost

void RedisAdapter::on_start(AnyContext& context, std::span<const SharedValue> /*disk*/) {
  last_lease_ = new_series(context.random());
  server_.begin_life();
}

void RedisAdapter::on_message(AnyContext& context, NodeId from, const SharedValue& message) {
  if (open_.size() >= open_requests_max) return;
  RedisClient& client = server_.client();
  if (const auto* const get = message->as<Get>()) {
    client.send(get_command(server_.use_keys(get->key), *get, ++last_lease_, config_.lease_time));
  } else if (const auto* const fill = message->as<Fill>()) {
    const Duration lifetime = reference_rules.lifetime(config_, fill->row, context.random());
    client.send(fill_command(server_.use_keys(fill->key), *fill, lifetime));
  } else if (const auto* const change = message->as<Invalidate>()) {
    client.send(invalidate_command(server_.use_keys(change->key), *change, config_.memory));
  } else {
    return;  // it is not for a cache
  }
  open_.push_back({from, message, last_lease_, net::real_now()});
}

void RedisAdapter::look(AnyContext& context) {
  AdapterContext own(context);
  RedisClient& client = server_.client();
  while (const auto reply = client.take()) {
    hear(own, open_.front(), *reply);
    open_.pop_front();
  }
  tell_hits(own);
  const bool is_silent =
      !open_.empty() && net::real_now() - open_.front().since > RedisServer::patience;
  if (is_silent && !server_.is_own()) give_up("does not answer");
  if (!client.is_cut_off()) return;
  // Nobody knows what it has run, or lost in a restart, so nothing could be judged from here on.
  if (!server_.is_own()) give_up("has closed the connection");
  open_.clear();  // ours is starting, and does not listen yet
  client.hang_up();
}

void RedisAdapter::hear(AdapterContext& context, const Request& request, const RedisReply& reply) {
  if (!reply.trouble.empty()) give_up(reply.trouble);
  const auto result = script_result(reply);
  if (!result) give_up("does not run scripts as Redis does");
  context.emit(RedisRuns{result->milliseconds});
  if (const auto* const get = request.message->as<Get>()) {
    context.emit(*get);
    answer(context, request, *get, *result);
    ++reads_;
    if (result->word == "hit") ++hits_;
    last_read_at_ = context.now();
  } else if (const auto* const fill = request.message->as<Fill>()) {
    context.emit(*fill);
    tell_fill(context, *fill, *result);
  } else if (const auto* const change = request.message->as<Invalidate>()) {
    context.emit(*change);
    if (tells_ == Tells::each_step) {
      context.note("hears that {} has version {}, and remembers it", change->key, change->version);
    }
    context.send(request.from, Invalidated{change->key, change->version});
  }
}

void RedisAdapter::answer(AdapterContext& context, const Request& request, const Get& get,
                          const ScriptResult& result) const {
  GetReply reply{.call = get.call, .key = get.key, .outcome = Outcome::wait};
  if (result.word == "rejoined" && tells_ != Tells::nothing) {
    context.note("was out of the list: all that it has is void");
  }
  if (result.word == "hit") {
    reply.outcome = Outcome::hit;
    reply.row = result.row;
    if (tells_ == Tells::each_step) context.note("has {}: a hit", get.key);
  } else if (result.word != "wait") {
    reply.outcome = Outcome::load;
    reply.lease = request.lease;
    if (tells_ == Tells::each_step)
      context.note("has no {}: {} gets a lease to load it", get.key, request.from);
  }
  context.send(request.from, reply);
}

void RedisAdapter::tell_fill(AdapterContext& context, const Fill& fill,
                             const ScriptResult& result) const {
  if (tells_ == Tells::nothing) return;
  if (result.word == "late") {
    context.note("refuses version {} of {}: the lease is over", fill.row.version, fill.key);
  } else if (result.word == "old") {
    context.note("refuses version {} of {}: it knows of version {}", fill.row.version, fill.key,
                 result.row.version);
  } else if (tells_ == Tells::each_step) {
    context.note("stores version {} of {}", fill.row.version, fill.key);
  }
}

// When a row of reads is over.
void RedisAdapter::tell_hits(AdapterContext& context) {
  constexpr unsigned reads_min = 3;
  constexpr Duration lull = 500ms;
  if (tells_ != Tells::surprises || reads_ < reads_min || context.now() - last_read_at_ < lull)
    return;
  context.note("had the row in {} of {} reads", hits_, reads_);
  hits_ = reads_ = 0;
}

void RedisAdapter::give_up(std::string_view trouble) const {
  throw ExternalError(fmt::format("the Redis at {} {}", server_.address(), trouble));
}

}  // namespace dsys::cache

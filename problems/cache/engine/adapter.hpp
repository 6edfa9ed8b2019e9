// The seat of a cache, played by a real Redis: each request becomes a script, and its result the
// answer. The seat draws the numbers of leases and the lengths of lives, and decides nothing.
#pragma once

#include "problems/cache/engine/checkers.hpp"
#include "problems/cache/engine/server.hpp"

#include <cstdint>
#include <deque>
#include <span>
#include <string_view>
#include <utility>

namespace dsys::cache {

// What a seat says in the story.
enum class Tells : std::uint8_t { nothing, surprises, each_step };

class RedisAdapter final : public engines::LiveNode {
 public:
  RedisAdapter(RedisServer& server, CacheConfig config, Tells tells)
      : server_(server), config_(std::move(config)), tells_(tells) {}

  void on_start(AnyContext& context, std::span<const SharedValue> disk) override;
  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override;
  void look(AnyContext& context) override;

 private:
  using AdapterContext = Context<AdapterProtocol>;

  struct Request {
    NodeId from{};
    SharedValue message;
    LeaseNumber lease = 0;  // that a Get may be granted
    Time since{};           // by the machine's clock
  };

  void hear(AdapterContext& context, const Request& request, const RedisReply& reply);
  void tell_hits(AdapterContext& context);
  void answer(AdapterContext& context, const Request& request, const Get& get,
              const ScriptResult& result) const;
  void tell_fill(AdapterContext& context, const Fill& fill, const ScriptResult& result) const;
  [[noreturn]] void give_up(std::string_view trouble) const;

  RedisServer& server_;
  CacheConfig config_;
  Tells tells_;
  LeaseNumber last_lease_ = 0;
  std::deque<Request> open_;
  unsigned reads_ = 0;  // since they were last told
  unsigned hits_ = 0;
  Time last_read_at_{};
};

}  // namespace dsys::cache

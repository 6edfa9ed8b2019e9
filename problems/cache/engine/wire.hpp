// As much of Redis's protocol, RESP2, as our commands need: no reply has a list within a list.
#pragma once

#include "common/net/stream.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::cache {

using RedisCommand = std::vector<std::string>;

struct RedisReply {
  std::vector<std::string> words{};  // one, or those of a list; a number in digits; nil is empty
  std::string trouble{};             // in their place, for the user: "says: NOAUTH ..."
};

std::string bytes_of(const RedisCommand& command);

// Takes the first one from the front, if it has come wholly.
std::optional<RedisReply> take_reply(std::string& received);

// One connection, made with the first command. Commands do not wait for each other, and Redis runs
// and answers them in their order.
class RedisClient {
 public:
  RedisClient(net::Poller& poller, net::Address address)
      : poller_(poller), address_(std::move(address)) {}

  const net::Address& address() const { return address_; }

  void send(const RedisCommand& command);
  std::optional<RedisReply> take();

  // Nobody wants the replies to what was sent so far.
  void disown() { unwanted_ = owed_; }

  // It stays so until `hang_up`; what has come before can still be taken.
  bool is_cut_off() const { return stream_ && !stream_->is_open(); }
  void hang_up();

 private:
  net::Poller& poller_;
  net::Address address_;
  std::optional<net::Stream> stream_;
  std::size_t owed_ = 0;  // replies
  std::size_t unwanted_ = 0;
};

}  // namespace dsys::cache

// The messages of environment/api.hpp as the bytes of one connection to ZooKeeper, and back.
//
// No client library stands between: the node connects, pings and counts its session's time by
// itself, and a library would do all that a second time, and hide it.
#pragma once

#include "problems/zklock/messages.hpp"

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::zklock {

// What all connections of a run share.
struct Tenancy {
  struct Ticket {
    std::int64_t id = 0;     // ZooKeeper's: it has more bits than a program's JSON can hold
    std::string password{};  // is shown on each further connection
    NodeId client{};
  };

  std::string root;               // the znode that clients call "/"
  std::vector<Ticket> tickets{};  // of the sessions that clients call 1, 2, 3, ...

  // No path leads out of the root, however wrong it is.
  std::string outer_path(const std::string& path, CreateMode mode = CreateMode::persistent) const;
  std::string inner_path(const std::string& path) const;
  SessionId session_of(std::int64_t id);
};

struct Exchange {
  std::optional<LockProtocol::Message> request;  // a WatchedEvent has none
  LockProtocol::Message answer;  // ConnectionClosed for an error that the API has no word for
};

// The call of a message that has one, else 0.
Call call_of(const AnyValue& message);
inline Call call_of(const LockProtocol::Message& message) {
  return call_of(*message.shared());
}

class Wire {
 public:
  Wire(Tenancy& tenancy, NodeId client) : tenancy_(tenancy), client_(client) {}

  // Both give the frame to send. It is empty for a message that is no request.
  std::string open(const ConnectRequest& request);
  std::string ask(const LockProtocol::Message& request);

  // Takes the first frame, if that has come wholly. Throws ExternalError if it is not ZooKeeper's.
  std::optional<Exchange> take(std::string& received);

  std::size_t unanswered() const { return asked_.size(); }

 private:
  struct Asked {
    std::int32_t xid = 0;
    LockProtocol::Message request;
  };

  Exchange take_welcome(std::string_view frame);

  Tenancy& tenancy_;
  NodeId client_;
  std::optional<ConnectRequest> opening_;
  std::deque<Asked> asked_;
  std::int32_t last_xid_ = 0;
  std::uint64_t events_ = 0;
};

}  // namespace dsys::zklock

// The seat of a server, played by a real one: each client has a connection of its own to it.
//
// No answer leaves before the judges know what it shows: else a client would own the lock before
// they have heard that the znode in front of its own has gone.
#pragma once

#include "problems/zklock/engine/servers.hpp"
#include "problems/zklock/engine/witness.hpp"

#include <map>
#include <memory>
#include <vector>

namespace dsys::zklock {

class ServerAdapter final : public engines::LiveNode {
 public:
  // Both outlive a crash of the seat.
  ServerAdapter(Servers& servers, Witness& witness) : servers_(servers), witness_(witness) {}
  ~ServerAdapter() override { witness_.tell_last_again(); }

  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override;
  void look(AnyContext& context) override;

 private:
  struct Line {
    std::unique_ptr<net::Stream> stream;
    Wire wire;
    Caller caller;
    Call last_call = 0;
    std::size_t questions = 0;  // of the witness, without an answer
    std::vector<LockProtocol::Message> answers{};
  };

  void open(NodeId self, NodeId client, const ConnectRequest& request);
  void hear(Line& line);

  Servers& servers_;
  Witness& witness_;
  std::map<NodeId, Line> lines_;
};

}  // namespace dsys::zklock

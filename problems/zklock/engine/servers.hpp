// The ZooKeeper of a run: one server or three of our own, or those that the user names.
//
// The seats s1, s2 and s3 are always there, so that scripts mean what they mean in the simulator.
// Where there are fewer servers, several seats lead to the same.
#pragma once

#include "common/engines/engine.hpp"
#include "problems/zklock/engine/wire.hpp"

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::zklock {

class Servers {
 public:
  // Adds those of our own to the site.
  Servers(net::RunResources& resources, const engines::EngineSettings& settings,
          const LockConfig& config);

  // As those of an engines::Deployment.
  std::string who() const;
  void open();
  std::optional<NodeId> leader() const { return leader_; }
  void tidy_up();

  Tenancy& tenancy() { return tenancy_; }
  std::unique_ptr<net::Stream> connect(NodeId slot);

  // Notes it if this seat's server has become the leader. Throws ExternalError if the user's
  // servers have all gone.
  void look(LockContext& context);

 private:
  struct Member {
    net::Address address;
    std::unique_ptr<net::Stream> probe{};
    Time probed_at{};
    unsigned silences = 0;  // probes in a row without an answer
  };

  Member& member_at(NodeId slot) { return members_[(node_number(slot) - 1) % members_.size()]; }
  void add_server(NodeId slot, const LockConfig& config, std::string_view peers);
  void start();
  std::optional<std::string> probe(Member& member);
  bool move_in(const net::Address& address);
  bool move_out(const net::Address& address);

  net::RunResources& resources_;
  const engines::EngineSettings& settings_;
  Tenancy tenancy_;
  std::vector<Member> members_;
  std::optional<NodeId> leader_;
  std::optional<NodeId> leader_noted_;
};

}  // namespace dsys::zklock

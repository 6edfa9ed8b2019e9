// The seat g1: each life of a consumer is a member of a group in Kafka, which decides who has which
// partition, who is expelled, and whose commit counts.
//
// Kafka has an epoch for each member, where our protocol has a generation for each partition. So
// the seat counts how often Kafka has given a partition away, and remembers to whom in which epoch.
#pragma once

#include "problems/queue/engine/adapter.hpp"

#include <map>
#include <utility>

namespace dsys::queue {

class GroupAdapter final : public KafkaAdapter {
 public:
  struct Client {
    NodeId node{};
    wire::Membership membership{};
    std::map<Partition, Generation> assigned{};  // by Kafka's latest word
    wire::Assignment held{};  // these, and what the node has not yet said that it gives up
    HeartbeatReply told{};
    bool has_news = true;  // `told` is behind `assigned`
  };
  struct Grant {
    const Client* to = nullptr;
    wire::Membership membership{};  // at that time
  };
  // What outlives a crash of the seat.
  struct Memory {
    bool tells_commits = false;  // each is a line of the story
    std::map<std::pair<NodeId, Life>, Client> clients{};
    std::map<Partition, std::map<Generation, Grant>> grants{};
    std::map<Partition, Offset> highest_commits{};
    AssignmentNumber assignments = 0;
  };

  GroupAdapter(const KafkaServer& server, Memory& memory) : KafkaAdapter(server), memory_(memory) {}

 private:
  void serve(QueueContext& context, NodeId from, const Message& message) override;
  void heartbeat(NodeId from, const Heartbeat& message);
  void hear(QueueContext& context, Client& client, const wire::Standing& standing);
  void adopt(QueueContext& context, Client& client, const wire::Assignment& assignment);
  void announce(QueueContext& context, Client& client, const wire::Committed& committed);
  void commit(NodeId from, const OffsetCommit& message);
  wire::Membership membership_for(NodeId from, const OffsetCommit& message);

  Memory& memory_;
};

}  // namespace dsys::queue

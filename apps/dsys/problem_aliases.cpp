#include "apps/dsys/problem_aliases.hpp"

#include "common/core/text.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace dsys::cli {
namespace {

struct KnownAs {
  std::string_view word;
  std::string_view problem;
  std::string_view protocol{};
};

// scripts/dsys reads these rows, to know what to build.
constexpr std::array other_names{
    KnownAs{"kafka", "queue"},
    KnownAs{"redis", "cache"},
    KnownAs{"memcached", "cache"},
    KnownAs{"etcd", "lock"},
    KnownAs{"zookeeper", "zklock"},
    KnownAs{"zk", "zklock"},
    KnownAs{"2pc", "transactions", "2pc"},
    KnownAs{"3pc", "transactions", "3pc"},
    KnownAs{"saga", "transactions", "saga"},
    KnownAs{"tcc", "transactions", "tcc"},
};

// A problem, and the words that are near it, each between blanks.
constexpr std::array<std::pair<std::string_view, std::string_view>, 9> subjects{
    {{"raft", " paxos multipaxos zab viewstamped consensus election leaderelection replication "},
     {"cap", " dynamo dynamodb cassandra riak quorum crdt vectorclock vectorclocks pacelc gossip "},
     {"hashring", " consistenthashing consistenthash hashing sharding chord dht rendezvous "},
     {"lock", " distributedlock redlock chubby lease leases fencing mutex "},
     {"queue", " rabbitmq sqs pulsar kinesis nats pubsub mq messagequeue outbox exactlyonce "},
     {"cache", " distributedcache lru lfu cdn valkey caching eviction stampede "},
     {"loadbalancer", " loadbalancer nginx haproxy envoy maglev proxy loadbalancing roundrobin "},
     {"transactions", " xa acid spanner percolator twophasecommit threephasecommit sagas "},
     {"service", " rpc grpc consul discovery retry circuitbreaker ratelimiter microservices "}}};

const KnownAs* known_as(std::string_view word) {
  const std::string small = to_lower(word);
  const auto* const found = std::find_if(other_names.begin(), other_names.end(),
                                         [&](const KnownAs& one) { return one.word == small; });
  return found == other_names.end() ? nullptr : found;
}

}  // namespace

std::string_view problem_with(std::string_view word) {
  const KnownAs* const known = known_as(word);
  return known == nullptr ? std::string_view{} : known->problem;
}

std::optional<Args> command_meant_by(Args args) {
  const KnownAs* const known = args.empty() ? nullptr : known_as(args[0]);
  if (known == nullptr) return std::nullopt;
  args[0] = known->problem;
  const bool asks = args.size() > 1 && (args[1] == "--help" || args[1] == "-h");
  if (asks) return args;
  if (args.size() == 1 || args[1].starts_with('-')) args.insert(args.begin() + 1, "demo");
  const bool names_implementation =
      std::any_of(args.begin(), args.end(), [](const std::string& word) {
        return word.starts_with("--protocol") || word.starts_with("--impl") ||
               word.starts_with("--exec");
      });
  if (!known->protocol.empty() && !names_implementation &&
      (args[1] == "demo" || args[1] == "check")) {
    args.insert(args.begin() + 2, {"--protocol", std::string(known->protocol)});
  }
  return args;
}

std::string_view problem_near(std::string_view word) {
  const std::string wanted = " " + bare_letters(word) + " ";
  for (const auto& [problem, args] : subjects) {
    if (args.find(wanted) != std::string_view::npos) return problem;
  }
  return {};
}

}  // namespace dsys::cli

// Who takes part in a scenario: the servers n1, n2, ..., some of which may be puppets, the clients
// c1, c2, ... and the operators o1, o2, ...
#include "common/core/error.hpp"
#include "common/problem/topology_syntax.hpp"
#include "problems/raft/environment/clients.hpp"
#include "problems/raft/environment/scripted_peer.hpp"
#include "problems/raft/harness/parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace dsys::raft {
namespace {

// Puppets send to this server, so it is never one of them.
constexpr NodeId drilled_server = node_id('n', 1);

struct PuppetPlan {
  NodeId name{};
  Term votes_until = 0;
  bool confirms = false;  // each of the three limits says so, too
  std::optional<Duration> confirms_from{};
  std::optional<Duration> confirms_until{};
  std::optional<Index> confirms_to{};
  bool hints = true;
  Term first_term = 0;
  bool appends = false;
  Log log{};
  std::vector<Act> acts{};
};
DSYS_DESCRIBE(PuppetPlan, name, votes_until, confirms, confirms_from, confirms_until, confirms_to,
              hints, first_term, appends, log, acts)

struct ScenarioConfig {
  ServerConfig config{};
  std::vector<Client> clients{};
  std::vector<Operator> operators{};
  std::vector<PuppetPlan> puppets{};
};

// --- Puppets ---

void check_written_entries(const Log& entries) {
  Term earliest = 1;
  for (const auto& [term, command] : entries) {
    if (term < earliest) {
      throw UsageError(fmt::format("an entry has term {}; terms begin at 1 and never fall", term));
    }
    if (command.operation != Operation::noop && node_letter(command.client) != 'c') {
      throw UsageError("the command of an entry begins with its client: (1 (c1 1 put x 5))");
    }
    earliest = term;
  }
}

void read_send(ScenarioConfig& setup, Notation& rest) {
  const auto time = rest.next<Duration>("time");
  const auto name = rest.next<NodeId>("puppet");
  const auto puppet = std::ranges::find(setup.puppets, name, &PuppetPlan::name);
  if (puppet == setup.puppets.end()) {
    throw UsageError(fmt::format("{} is no puppet; the sender needs a `puppet` line above", name));
  }
  Act act{.at = time, .to = drilled_server, .message = rest.message<RaftProtocol::Message>()};
  if (act.message.is<ClientRequest>()) {
    throw UsageError("a puppet is a server and sends no ClientRequest; write a `client` line");
  }
  if (const auto* append = act.message.as<AppendEntries>()) check_written_entries(append->entries);
  puppet->acts.insert(std::ranges::upper_bound(puppet->acts, time, {}, &Act::at), std::move(act));
}

void put_puppet_among(Topology& servers, const PuppetPlan& plan) {
  const auto server = std::ranges::find(servers, plan.name, &simulator::Participant::id);
  if (server == servers.end() || plan.name == drilled_server) {
    throw UsageError(fmt::format(
        "a puppet must name a server other than n1, as in `puppet n2`; this run has nodes={}",
        servers.size()));
  }
  if (server->is_scripted) {
    throw UsageError(fmt::format("puppet {} has two lines; say all of it in one", plan.name));
  }
  check_written_entries(plan.log);
  Puppet puppet{.acts = plan.acts,
                .log = plan.log,
                .votes_until = plan.votes_until,
                .hints = plan.hints,
                .first_term = plan.first_term,
                .appends = plan.appends};
  if (plan.confirms || plan.confirms_from || plan.confirms_until || plan.confirms_to) {
    puppet.confirms_from = plan.confirms_from.value_or(0ms);
    puppet.confirms_until = plan.confirms_until.value_or(24h);
    puppet.confirms_to = plan.confirms_to.value_or(puppet.confirms_to);
  }
  server->factory = factory_of<RaftProtocol>(std::move(puppet));
  server->is_scripted = true;
}

// --- Everybody ---

void check_written_client(const Client& client) {
  if (!std::ranges::all_of(client.servers, is_under_test)) {
    throw UsageError("a client can only ask servers: servers=[n2 n1]");
  }
  if (!client.requests.empty() && client.random_requests > 0) {
    throw UsageError("a client has requests or random_requests; leave one of them out");
  }
  for (const Request& request : client.requests) {
    if (request.operation == Operation::noop || request.key.empty()) {
      throw UsageError("a request must be a put, add or get with a key: (put x 1), (get x)");
    }
  }
}

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup) {
  ServerConfig config = setup.config;
  config.servers = node_ids('n', nodes);
  Topology topology;
  for (const NodeId name : config.servers) topology.push_back({name, implementation(name, config)});
  for (const PuppetPlan& plan : setup.puppets) put_puppet_among(topology, plan);
  for (std::uint32_t number = 0; Client client : setup.clients) {
    check_written_client(client);
    if (client.servers.empty()) client.servers = config.servers;
    topology.push_back({node_id('c', ++number), factory_of<RaftProtocol>(std::move(client))});
  }
  for (std::uint32_t number = 0; Operator asker : setup.operators) {
    if (!is_under_test(asker.to)) throw UsageError("an operator must name a server: to=n2");
    asker.servers = config.servers;
    topology.push_back({node_id('o', ++number), factory_of<RaftProtocol>(std::move(asker))});
  }
  return topology;
}

void track_leader(const Event& event, simulator::Roles& roles) {
  if (output_of<BecameLeader>(event) != nullptr) roles["leader"] = event.node;
}

}  // namespace

const problem::TopologySyntax& topology_syntax() {
  using problem::word;
  static const problem::TopologySyntax words = problem::topology_syntax_of(
      topology_of,
      {word<&ScenarioConfig::config>(
           "servers",
           "n1, n2, ..., as many as `run nodes=` says, also without this line: how "
           "many entries an append may carry. In steps, `leader` is the last elected",
           "entries_max:1..1000"),
       word<&ScenarioConfig::clients>(
           "client",
           "c1, then c2, ...: asks for one request after the other, or for so many random ones. It "
           "tries its `servers` in turn (all, if you name none) until one answers; if it `tells`, "
           "the story has its requests",
           "requests random_requests random_keys:1..1000 servers first_after pause_between "
           "request_timeout:1ms.. tells"),
       word<&ScenarioConfig::operators>(
           "operator", "o1, then o2, ...: asks the leader at that time to hand over", "to after"),
       word<&ScenarioConfig::puppets>(
           "puppet",
           "takes the place of a server other than n1, and never stands by itself. It grants all "
           "pre-votes, and votes up to that term. It answers appends if it `confirms`: always, or "
           "from a time, until a time, up to an index. If it `hints`, a refusal says where the "
           "logs part. Before its `first_term` it neither votes nor confirms. If it `appends`, the "
           "entries that it sends stand behind its own log",
           "name votes_until confirms confirms_from confirms_until confirms_to hints log "
           "first_term appends"),
       problem::word_read_by<ScenarioConfig, read_send>(
           "send TIME PUPPET MESSAGE FIELD=VALUE...",
           "a puppet from further up sends this to n1, unless it is in a later term by then: `send "
           "10ms n2 RequestVote term=1`. `dsys raft protocol` has the messages. Raft trusts its "
           "servers: a puppet that lies can break a correct one")},
      {.roles = {"leader"}, .track_roles = track_leader});
  return words;
}

}  // namespace dsys::raft

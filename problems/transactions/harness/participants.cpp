#include "problems/transactions/harness/participants.hpp"

#include "common/core/error.hpp"
#include "common/problem/topology_syntax.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace dsys::transactions {
namespace {

BankConfig config_of(const ScenarioConfig& setup, unsigned nodes) {
  if (setup.saga && nodes != 1) {
    throw UsageError("of a saga only the orchestrator n1 is under test; write `run nodes=1`");
  }
  if (!setup.saga && nodes < 2) {
    throw UsageError("nobody holds an account; write `run nodes=2` or more, or `saga services=3`");
  }
  BankConfig config = setup.config;
  config.protocol = setup.saga ? CommitProtocol::saga : CommitProtocol::two_phase;
  config.coordinator = node_id('n', 1);
  config.participants =
      setup.saga ? node_ids('s', setup.saga->services) : participants_among(nodes);
  return config;
}

std::vector<Client> clients_of(const ScenarioConfig& setup) {
  std::vector<Client> clients = setup.clients;
  for (unsigned i = 0; setup.crowd && i < setup.crowd->clients; ++i) {
    clients.push_back({.random_transfers = setup.crowd->transfers,
                       .first_after = 20ms + i * 7ms,
                       .pause_between = 30ms,
                       .request_timeout = setup.crowd->request_timeout});
  }
  return clients;
}

void check_transfer(const Transfer& transfer, const std::vector<NodeId>& holders) {
  const auto is_complete = [](const Change& one) {
    return one.participant != NodeId{} && !one.account.empty();
  };
  if (transfer.changes.empty() || !std::ranges::all_of(transfer.changes, is_complete)) {
    throw UsageError("a transfer names holders, accounts and amounts: [(n2 a1 -10) (n3 a1 10)]");
  }
  for (const Change& one : transfer.changes) {
    if (std::ranges::find(holders, one.participant) != holders.end()) continue;
    throw UsageError(fmt::format("{} holds no account; name one of {}", one.participant,
                                 fmt::join(holders, ", ")));
  }
}

}  // namespace

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup) {
  const BankConfig config = config_of(setup, nodes);
  Topology topology{{config.coordinator, implementation(config.coordinator, config)}};
  for (const NodeId name : config.participants)
    topology.push_back({name, implementation(name, config)});
  std::uint32_t number = 0;
  for (Client& client : clients_of(setup)) {
    for (const Transfer& one : client.transfers) check_transfer(one, config.participants);
    client.coordinator = config.coordinator;
    client.participants = config.participants;
    topology.push_back({node_id('c', ++number), factory_of<BankProtocol>(std::move(client))});
  }
  return topology;
}

std::vector<NodeId> participants_among(unsigned servers) {
  std::vector<NodeId> names = node_ids('n', servers);
  std::erase(names, node_id('n', 1));
  return names;
}

Transfer move(Amount amount, NodeId from, NodeId to) {
  return {{{from, "a1", -amount}, {to, "a1", amount}}};
}

const problem::TopologySyntax& topology_syntax() {
  using problem::word;
  static const problem::TopologySyntax words = problem::topology_syntax_of(
      topology_of,
      {word<&ScenarioConfig::clients>(
           "client",
           "c1, then c2, ...: asks the coordinator n1 for one transfer after the other, as in "
           "transfers=[[(n2 a1 -10) (n3 a1 10)]]. n2, n3, ... hold accounts of any name, each with "
           "100 at first; an amount of 0 only reads. If it `tells`, the story has them",
           "transfers tells first_after pause_between request_timeout:1ms.."),
       word<&ScenarioConfig::crowd>(
           "crowd",
           "more clients, each with so many random transfers; every fifth reads all accounts",
           "clients:1..25 transfers:1..1000 request_timeout:1ms.."),
       word<&ScenarioConfig::saga>(
           "saga",
           "with `run nodes=1`: n1 runs sagas, and the given services s1, s2, ... "
           "hold the accounts. A change of `letters` cannot be undone. The scenario "
           "booking shows what to `judge`",
           "services:1..25")});
  return words;
}

}  // namespace dsys::transactions

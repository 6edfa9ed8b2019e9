#include "problems/transactions/harness/participants.hpp"

#include "common/core/error.hpp"
#include "common/problem/casting.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace dsys::transactions {
namespace {

BankConfig config_of(const Play& play, unsigned nodes) {
  if (play.saga && nodes != 1) {
    throw UsageError("of a saga only the orchestrator n1 is under test; write `run nodes=1`");
  }
  if (!play.saga && nodes < 2) {
    throw UsageError("nobody holds an account; write `run nodes=2` or more, or `saga services=3`");
  }
  BankConfig config = play.config;
  config.protocol = play.saga ? CommitProtocol::saga : CommitProtocol::two_phase;
  config.coordinator = node_id('n', 1);
  config.participants = play.saga ? node_ids('s', play.saga->services) : participants_among(nodes);
  return config;
}

std::vector<Client> clients_of(const Play& play) {
  std::vector<Client> clients = play.clients;
  for (unsigned i = 0; play.crowd && i < play.crowd->clients; ++i) {
    clients.push_back({.random_transfers = play.crowd->transfers,
                       .first_after = 20ms + i * 7ms,
                       .pause_between = 30ms,
                       .request_timeout = play.crowd->request_timeout});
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

Cast cast_of(const Implementation& players, unsigned nodes, const Play& play) {
  const BankConfig config = config_of(play, nodes);
  Cast cast{{config.coordinator, players(config.coordinator, config)}};
  for (const NodeId name : config.participants) cast.push_back({name, players(name, config)});
  std::uint32_t number = 0;
  for (Client& client : clients_of(play)) {
    for (const Transfer& one : client.transfers) check_transfer(one, config.participants);
    client.coordinator = config.coordinator;
    client.participants = config.participants;
    cast.push_back({node_id('c', ++number), factory_of<BankProtocol>(std::move(client))});
  }
  return cast;
}

std::vector<NodeId> participants_among(unsigned servers) {
  std::vector<NodeId> names = node_ids('n', servers);
  std::erase(names, node_id('n', 1));
  return names;
}

Transfer move(Amount amount, NodeId from, NodeId to) {
  return {{{from, "a1", -amount}, {to, "a1", amount}}};
}

const problem::Casting& casting() {
  using problem::word;
  static const problem::Casting words = problem::casting_of(
      cast_of,
      {word<&Play::clients>(
           "client",
           "c1, then c2, ...: asks the coordinator n1 for one transfer after the other, as in "
           "transfers=[[(n2 a1 -10) (n3 a1 10)]]. n2, n3, ... hold accounts of any name, each with "
           "100 at first; an amount of 0 only reads. If it `tells`, the story has them",
           "transfers tells first_after pause_between request_timeout:1ms.."),
       word<&Play::crowd>(
           "crowd",
           "more clients, each with so many random transfers; every fifth reads all accounts",
           "clients:1..25 transfers:1..1000 request_timeout:1ms.."),
       word<&Play::saga>("saga",
                         "with `run nodes=1`: n1 runs sagas, and the given services s1, s2, ... "
                         "hold the accounts. A change of `letters` cannot be undone. The scenario "
                         "booking shows what to `judge`",
                         "services:1..25")});
  return words;
}

}  // namespace dsys::transactions

#include "problems/cap/harness/participants.hpp"

#include "common/core/error.hpp"
#include "common/problem/casting.hpp"

#include <algorithm>
#include <utility>

namespace dsys::cap {
namespace {

std::vector<Client> clients_of(const Play& play, unsigned nodes) {
  std::vector<Client> clients = play.clients;
  for (unsigned i = 1; play.crowd && i <= nodes; ++i) {
    clients.push_back({.random_wishes = play.crowd->wishes,
                       .replica = node_id('n', i),
                       .last_look = play.crowd->last_look,
                       .first_after = 20ms + i * 7ms});
  }
  return clients;
}

void check_wish(const Wish& wish, Mode mode) {
  if (!is_under_test(wish.replica)) throw UsageError("a wish begins with a replica: (n1 get x)");
  if (mode == Mode::consistent && wish.action != Action::get && wish.action != Action::put) {
    throw UsageError(
        "a consistent store knows get and put; for the others write `store available`");
  }
}

}  // namespace

Cast cast_of(const Implementation& players, unsigned nodes, const Play& play) {
  const unsigned copies = std::min(play.store.copies.value_or(nodes), nodes);
  const StoreConfig config{.mode = play.store.mode,
                           .replicas = node_ids('n', copies),
                           .answer_within = play.store.answer_within};
  Cast cast;
  for (const NodeId name : node_ids('n', nodes)) cast.push_back({name, players(name, config)});
  std::uint32_t number = 0;
  for (Client& client : clients_of(play, nodes)) {
    for (const Wish& wish : client.wishes) check_wish(wish, config.mode);
    client.mode = config.mode;
    client.copies = copies;
    cast.push_back({node_id('c', ++number), factory_of<StoreProtocol>(std::move(client))});
  }
  return cast;
}

const problem::Casting& casting() {
  using problem::word;
  static const problem::Casting words = problem::casting_of(
      cast_of,
      {word<&Play::store>("store", "what n1, n2, ... promise, and how many of them keep copies",
                          "mode copies:1..25 answer_within:500ms..1s"),
       word<&Play::clients>("client",
                            "c1, then c2, ...: asks for one wish after the other, each not before "
                            "its time `from`; if it `tells`, the story has them",
                            "wishes tells first_after pause_between patience:1ms.."),
       word<&Play::crowd>("crowd",
                          "a client at each replica with so many random wishes; at `last_look` it "
                          "reads each key once more",
                          "wishes:1..1000 last_look")},
      {.clients_connect = true});
  return words;
}

}  // namespace dsys::cap

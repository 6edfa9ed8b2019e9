// A backend: it serves requests in the order in which they come.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/loadbalancer/messages.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace dsys::loadbalancer {

// A time in which a backend is not itself.
struct Spell {
  Time from{};
  Time until{};
  bool fails = false;          // each request, at once; probes are answered all the same
  std::uint32_t slowness = 1;  // each takes so many times as long
};
DSYS_DESCRIBE(Spell, from, until, fails, slowness)

struct Server {
  using Record = BalancerProtocol::Record;

  // --- Given at the start ---
  Duration service = 4ms;     // of one request
  bool is_random = false;     // exponentially distributed, with this mean
  std::uint32_t workers = 1;  // requests that it serves at once; others wait
  std::vector<Spell> spells;
  Duration tallies_after{};  // then it says what it has had; 0: never
  bool tells = false;        // each request is a line of the story

  // --- Its memory ---
  std::vector<Time> busy_until;  // of each worker
  std::uint32_t served = 0;
  std::uint32_t waiting = 0;  // requests that it has, those that it serves included
  std::uint32_t most = 0;     // at once

  using Messages = Handled<Probe, Call>;
  using Timers = Handled<Tally, ServiceEnd>;
  void on_start(BalancerContext& context, std::span<const Record> disk);
  void handle(BalancerContext& context, NodeId from, const Probe& message);
  void handle(BalancerContext& context, const Tally& timer);
  void handle(BalancerContext& context, const ServiceEnd& timer);
  void handle(BalancerContext& context, NodeId balancer, const Call& call);

  Spell spell_at(Time now) const;
};
DSYS_DESCRIBE(Server, service, is_random, workers, spells, tallies_after, tells, busy_until, served,
              waiting, most)

}  // namespace dsys::loadbalancer

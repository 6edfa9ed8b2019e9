// An instance of a service. It registers when it is ready, renews its lease only while it serves,
// and serves one call after the other. It stops in order: it leaves the registry, serves who has
// not heard of that yet, and only then goes. Soon after that its successor begins.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/service/rules.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace dsys::service {

constexpr Duration warm_up = 20ms;
constexpr int renewals_in_a_lease = 4;

enum class Phase : std::uint8_t { starting, serving, draining, stopped };
BOOST_DESCRIBE_ENUM(Phase, starting, serving, draining, stopped)

struct Provider {
  // --- Given at the start ---
  ServiceConfig config;
  const Rules* rules = &reference_rules;

  // --- On disk ---
  std::uint64_t life = 0;  // so often it has begun

  // --- In memory ---
  Phase phase{};
  bool hangs = false;          // calls wait, and none is answered
  std::uint32_t slowness = 1;  // each call takes so many times as long
  std::vector<Booking> queue;  // it works on the first

  using Messages = Handled<Call, Booking>;
  using Timers = Handled<Stop, Hang, Slow, Recover, PhaseEnd, RenewInterval, WorkEnd>;
  void on_start(ServiceContext& context, std::span<const ServiceProtocol::Record> disk);
  void on_message(ServiceContext& context, NodeId from, const ServiceProtocol::Message& message);
  void handle(ServiceContext& context, const Stop& timer);
  void handle(ServiceContext& context, const Hang& timer);
  void handle(ServiceContext& context, const Slow& timer);
  void handle(ServiceContext& context, const Recover& timer);
  void handle(ServiceContext& context, const PhaseEnd& timer);
  void handle(ServiceContext& context, const RenewInterval& timer) const;
  void handle(ServiceContext& context, NodeId from, const Call& message);
  void handle(ServiceContext& context, const WorkEnd& timer);
  void handle(ServiceContext& context, NodeId from, const Booking& message) const;

  void begin_life(ServiceContext& context);
  InstanceId id(const ServiceContext& context) const;
  void begin_work(ServiceContext& context) const;
};
DSYS_DESCRIBE(Provider, config, rules, life, phase, hangs, slowness, queue)

void reply(ServiceContext& context, const Booking& job, Status status);

// Does what is asked for. A charge goes to the database, and is "ok" when it comes back.
void serve(ServiceContext& context, const Booking& job);

}  // namespace dsys::service

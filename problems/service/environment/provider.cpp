#include "problems/service/environment/provider.hpp"

#include "problems/service/environment/database.hpp"

#include <fmt/format.h>

namespace dsys::service {
namespace {

constexpr Duration drain_time = 100ms;  // until everybody has heard that it leaves
constexpr Duration down_time = 100ms;   // until its successor begins

}  // namespace

void Provider::on_start(ServiceContext& context, std::span<const ServiceProtocol::Record> disk) {
  life = disk.size();
  begin_life(context);
  context.set_timer(Stop{}, until_fired);
  context.set_timer(Hang{}, until_fired);
  context.set_timer(Slow{}, until_fired);
  context.set_timer(Recover{}, until_fired);
}

void Provider::on_message(ServiceContext& context, NodeId from,
                          const ServiceProtocol::Message& message) {
  if (phase != Phase::stopped) dispatch(*this, context, from, message);
}

// --- Its life ---

void Provider::handle(ServiceContext& context, const Stop& timer) {
  context.set_timer(timer, until_fired);
  phase = Phase::draining;
  context.note("is to stop: it deregisters first, and serves on for {}", to_string(drain_time));
  context.send(config.registry, Deregistration{id(context)});
  context.set_timer(PhaseEnd{}, drain_time);
}

void Provider::handle(ServiceContext& context, const Hang& timer) {
  context.set_timer(timer, until_fired);
  hangs = true;
  context.note("hangs: it takes calls, and answers none");
}

void Provider::handle(ServiceContext& context, const Slow& timer) {
  context.set_timer(timer, until_fired);
  slowness = 20;
  context.note("takes {} times as long for each call", slowness);
}

void Provider::handle(ServiceContext& context, const Recover& timer) {
  context.set_timer(timer, until_fired);
  hangs = false;
  slowness = 1;
  context.note("is well again; calls in its queue: {}", queue.size());
  begin_work(context);
}

void Provider::begin_life(ServiceContext& context) {
  ++life;
  phase = Phase::starting;
  context.write(Started{life});
  context.sync();
  context.set_timer(PhaseEnd{}, warm_up);
}

void Provider::handle(ServiceContext& context, const PhaseEnd& /*timer*/) {
  if (phase == Phase::starting) {
    phase = Phase::serving;
    context.note("is ready, and registers as {}", id(context));
    handle(context, RenewInterval{});
  } else if (phase == Phase::draining) {
    phase = Phase::stopped;
    queue.clear();
    context.note("stops");
    context.set_timer(PhaseEnd{}, down_time);
  } else {
    begin_life(context);
  }
}

// Only while it serves: a heartbeat that goes on by itself says nothing.
void Provider::handle(ServiceContext& context, const RenewInterval& /*timer*/) const {
  const bool is_well = phase == Phase::serving && !hangs;
  if (is_well)
    context.send(config.registry, Registration{config.service, {id(context), context.self()}});
  context.set_timer(RenewInterval{}, config.lease / renewals_in_a_lease);
}

InstanceId Provider::id(const ServiceContext& context) const {
  return fmt::format("{}.{}", context.self(), life);
}

// --- Calls ---

void Provider::handle(ServiceContext& context, NodeId from, const Call& message) {
  const Booking job{from, message};
  const Duration takes = (std::ssize(queue) + 1) * slowness * config.work;
  const bool takes_all = config.waiting_max == 0;
  const bool has_room = takes_all || rules->may_wait(queue.size(), job.call.within - takes, config);
  if (has_room && phase != Phase::starting) {
    queue.push_back(job);
    if (queue.size() == 1) begin_work(context);
  } else if (!hangs) {
    reply(context, job, Status::refused);
  }
}

void Provider::begin_work(ServiceContext& context) const {
  if (!queue.empty()) context.set_timer(WorkEnd{}, slowness * config.work);
}

void Provider::handle(ServiceContext& context, const WorkEnd& /*timer*/) {
  if (hangs || queue.empty()) return;
  serve(context, queue.front());
  queue.erase(queue.begin());
  begin_work(context);
}

void Provider::handle(ServiceContext& context, NodeId /*from*/, const Booking& message) const {
  reply(context, message, Status::ok);
}

void reply(ServiceContext& context, const Booking& job, Status status) {
  context.send(job.caller, CallReply{job.call.request, job.call.attempt, status});
}

void serve(ServiceContext& context, const Booking& job) {
  if (job.call.action == Action::charge) return context.send(database, job);
  reply(context, job, job.call.action == Action::look ? Status::ok : Status::invalid);
}

}  // namespace dsys::service

#include "problems/service/environment/user.hpp"

#include <fmt/format.h>

namespace dsys::service {

void User::on_start(ServiceContext& context,
                    std::span<const ServiceProtocol::Record> /*disk*/) const {
  for (const Given& one : given) context.emit(one);
  context.set_timer(NextQuestion{}, first_after);
  context.set_timer(Tally{}, until_fired);
}

void User::handle(ServiceContext& context, const Tally& /*timer*/) {
  context.note("counts its requests: {} served, {} failed", answers - errors, errors);
  answers = errors = 0;
  context.set_timer(Tally{}, until_fired);
}

void User::handle(ServiceContext& context, const NextQuestion& /*timer*/) {
  for (std::uint32_t i = 0; i < requests_each; ++i) ask(context, sent++, 1);
  const auto ago = static_cast<std::uint32_t>(insists ? 1 + context.random().below(8) : sent);
  if (ago < sent) ask(context, sent - ago, 1 + ago);
  if (sent >= moments * requests_each) return context.set_timer(Tally{}, patience);
  context.set_timer(NextQuestion{}, is_random ? context.random().exponential(pause) : pause);
}

void User::ask(ServiceContext& context, std::uint32_t place, std::uint32_t attempt) const {
  Call call{.request = number + place * stride,
            .attempt = attempt,
            .action = actions[place % actions.size()],
            .within = patience - context.random().between(0, haste / 10ms) * 10ms};
  if (has_keys && call.action == Action::charge) call.key = fmt::format("order-{}", call.request);
  context.send(asks, call);
}

void User::handle(ServiceContext& context, NodeId /*from*/, const CallReply& message) {
  ++answers;
  if (!is_failure(message.status)) return;
  ++errors;
  if (errors > 1) return;  // the others are in its tally
  context.note("gets an error: request {} is {}", message.request, enumerator_name(message.status));
}

}  // namespace dsys::service

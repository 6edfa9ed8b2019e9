#include "problems/service/environment/reader.hpp"

namespace dsys::service {

void Reader::on_start(ServiceContext& context,
                      std::span<const ServiceProtocol::Record> /*disk*/) const {
  context.emit(registry);
  context.set_timer(NextQuestion{}, first_after);
}

// Whatever it waits for, it asks for it again: messages may be lost.
void Reader::handle(ServiceContext& context, const NextQuestion& /*timer*/) const {
  context.set_timer(NextQuestion{}, pause);
  if (watched == 0) return context.send(registry.node, next);
  context.send(registry.node, Watch{next.service, watched});
}

void Reader::handle(ServiceContext& context, NodeId /*from*/, const Changes& message) {
  if (message.since != watched || message.revision <= watched) return;
  for (const Instance& one : message.joined) context.note("hears of {}", one.id);
  for (const InstanceId& id : message.left) context.note("hears that {} is gone", id);
  watch(context, message.revision);
}

void Reader::handle(ServiceContext& context, NodeId /*from*/, const Compacted& message) {
  context.note("hears that revision {} is not kept: reads the list anew", message.revision);
  told.clear();
  begin_anew();
}

void Reader::handle(ServiceContext& context, NodeId /*from*/, const Instances& message) {
  const bool is_next = watched == 0 && (next.revision == 0 || message.revision == next.revision);
  if (!is_next) return;
  const std::string names = names_of(message.instances);
  if (names != told) {
    context.note("finds {} for {}, at revision {}{}", names, next.service, message.revision,
                 message.is_last ? "" : "; more follow");
  }
  told = names;
  if (!message.is_last && !message.instances.empty()) {
    next.revision = message.revision;
    next.after = message.instances.back().id;
    return;
  }
  begin_anew();
  if (watches && message.revision != 0) watch(context, message.revision);
}

void Reader::watch(ServiceContext& context, Revision revision) {
  watched = revision;
  context.send(registry.node, Watch{next.service, watched});
}

void Reader::begin_anew() {
  watched = next.revision = 0;
  next.after.clear();
}

}  // namespace dsys::service

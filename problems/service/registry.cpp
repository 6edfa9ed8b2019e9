#include "problems/service/registry.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>

namespace dsys::service {
namespace {

bool has(const InstanceList& list, const InstanceId& id) {
  return std::any_of(list.begin(), list.end(), [&](const Instance& one) { return one.id == id; });
}

}  // namespace

void Registry::on_start(ServiceContext& context, std::span<const ServiceProtocol::Record> disk) {
  constexpr Revision revisions_of_a_life = 1'000'000;  // no life here has so many changes
  const std::uint64_t life = disk.size() + 1;
  context.write(Started{life});
  context.sync();
  states[life * revisions_of_a_life] = {};  // 1
}

void Registry::handle(ServiceContext& context, const LeaseEnd& timer) {
  context.note("has not heard of {} for {}: takes it out", timer.id, to_string(config.lease));
  remove(context, [&](const Instance& known) { return known.id == timer.id; });
}

// --- Instances come and go ---

void Registry::handle(ServiceContext& context, NodeId from, const Registration& message) {
  const Instance& instance = message.instance;
  context.send(from, Registered{instance.id});
  if (ended.contains(instance.id)) return;  // it was sent before it left
  context.set_timer(LeaseEnd{instance.id}, config.lease);
  InstanceList list = list_of(message.service, latest());
  const bool is_known = std::any_of(list.begin(), list.end(), [&](const Instance& known) {
    return rules->is_same(known, instance);
  });
  if (is_known) return;  // 2
  const auto place =
      std::find_if(list.begin(), list.end(), [&](const auto& one) { return one.id > instance.id; });
  list.insert(place, instance);
  Directory next = states.at(latest());
  next[message.service] = std::move(list);
  change(context, std::move(next));
}

void Registry::handle(ServiceContext& context, NodeId from, const Deregistration& message) {
  ended.insert(message.id);
  context.cancel_timer(LeaseEnd{message.id});
  remove(context, [&](const Instance& known) { return rules->is_meant(known, message.id, from); });
  context.send(from, Deregistered{message.id});
}

template <typename IsGone>
void Registry::remove(ServiceContext& context, IsGone&& is_gone) {
  Directory next = states.at(latest());
  std::size_t removed = 0;
  for (auto& service : next) removed += std::erase_if(service.second, is_gone);
  if (removed > 0) change(context, std::move(next));
}

void Registry::change(ServiceContext& context, Directory next) {
  states[latest() + 1] = std::move(next);
  tell_watchers(context);
  if (states.size() > config.revisions_kept) states.erase(states.begin());
}

// --- Others look for them ---

void Registry::handle(ServiceContext& context, NodeId from, const Lookup& message) const {
  const Revision revision = rules->to_show(message.revision, latest());
  if (!states.contains(revision)) {
    return context.send(from, Compacted{message.service, message.revision});
  }
  const InstanceList list = list_of(message.service, revision);
  const auto first = std::find_if(list.begin(), list.end(),
                                  [&](const auto& one) { return one.id > message.after; });
  const auto left = std::distance(first, list.end());
  const bool is_last = message.limit == 0 || left <= std::ptrdiff_t{message.limit};
  const auto end = is_last ? list.end() : std::next(first, message.limit);
  context.send(from, Instances{message.service, revision, {first, end}, is_last});
}

void Registry::handle(ServiceContext& context, NodeId from, const Watch& message) {
  watchers.erase({from, message.service});
  const Revision since = message.revision == 0 ? latest() : message.revision;
  if (!states.contains(since)) {
    return context.send(from, Compacted{message.service, message.revision});
  }
  watchers[{from, message.service}] = {.asked = since, .seen = since};
  tell_watchers(context);
}

// Each watch is answered once. Until there is something to tell it moves on with the states, so
// that it does not depend on how many of them are kept.
void Registry::tell_watchers(ServiceContext& context) {
  for (auto one = watchers.begin(); one != watchers.end();) {
    auto& [who, watcher] = *one;
    Changes changes = changes_of(who.second, watcher.seen);
    const bool has_news = !changes.joined.empty() || !changes.left.empty();
    if (has_news) {
      changes.since = watcher.asked;
      context.send(who.first, changes);
    }
    watcher.seen = latest();
    one = has_news ? watchers.erase(one) : std::next(one);
  }
}

// --- Small ones ---

InstanceList Registry::list_of(const std::string& service, Revision revision) const {
  const Directory& state = states.at(revision);
  const auto found = state.find(service);
  return found == state.end() ? InstanceList{} : found->second;
}

Changes Registry::changes_of(const std::string& service, Revision since) const {
  const InstanceList before = list_of(service, since);
  const InstanceList now = list_of(service, latest());
  Changes changes{.service = service, .since = since, .revision = latest()};
  for (const Instance& one : now) {
    if (!has(before, one.id)) changes.joined.push_back(one);
  }
  for (const Instance& one : before) {
    if (!has(now, one.id)) changes.left.push_back(one.id);
  }
  return changes;
}

}  // namespace dsys::service

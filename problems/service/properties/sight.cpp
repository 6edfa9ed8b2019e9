#include "problems/service/properties/sight.hpp"

#include "common/core/ordered.hpp"

#include <utility>

namespace dsys::service {

void Sight::open(const Event& event) {
  if (!properties::is_boot(event)) return;
  *this = {.config = config, .pace = {pace.clock_is_true}, .owed = Question::lookup};
}

void Sight::enter(const Event& event) {
  if (const auto* const list = delivered<Instances>(event)) {
    heard[list->revision] = with_part({}, {}, *list);
    if (std::exchange(unwatched.is_polling, false) && list->revision == revision) ++unwatched.polls;
    if (asked == Question::lookup) take(list->revision, event.time);
  } else if (const auto* const news = delivered<Changes>(event)) {
    if (news->since != revision) return;
    heard[news->revision] = changed(heard[news->since], *news);
    if (asked == Question::watch) take(news->revision, event.time);
  } else if (const auto* const compacted = delivered<Compacted>(event)) {
    if (asked == Question::watch && compacted->revision == revision) owed = Question::lookup;
    unwatched = {.is_compacted = true};
  }
  const auto* const watch = sent<Watch>(event);
  if (watch == nullptr && sent<Lookup>(event) == nullptr) return;
  if (watch != nullptr && heard.contains(watch->revision)) take(watch->revision, event.time);
  if (watch != nullptr) unwatched = {};
  unwatched.is_polling = watch == nullptr && revision != 0 && !unwatched.is_compacted &&
                         event.time - asked_at + slack >= config.watch_interval;
  asked = watch != nullptr ? Question::watch : Question::lookup;
  asked_at = event.time;
  if (owed == asked) owed = Question::none;
}

void Sight::take(Revision newer, Time now) {
  if (newer <= revision) return;
  const Snapshot& before = heard[revision];
  const Snapshot& after = heard[newer];
  listed.clear();
  for (const auto& [id, member] : before) {
    if (!after.contains(id)) changed_at[member.address] = now;
  }
  for (const auto& [id, member] : after) {
    if (!before.contains(id)) changed_at[member.address] = now;
    listed.insert(member.address);
  }
  revision = newer;
  taken_at = now;
  owed = Question::watch;
}

Set<NodeId> Sight::missed(Time now) const {
  Set<NodeId> addresses;
  for (const auto& [address, time] : changed_at) {
    if (!listed.contains(address) && now - time < config.grace) addresses.insert(address);
  }
  return addresses;
}

Set<NodeId> Sight::doubted(Time now) const {
  Set<NodeId> addresses = missed(now);
  if (addresses.size() <= listed.size()) addresses.clear();
  return addresses;
}

}  // namespace dsys::service

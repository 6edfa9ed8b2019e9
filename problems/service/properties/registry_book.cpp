#include "problems/service/properties/registry_book.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace dsys::service {

// --- Lists ---

Snapshot changed(Snapshot list, const Changes& changes) {
  for (const InstanceId& id : changes.left) list.erase(id);
  for (const Instance& one : changes.joined) list[one.id] = {one.address};
  return list;
}

Snapshot with_part(Snapshot list, const Lookup& question, const Instances& part) {
  const InstanceId& last = part.instances.empty() ? question.after : part.instances.back().id;
  list.erase(list.upper_bound(question.after),
             part.is_last ? list.end() : list.upper_bound(std::max(last, question.after)));
  for (const Instance& one : part.instances) list[one.id] = {one.address};
  return list;
}

Reason difference(const Snapshot& list, const Snapshot& other) {
  for (const auto& [id, member] : list) {
    const auto found = other.find(id);
    if (found == other.end() && member.is_sure) return "has " + id;
    const bool is_elsewhere = found != other.end() && found->second.address != member.address;
    if (is_elsewhere) return fmt::format("has {} at {}", id, member.address);
  }
  for (const auto& [id, member] : other) {
    if (member.is_sure && !list.contains(id)) return "lacks " + id;
  }
  return std::nullopt;
}

// --- Events ---

void RegistryBook::open(const Event& event) {
  if (is_input(event)) {
    changing.clear();
    std::erase_if(watches, [](const Watching& one) { return !one.is_latest; });
  }
  if (!properties::is_boot(event)) return;
  entries.clear();
  question.reset();
  watches.clear();
  for (auto& one : told) one.second.changes.reset();
}

void RegistryBook::enter(const Event& event) {
  if (event.kind == EventKind::send) return say(event);
  if (!is_input(event)) return;
  question.reset();
  asker = event.peer;
  hear(event);
}

void RegistryBook::hear(const Event& event) {
  if (const auto* const one = delivered<Registration>(event)) {
    question = *one;
    const auto [place, is_new] = entries.try_emplace(
        one->instance.id, Entry{one->service, one->instance.address, event.time, event.time});
    const bool may_be_back = may_be_over(place->second, event.time);
    if (place->second.has_left) return;
    changes += is_new ? 1 : may_be_back ? 2 : 0;
    if (is_new || may_be_back) changing = one->instance.id;
    place->second.renewed = event.time;
  } else if (const auto* const leaving = delivered<Deregistration>(event)) {
    question = *leaving;
    entries[leaving->id].has_left = true;
    changing = leaving->id;
    ++changes;
  } else if (const auto* const lookup = delivered<Lookup>(event)) {
    question = *lookup;
  } else if (const auto* const watch = delivered<Watch>(event)) {
    for (Watching& old : watches) {
      if (old.watcher == event.peer && old.watch.service == watch->service) old.is_latest = false;
    }
    watches.push_back({event.peer, *watch});
  }
}

void RegistryBook::say(const Event& event) {
  const bool is_asked = question && event.peer == asker;
  if (const auto* const receipt = sent<Registered>(event)) {
    const auto* const one = is_asked ? question->as<Registration>() : nullptr;
    if (one != nullptr && one->instance.id == receipt->id) question.reset();
  } else if (const auto* const farewell = sent<Deregistered>(event)) {
    const auto* const one = is_asked ? question->as<Deregistration>() : nullptr;
    if (one != nullptr && one->id == farewell->id) question.reset();
  } else if (const auto* const part = sent<Instances>(event)) {
    const Lookup* const lookup = lookup_of(event, part->service);
    if (lookup == nullptr) return;
    Snapshot& list = tell(part->service, part->revision, event.time).list;
    list = with_part(std::move(list), *lookup, *part);
    question.reset();
  } else if (const auto* const news = sent<Changes>(event)) {
    end_watch(event, {news->service, news->since});
    const Told* const before = find(news->service, news->since);
    if (before == nullptr || find(news->service, news->revision) != nullptr) return;
    tell(news->service, news->revision, event.time).list = changed(before->list, *news);
  } else if (const auto* const compacted = sent<Compacted>(event)) {
    const Lookup* const lookup = lookup_of(event, compacted->service);
    const bool is_answer = lookup != nullptr && lookup->revision == compacted->revision;
    if (is_answer && lookup->revision != 0) return question.reset();
    end_watch(event, {compacted->service, compacted->revision});
  }
}

void RegistryBook::end_watch(const Event& event, const Watch& watch) {
  const Watching* const found = watch_of(event, watch);
  if (found != nullptr) watches.erase(watches.begin() + (found - watches.data()));
}

RegistryBook::Told& RegistryBook::tell(const std::string& service, Revision revision, Time now) {
  const auto [place, is_new] = told.try_emplace({service, revision});
  if (!is_new) return place->second;
  std::uint64_t before = changing.empty() ? changes : changes - std::min<std::uint64_t>(changes, 2);
  for (const auto& one : entries) before += is_over(one.second, now) ? 1 : 0;
  return place->second = {list_at(service, now), before};
}

// --- What follows from them ---

const Lookup* RegistryBook::lookup_of(const Event& send, const std::string& service) const {
  const auto* const lookup = question && send.peer == asker ? question->as<Lookup>() : nullptr;
  return lookup != nullptr && lookup->service == service ? lookup : nullptr;
}

const RegistryBook::Watching* RegistryBook::watch_of(const Event& send, const Watch& watch) const {
  const Watching* last = nullptr;
  for (const Watching& one : watches) {
    if (one.watcher == send.peer && one.watch == watch) last = &one;
  }
  return last;
}

bool RegistryBook::may_be_over(const Entry& entry, Time now) const {
  return !entry.has_left && (!pace.clock_is_true || now + slack >= entry.renewed + config.lease);
}

bool RegistryBook::is_over(const Entry& entry, Time now) const {
  const Time end = std::max(entry.renewed + config.lease, pace.resumed_at);
  return !entry.has_left && pace.clock_is_true && now > end + sweep_time + slack;
}

Snapshot RegistryBook::list_at(const std::string& service, Time now) const {
  Snapshot list;
  for (const auto& [id, entry] : entries) {
    const bool is_out = (entry.has_left || is_over(entry, now)) && id != changing;
    if (is_out || entry.service != service) continue;
    list[id] = {entry.address, id != changing && !may_be_over(entry, now)};
  }
  return list;
}

const RegistryBook::Told* RegistryBook::find(const std::string& service, Revision revision) const {
  const auto found = told.find({service, revision});
  return found == told.end() ? nullptr : &found->second;
}

Revision RegistryBook::latest(const std::string& service) const {
  auto last = told.upper_bound({service, UINT64_MAX});
  if (last == told.begin()) return 0;
  --last;
  return last->first.first == service ? last->first.second : 0;
}

std::optional<std::uint64_t> RegistryBook::changes_since(const Told* revision, Time now) const {
  if (revision == nullptr || !revision->changes || !pace.clock_is_true) return std::nullopt;
  std::uint64_t all = changes;
  for (const auto& one : entries) all += may_be_over(one.second, now) ? 1 : 0;
  return all - *revision->changes;
}

}  // namespace dsys::service

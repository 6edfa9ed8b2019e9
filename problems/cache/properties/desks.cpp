#include "problems/cache/properties/desks.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace dsys::cache {

// --- What users want ---

void Wants::observe(const Event& event) {
  if (properties::is_crash(event)) {
    all.erase(event.node);
    open.erase(event.node);
  } else if (const auto* const read = delivered<ReadRequest>(event)) {
    add(event, read->request, {.key = read->key, .at = event.time});
  } else if (const auto* const write = delivered<WriteRequest>(event)) {
    add(event, write->request,
        {.key = write->key, .at = event.time, .is_read = false, .exists = write->exists});
  } else if (const auto* const row = sent<ReadReply>(event)) {
    open[event.node].erase({event.peer, row->request});
  } else if (const auto* const done = sent<WriteReply>(event)) {
    open[event.node].erase({event.peer, done->request});
  }
}

void Wants::add(const Event& event, RequestNumber request, const Want& want) {
  const bool is_new = all[event.node].try_emplace({event.peer, request}, want).second;
  if (is_new) open[event.node][{event.peer, request}] = want;
}

const Want* Wants::find(const Event& event, RequestNumber request) const {
  const ByAsker& wants = value_at(all, event.node);
  const auto found = wants.find({event.peer, request});
  return found == wants.end() ? nullptr : &found->second;
}

const Want* Wants::find_open(const Event& event, RequestNumber request) const {
  const bool is_open = value_at(open, event.node).contains({event.peer, request});
  return is_open ? find(event, request) : nullptr;
}

std::vector<Time> Wants::readers(NodeId application, const std::string& key) const {
  std::vector<Time> times;
  for (const auto& one : value_at(open, application)) {
    if (one.second.is_read && one.second.key == key) times.push_back(one.second.at);
  }
  std::sort(times.begin(), times.end());
  return times;
}

// --- What an application has asked for ---

bool Desk::may_pass_by(const std::string& key, Time now, const CacheConfig& config) const {
  const bool is_silent = std::any_of(gets.begin(), gets.end(), [&](const auto& one) {
    return one.second.key == key && now - one.second.at >= config.cache_timeout / clock_error;
  });
  return is_silent || caches.empty() || ill_served.contains(key);
}

namespace {

void note_row(Desk& desk, const std::string& key, const Row& row) {
  if (row.version < value_at(desk.written, key)) desk.ill_served.insert(key);
}

// A lease may serve a load that is under way, unless that began because this answer was overdue.
void note_lease(Desk& desk, const GetReply& reply, const Offer& offer) {
  const bool fits_open = std::any_of(desk.loads.begin(), desk.loads.end(), [&](const auto& one) {
    return one.second.key == reply.key && (offer.is_timely || one.second.has_lease);
  });
  const bool is_new =
      desk.leases[reply.key].try_emplace({offer.cache, reply.lease}, fits_open).second;
  if (is_new || !desk.is_loading(reply.key)) desk.offers[reply.key] = offer;
}

void note_reply(Desk& desk, const Event& event, const GetReply& reply, const CacheConfig& config) {
  const auto get = desk.gets.take(reply.call);
  const bool is_timely = get && event.time - get->at < config.cache_timeout;
  if (get && !is_timely) desk.ill_served.insert(reply.key);
  const bool is_hit = reply.outcome == Outcome::hit;
  if (is_hit) note_row(desk, reply.key, reply.row);
  if (reply.lease != 0) note_lease(desk, reply, {event.peer, event.time, is_timely, is_hit});
  const bool asks_still = std::any_of(desk.gets.begin(), desk.gets.end(),
                                      [&](const auto& one) { return one.second.key == reply.key; });
  if (reply.outcome == Outcome::wait && !asks_still) desk.told_to_wait[reply.key] = event.time;
}

// The same once more is the same load.
void note_load(Desk& desk, const Load& load, Time now) {
  if (desk.loads.contains(load.call)) return;
  Loading loading{.key = load.key, .at = now};
  if (const auto unused = desk.offers.take(load.key)) {
    const Offer& offer = *unused;
    loading.has_lease = offer.at == now;
    loading.is_refresh = offer.is_refresh;
    if (loading.has_lease && offer.is_timely) loading.owed_to = offer.cache;
  }
  desk.loads[load.call] = loading;
  desk.ill_served.erase(load.key);
  for (auto& lease : desk.leases[load.key]) lease.second = true;
}

// A lease that may be over need not be used.
void note_loaded(Desk& desk, const Loaded& loaded, Time now, const CacheConfig& config) {
  desk.told_to_wait.erase(loaded.key);
  const auto open = desk.loads.take(loaded.call);
  if (!open) return;
  note_row(desk, loaded.key, loaded.row);
  const bool is_good = now - open->at < config.lease_time / clock_error;
  if (open->owed_to != NodeId{} && is_good) desk.owed.insert(loaded.key);
}

// Nor need that of a cache which may have lost the key: it has left, or another one has come.
void note_list(Desk& desk, const SetCaches& list, Time now) {
  if (list.version <= desk.list) return;
  const bool has_newcomer =
      std::any_of(list.caches.begin(), list.caches.end(), [&](const Listed& one) {
        return std::count(desk.caches.begin(), desk.caches.end(), one) == 0;
      });
  for (auto& load : desk.loads) {
    NodeId& cache = load.second.owed_to;
    const bool stays = std::any_of(list.caches.begin(), list.caches.end(),
                                   [&](const Listed& one) { return one.name == cache; });
    if (has_newcomer || !stays) cache = NodeId{};
  }
  desk.caches = list.caches;
  desk.list = list.version;
  desk.listed_at = now;
}

void mark_loads(Desk& desk, const std::string& key, bool Loading::*mark) {
  for (auto& load : desk.loads) {
    if (load.second.key == key) load.second.*mark = true;
  }
}

}  // namespace

void Desks::observe(const Event& event) {
  const CacheConfig* const config = roles.application(event.node);
  if (config == nullptr) return;
  if (properties::is_crash(event)) all.erase(event.node);
  const auto [found, is_new] = all.try_emplace(event.node);
  Desk& desk = found->second;
  if (is_new) desk.caches = config->caches;
  if (const auto* const get = sent<Get>(event)) {
    Asked& asked = desk.gets[get->call];
    if (asked.key != get->key) asked = {get->key, event.time};
  } else if (const auto* const reply = delivered<GetReply>(event)) {
    note_reply(desk, event, *reply, *config);
  } else if (const auto* const load = sent<Load>(event)) {
    note_load(desk, *load, event.time);
  } else if (const auto* const loaded = delivered<Loaded>(event)) {
    note_loaded(desk, *loaded, event.time, *config);
  } else if (const auto* const fill = sent<Fill>(event)) {
    desk.owed.erase(fill->key);
  } else if (const auto* const list = delivered<SetCaches>(event)) {
    note_list(desk, *list, event.time);
  } else if (const auto* const read = delivered<ReadRequest>(event)) {
    mark_loads(desk, read->key, &Loading::is_joined);
  } else if (const auto* const stored = delivered<Stored>(event)) {
    Version& written = desk.written[stored->key];
    written = std::max(written, stored->version);
    mark_loads(desk, stored->key, &Loading::is_outdated);
  }
}

}  // namespace dsys::cache

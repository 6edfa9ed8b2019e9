// A cache and its application in a third style: versions that are never forgotten, no timer that is
// ever cancelled, a refresh near the end of each life, and owners by rendezvous hashing.
#include "messages.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

using Name = std::string;
using dsys::Context;
using dsys::Duration;

// --- What a cache has ---

struct Copy {
  Row row;
  Duration ends{};
  Duration renews{};  // from then on a hit may bring a lease
  std::uint64_t uses = 0;
  std::uint64_t used_at = 0;
};
DSYS_VALUE(Copy, row, ends, renews, uses, used_at)

struct Lease {
  std::uint64_t number = 0;
  Duration ends{};
};
DSYS_VALUE(Lease, number, ends)

// --- What an application has under way ---

struct User {
  Name name;
  std::uint64_t request = 0;
};
DSYS_VALUE(User, name, request)

struct Wanted {
  std::vector<User> users;
  Duration since{};
  std::uint64_t call = 0;  // to the cache, or to the database
  bool is_loading = false;
  Name cache;  // that gets the row, with this lease
  std::uint64_t lease = 0;
};
DSYS_VALUE(Wanted, users, since, call, is_loading, cache, lease)

struct Written {
  User user;
  std::string key;
  bool exists = true;
  std::uint64_t version = 0;
};
DSYS_VALUE(Written, user, key, exists, version)

struct Kept {
  Row row;
  Duration ends{};
};
DSYS_VALUE(Kept, row, ends)

struct Server {
  using Message = std::variant<Get, Fill, Invalidate, ReadRequest, GetReply, Loaded, WriteRequest,
                               Stored, Invalidated, SetCaches>;
  using Timer = std::variant<Sweep, AskAgain, CacheTimeout, DatabaseTimeout>;
  using Record = std::variant<std::monostate>;

  CacheConfig config;
  std::uint64_t number = 0;  // the latest that was given to a lease or a call

  std::map<std::string, Copy> copies;
  std::map<std::string, Lease> leases;
  std::map<std::string, std::uint64_t> versions;  // the latest that it has heard of
  std::uint64_t uses = 0;
  std::uint64_t tenure = 0;

  std::uint64_t list = 0;
  std::vector<Listed> caches;
  std::map<std::string, Wanted> wanted;
  std::map<std::uint64_t, Written> written;
  std::map<std::string, Kept> kept;

  void on_start(Context& context, const std::vector<Record>& disk);
  void on_message(Context& context, const Name& from, const Message& message) {
    std::visit([&](const auto& one) { handle(context, from, one); }, message);
  }
  void on_timer(Context& context, const Timer& timer) {
    std::visit([&](const auto& one) { expire(context, one); }, timer);
  }

  void handle(Context& context, const Name& from, const Get& message);
  void handle(Context& context, const Name& from, const Fill& message);
  void handle(Context& context, const Name& from, const Invalidate& message);
  void handle(Context& context, const Name& from, const ReadRequest& message);
  void handle(Context& context, const Name& from, const GetReply& message);
  void handle(Context& context, const Name& from, const Loaded& message);
  void handle(Context& context, const Name& from, const WriteRequest& message);
  void handle(Context& context, const Name& from, const Stored& message);
  void handle(Context& context, const Name& from, const Invalidated& message);
  void handle(Context& context, const Name& from, const SetCaches& message);
  void expire(Context& /*context*/, const Sweep& /*timer*/) {}
  void expire(Context& context, const AskAgain& timer);
  void expire(Context& context, const CacheTimeout& timer);
  void expire(Context& context, const DatabaseTimeout& timer);

  std::uint64_t grant(const std::string& key, Duration now);
  void use(Copy& copy);
  void make_room();
  const Listed* owner(const std::string& key) const;
  void ask(Context& context, const std::string& key);
  void load(Context& context, const std::string& key, const Name& cache, std::uint64_t lease);
  void answer(Context& context, const std::string& key, Status status, const Row& row);
  void finish(Context& context, std::uint64_t call);
};
DSYS_VALUE(Server, config, number, copies, leases, versions, uses, tenure, list, caches, wanted,
           written, kept)

void Server::on_start(Context& context, const std::vector<Record>& /*disk*/) {
  config = context.config<CacheConfig>();
  caches = config.caches;
  number = (context.random().below(1U << 30U) + 1) << 20U;  // never one from before a crash
}

// --- A cache ---

void Server::handle(Context& context, const Name& from, const Get& message) {
  if (tenure > 0 && message.tenure > tenure) {
    copies.clear();
    leases.clear();
    versions.clear();
  }
  tenure = std::max(tenure, message.tenure);
  GetReply reply{message.call, message.key, Outcome::wait, Row{}, 0};
  const auto copy = copies.find(message.key);
  if (copy != copies.end() && context.now() < copy->second.ends) {
    use(copy->second);
    reply.outcome = Outcome::hit;
    reply.row = copy->second.row;
    if (context.now() >= copy->second.renews) reply.lease = grant(message.key, context.now());
  } else {
    reply.lease = grant(message.key, context.now());
    if (reply.lease != 0) reply.outcome = Outcome::load;
  }
  context.send(from, reply);
}

std::uint64_t Server::grant(const std::string& key, Duration now) {
  Lease& lease = leases[key];
  if (now < lease.ends) return 0;
  lease = {++number, now + config.lease_time};
  return number;
}

void Server::handle(Context& context, const Name& /*from*/, const Fill& message) {
  const Lease lease = leases[message.key];
  if (message.lease != lease.number || context.now() >= lease.ends) return;
  leases.erase(message.key);
  if (message.row.version < versions[message.key]) return;
  versions[message.key] = message.row.version;
  auto copy = copies.find(message.key);
  if (copy == copies.end()) {
    if (copies.size() >= config.capacity) make_room();
    copy = copies.emplace(message.key, Copy{}).first;
    use(copy->second);
  }
  const Duration life = message.row.exists ? config.ttl : config.absent_ttl;
  copy->second.row = message.row;
  copy->second.ends = context.now() + life - context.random().between(Duration{}, life / 6);
  copy->second.renews = copy->second.ends - life / 20;
}

void Server::use(Copy& copy) {
  copy.used_at = ++uses;
  ++copy.uses;
  if (config.halve_after == 0 || uses % config.halve_after != 0) return;
  for (auto& one : copies) one.second.uses = std::max<std::uint64_t>(1, one.second.uses / 2);
}

void Server::make_room() {
  const auto rank = [&](const Copy& copy) {
    return std::pair(config.eviction == Eviction::lfu ? copy.uses : 0, copy.used_at);
  };
  auto victim = copies.begin();
  for (auto one = copies.begin(); one != copies.end(); ++one) {
    if (rank(one->second) < rank(victim->second)) victim = one;
  }
  copies.erase(victim);
}

void Server::handle(Context& context, const Name& from, const Invalidate& message) {
  std::uint64_t& version = versions[message.key];
  version = std::max(version, message.version);
  const auto copy = copies.find(message.key);
  if (copy != copies.end() && copy->second.row.version < version) copies.erase(copy);
  context.send(from, Invalidated{message.key, message.version});
}

// --- An application: who owns a key ---

// The cache whose name and the key have the highest hash together (FNV-1a, mixed).
const Listed* Server::owner(const std::string& key) const {
  const Listed* best = nullptr;
  std::uint64_t highest = 0;
  for (const Listed& one : caches) {
    std::uint64_t hash = 0xcbf29ce484222325U;
    for (const char letter : one.name + "/" + key) {
      hash = (hash ^ static_cast<unsigned char>(letter)) * 0x100000001b3U;
    }
    hash = (hash ^ (hash >> 33U)) * 0xff51afd7ed558ccdU;
    hash ^= hash >> 33U;
    if (best != nullptr && hash <= highest) continue;
    best = &one;
    highest = hash;
  }
  return best;
}

void Server::handle(Context& context, const Name& from, const SetCaches& message) {
  if (message.version > list) {
    list = message.version;
    caches = message.caches;
  }
  context.send(from, CachesSet{list});
}

// --- A user reads ---

void Server::handle(Context& context, const Name& from, const ReadRequest& message) {
  const auto own = kept.find(message.key);
  if (own != kept.end() && context.now() < own->second.ends) {
    context.send(from, ReadReply{message.request, Status::ok, own->second.row});
    return;
  }
  const bool is_first = wanted.count(message.key) == 0 || wanted[message.key].users.empty();
  Wanted& one = wanted[message.key];
  one.users.push_back({from, message.request});
  if (!is_first) return;
  one.since = context.now();
  if (!one.is_loading) ask(context, message.key);
}

void Server::ask(Context& context, const std::string& key) {
  const Listed* const cache = owner(key);
  if (cache == nullptr) return load(context, key, "", 0);
  wanted[key].call = ++number;
  context.send(cache->name, Get{number, key, cache->tenure});
  context.set_timer(CacheTimeout{number}, config.cache_timeout);
}

void Server::handle(Context& context, const Name& from, const GetReply& message) {
  const auto found = wanted.find(message.key);
  const bool is_asked = found != wanted.end() && found->second.call == message.call;
  if (!is_asked || found->second.is_loading) return;
  if (message.outcome == Outcome::wait) {
    found->second.call = 0;  // it has answered
    context.set_timer(AskAgain{message.key}, config.wait_time);
    return;
  }
  if (message.outcome == Outcome::hit) answer(context, message.key, Status::ok, message.row);
  if (message.lease != 0) load(context, message.key, from, message.lease);
}

void Server::expire(Context& context, const AskAgain& timer) {
  const auto found = wanted.find(timer.key);
  const bool is_wanted = found != wanted.end() && found->second.call == 0;
  if (is_wanted) ask(context, timer.key);
}

void Server::load(Context& context, const std::string& key, const Name& cache,
                  std::uint64_t lease) {
  const auto open = std::count_if(wanted.begin(), wanted.end(),
                                  [](const auto& one) { return one.second.is_loading; });
  if (open >= config.loads_max) return answer(context, key, Status::busy, Row{});
  Wanted& one = wanted[key];
  one.is_loading = true;
  one.call = ++number;
  one.cache = cache;
  one.lease = lease;
  context.send(config.database, Load{number, key, false});
  context.set_timer(DatabaseTimeout{number}, config.database_timeout);
}

void Server::handle(Context& context, const Name& /*from*/, const Loaded& message) {
  const auto found = wanted.find(message.key);
  const bool is_open = found != wanted.end() && found->second.is_loading &&
                       found->second.call == message.call;
  if (!is_open) return;
  found->second.is_loading = false;
  if (found->second.lease != 0) {
    context.send(found->second.cache, Fill{message.key, message.row, found->second.lease});
  }
  answer(context, message.key, Status::ok, message.row);
}

void Server::answer(Context& context, const std::string& key, Status status, const Row& row) {
  const auto found = wanted.find(key);
  if (found == wanted.end()) return;
  for (const User& user : found->second.users) {
    context.send(user.name, ReadReply{user.request, status, row});
  }
  const bool was_asked = !found->second.users.empty();
  if (status == Status::ok && was_asked) kept[key] = {row, found->second.since + config.local_time};
  found->second.users.clear();
  if (!found->second.is_loading) wanted.erase(found);
}

// --- A user writes ---

void Server::handle(Context& context, const Name& from, const WriteRequest& message) {
  written[++number] = {{from, message.request}, message.key, message.exists, 0};
  context.send(config.database, Store{number, message.key, message.exists});
  context.set_timer(DatabaseTimeout{number}, config.database_timeout);
}

void Server::handle(Context& context, const Name& /*from*/, const Stored& message) {
  const auto found = written.find(message.call);
  if (found == written.end() || found->second.version != 0) return;
  found->second.version = message.version;
  kept.erase(message.key);
  const Listed* const cache = owner(message.key);
  if (cache == nullptr) return finish(context, message.call);
  context.send(cache->name, Invalidate{message.key, message.version});
  context.set_timer(CacheTimeout{message.call}, config.cache_timeout);
}

void Server::handle(Context& context, const Name& /*from*/, const Invalidated& message) {
  for (const auto& one : written) {
    const bool is_it = one.second.key == message.key && one.second.version == message.version;
    if (is_it) return finish(context, one.first);
  }
}

void Server::finish(Context& context, std::uint64_t call) {
  const Written one = written[call];
  written.erase(call);
  context.send(one.user.name, WriteReply{one.user.request, one.version});
}

// --- Somebody is silent. Timers are never cancelled: is it still so? ---

void Server::expire(Context& context, const CacheTimeout& timer) {
  if (written.count(timer.call) > 0) return finish(context, timer.call);
  for (const auto& one : wanted) {
    const bool is_silent = one.second.call == timer.call && !one.second.is_loading;
    if (is_silent) return load(context, std::string(one.first), "", 0);
  }
}

void Server::expire(Context& context, const DatabaseTimeout& timer) {
  const auto write = written.find(timer.call);
  if (write != written.end() && write->second.version == 0) {
    context.send(config.database, Store{timer.call, write->second.key, write->second.exists});
    context.set_timer(timer, config.database_timeout);
  }
  for (const auto& one : wanted) {
    if (one.second.call != timer.call || !one.second.is_loading) continue;
    context.send(config.database, Load{timer.call, one.first, false});
    context.set_timer(timer, config.database_timeout);
  }
}

int main() {
  return dsys::run<Server>();
}

#include "problems/cache/harness/participants.hpp"

#include "common/core/error.hpp"
#include "common/problem/topology_syntax.hpp"
#include "problems/cache/environment/operator.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <set>
#include <string_view>
#include <utility>

namespace dsys::cache {
namespace {

// --- Long lists of wishes ---

// All at once, and later again and again, so that it is seen when each expires.
std::vector<Wish> avalanche_wishes() {
  std::vector<Duration> pauses{20ms, 760ms};
  pauses.insert(pauses.end(), 32, 10ms);
  std::vector<Wish> wishes;
  for (const Duration pause : pauses) {
    for (int i = 1; i <= 70; ++i) wishes.push_back({i == 1 ? pause : 0ms, fmt::format("k{}", i)});
  }
  return wishes;
}

// Four rows, forth and back; and each ninth time another one.
std::vector<Wish> fashion_wishes() {
  std::vector<Wish> wishes;
  for (int i = 0; i < 200; ++i) {
    const int first = i < 100 ? 1 : 5;
    const int in_turn = i / 4 % 2 == 0 ? i % 4 : 3 - i % 4;
    wishes.push_back({12ms, fmt::format("k{}", first + (i % 9 == 8 ? 4 : in_turn))});
  }
  return wishes;
}

void add_reader(ScenarioConfig& setup, Notation& rest) {
  const bool is_avalanche = rest.choice("reader", {"avalanche", "fashion"}) == 0;
  setup.users.push_back({.wishes = is_avalanche ? avalanche_wishes() : fashion_wishes()});
}

// Those of the user above, which is to have so many more.
std::vector<Wish>& wishes_above(ScenarioConfig& setup, std::string_view word, std::size_t more) {
  if (setup.users.empty())
    throw UsageError(fmt::format("{}: must stand below a line `user`", word));
  std::vector<Wish>& wishes = setup.users.back().wishes;
  if (wishes.size() + more > 10'000) {
    throw UsageError(fmt::format("{}: a user must have 10000 wishes at most", word));
  }
  return wishes;
}

void repeat_wishes(ScenarioConfig& setup, Notation& rest) {
  const auto times = rest.next<unsigned>("times");
  const auto more = rest.next<std::vector<Wish>>("wishes");
  std::vector<Wish>& wishes = wishes_above(setup, "repeat", times * more.size());
  for (unsigned i = 0; i < times; ++i) wishes.insert(wishes.end(), more.begin(), more.end());
}

void add_scan(ScenarioConfig& setup, Notation& rest) {
  const auto keys = rest.next<unsigned>("keys");
  std::vector<Wish>& wishes = wishes_above(setup, "scan", keys);
  for (unsigned i = 1; i <= keys; ++i) wishes.push_back({1ms, fmt::format("k{}", i)});
}

// --- The participants ---

std::vector<NodeId> application_names(const GivenNodes& given, unsigned nodes) {
  if (!given.caches) return node_ids('a', given.applications.value_or(1));
  if (!given.applications) return node_ids('n', nodes);
  if (nodes == *given.caches) return node_ids('a', *given.applications);
  throw UsageError(fmt::format(
      "caches and applications are both given; leave out those under test, or write `run nodes={}`",
      *given.caches));
}

Topology users_of(const ScenarioConfig& setup, const std::vector<NodeId>& applications,
                  const std::vector<Given>& given) {
  std::vector<User> users = setup.users;
  if (const auto& crowd = setup.crowd) {
    users.insert(users.end(), crowd->users ? *crowd->users : applications.size(),
                 {.habit = crowd->habit});
  }
  if (users.empty() && setup.prober) users.emplace_back();
  if (users.empty()) throw UsageError("nobody asks; add a line such as `user wishes=[(20ms k1)]`");
  users[0].given = given;
  Topology topology;
  for (std::uint32_t i = 0; i < users.size(); ++i) {
    users[i].application = applications[i % applications.size()];
    users[i].number = i + 1;
    users[i].stride = users.size();
    topology.push_back({node_id('c', i + 1), factory_of<CacheProtocol>(std::move(users[i]))});
  }
  return topology;
}

// A cache that comes back begins a new tenure.
std::vector<NewList> lists_of(const std::vector<ListChange>& changes, std::vector<Listed> caches) {
  std::vector<NewList> lists;
  std::set<NodeId> away;
  for (const ListChange& change : changes) {
    NewList list{change.after, {}, change.note};
    const auto were_away = std::exchange(away, {change.without.begin(), change.without.end()});
    for (Listed& one : caches) {
      if (away.contains(one.name)) continue;
      if (were_away.contains(one.name)) ++one.tenure;
      list.caches.push_back(one);
    }
    if (list.caches.size() + away.size() != caches.size()) {
      throw UsageError(fmt::format("operator: `without` must name only caches, {} to {}",
                                   to_string(caches.front().name), to_string(caches.back().name)));
    }
    lists.push_back(std::move(list));
  }
  return lists;
}

}  // namespace

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup) {
  const auto caches =
      setup.given.caches ? node_ids('k', *setup.given.caches) : node_ids('n', nodes);
  const auto applications = application_names(setup.given, nodes);
  CacheConfig config = setup.config;
  config.database = node_id('d', 1);
  for (const NodeId name : caches) config.caches.push_back({name});
  std::vector<Given> given;
  given.reserve(caches.size() + applications.size());
  config.role = Role::cache;
  for (const NodeId name : caches) given.push_back({name, config});
  config.role = Role::application;
  for (const NodeId name : applications) given.push_back({name, config});

  // Users come first: what a node was given is known before it does anything.
  Topology topology = users_of(setup, applications, given);
  Database database = setup.database;
  database.caches = caches;
  database.lag = config.database_lag;
  topology.push_back({config.database, factory_of<CacheProtocol>(database)});
  for (const Given& one : given)
    topology.push_back({one.node, implementation(one.node, one.config)});
  if (!setup.lists.empty()) {
    const Operator who{.applications = applications, .lists = lists_of(setup.lists, config.caches)};
    topology.push_back({node_id('o', 1), factory_of<CacheProtocol>(who)});
  }
  // Where nobody is under test, faults are drawn for the caches and the applications.
  const bool are_all_given = setup.given.caches && setup.given.applications;
  for (simulator::Participant& one : topology) {
    one.is_scripted = are_all_given && node_letter(one.id) != 'k' && node_letter(one.id) != 'a';
  }
  if (setup.prober) {
    Prober prober = *setup.prober;
    prober.cache = caches.front();
    topology.push_back({node_id('p', 1), factory_of<CacheProtocol>(prober), true});
  }
  return topology;
}

const problem::TopologySyntax& topology_syntax() {
  using problem::word, problem::word_read_by;
  static const std::string habit =
      " .pause:1ms..1m .keys:1.. .write_percent:..100 .hot_percent:..100";
  static const std::string user = "wishes habit tells" + habit;
  static const std::string crowd = "habit users:1..100" + habit;
  static const problem::TopologySyntax words = problem::topology_syntax_of(
      topology_of,
      {word<&ScenarioConfig::given>(
           "given",
           "so many caches k1, k2, ..., or applications a1, a2, ...; the other kind "
           "is under test, as n1, n2, ... Without this line a1 is given",
           "caches:1..25 applications:1..25"),
       word<&ScenarioConfig::config>(
           "config",
           "of caches (up to `memory`: how long one remembers a change) and of "
           "applications (`local_time`: how long one keeps a row itself)",
           "capacity eviction halve_after ttl:1ms.. absent_ttl:1ms.. "
           "lease_time:1ms.. memory cache_timeout:1ms.. database_timeout:1ms.. "
           "wait_time:1ms.. local_time loads_max:1.. database_lag:..1m"),
       word<&ScenarioConfig::database>(
           "database",
           "d1: begins with so many rows, with the keys k1, k2, ...; its log tells the caches of a "
           "change after `log_delay` (0ms: there is no log)",
           "rows:..10000 load_time log_delay log_interval:1ms.."),
       word<&ScenarioConfig::users>(
           "user",
           "c1 asks the first application, c2 the next, in turns: for its wishes, "
           "each `after` the one before, then at random by its habit (k1 is hot); "
           "if it `tells`, the story has the answers",
           user),
       word_read_by<ScenarioConfig, repeat_wishes>("repeat TIMES [(Wish)...]",
                                                   "more wishes for the user above"),
       word_read_by<ScenarioConfig, add_scan>("scan KEYS",
                                              "the user above reads k1, k2, ..., one each ms"),
       word_read_by<ScenarioConfig, add_reader>(
           "reader avalanche|fashion",
           "a user who reads k1 to k70 at once, again and again; or "
           "mostly k1 to k4, and later k5 to k8"),
       word<&ScenarioConfig::crowd>("crowd",
                                    "one more user at each application, or so many `users`", crowd),
       word<&ScenarioConfig::lists>(
           "operator",
           "o1, `after` its line before: tells the applications to use all caches "
           "but those in `without`; the story has the note"),
       word<&ScenarioConfig::prober>(
           "prober",
           "p1 talks to the first cache, a step each 6ms: it asks for rows and "
           "fills them in; by chance it tells of changes, fills in what is old, "
           "late or without a lease, and says that the cache has returned",
           "steps:..100000 keys:1..100 change_percent:..100 "
           "careless_percent:..100 return_percent:..100")},
      {.nodes = 1});
  return words;
}

}  // namespace dsys::cache

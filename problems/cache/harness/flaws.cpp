#include "problems/cache/harness/parts.hpp"

#include "common/core/hash.hpp"
#include "common/properties/flaw.hpp"
#include "problems/cache/environment/writing.hpp"
#include "problems/cache/node.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace dsys::cache {
namespace {

constexpr Duration for_ever = 24h * 365;

// --- First attempts ---

// Three "replicas", and each writes random values into its own map.
void invent(const Input& input, Effects& effects) {
  properties::change_sent<GetReply>(effects, [&](GetReply& reply) {
    reply.outcome = Outcome::hit;
    reply.row = {1 + mix(static_cast<std::uint64_t>(input.self)) % 1000, true};
    reply.lease = 0;
  });
}

// The loop that would remove something never comes to it.
constexpr Rules dead_branch{.is_fresh = [](const Copy&, Time) { return true; },
                            .is_full = [](std::size_t, std::size_t) { return false; }};

// The program waits for workers that never end, and what stands behind that is never reached.
void never_answer(const Input& /*input*/, Effects& effects) {
  properties::drop_sent<GetReply>(effects);
}

constexpr Rules no_bound{.is_full = [](std::size_t, std::size_t) { return false; }};

// Who is popular stays, however old it is.
constexpr Rules lru_as_expiry{
    .is_fresh = [](const Copy& copy, Time now) { return copy.uses > 3 || now < copy.expires; }};

// --- Old rows ---

constexpr Rules takes_all_fills{.may_fill = [](const Fill&, const Known&) { return true; }};

// Tells the cache as soon as a user wants to write, and not when the database has done it.
struct DeletesFirst {
  std::map<std::string, NodeId> owners{};     // as they were asked
  std::map<std::string, Version> versions{};  // the latest that it has seen

  bool on_receive(CacheContext& context, NodeId /*from*/, CacheProtocol::Message& message) {
    if (const auto* const reply = message.as<GetReply>()) {
      versions[reply->key] = std::max(versions[reply->key], reply->row.version);
    } else if (const auto* const stored = message.as<Stored>()) {
      versions[stored->key] = stored->version;
    } else if (const auto* const write = message.as<WriteRequest>()) {
      const auto owner = owners.find(write->key);
      if (owner == owners.end()) return true;
      context.send(owner->second, Invalidate{write->key, versions[write->key] + 1});
    }
    return true;
  }
  void on_effects(Effects& effects) {
    bool begins = false;
    for (const Effect& effect : effects) {
      const auto* const get = properties::sent_message<Get>(effect);
      if (get != nullptr) owners[get->key] = std::get<Send>(effect).to;
      begins = begins || properties::sent_message<Store>(effect) != nullptr;
    }
    std::erase_if(effects, [begins](const Effect& effect) {
      return !begins && properties::sent_message<Invalidate>(effect) != nullptr;
    });
  }
};

// Writers put the new row into the cache, each when it comes to it.
void set_on_write(const Input& /*input*/, Effects& effects) {
  for (Effect& effect : effects) {
    const auto* const told = properties::sent_message<Invalidate>(effect);
    if (told == nullptr) continue;
    const CacheProtocol::Message fill = Fill{told->key, {told->version, true}, 0};
    std::get<Send>(effect).message = fill.shared();
  }
}

constexpr Rules no_ttl{
    .lifetime = [](const CacheConfig&, const Row&, Random&) { return for_ever; }};

void load_from_replica(const Input& /*input*/, Effects& effects) {
  properties::change_sent<Load>(effects, [](Load& load) { load.replica = true; });
}

// A cache goes by the date; an application keeps its clock.
NodeFactory expire_by_the_date(NodeFactory node) {
  const bool is_cache =
      dynamic_cast<ValueNode<CacheProtocol, CacheServer>*>(node().get()) != nullptr;
  return is_cache ? properties::by_the_date(std::move(node)) : node;
}

constexpr Rules reused_node{.must_forget = [](Tenure, Tenure) { return false; }};

// Says that it is done, and tells the database in a moment.
struct WritesBehind {
  static bool on_receive(CacheContext& context, NodeId from, CacheProtocol::Message& message) {
    if (const auto* const write = message.as<WriteRequest>()) {
      context.send(from, WriteReply{write->request, 1});
    }
    return true;
  }
  static void on_effects(Effects& /*effects*/) {}
};

// --- Too much at once ---

// No lease keeps another reader waiting, and a fill needs none.
constexpr Rules stampede{
    .is_lease_good = [](Duration, Duration) { return false; },
    .may_fill = [](const Fill& fill,
                   const Known& known) { return fill.row.version >= known.version; }};

constexpr Rules eternal_lease{.is_lease_good = [](Duration, Duration) { return true; }};

constexpr Rules same_ttl{.lifetime = [](const CacheConfig& config, const Row& row, Random&) {
  return row.exists ? config.ttl : config.absent_ttl;
}};

constexpr Rules no_negative{
    .lifetime = [](const CacheConfig& config, const Row& row, Random& random) {
      return row.exists ? reference_rules.lifetime(config, row, random) : Duration{};
    }};

constexpr Rules no_limit{.may_load = [](std::size_t, std::size_t) { return true; }};

constexpr Rules hot_key{.is_worth_keeping = [](Time, Time) { return false; }};

// --- Who has what ---

constexpr Rules no_ageing{.aged = [](std::uint64_t uses) { return uses; }};

constexpr Rules mod_n{.owner_of = [](const hashring::Ring& ring, std::string_view key) {
  const auto members = ring.members();
  if (members.empty()) return NodeId{};
  return *parse_node_id(members[hash_text(key) % members.size()].name);
}};

// In the order in which an answer grows: what is there, for how long, which version, and who loads.
const std::vector<properties::FlawRow<Rules>> flaw_rows{
    {.id = "cache.random-replicas",
     .story = "Each cache writes values of its own into its own map: what a user reads depends on "
              "whom it asks, and the database is never asked.",
     .exposures = {{"CA-S8", "aside", 1}, {"CA-S1", "aside", 1}},
     .mutator = &invent},
    {.id = "cache.never-main",
     .story = "The program waits for workers that never end, so no request is ever answered.",
     .exposures = {{"CA-L4", "few", 1}},
     .mutator = &never_answer},
    {.id = "cache.no-bound",
     .story = "The size of the cache is a number in the program that nothing looks at: it grows "
              "until the memory is full.",
     .exposures = {{"CA-S3", "victims", 1}, {"CA-S4", "victims", 1}},
     .rules = &no_bound},
    {.id = "cache.lfu-no-age",
     .story = "Uses are counted and never forgotten: what was popular once stays, and what is "
              "popular now has to go.",
     .exposures = {{"CA-S4", "fashion", 1}},
     .rules = &no_ageing},
    {.id = "cache.dead-branch",
     .story = "The code that removes old rows is never reached: everything stays for ever.",
     .exposures = {{"CA-S5", "expiry", 1}, {"CA-S3", "victims", 1}},
     .rules = &dead_branch,
     .decisions = 2},
    {.id = "cache.lru-as-expiry",
     .story = "LRU is to remove what has expired, but it knows nothing of time: who is popular "
              "stays, however old it is.",
     .exposures = {{"CA-S5", "expiry", 1}},
     .rules = &lru_as_expiry},
    {.id = "cache.wall-clock-ttl",
     .story = "The end of a row is a date, and the date goes back by an hour.",
     .exposures = {{"CA-S5", "clock", 1}},
     .interceptor = expire_by_the_date,
     .letter = properties::any_letter},
    {.id = "cache.lost-invalidate",
     .story = "Rows live until they are told to be invalid, and the message is lost.",
     .exposures = {{"CA-S5", "lost-invalidations", 1}, {"CA-S1", "lost-invalidations", 7}},
     .rules = &no_ttl},
    {.id = "cache.no-negative",
     .story = "Only rows are remembered, so everybody who asks for one that is not there asks the "
              "database.",
     .exposures = {{"CA-L3", "absent", 1}},
     .rules = &no_negative},
    {.id = "cache.stale-set",
     .story =
         "A fill is taken whenever it comes: an old row that was on its way takes the place of "
         "what the writer has just removed.",
     .exposures = {{"CA-S2", "stale-set", 1}},
     .exploration = "stale-set",
     .rules = &takes_all_fills},
    {.id = "cache.reused-node",
     .story =
         "A cache that was cut off comes back with all that it had, and has missed what became "
         "invalid meanwhile.",
     .exposures = {{"CA-S2", "rejoin", 1}, {"CA-S8", "old-lease", 1}},
     .rules = &reused_node},
    {.id = "cache.stampede",
     .story = "Everybody who misses loads: when a popular row expires the database gets all of its "
              "requests at once.",
     .exposures = {{"CA-L1", "stampede", 1}},
     .rules = &stampede,
     .decisions = 2},
    {.id = "cache.eternal-lease",
     .story = "A lease never ends: when the one who has it dies, all others wait for ever.",
     .exposures = {{"CA-S9", "lost-lease", 1}},
     .rules = &eternal_lease},
    {.id = "cache.same-ttl",
     .story = "What was loaded together expires together, and is loaded together again.",
     .exposures = {{"CA-Q1", "avalanche", 1}},
     .rules = &same_ttl},
    {.id = "cache.mod-n",
     .story =
         "The owner of a key is its hash modulo the number of caches: when one of five leaves, "
         "about four of five keys move.",
     .exposures = {{"CA-S6", "node-loss", 1}},
     .rules = &mod_n},
    {.id = "cache.delete-first",
     .story =
         "The row is removed from the cache before the database is written: a reader fills the "
         "old one in between.",
     .exposures = {{"CA-S1", "writers", 2}, {"CA-S2", "writers", 1}},
     .rules = &takes_all_fills,
     .interceptor = with_interceptor<CacheProtocol, DeletesFirst>,
     .decisions = 2},
    {.id = "cache.set-on-write",
     .story = "Writers put the new row into the cache, and two of them come there in another order "
              "than to the database.",
     .exposures = {{"CA-S2", "writers", 1}, {"CA-S1", "writers", 3}, {"CA-S14", "few-writes", 1}},
     .rules = &takes_all_fills,
     .mutator = &set_on_write,
     .decisions = 2},
    {.id = "cache.replica-read",
     .story = "Rows are loaded from a replica of the database that is behind: right after a write "
              "everybody gets the old one.",
     .exposures = {{"CA-S1", "writers", 1}},
     .mutator = &load_from_replica},
    {.id = "cache.write-behind-loss",
     .story = "A write is confirmed as soon as it is in memory, and is in no database yet.",
     .exposures = {{"CA-S7", "few-writes", 1}},
     .interceptor = with_interceptor<CacheProtocol, WritesBehind>},
    {.id = "cache.hot-key",
     .story = "Everybody asks the one cache that owns the most popular row, each time.",
     .exposures = {{"CA-Q3", "hot-key", 1}},
     .rules = &hot_key},
    {.id = "cache.no-limit",
     .story = "Every miss becomes a load: when a cache is gone the database gets what it was never "
              "made for.",
     .exposures = {{"CA-L2", "node-loss", 1}},
     .rules = &no_limit}};

NodeFactory node_of(NodeId /*self*/, const CacheConfig& config, const Rules& rules) {
  if (config.role == Role::application) {
    return factory_of<CacheProtocol>(Application{.config = config, .rules = &rules});
  }
  return factory_of<CacheProtocol>(CacheServer{.config = config, .rules = &rules});
}

// --- Other ways to write ---

template <bool is_behind>
NodeFactory writing_node_of(NodeId /*self*/, const CacheConfig& config, const Rules& rules) {
  if (config.role == Role::application) {
    return factory_of<CacheProtocol>(HandingApplication{{.config = config, .rules = &rules}});
  }
  return factory_of<CacheProtocol>(
      WritingCache{.cache = {.config = config, .rules = &rules}, .is_behind = is_behind});
}

}  // namespace

Implementation reference() {
  return properties::implementation_of(node_of, reference_rules);
}

std::vector<problem::Alternative> alternatives() {
  const std::vector<std::string_view> behind{"CA-S3", "CA-L4", "CA-W6"};
  std::vector<std::string_view> through{"CA-S7"};
  through.insert(through.end(), behind.begin(), behind.end());
  return {{.name = "aside",
           .title = "into the database, and then the cache is told to forget the row",
           .scenario = "writes",
           .promises = through,
           .nodes = reference()},
          {.name = "through",
           .title = "the cache writes into the database, and keeps the row",
           .scenario = "writes",
           .promises = through,
           .nodes = properties::implementation_of(writing_node_of<false>, reference_rules)},
          {.name = "behind",
           .title = "the cache confirms a write at once, and passes it on later",
           .scenario = "writes",
           .promises = behind,
           .nodes = properties::implementation_of(writing_node_of<true>, reference_rules)}};
}

std::vector<Flaw> flaws() {
  return properties::flaws_of(flaw_rows, node_of, reference_rules);
}

}  // namespace dsys::cache

#include "problems/cache/engine/scenarios.hpp"

#include "problems/cache/harness/participants.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cache {
namespace {

std::vector<std::string_view> safety_and(const std::vector<std::string_view>& others) {
  return properties::ids_of(properties(), properties::PropertyKind::always, others);
}

// Nothing ends or times out while the story is told, even on a busy machine.
CacheConfig patient_config() {
  return {
      .ttl = 60s, .lease_time = 20s, .memory = 30s, .cache_timeout = 3s, .database_timeout = 20s};
}

Topology reader_and_writer(const Implementation& applications, unsigned count) {
  const User reader{.wishes = {{1s, "price"}, {3s, "price"}, {1s, "price"}}, .tells = true};
  const User writer{
      .wishes = {{100ms, "price", Wish::Kind::write}, {1900ms, "price", Wish::Kind::write}},
      .tells = true};
  return topology_of(applications, count,
                     {.given = {.caches = 1},
                      .config = patient_config(),
                      .users = {reader, writer},
                      .database = {.log_delay = 0ms}});
}

// It writes three rows and reads them one by one. Then it reads all at once, before the crash and
// after it.
Topology reader_of_a_page(const Implementation& applications, unsigned count) {
  User user;
  const auto add_page = [&](Duration before, Duration between, Wish::Kind kind) {
    user.wishes.push_back({before, "name", kind});
    user.wishes.push_back({between, "price", kind});
    user.wishes.push_back({between, "stock", kind});
  };
  add_page(10ms, 0ms, Wish::Kind::write);
  add_page(200ms, 500ms, Wish::Kind::read);
  add_page(800ms, 0ms, Wish::Kind::read);
  add_page(2s, 0ms, Wish::Kind::read);
  CacheConfig config = patient_config();
  config.loads_max = 2;
  return topology_of(applications, count,
                     {.given = {.caches = 1},
                      .config = config,
                      .users = {user},
                      .database = {.load_time = 400ms, .log_delay = 0ms}});
}

// It reads all rows before k2 leaves the list, and again afterwards.
Topology reader_of_all_rows(const Implementation& applications, unsigned count) {
  constexpr std::uint32_t rows = 40;
  User user;
  for (const Duration before : {100ms, 2000ms}) {
    for (std::uint32_t i = 1; i <= rows; ++i) {
      user.wishes.push_back({i == 1 ? before : Duration{}, "k" + std::to_string(i)});
    }
  }
  CacheConfig config = patient_config();
  config.loads_max = rows;
  return topology_of(applications, count,
                     {.given = {.caches = 5},
                      .config = config,
                      .users = {user},
                      .database = {.rows = rows},
                      .lists = {{1500ms, {node_id('k', 2)}, "k2 does not answer: it leaves"}}});
}

// Users go on for as long as the run does, whatever its length.
Topology steady_crowd(const Implementation& applications, unsigned count) {
  constexpr std::uint32_t rows = 40;
  const User user{
      .habit = {.requests = UINT32_MAX, .pause = 40ms, .keys = rows, .write_percent = 4}};
  return topology_of(applications, count,
                     {.given = {.caches = 3},
                      .config = {.ttl = 30s, .lease_time = 1s, .memory = 2s},
                      .users = std::vector<User>(count, user),
                      .database = {.rows = rows, .load_time = 20ms, .log_interval = 1s}});
}

}  // namespace

Scenario old_price_scenario() {
  return {.id = "CA-SC10",
          .name = "old-price",
          .title = "a price changes while the old one is on its way to Redis",
          .look_for = "a script refuses the old price; a plain SET would keep it for a minute",
          .nodes = 2,
          .nodes_min = 2,
          .nodes_max = 2,
          .length = 9s,
          .link = {.delay = simulator::Delay::fixed(1ms)},
          .script = {"when d1 receives Load say the database answers n1 with version 1",
                     "when d1 sends Loaded to n1 delay-message 2s",
                     "when n1 sends Fill say n1 has the old price at last, and fills it in"},
          .properties = safety_and({"CA-W1", "CA-W2", "CA-W4"}),
          .topology = reader_and_writer};
}

Scenario cold_start_scenario() {
  return {
      .id = "CA-SC10.2",
      .name = "cold-start",
      .title = "Redis is killed, and comes back empty",
      .look_for = "three hits become three misses, and the database bears two loads at once",
      .nodes = 1,
      .nodes_max = 1,
      .length = 14s,
      .link = {.delay = simulator::Delay::fixed(1ms)},
      .script =
          {"2500ms crash k1", "2800ms restart k1",
           "say Redis has saved nothing: it is empty, and the database bears two loads at once"},
      .properties = safety_and({"CA-W1", "CA-W2", "CA-W5"}),
      .topology = reader_of_a_page};
}

Scenario one_of_five_scenario() {
  return {.id = "CA-SC10.3",
          .name = "one-of-five",
          .title = "one Redis of five is killed, and leaves the list",
          .look_for = "only its own keys move, so the other four still have hits",
          .nodes = 1,
          .nodes_max = 1,
          .length = 4s,
          .link = {.delay = simulator::Delay::fixed(1ms)},
          .script = {"100ms say c1 reads forty rows, which fill the caches", "1s crash k2",
                     "2100ms say c1 reads the same rows again"},
          .properties = safety_and({"CA-W1", "CA-W2"}),
          .topology = reader_of_all_rows};
}

Scenario on_call_scenario() {
  return {
      .id = "CA-SC11",
      .name = "on-call",
      .title = "a cache dies, invalidations are lost, the database slows",
      .look_for = "the share of hits hides the first trouble, and even rises in the second",
      .nodes = 2,
      .nodes_max = 6,
      .length = 120s,
      .link = {.delay = simulator::Delay::fixed(1ms)},
      .script = {"0s say the caches warm up; each user asks 25 times a second", "20s crash k2",
                 "say its reads go to the database: expect the alert CacheSilent", "45s restart k2",
                 "60s drop *->* 100% Invalidate",
                 "say users read old rows, and nothing fails: expect StaleRows",
                 "80s drop *->* 0% Invalidate",
                 "say the database's log tells the caches what they have missed",
                 "90s slow d1->* 200ms", "say only misses and writes feel it: expect DatabaseSlow",
                 "105s slow d1->* 0ms"},
      .properties = safety_and({"CA-W1", "CA-W2", "CA-W4", "CA-W6"}),
      .topology = steady_crowd};
}

}  // namespace dsys::cache

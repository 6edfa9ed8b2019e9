// The scenarios as they are played on Kafka.
//
// The simulated broker answers in no time, and its group misses a member after 250 ms. A real one
// cannot keep up with that, so the nodes' clocks and the scripts run five times slower.
#pragma once

#include "problems/queue/harness/parts.hpp"

#include <optional>
#include <string_view>
#include <vector>

namespace dsys::queue {

inline constexpr int slowdown = 5;

// What a scenario's simulated broker, controller or coordinator does, and so Kafka's seats must.
struct Staging {
  std::string_view scenario;
  Offset deleted = 0;              // so many records were in each partition before, and are gone
  std::optional<Time> grows_at{};  // an operator doubles the partitions
  bool tells_commits = false;
};
Staging staging_of(std::string_view scenario);
bool is_staged(std::string_view scenario);  // Kafka can play it

// All of the problem; those that Kafka can play are changed for it.
std::vector<Scenario> scenarios_for_kafka();

// Only a real process can be killed.
Scenario broker_dies_scenario();

}  // namespace dsys::queue

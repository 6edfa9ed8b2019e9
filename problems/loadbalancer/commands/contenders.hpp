// The policies by name, behind one interface, so that all of them can meet the same requests.
#pragma once

#include "problems/loadbalancer/commands/known_loads.hpp"
#include "problems/loadbalancer/policies.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

namespace dsys::loadbalancer {

// What a balancer knows when a request comes.
struct Sight {
  KnownLoads& known;     // as they are now, or were some time ago
  std::string_view key;  // whose request it is
  Random& random;
};

class Contender {
 public:
  Contender() = default;
  Contender(const Contender&) = delete;
  Contender& operator=(const Contender&) = delete;
  virtual ~Contender() = default;

  virtual Place pick(const Sight& sight) = 0;
  // One of its requests has been answered.
  virtual void end(Place /*place*/, Duration /*latency*/, Time /*now*/) {}
};

struct Entrant {
  std::string_view name;  // two-choices
  std::string_view what;  // in one line
  // `number` tells balancers apart that begin together.
  std::unique_ptr<Contender> (*make)(std::span<const std::uint32_t> weights, std::uint64_t number);
  bool looks_at_load = false;
};

std::span<const Entrant> all_entrants();

// Throws UsageError that says which there are.
const Entrant& entrant_named(std::string_view name);

}  // namespace dsys::loadbalancer

// Who takes part in a scenario: a registry, callers, the instances of `stock`, and who asks them.
#pragma once

#include "problems/service/environment/user.hpp"
#include "problems/service/environment/visitor.hpp"
#include "problems/service/harness/parts.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace dsys::service {

// What n1, n2, ... are.
enum class Tested : std::uint8_t { callers, chain, registry };
BOOST_DESCRIBE_ENUM(Tested, callers, chain, registry)

struct ReaderPlan {
  std::string service = "stock";
  std::uint32_t limit = 0;
  Duration first_after = 100ms;
  Duration pause = 100ms;
  bool watches = false;
};
DSYS_DESCRIBE(ReaderPlan, service, limit, first_after, pause, watches)

struct InstancePlan {
  std::uint32_t count = 3;
  bool sidecar = false;
};
DSYS_DESCRIBE(InstancePlan, count, sidecar)

struct PuppetPlan {
  std::uint32_t count = 0;
  std::vector<Status> moods{
      Status::ok,      Status::ok,        Status::ok,        Status::ok,          Status::refused,
      Status::refused, Status::timed_out, Status::timed_out, Status::unavailable, Status::unknown};
};
DSYS_DESCRIBE(PuppetPlan, count, moods)

struct ScenarioConfig {
  Tested tested{};
  std::vector<User> users{};
  std::vector<ReaderPlan> readers{};
  std::vector<Visitor> visitors{};
  InstancePlan instances{};
  PuppetPlan puppets{};
  ServiceConfig config{};
};

Topology topology_of(const Implementation& implementation, unsigned nodes,
                     const ScenarioConfig& setup);

}  // namespace dsys::service

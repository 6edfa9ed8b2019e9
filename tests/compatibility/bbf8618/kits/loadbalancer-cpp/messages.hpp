// What a balancer of loadbalancer exchanges with the world.
//
// `dsys loadbalancer start` has written it, from what `dsys loadbalancer protocol` lists: there is
// nothing to change here. Nodes are named: "n1". An empty string counts as left out. DSYS_VALUE and
// DSYS_ENUM, which list fields and enumerators, are those of dsys.hpp.
#pragma once

#include "dsys.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

// --- Enumerations ---

enum class Policy { round_robin, least_requests, least_reported };
DSYS_ENUM(Policy, round_robin, least_requests, least_reported)

enum class Status { ok, failed, unavailable };
DSYS_ENUM(Status, ok, failed, unavailable)

enum class State { available, down, ejected };
DSYS_ENUM(State, available, down, ejected)

// --- Values inside others ---

struct Backend {
  std::string name;
  std::uint32_t weight = 1;
};
DSYS_VALUE(Backend, name, weight)

// --- Messages ---

struct Request {
  std::uint64_t request = 0;
};
DSYS_VALUE(Request, request)

struct Response {
  std::uint64_t request = 0;
  Status status = Status::ok;
};
DSYS_VALUE(Response, request, status)

struct Call {
  std::uint64_t request = 0;
  std::uint32_t attempt = 1;
};
DSYS_VALUE(Call, request, attempt)

struct CallReply {
  std::uint64_t request = 0;
  std::uint32_t attempt = 1;
  Status status = Status::ok;
};
DSYS_VALUE(CallReply, request, attempt, status)

struct SetBackends {
  std::uint64_t version = 0;
  std::vector<Backend> backends;
};
DSYS_VALUE(SetBackends, version, backends)

struct BackendsSet {
  std::uint64_t version = 0;
};
DSYS_VALUE(BackendsSet, version)

struct Probe {
  std::uint64_t probe = 0;
};
DSYS_VALUE(Probe, probe)

struct ProbeReply {
  std::uint64_t probe = 0;
  std::uint32_t requests = 0;
};
DSYS_VALUE(ProbeReply, probe, requests)

// --- Timers ---

struct CallTimeout {
  std::uint64_t request = 0;
  std::uint32_t attempt = 1;
};
DSYS_VALUE(CallTimeout, request, attempt)

struct ProbeInterval {};
DSYS_VALUE(ProbeInterval)

struct EjectionEnd {
  std::string backend;
};
DSYS_VALUE(EjectionEnd, backend)

// --- Outputs ---

struct Marked {
  std::string backend;
  State state = State::available;
};
DSYS_VALUE(Marked, backend, state)

// --- Configuration ---

struct BalancerConfig {
  Policy policy = Policy::round_robin;
  std::vector<Backend> backends;
  std::optional<std::uint64_t> first_turn;
  dsys::Duration call_timeout = std::chrono::milliseconds(100);
  std::uint32_t attempts = 3;
  std::uint32_t retry_percent = 20;
  std::uint32_t retry_burst = 5;
  dsys::Duration probe_interval = std::chrono::milliseconds(100);
  std::uint32_t down_after = 3;
  std::uint32_t up_after = 2;
  std::uint32_t eject_after = 5;
  dsys::Duration ejection_time = std::chrono::milliseconds(500);
  std::uint32_t ejected_percent = 30;
  std::uint32_t panic_percent = 50;
  dsys::Duration slow_start = std::chrono::milliseconds(500);
};
DSYS_VALUE(BalancerConfig, policy, backends, first_turn, call_timeout, attempts, retry_percent,
           retry_burst, probe_interval, down_after, up_after, eject_after, ejection_time,
           ejected_percent, panic_percent, slow_start)

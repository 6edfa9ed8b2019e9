// An open load through one policy, in virtual time: requests come by chance, whether or not the
// ones before are served, and each backend serves one at a time.
//
// The nodes of this problem do the same behind messages. This is the part of it that matters for
// queues, a hundred times as fast, so that a tail has enough requests in it.
#pragma once

#include "problems/loadbalancer/commands/contenders.hpp"

#include <array>
#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

namespace dsys::loadbalancer {

enum class Service : std::uint8_t { exponential, constant, lognormal, pareto };

struct ServiceText {
  std::string_view name;
  Service service;
  double second_moment;  // the mean of the squares, where the mean is 1
};
// Lognormal with sigma 1; Pareto with alpha 2.5.
inline constexpr std::array<ServiceText, 4> all_services{
    {{"exponential", Service::exponential, 2},
     {"constant", Service::constant, 1},
     {"lognormal", Service::lognormal, 2.718281828459045},
     {"pareto", Service::pareto, 1.8}}};

struct Question {
  std::vector<std::uint32_t> weights = std::vector<std::uint32_t>(10, 1);  // twice is twice as fast
  std::uint32_t slow = 0;      // so many of them, the last ones ...
  std::uint32_t slowness = 1;  // ... take so many times as long
  std::uint32_t failing = 0;   // so many, the first ones, fail each request after 1 ms
  double load = 0.8;           // of what all could serve if none were slow or failing
  Duration mean_service = 10ms;
  ServiceText service = all_services[0];
  Duration length = 60s;
  std::uint32_t balancers = 1;
  std::uint32_t subset = 0;  // so many backends each balancer knows; 0: all
  Duration stale{};  // so old are the loads that balancers know, at most; 0: they know them exactly
  std::uint64_t seed = 1;
};

struct Outcome {
  std::vector<std::uint64_t> requests;  // of each backend
  std::uint64_t errors = 0;
  Duration mean{};  // from the request to its answer, as are the others
  Duration median{};
  Duration p99{};
  Duration p999{};
  std::uint64_t longest_queue = 0;
  double fairness = 0;  // Jain's index of requests by weight: 1 if all have the same
};

// `progress` is told the virtual time now and then.
Outcome outcome_of(const Question& question, const Entrant& entrant,
                   const std::function<void(Time)>& progress = {});

}  // namespace dsys::loadbalancer

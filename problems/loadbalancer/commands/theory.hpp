// What queueing theory says of the mean latency, where it has a formula.
#pragma once

#include "problems/loadbalancer/commands/load.hpp"

#include <optional>
#include <string_view>

namespace dsys::loadbalancer {

// Random choice gives each backend a Poisson stream of its own: M/G/1, by Pollaczek and Khinchine.
// Rotation gives it each n-th request: E_n/M/1, if service times are exponential. None for others,
// and none if backends differ or there are several balancers.
std::optional<Duration> expected_mean(const Question& question, std::string_view policy);

}  // namespace dsys::loadbalancer

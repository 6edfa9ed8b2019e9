#include "problems/loadbalancer/commands/theory.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>

namespace dsys::loadbalancer {
namespace {

// In units of the mean service time, which is 1. `sigma` is the chance that a request has to wait:
// the root below 1 of sigma = A(1 - sigma), where A is the transform of the times between requests.
double mean_with_turns(double load, double backends) {
  double sigma = 0;
  constexpr int rounds = 10'000;
  for (int i = 0; i < rounds; ++i) {
    const double rate = backends * load;  // of all requests
    sigma = std::pow(rate / (rate + 1 - sigma), backends);
  }
  return 1 / (1 - sigma);
}

}  // namespace

std::optional<Duration> expected_mean(const Question& question, std::string_view policy) {
  const auto& weights = question.weights;
  const bool are_alike = std::all_of(weights.begin(), weights.end(),
                                     [&](std::uint32_t one) { return one == weights.front(); }) &&
                         (question.slow == 0 || question.slowness == 1) && question.failing == 0;
  const double load = question.load;
  if (!are_alike || load >= 1 || question.balancers > 1 || question.subset > 0) {
    return std::nullopt;
  }
  double mean = 0;
  if (policy == "random") {
    mean = 1 + load * question.service.second_moment / (2 * (1 - load));
  } else if (policy == "round-robin" && question.service.service == Service::exponential) {
    mean = mean_with_turns(load, static_cast<double>(weights.size()));
  } else {
    return std::nullopt;
  }
  const double one = static_cast<double>(question.mean_service.count()) / weights.front();
  return Duration(std::llround(mean * one));
}

}  // namespace dsys::loadbalancer

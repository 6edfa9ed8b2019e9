// What the exhibit measures, beside queueing theory and the facts that others have simulated.
#include "problems/loadbalancer/commands/commands.hpp"

#include "common/core/error.hpp"
#include "problems/loadbalancer/commands/theory.hpp"
#include "tests/support/sanitized.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::loadbalancer {
namespace {

constexpr Duration length = is_sanitized ? 200s : 4000s;  // 3.2 million requests at 80%

Outcome measured(Question question, std::string_view policy) {
  question.length = length;
  return outcome_of(question, entrant_named(policy));
}

double in_services(Duration latency) {
  return static_cast<double>(latency / 1us) / 10'000;
}

// Latencies of neighbours are alike: in M/M/1 the mean of N requests is as uncertain as that of N /
// v independent ones, with v = 2 (1 + load) / (1 - load)^2, and its deviation is as large as the
// mean. Each of the backends has a queue of its own. Four deviations.
double tolerance(const Question& question) {
  const double load = question.load;
  const double requests = load * static_cast<double>(question.weights.size()) *
                          static_cast<double>(length / question.mean_service);
  const double variance = 2 * (1 + load) / ((1 - load) * (1 - load)) / requests;
  return 4 * std::sqrt(variance);
}

void check_theory(const Question& question, std::string_view policy) {
  const auto expected = expected_mean(question, policy);
  REQUIRE(expected.has_value());
  const Outcome outcome = measured(question, policy);
  const double ratio = in_services(outcome.mean) / in_services(*expected);
  CAPTURE(std::string(policy));
  CAPTURE(question.load);
  CHECK(std::abs(ratio - 1) < tolerance(question));
}

}  // namespace

TEST_CASE("the mean latency is what queueing theory says") {
  for (const double load : {0.3, 0.5, 0.8}) {
    Question question;
    question.load = load;
    check_theory(question, "random");
    check_theory(question, "round-robin");
    question.service = all_services[1];  // constant
    check_theory(question, "random");
  }
}

TEST_CASE("theory itself: 5 and 2.92 service times at 80 percent, for chance and for turns") {
  const Question question;
  CHECK(in_services(*expected_mean(question, "random")) == doctest::Approx(5.0).epsilon(0.001));
  CHECK(in_services(*expected_mean(question, "round-robin")) ==
        doctest::Approx(2.92).epsilon(0.002));
  CHECK_FALSE(expected_mean(question, "two-choices").has_value());
}

TEST_CASE("with exact loads, fewest requests and two choices beat turns, and turns beat chance") {
  const Question question;
  const Outcome turns = measured(question, "round-robin");
  const Outcome chance = measured(question, "random");
  const Outcome two = measured(question, "two-choices");
  const Outcome least = measured(question, "least-requests");
  CHECK(in_services(two.mean) == doctest::Approx(2.08).epsilon(0.05));
  CHECK(in_services(least.mean) == doctest::Approx(1.37).epsilon(0.05));
  CHECK(in_services(turns.p99) == doctest::Approx(13.6).epsilon(0.1));
  CHECK(in_services(chance.p99) == doctest::Approx(23.0).epsilon(0.1));
  CHECK(two.p99 < turns.p99);
  CHECK(least.p99 < two.p99);
}

TEST_CASE(
    "with loads that are old, the least busy of all is worse than turns; if very old, than "
    "chance") {
  Question question;
  question.balancers = 4;
  question.stale = 50ms;
  const Outcome turns = measured(question, "round-robin");
  const Outcome two = measured(question, "two-choices");
  const Outcome least = measured(question, "least-requests");
  CHECK(least.mean > turns.mean);
  CHECK(least.p99 > two.p99);
  CHECK(in_services(two.mean) == doctest::Approx(2.94).epsilon(0.1));
  question.stale = 200ms;
  CHECK(measured(question, "least-requests").mean > measured(question, "random").mean);
}

TEST_CASE("at a low load fewest requests is even, because ties are broken by chance") {
  CHECK(outcome_of({.load = 0.1}, entrant_named("least-requests")).fairness > 0.99);
}

TEST_CASE("the tournament finds one of the least busy, whatever the weights and the news") {
  Random random{3};
  std::vector<std::uint32_t> weights;
  for (std::uint32_t places = 1; places <= 13; ++places) {
    weights.push_back(1 + places % 3);
    KnownLoads known(weights);
    for (int i = 0; i < 200; ++i) {
      const Place place = random_place(places, random);
      known.set(place, random_place(5, random));
      const auto loads = known.loads();
      REQUIRE_FALSE(is_less_busy(loads[least_busy_of_all(loads)], loads[known.least_busy(random)]));
    }
  }
}

TEST_CASE("a run tells how far it has come") {
  Time latest{};
  (void)outcome_of({}, entrant_named("random"), [&](Time now) { latest = now; });
  CHECK(latest > 45s);
}

TEST_CASE("a slow backend drowns in its turns, and not when its requests are counted") {
  Question question;
  question.load = 0.5;
  question.slow = 1;
  question.slowness = 10;
  CHECK(measured(question, "round-robin").longest_queue > 1'000);
  CHECK(measured(question, "two-choices").longest_queue <= 12);
}

TEST_CASE("a backend that fails at once gets most requests from who counts them") {
  Question question;
  question.failing = 1;
  const Outcome least = measured(question, "least-requests");
  const Outcome turns = measured(question, "round-robin");
  CHECK(least.errors > 2 * turns.errors);
}

TEST_CASE("what cannot be shown is refused, and the line says what would be right") {
  const auto refused = [](std::string_view flag, const std::string& value) {
    try {
      (void)read_exhibit({{std::string(flag), {value}}});
    } catch (const UsageError& error) {
      return std::string(error.what());
    }
    return std::string();
  };
  for (const std::pair<std::string, std::string>& one :
       std::vector<std::pair<std::string, std::string>>{{"backends", "0"},
                                                        {"load", "0%"},
                                                        {"load", "2000%"},
                                                        {"load", "90%..10%"},
                                                        {"weights", "5,-1"},
                                                        {"weights", "5,,1"},
                                                        {"policy", "fastest"},
                                                        {"slow", "3"},
                                                        {"slow", "11x2"},
                                                        {"failing", "11"},
                                                        {"service", "normal"},
                                                        {"stale", "soon"},
                                                        {"seconds", "90000"}}) {
    CAPTURE(one.first);
    CHECK(refused(one.first, one.second).starts_with("--" + one.first));
  }
}

}  // namespace dsys::loadbalancer

#include "problems/loadbalancer/commands/commands.hpp"

#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "problems/loadbalancer/commands/show.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <string>
#include <string_view>

namespace dsys::loadbalancer {
namespace {

using problem::all_values;
using problem::CustomValues;
using problem::last_value;

constexpr std::uint64_t backends_max = 1'000;
constexpr std::uint64_t weight_max = 100;
constexpr std::uint64_t requests_max = 50'000'000;  // of one policy: some seconds

std::uint32_t whole(const CustomValues& values, std::string_view name, std::string_view otherwise,
                    std::uint64_t lowest, std::uint64_t highest) {
  return static_cast<std::uint32_t>(parse_integer(
      fmt::format("--{}", name), last_value(values, name, otherwise), lowest, highest));
}

// "80%", or "80".
double read_load(std::string_view word) {
  if (word.ends_with('%')) word.remove_suffix(1);
  return static_cast<double>(parse_integer("--load", word, 1, 150)) / 100;
}

// "10%..95%": in steps of 5.
std::vector<double> read_loads(const std::string& word) {
  const std::size_t dots = word.find("..");
  if (dots == std::string::npos) return {read_load(word)};
  const double first = read_load(std::string_view(word).substr(0, dots));
  const double last = read_load(std::string_view(word).substr(dots + 2));
  if (first >= last) {
    throw UsageError(fmt::format("--load {}: must go up, such as 10%..95%", in_quotes(word)));
  }
  std::vector<double> loads;
  for (double load = first; load < last - 0.001; load += 0.05) loads.push_back(load);
  loads.push_back(last);
  return loads;
}

// "5,1,1"
std::vector<std::uint32_t> read_weights(const CustomValues& values) {
  const std::string word = last_value(values, "weights", "");
  if (word.empty()) {
    const std::string nodes = last_value(values, "nodes", "10");
    const std::string count = last_value(values, "backends", nodes);
    std::vector<std::uint32_t> equal(parse_integer("--backends", count, 1, backends_max), 1);
    return equal;
  }
  std::vector<std::uint32_t> weights;
  for (std::size_t begin = 0; begin <= word.size();) {
    const std::size_t end = std::min(word.find(',', begin), word.size());
    weights.push_back(static_cast<std::uint32_t>(
        parse_integer("--weights", word.substr(begin, end - begin), 1, weight_max)));
    begin = end + 1;
  }
  const std::string count = last_value(values, "backends", "");
  if (!count.empty() && count != std::to_string(weights.size())) {
    throw UsageError(fmt::format("--backends {}: --weights names {}; give one of the two",
                                 in_quotes(count), weights.size()));
  }
  return weights;
}

// "1x10": one of them is ten times slower.
void read_slow(const std::string& word, Question& question) {
  if (word.empty()) return;
  const std::size_t sign = word.find('x');
  if (sign == std::string::npos) {
    throw UsageError(
        fmt::format("--slow {}: must be how many, and how many times slower, such as "
                    "1x10",
                    in_quotes(word)));
  }
  question.slow = static_cast<std::uint32_t>(
      parse_integer("--slow", word.substr(0, sign), 1, question.weights.size()));
  question.slowness =
      static_cast<std::uint32_t>(parse_integer("--slow", word.substr(sign + 1), 1, 1'000));
}

Duration read_stale(const std::string& word) {
  if (word.empty()) return {};
  const auto duration = parse_duration(word);
  if (duration && *duration >= 1ms && *duration <= 1h) return *duration;
  throw UsageError(
      fmt::format("--stale {}: must be a time from 1ms to 60m, such as 50ms", in_quotes(word)));
}

std::vector<const Entrant*> read_policies(const CustomValues& values) {
  std::vector<const Entrant*> chosen;
  for (const std::string& word : all_values(values, "policy")) {
    if (word == "all") {
      chosen.clear();
      break;
    }
    const Entrant* const one = &entrant_named(word);
    if (std::find(chosen.begin(), chosen.end(), one) == chosen.end()) chosen.push_back(one);
  }
  if (!chosen.empty()) return chosen;
  for (const Entrant& one : all_entrants()) chosen.push_back(&one);
  return chosen;
}

void check_size(const Exhibit& exhibit) {
  const Question& question = exhibit.question;
  const double capacity = std::accumulate(question.weights.begin(), question.weights.end(), 0.0) *
                          static_cast<double>(question.length / question.mean_service);
  const double requests = capacity * exhibit.loads.back();
  if (requests <= static_cast<double>(requests_max)) return;
  throw UsageError(fmt::format(
      "--seconds {}: with these backends that is {:.0f} requests; at most {} are simulated",
      question.length / 1s, requests, requests_max));
}

}  // namespace

Exhibit read_exhibit(const CustomValues& values) {
  Exhibit exhibit;
  Question& question = exhibit.question;
  question.weights = read_weights(values);
  read_slow(last_value(values, "slow", ""), question);
  question.failing = whole(values, "failing", "0", 0, question.weights.size());
  question.service = chosen_row("--service", last_value(values, "service", "exponential"),
                                all_services, &ServiceText::name);
  question.length = whole(values, "seconds", "60", 1, 100'000) * 1s;
  question.balancers = whole(values, "balancers", "1", 1, 100);
  question.subset = whole(values, "subset", "0", 0, question.weights.size());
  question.stale = read_stale(last_value(values, "stale", ""));
  question.seed = parse_integer("--seed", last_value(values, "seed", "1"), 0, UINT64_MAX);
  exhibit.loads = read_loads(last_value(values, "load", "80%"));
  exhibit.policies = read_policies(values);
  exhibit.is_table = !all_values(values, "csv").empty();
  question.load = exhibit.loads.front();
  check_size(exhibit);
  return exhibit;
}

problem::CustomSubcommand exhibit_demo() {
  return {.options = {{"--backends", "N", "how many (10)"},
                      {"--policy", "NAME", "one to show, such as round-robin; else all", true},
                      {"--load", "PERCENT", "of what all can serve (80%); 10%..95% draws a chart"},
                      {"--weights", "LIST", "such as 5,1,1: the first is five times as fast"},
                      {"--slow", "NxTIMES", "such as 1x10: one is ten times slower"},
                      {"--failing", "N", "so many fail every request at once"},
                      {"--service", "KIND", "exponential, constant, lognormal or pareto"},
                      {"--seconds", "S", "of virtual time (60)"},
                      {"--balancers", "N", "that share the requests (1)"},
                      {"--subset", "N", "backends that each balancer knows (all)"},
                      {"--stale", "TIME", "so old is what balancers know of loads, such as 50ms"},
                      {"--csv", "", "a table for a spreadsheet"}},
          .show = [](const CustomValues& values, bool json, terminal::Terminal& terminal) {
            show(read_exhibit(values), json, terminal);
          }};
}

}  // namespace dsys::loadbalancer

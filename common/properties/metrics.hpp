// Metrics in the text format that Prometheus reads. Each text ends with an end of line.
#pragma once

#include "common/core/time.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace dsys::properties {

double seconds_of(Duration duration);

// A counter if its name ends with _total, as the convention is; else a gauge.
struct Metric {
  std::string_view name;
  std::string_view help;
  std::map<std::string, double> values{};  // by their labels, such as code="ok",target="p1"

  void add(const std::string& labels, double amount = 1);
  std::string text() const;
};

// Of durations, in seconds.
struct Histogram {
  static constexpr std::array<double, 8> bounds{0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5};
  std::string_view name;
  std::string_view help;
  std::array<std::uint64_t, bounds.size()> counts{};  // at most so much
  std::uint64_t count = 0;
  double sum = 0;

  void observe(Duration duration);
  std::string text() const;
};

}  // namespace dsys::properties

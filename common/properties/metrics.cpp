#include "common/properties/metrics.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cstddef>

namespace dsys::properties {

double seconds_of(Duration duration) {
  return std::chrono::duration<double>(duration).count();
}

void Metric::add(const std::string& labels, double amount) {
  values[labels] += amount;
}

std::string Metric::text() const {
  std::string out = fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, help,
                                name.ends_with("_total") ? "counter" : "gauge");
  for (const auto& [labels, value] : values)
    out += fmt::format("{}{{{}}} {}\n", name, labels, value);
  return out;
}

void Histogram::observe(Duration duration) {
  const double seconds = seconds_of(duration);
  for (std::size_t i = 0; i < bounds.size(); ++i) counts[i] += seconds <= bounds[i] ? 1 : 0;
  ++count;
  sum += seconds;
}

std::string Histogram::text() const {
  std::string out = fmt::format("# HELP {0} {1}\n# TYPE {0} histogram\n", name, help);
  for (std::size_t i = 0; i < bounds.size(); ++i) {
    out += fmt::format("{}_bucket{{le=\"{}\"}} {}\n", name, bounds[i], counts[i]);
  }
  return out + fmt::format("{0}_bucket{{le=\"+Inf\"}} {1}\n{0}_sum {2:.6f}\n{0}_count {1}\n", name,
                           count, sum);
}

}  // namespace dsys::properties

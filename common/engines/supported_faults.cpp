#include "common/engines/supported_faults.hpp"

#include "common/core/error.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace dsys::engines {

using simulator::FaultKind;

void SupportedFaults::fit(properties::RunOptions& options,
                          const simulator::Scenario& scenario) const {
  for (const std::string& name : options.absent) {
    if (!is_real(name)) continue;
    throw UsageError(
        fmt::format("--without {0}: is the real system; crash it: --fault \"crash {0}\"", name));
  }
  check_steps(options.faults);
  if (options.script) {
    check_steps(*options.script);
  } else {
    options.script.emplace();
    for (const std::string_view step : scenario.script) {
      const simulator::Fault fault = simulator::parse_step(step).fault;
      if (has(fault)) {
        options.script->emplace_back(step);
      } else if (fault.kind == FaultKind::power_loss) {
        options.script->push_back(
            fmt::format("{}crash {}", step.substr(0, step.rfind("power-loss")), fault.node));
      }
    }
  }
  for (std::string& step : *options.script) fit_random(step);
  for (std::string& step : options.faults) fit_random(step);
}

void SupportedFaults::check_steps(const std::vector<std::string>& steps) const {
  for (const std::string& step : steps) {
    const simulator::Fault fault = simulator::parse_step(step).fault;
    if (has(fault) && !parts_peers(fault)) continue;
    throw UsageError(
        fmt::format("{}: cannot be done to a real {}; crash, restart, pause and resume can",
                    in_quotes(step), system));
  }
}

void SupportedFaults::fit_random(std::string& step) const {
  const simulator::Fault fault = simulator::parse_step(step).fault;
  if (fault.kind == FaultKind::random && fault.types.empty() && may_be_drawn()) {
    step.insert(std::min(step.rfind(" until"), step.size()), " crash,pause,split,drop,slow");
  }
}

bool SupportedFaults::has(const simulator::Fault& fault) const {
  if (fault.kind == FaultKind::clock_rate || fault.kind == FaultKind::clock_jump ||
      fault.kind == FaultKind::power_loss) {
    return !is_real(fault.node);
  }
  if (fault.kind == FaultKind::random) {
    return !may_be_drawn() ||
           std::none_of(fault.types.begin(), fault.types.end(), [](const std::string& kind) {
             return kind == "clock" || kind == "power-loss";
           });
  }
  std::vector<std::string> ends{fault.link.from, fault.link.to};
  if (fault.kind == FaultKind::isolate) ends.push_back(fault.node);
  for (const auto& group : fault.groups) ends.insert(ends.end(), group.begin(), group.end());
  return std::none_of(ends.begin(), ends.end(), [&](const auto& one) { return is_member(one); });
}

bool SupportedFaults::parts_peers(const simulator::Fault& fault) const {
  const auto is_peer = [&](const std::string& name) {
    return std::count(peers.begin(), peers.end(), name) > 0;
  };
  if (fault.kind == FaultKind::isolate) return is_peer(fault.node);
  const auto sides = std::count_if(
      fault.groups.begin(), fault.groups.end(),
      [&](const auto& group) { return std::any_of(group.begin(), group.end(), is_peer); });
  return sides > 1 || (is_peer(fault.link.from) && is_peer(fault.link.to));
}

bool SupportedFaults::is_member(const std::string& name) const {
  return std::count(members.begin(), members.end(), name) > 0;
}

bool SupportedFaults::is_real(const std::string& name) const {
  return name == "*" || is_member(name) || std::count(slots.begin(), slots.end(), name) > 0;
}

// Random faults strike the nodes under test, whose node slots the system may have taken.
bool SupportedFaults::may_be_drawn() const {
  return std::any_of(slots.begin(), slots.end(),
                     [](const std::string& name) { return is_under_test(*parse_node_id(name)); });
}

}  // namespace dsys::engines

// Who plays in a run of a problem, what is judged, and what is recorded.
#include "common/core/assert.hpp"
#include "common/node_protocol/process_node.hpp"
#include "common/node_protocol/serve.hpp"
#include "common/os/cpu_affinity.hpp"
#include "common/problem/problem.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::problem {

// If nothing is named, what the scenario says. Who promises less is judged by less.
std::vector<std::string_view> judged_by(const Problem& problem, const simulator::Scenario& scenario,
                                        const RunRequest& request) {
  auto ids = request.properties.empty() ? scenario.properties : request.properties;
  const Alternative* const other = find_alternative(problem, request.variant.value_or(""));
  if (other == nullptr) return ids;
  const auto& promised = other->promises;
  std::erase_if(ids, [&](std::string_view id) {
    return std::find(promised.begin(), promised.end(), id) == promised.end();
  });
  return ids;
}

std::vector<properties::Property> properties_named(const std::vector<properties::Property>& all,
                                                   const std::vector<std::string_view>& ids) {
  std::vector<properties::Property> named;
  for (const std::string_view id : ids) {
    const auto found = std::find_if(
        all.begin(), all.end(), [&](const properties::Property& one) { return one.text.id == id; });
    DSYS_ASSERT(found != all.end());
    named.push_back(*found);
  }
  return named;
}

Implementation implementation_of(const Problem& problem, std::string_view variant) {
  if (variant.empty()) return problem.reference;
  if (const Alternative* const other = find_alternative(problem, variant)) return other->nodes;
  const properties::Flaw* const found = find_flaw(problem, variant);
  DSYS_ASSERT(found != nullptr);
  return found->implementation;
}

Implementation beside_given_parts(const Problem& problem, const Implementation& program) {
  return Implementation([given = problem.reference, program](NodeId self, const Value& config) {
    return is_under_test(self) ? program.make(self, config) : given.make(self, config);
  });
}

Implementation implementation_of(const Problem& problem, const RunRequest& request) {
  if (!request.program) return implementation_of(problem, request.variant.value_or(""));
  return beside_given_parts(
      problem, node_protocol::process_implementation(request.program, *problem.all_types));
}

RunOutput Problem::run(const RunRequest& request) const {
  const simulator::Scenario& scenario = scenario_named(*this, request.scenario);
  const Implementation implementation = implementation_of(*this, request);
  const auto judged = properties_named(properties, judged_by(*this, scenario, request));
  trace::Recorder recorder(request.record);
  properties::EfficiencyMeter meter(mark_operation);
  std::vector<Observer*> observers;
  if (request.record != trace::Detail::nothing) observers.push_back(&recorder);
  if (request.observer != nullptr) observers.push_back(request.observer);
  if (request.measures) observers.push_back(&meter);
  const auto final_state =
      request.measures && make_final_state != nullptr ? make_final_state() : nullptr;
  if (final_state != nullptr) observers.push_back(final_state.get());
  const auto metrics = request.measures && make_metrics != nullptr ? make_metrics() : nullptr;
  if (metrics != nullptr) observers.push_back(metrics.get());
  RunOutput run_output;
  std::optional<ScopedCpuPin> core;
  if (request.program) core.emplace();
  run_output.result = run(scenario, implementation, judged, request.options, observers);
  run_output.efficiency = meter.measured();
  if (final_state != nullptr) run_output.final_state = final_state->text();
  if (metrics != nullptr) run_output.metrics = metrics->text();
  run_output.entries = recorder.take();
  return run_output;
}

void Problem::serve(const properties::Flaw* flaw, std::istream& input, std::ostream& output) const {
  node_protocol::serve(flaw == nullptr ? reference : flaw->implementation, *all_types, input,
                       output);
}

}  // namespace dsys::problem

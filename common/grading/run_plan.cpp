#include "common/grading/run_plan.hpp"

#include "common/fault_injection/fault_pairs.hpp"
#include "common/problem/rubric.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace dsys::grading {
namespace {

template <typename Values, typename Value>
bool contains(const Values& values, const Value& value) {
  return std::find(values.begin(), values.end(), value) != values.end();
}

template <typename Values, typename Value>
void add_new(Values& values, const Value& value) {
  if (!contains(values, value)) values.push_back(value);
}

// So many runs of a fault sweep; fewer of a program that makes a long run of what is short.
std::size_t affordable(std::size_t wanted, const properties::RunResult& first) {
  constexpr std::uint64_t events_of_run = 1000;
  constexpr std::size_t runs_min = 3;
  const std::uint64_t events =
      std::max<std::uint64_t>(wanted, problem::runs_of_fault_type) * events_of_run;
  const std::size_t runs = events / std::max<std::uint64_t>(first.events, 1);
  return std::min(wanted, std::max(runs, runs_min));
}

problem::FaultSweep single_of(const problem::FaultSweep& sweep,
                              fault_injection::FaultType fault_type) {
  return {.scenario = sweep.scenario,
          .fault_types = {fault_type},
          .time = sweep.time,
          .most = sweep.most};
}

bool is_run_of(const problem::FaultSweep& sweep, const GradedRun& run) {
  if (run.kind != RunKind::sweep || sweep.scenario != run.scenario) return false;
  if (!run.injected_fault) return true;
  if (run.injected_fault->is_pair) return sweep == *run.sweep;
  return contains(sweep.fault_types, run.injected_fault->fault_type) &&
         sweep.time == run.sweep->time && sweep.most == run.sweep->most;
}

const GradedRun& undisturbed_run(const problem::FaultSweep& sweep,
                                 const std::vector<GradedRun>& made) {
  return *std::find_if(made.begin(), made.end(),
                       [&](const GradedRun& run) { return is_run_of(sweep, run); });
}

fault_injection::FaultDurations patience_in(const problem::FaultSweep& sweep,
                                            fault_injection::FaultDurations fault_durations) {
  if (sweep.time > 0ns) fault_durations.long_time = sweep.time;
  return fault_durations;
}

}  // namespace

bool concerns(const problem::Check& check, const GradedRun& run) {
  if (run.kind == RunKind::search) return contains(check.searches, run.scenario);
  if (run.kind == RunKind::scenario) return contains(check.scenarios, run.scenario);
  return std::any_of(check.sweeps.begin(), check.sweeps.end(),
                     [&](const problem::FaultSweep& sweep) { return is_run_of(sweep, run); });
}

bool asks_for(const problem::Check& check, const GradedRun& run, std::string_view property) {
  return contains(check.properties, property) && concerns(check, run);
}

RunPlan::RunPlan(const problem::Rubric& rubric, unsigned stage, std::string_view group)
    : rubric_(rubric) {
  for (unsigned number = 1; number <= rubric.stages.size(); ++number) {
    for (const problem::Group& one : rubric.stages[number - 1].groups) {
      for (const problem::Check& check : one.checks) {
        whole_.push_back({&check, number});
        if (number > stage) continue;
        for (const auto id : check.properties) add_new(properties_, id);
        for (const auto id : check.witnesses) add_new(properties_, id);
        if (group.empty() || group == one.id) add_runs_of(check);
      }
    }
  }
}

void RunPlan::add_runs_of(const problem::Check& check) {
  checks_.push_back(&check);
  for (const auto scenario : check.scenarios) add_new(scenarios_, scenario);
  for (const auto exploration : check.searches) add_new(searches_, exploration);
  for (const problem::FaultSweep& sweep : check.sweeps) {
    add_new(swept_, sweep.scenario);
    for (const fault_injection::FaultType fault_type : sweep.fault_types)
      add_new(singles_, single_of(sweep, fault_type));
    if (sweep.pairs > 0) add_new(paired_, sweep);
  }
}

// What is wrong mostly shows with the first seed: so all scenarios have it before any has the
// second.
std::vector<GradedRun> RunPlan::first_runs() const {
  std::vector<GradedRun> runs;
  const auto add_seed = [&](std::uint64_t seed) {
    for (const auto scenario : scenarios_) {
      const auto fewer = rubric_.seeds.find(scenario);
      if (fewer != rubric_.seeds.end() && seed > fewer->second) continue;
      runs.push_back({.scenario = scenario, .seed = seed, .properties = properties_});
    }
  };
  add_seed(1);
  for (const auto scenario : swept_) {
    runs.push_back({.kind = RunKind::sweep,
                    .scenario = scenario,
                    .properties = properties_,
                    .finds_injection_points = true});
  }
  for (std::uint64_t seed = 2; seed <= problem::seeds_of_grading; ++seed) add_seed(seed);
  for (const auto exploration : searches_) {
    runs.push_back({.kind = RunKind::search, .scenario = exploration, .properties = properties_});
  }
  return runs;
}

GradedRun RunPlan::run_of(const problem::FaultSweep& sweep,
                          fault_injection::InjectedFault injected_fault) const {
  return {.kind = RunKind::sweep,
          .scenario = sweep.scenario,
          .properties = properties_,
          .injected_fault = std::move(injected_fault),
          .sweep = &sweep};
}

std::vector<GradedRun> RunPlan::swept_runs(
    const std::vector<GradedRun>& made, const ResultOf& result_of,
    const fault_injection::FaultDurations& fault_durations) const {
  std::vector<GradedRun> runs;
  for (const problem::FaultSweep& sweep : singles_) {
    const properties::RunResult& first = result_of(undisturbed_run(sweep, made));
    const auto all = fault_injection::injected_faults(first.injection_points, sweep.fault_types,
                                                      patience_in(sweep, fault_durations));
    for (fault_injection::InjectedFault& one :
         fault_injection::spread(all, affordable(sweep.most, first))) {
      GradedRun& run = runs.emplace_back(run_of(sweep, std::move(one)));
      run.finds_injection_points =
          std::any_of(paired_.begin(), paired_.end(),
                      [&](const problem::FaultSweep& paired) { return is_run_of(paired, run); });
    }
  }
  return runs;
}

std::vector<GradedRun> RunPlan::paired_runs(
    const std::vector<GradedRun>& made, const ResultOf& result_of,
    const fault_injection::FaultDurations& fault_durations) const {
  std::vector<GradedRun> runs;
  for (const problem::FaultSweep& sweep : paired_) {
    std::vector<fault_injection::SingleFaultRun> aftermaths;
    for (const fault_injection::FaultType fault_type :
         sweep.fault_types) {  // in its own order, whoever else is graded
      for (const GradedRun& run : made) {
        if (!run.injected_fault || run.injected_fault->fault_type != fault_type ||
            !is_run_of(sweep, run))
          continue;
        aftermaths.push_back({&*run.injected_fault, result_of(run).injection_points});
      }
    }
    const properties::RunResult& first = result_of(undisturbed_run(sweep, made));
    for (fault_injection::InjectedFault& both : fault_injection::pairs_of(
             first.injection_points, aftermaths, sweep.fault_types,
             patience_in(sweep, fault_durations), affordable(sweep.pairs, first))) {
      runs.push_back(run_of(sweep, std::move(both)));
    }
  }
  return runs;
}

bool RunPlan::pays_for(const problem::Check& check, const GradedRun& run,
                       const properties::PropertyText& property) const {
  const auto names = [&](const Staged& one) {
    return contains(one.check->properties, property.id);
  };
  const auto runs = [&](const Staged& one) { return concerns(*one.check, run); };
  const auto asks = [&](const Staged& one) { return asks_for(*one.check, run, property.id); };
  if (std::any_of(whole_.begin(), whole_.end(), asks)) return asks({&check});
  const bool counts = property.kind == properties::PropertyKind::always ||
                      contains(rubric_.everywhere, property.id);
  const auto namer = std::find_if(whole_.begin(), whole_.end(), names);
  if (!counts || namer == whole_.end()) return false;
  const auto runner = std::find_if(whole_.begin(), whole_.end(), runs);
  const unsigned stage = std::max(namer->stage, runner->stage);
  const auto payer = std::find_if(
      namer, whole_.end(), [&](const Staged& one) { return one.stage == stage && names(one); });
  return &check == (payer == whole_.end() ? runner : payer)->check;
}

}  // namespace dsys::grading

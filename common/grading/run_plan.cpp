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

// So many runs of a drill; fewer of a program that makes a long run of what is short.
std::size_t affordable(std::size_t wanted, const properties::RunResult& first) {
  constexpr std::uint64_t events_of_run = 1000;
  constexpr std::size_t runs_min = 3;
  const std::uint64_t events =
      std::max<std::uint64_t>(wanted, problem::runs_of_mishap) * events_of_run;
  const std::size_t runs = events / std::max<std::uint64_t>(first.events, 1);
  return std::min(wanted, std::max(runs, runs_min));
}

problem::Drill single_of(const problem::Drill& drill, fault_injection::Mishap mishap) {
  return {.scenario = drill.scenario, .mishaps = {mishap}, .time = drill.time, .most = drill.most};
}

bool is_run_of(const problem::Drill& drill, const GradedRun& run) {
  if (run.kind != RunKind::drill || drill.scenario != run.scenario) return false;
  if (!run.misfortune) return true;
  if (run.misfortune->is_pair) return drill == *run.drill;
  return contains(drill.mishaps, run.misfortune->mishap) && drill.time == run.drill->time &&
         drill.most == run.drill->most;
}

const GradedRun& undisturbed_run(const problem::Drill& drill, const std::vector<GradedRun>& made) {
  return *std::find_if(made.begin(), made.end(),
                       [&](const GradedRun& run) { return is_run_of(drill, run); });
}

fault_injection::Patience patience_in(const problem::Drill& drill,
                                      fault_injection::Patience patience) {
  if (drill.time > 0ns) patience.long_time = drill.time;
  return patience;
}

}  // namespace

bool concerns(const problem::Check& check, const GradedRun& run) {
  if (run.kind == RunKind::search) return contains(check.searches, run.scenario);
  if (run.kind == RunKind::scenario) return contains(check.scenarios, run.scenario);
  return std::any_of(check.drills.begin(), check.drills.end(),
                     [&](const problem::Drill& drill) { return is_run_of(drill, run); });
}

bool asks_for(const problem::Check& check, const GradedRun& run, std::string_view property) {
  return contains(check.properties, property) && concerns(check, run);
}

Demand::Demand(const problem::Rubric& rubric, unsigned stage, std::string_view group)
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

void Demand::add_runs_of(const problem::Check& check) {
  checks_.push_back(&check);
  for (const auto scenario : check.scenarios) add_new(scenarios_, scenario);
  for (const auto exploration : check.searches) add_new(searches_, exploration);
  for (const problem::Drill& drill : check.drills) {
    add_new(drilled_, drill.scenario);
    for (const fault_injection::Mishap mishap : drill.mishaps)
      add_new(singles_, single_of(drill, mishap));
    if (drill.pairs > 0) add_new(paired_, drill);
  }
}

// What is wrong mostly shows with the first seed: so all scenarios have it before any has the
// second.
std::vector<GradedRun> Demand::first_runs() const {
  std::vector<GradedRun> runs;
  const auto add_seed = [&](std::uint64_t seed) {
    for (const auto scenario : scenarios_) {
      const auto fewer = rubric_.seeds.find(scenario);
      if (fewer != rubric_.seeds.end() && seed > fewer->second) continue;
      runs.push_back({.scenario = scenario, .seed = seed, .properties = properties_});
    }
  };
  add_seed(1);
  for (const auto scenario : drilled_) {
    runs.push_back({.kind = RunKind::drill,
                    .scenario = scenario,
                    .properties = properties_,
                    .finds_places = true});
  }
  for (std::uint64_t seed = 2; seed <= problem::seeds_of_grading; ++seed) add_seed(seed);
  for (const auto exploration : searches_) {
    runs.push_back({.kind = RunKind::search, .scenario = exploration, .properties = properties_});
  }
  return runs;
}

GradedRun Demand::run_of(const problem::Drill& drill,
                         fault_injection::Misfortune misfortune) const {
  return {.kind = RunKind::drill,
          .scenario = drill.scenario,
          .properties = properties_,
          .misfortune = std::move(misfortune),
          .drill = &drill};
}

std::vector<GradedRun> Demand::drilled_runs(const std::vector<GradedRun>& made,
                                            const ResultOf& result_of,
                                            const fault_injection::Patience& patience) const {
  std::vector<GradedRun> runs;
  for (const problem::Drill& drill : singles_) {
    const properties::RunResult& first = result_of(undisturbed_run(drill, made));
    const auto all =
        fault_injection::misfortunes(first.places, drill.mishaps, patience_in(drill, patience));
    for (fault_injection::Misfortune& one :
         fault_injection::spread(all, affordable(drill.most, first))) {
      GradedRun& run = runs.emplace_back(run_of(drill, std::move(one)));
      run.finds_places =
          std::any_of(paired_.begin(), paired_.end(),
                      [&](const problem::Drill& paired) { return is_run_of(paired, run); });
    }
  }
  return runs;
}

std::vector<GradedRun> Demand::paired_runs(const std::vector<GradedRun>& made,
                                           const ResultOf& result_of,
                                           const fault_injection::Patience& patience) const {
  std::vector<GradedRun> runs;
  for (const problem::Drill& drill : paired_) {
    std::vector<fault_injection::Aftermath> aftermaths;
    for (const fault_injection::Mishap mishap :
         drill.mishaps) {  // in its own order, whoever else is graded
      for (const GradedRun& run : made) {
        if (!run.misfortune || run.misfortune->mishap != mishap || !is_run_of(drill, run)) continue;
        aftermaths.push_back({&*run.misfortune, result_of(run).places});
      }
    }
    const properties::RunResult& first = result_of(undisturbed_run(drill, made));
    for (fault_injection::Misfortune& both :
         fault_injection::pairs_of(first.places, aftermaths, drill.mishaps,
                                   patience_in(drill, patience), affordable(drill.pairs, first))) {
      runs.push_back(run_of(drill, std::move(both)));
    }
  }
  return runs;
}

bool Demand::pays_for(const problem::Check& check, const GradedRun& run,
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

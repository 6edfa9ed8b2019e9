#include "common/grading/scoring.hpp"

#include "common/core/assert.hpp"
#include "common/grading/run_plan.hpp"
#include "common/os/parallel_for.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <map>
#include <mutex>
#include <set>
#include <tuple>
#include <utility>

namespace dsys::grading {

namespace {

struct Made : Outcome {
  bool was_run = false;
  double seconds = 0;
};

// The groups up to a stage, with nothing earned yet.
std::vector<GroupResult> groups_of(const problem::Rubric& rubric, unsigned stage,
                                   std::string_view only) {
  std::vector<GroupResult> groups;
  for (unsigned number = 1; number <= stage; ++number) {
    for (const problem::Group& group : rubric.stages[number - 1].groups) {
      if (!only.empty() && group.id != only) continue;
      groups.push_back({.group = &group, .stage = number, .deductions = {}});
    }
  }
  return groups;
}

// Whether a run costs points by itself, whatever the others come to.
bool costs_points(const RunPlan& run_plan, const GradedRun& run,
                  const properties::RunResult& result) {
  return std::any_of(
      run_plan.checks().begin(), run_plan.checks().end(), [&](const problem::Check* check) {
        if (result.failure) return concerns(*check, run);
        return std::any_of(result.verdicts.begin(), result.verdicts.end(),
                           [&](const properties::Verdict& one) {
                             return one.is_broken() && run_plan.pays_for(*check, run, one.text);
                           });
      });
}

// Makes runs, shared out among threads. A program that does not start is not started again; one
// that hangs in a scenario costs real time there, and is not run in it again.
class Runner {
 public:
  Runner(const RunPlan& run_plan, const GradingOptions& options)
      : run_plan_(run_plan), options_(options) {}

  // Those behind the outcomes that there are.
  void run(const std::vector<GradedRun>& runs, std::vector<Made>& outcomes) {
    const std::size_t first = outcomes.size();
    outcomes.resize(runs.size());
    if (first == 0 && !runs.empty()) {
      make(runs, outcomes, 0);
      const auto& failure = outcomes[0].result.failure;
      starts_ = !failure || failure->event > 1;
    }
    if (!starts_ || has_ended_) return;
    parallel_for(std::max<std::size_t>(first, 1), runs.size(), options_.jobs, [&](std::size_t i) {
      make(runs, outcomes, i);
      return !has_ended_;
    });
  }

 private:
  void make(const std::vector<GradedRun>& runs, std::vector<Made>& outcomes, std::size_t i) {
    if (!hangs_in(runs[i].scenario)) {
      const auto begin = std::chrono::steady_clock::now();
      static_cast<Outcome&>(outcomes[i]) = options_.run(runs[i]);
      outcomes[i].was_run = true;
      const std::chrono::duration<double> time = std::chrono::steady_clock::now() - begin;
      outcomes[i].seconds = time.count();
    }
    const auto& failure = outcomes[i].result.failure;
    const std::scoped_lock lock(mutex_);
    if (options_.stops_at_deduction && costs_points(run_plan_, runs[i], outcomes[i].result)) {
      has_ended_ = true;
    }
    if (failure && failure->out_of_time) hanging_.insert(runs[i].scenario);
    ++done_;
    if (options_.progress) options_.progress(done_, runs.size());
  }

  bool hangs_in(std::string_view scenario) {
    const std::scoped_lock lock(mutex_);
    return hanging_.contains(scenario);
  }

  const RunPlan& run_plan_;
  const GradingOptions& options_;
  bool starts_ = true;
  std::atomic<bool> has_ended_ = false;
  std::mutex mutex_;
  std::set<std::string_view> hanging_;
  std::size_t done_ = 0;
};

const properties::Verdict& verdict_of(const properties::RunResult& result,
                                      std::string_view property) {
  const auto found =
      std::find_if(result.verdicts.begin(), result.verdicts.end(),
                   [&](const properties::Verdict& one) { return one.text.id == property; });
  DSYS_ASSERT(found != result.verdicts.end());
  return *found;
}

// How far a run got before it was lost: the shorter, the better the story.
std::uint64_t length_of(const Deduction& deduction) {
  if (deduction.failure) return deduction.failure->event;
  return deduction.verdict.event == 0 ? UINT64_MAX : deduction.verdict.event;
}

// Looks at the runs for one check after the other, in the order of the rubric.
class Examiner {
 public:
  Examiner(const RunPlan& run_plan, const std::vector<GradedRun>& runs,
           const std::vector<Made>& outcomes)
      : run_plan_(run_plan), runs_(runs), outcomes_(outcomes) {}

  std::optional<Deduction> deduction_in(const problem::Check& check) {
    check_ = &check;
    worst_.reset();
    for (std::size_t i = 0; i < runs_.size(); ++i) look_at(runs_[i], outcomes_[i]);
    if (!worst_) look_for_witnesses();
    return worst_;
  }

 private:
  void look_at(const GradedRun& run, const Made& outcome) {
    const bool is_mine = concerns(*check_, run);
    if (!outcome.was_run) {
      if (is_mine) consider(deduction_of(run, Deduction::Kind::not_run));
      return;
    }
    if (outcome.result.failure) {
      if (!is_mine) return;
      Deduction deduction = deduction_of(run, Deduction::Kind::failed);
      deduction.failure = outcome.result.failure;
      deduction.counterexample = outcome.counterexample;
      return consider(std::move(deduction));
    }
    for (const properties::Verdict& verdict : outcome.result.verdicts) {
      if (verdict.is_broken() && pays_for(run, verdict.text)) {
        first_payers_.emplace(verdict.text.id, check_);
        Deduction deduction = with(deduction_of(run, Deduction::Kind::broken), verdict);
        deduction.counterexample = outcome.counterexample;
        consider(std::move(deduction));
      }
    }
    if (!is_mine || !outcome.result.run_end.exhausted) return;
    // Of a run that was cut short nobody can say what would have come in the end.
    for (const std::string_view property : check_->properties) {
      const bool is_undecided =
          verdict_of(outcome.result, property).text.kind == properties::PropertyKind::eventually;
      if (is_undecided) consider(deduction_of(run, Deduction::Kind::storm));
    }
  }

  // A mistake that has cost points already costs no more of a check that does not ask for it.
  bool pays_for(const GradedRun& run, const properties::PropertyText& property) const {
    if (!run_plan_.pays_for(*check_, run, property)) return false;
    const auto payer = first_payers_.find(property.id);
    return payer == first_payers_.end() || payer->second == check_ ||
           asks_for(*check_, run, property.id);
  }

  // In the runs without an injected fault. Where there are scenarios, they show enough: a fault
  // sweep about an answer may elect nobody.
  void look_for_witnesses() {
    for (const std::string_view witness : check_->witnesses) {
      for (const auto scenario : check_->scenarios) look_for(scenario, RunKind::scenario, witness);
      if (!check_->scenarios.empty()) continue;
      for (const problem::FaultSweep& sweep : check_->sweeps)
        look_for(sweep.scenario, RunKind::sweep, witness);
    }
  }
  void look_for(std::string_view scenario, RunKind kind, std::string_view witness) {
    std::optional<Deduction> unseen;
    for (std::size_t i = 0; i < runs_.size(); ++i) {
      const GradedRun& run = runs_[i];
      if (run.scenario != scenario || run.kind != kind || run.injected_fault) continue;
      const properties::Verdict& verdict = verdict_of(outcomes_[i].result, witness);
      if (verdict.outcome == properties::Verdict::Outcome::seen) return;
      const bool was_cut = outcomes_[i].result.run_end.exhausted;
      const auto lost_by = was_cut ? Deduction::Kind::storm : Deduction::Kind::not_seen;
      if (!unseen) unseen = with(deduction_of(run, lost_by), verdict);
    }
    if (unseen) consider(*std::move(unseen));
  }

  Deduction deduction_of(const GradedRun& run, Deduction::Kind kind) const {
    Deduction deduction;
    deduction.kind = kind;
    deduction.points = check_->points;
    deduction.run = run.kind;
    deduction.scenario = run.scenario;
    deduction.seed = run.seed;
    deduction.injected_fault = run.injected_fault;
    return deduction;
  }
  static Deduction with(Deduction deduction, const properties::Verdict& verdict) {
    deduction.verdict = verdict;
    return deduction;
  }
  // What was run counts more than what was not, and a run that the scenario gives more than a
  // drill's or a search's, one fault more than two; then what the check names first, which is
  // what it is about; of two alike the shorter one.
  void consider(Deduction deduction) {
    const auto rank = [&](const Deduction& one) {
      const auto& named = check_->properties;
      const bool is_aside = one.kind == Deduction::Kind::broken &&
                            (named.empty() || one.verdict.text.id != named.front());
      return std::tuple(one.kind == Deduction::Kind::not_run, one.run == RunKind::search,
                        one.injected_fault.has_value(),
                        one.injected_fault && one.injected_fault->is_pair, is_aside,
                        length_of(one));
    };
    if (!worst_ || rank(deduction) < rank(*worst_)) worst_ = std::move(deduction);
  }

  const RunPlan& run_plan_;
  const std::vector<GradedRun>& runs_;
  const std::vector<Made>& outcomes_;
  std::map<std::string_view, const problem::Check*> first_payers_;  // by property
  const problem::Check* check_ = nullptr;
  std::optional<Deduction> worst_;
};

void make_runs(const RunPlan& run_plan, const GradingOptions& options, std::vector<GradedRun>& runs,
               std::vector<Made>& outcomes) {
  const auto is_lost = [&](const problem::Check* check) {
    return Examiner(run_plan, runs, outcomes).deduction_in(*check).has_value();
  };
  const RunPlan::ResultOf result_of = [&](const GradedRun& run) -> const properties::RunResult& {
    return outcomes[static_cast<std::size_t>(&run - runs.data())].result;
  };
  Runner runner(run_plan, options);
  runs = run_plan.first_runs();
  runner.run(runs, outcomes);
  for (const auto round : {&RunPlan::swept_runs, &RunPlan::paired_runs}) {
    const auto& checks = run_plan.checks();
    if (options.stops_at_deduction && std::any_of(checks.begin(), checks.end(), is_lost)) return;
    for (GradedRun& run : (run_plan.*round)(runs, result_of, options.fault_durations)) {
      runs.push_back(std::move(run));
    }
    runner.run(runs, outcomes);
  }
}

std::vector<Cost> costs_of(const std::vector<GradedRun>& runs, const std::vector<Made>& outcomes) {
  std::vector<Cost> costs;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const auto known = std::find_if(costs.begin(), costs.end(), [&](const Cost& one) {
      return one.scenario == runs[i].scenario && one.run == runs[i].kind;
    });
    const bool is_new = known == costs.end();
    Cost& cost = is_new ? costs.emplace_back() : *known;
    cost.scenario = runs[i].scenario;
    cost.run = runs[i].kind;
    cost.runs += outcomes[i].was_run ? 1 : 0;
    cost.events += outcomes[i].result.events;
    cost.seconds += outcomes[i].seconds;
  }
  return costs;
}

unsigned stage_reached(const Grade& grade) {
  unsigned reached = grade.stage;
  for (const GroupResult& one : grade.groups) {
    if (!one.deductions.empty()) reached = std::min(reached, one.stage - 1);
  }
  return reached;
}

}  // namespace

properties::RunOptions GradedRun::options() const {
  properties::RunOptions run{.seed = seed, .finds_injection_points = finds_injection_points};
  if (injected_fault) run.faults = injected_fault->faults;
  return run;
}

Grade grade(const problem::Rubric& rubric, const GradingOptions& options) {
  const auto stages = static_cast<unsigned>(rubric.stages.size());
  Grade grade{.stage = options.stage == 0 ? stages : options.stage, .groups = {}};
  std::vector<GroupResult> groups = groups_of(rubric, grade.stage, options.group);
  const RunPlan run_plan(rubric, grade.stage, options.group);
  std::vector<GradedRun> runs;
  std::vector<Made> outcomes;
  make_runs(run_plan, options, runs, outcomes);
  Examiner examiner(run_plan, runs, outcomes);
  for (GroupResult& result : groups) {
    for (const problem::Check& check : result.group->checks) {
      auto deduction = examiner.deduction_in(check);
      if (!deduction) result.points += check.points;
      if (deduction) result.deductions.push_back(*std::move(deduction));
    }
    grade.points += result.points;
    grade.of += problem::points_of(*result.group);
    grade.groups.push_back(std::move(result));
  }
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const auto& why = outcomes[i].not_searched;
    if (why) grade.not_searched.push_back({.exploration = runs[i].scenario, .why = *why});
  }
  grade.costs = costs_of(runs, outcomes);
  for (const Cost& one : grade.costs) {
    grade.runs += one.runs;
    grade.events += one.events;
  }
  grade.was_stopped = options.stops_at_deduction && grade.points < grade.of;
  if (options.group.empty() && !grade.was_stopped) grade.stage_reached = stage_reached(grade);
  return grade;
}

std::string_view hint_of(const problem::Rubric& rubric, const problem::Group& group,
                         const Deduction& deduction) {
  if (group.has_own_words && deduction.kind != Deduction::Kind::failed) return group.hint;
  const auto hint_about = [&](std::string_view property, std::string_view otherwise) {
    const auto found =
        std::find_if(rubric.hints.begin(), rubric.hints.end(),
                     [&](const problem::Hint& one) { return one.property == property; });
    return found == rubric.hints.end() ? otherwise : found->text;
  };
  switch (deduction.kind) {
    case Deduction::Kind::broken:
      return hint_about(deduction.verdict.text.id, group.hint);
    case Deduction::Kind::failed:
      if (deduction.failure->out_of_time)
        return "Does the handler of this event end, and is its answer flushed?";
      return "What did the program say last, and which event was it given?";
    case Deduction::Kind::storm:
      return "Who answers a message with a message, or sets a timer of 0, and what ends that?";
    case Deduction::Kind::not_seen:  // a run that stops early says nothing about what the group is
                                     // for
      return hint_about(deduction.verdict.text.id, "The replay shows how far your program comes.");
    case Deduction::Kind::not_run:
      break;
  }
  return group.hint;
}

}  // namespace dsys::grading

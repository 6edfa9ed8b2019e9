// All that a grade asks for: which runs it makes, and which check pays for what breaks in them.
#pragma once

#include "common/grading/scoring.hpp"
#include "common/problem/rubric.hpp"

#include <functional>
#include <string_view>
#include <vector>

namespace dsys::grading {

// Whether a run is one that the check asks for.
bool concerns(const problem::Check& check, const GradedRun& run);
bool asks_for(const problem::Check& check, const GradedRun& run, std::string_view property);

class RunPlan {
 public:
  // Of the checks up to a stage; if a group is named, only its runs are made.
  RunPlan(const problem::Rubric& rubric, unsigned stage, std::string_view group);

  const std::vector<const problem::Check*>& checks() const { return checks_; }

  // Runs are made in three rounds, each from what the ones before came to: all as they are, drills
  // with one fault, and with two.
  using ResultOf = std::function<const properties::RunResult&(const GradedRun& run)>;
  std::vector<GradedRun> first_runs() const;
  std::vector<GradedRun> swept_runs(const std::vector<GradedRun>& made, const ResultOf& result_of,
                                    const fault_injection::FaultDurations& fault_durations) const;
  std::vector<GradedRun> paired_runs(const std::vector<GradedRun>& made, const ResultOf& result_of,
                                     const fault_injection::FaultDurations& fault_durations) const;

  // A broken property costs whoever asks for it in this run. If nobody does, and it must hold
  // everywhere, it costs the first stage that has both the run and the property. That is so
  // whichever stages are graded: points that are won stay won.
  bool pays_for(const problem::Check& check, const GradedRun& run,
                const properties::PropertyText& property) const;

 private:
  struct Staged {
    const problem::Check* check = nullptr;
    unsigned stage = 0;
  };

  void add_runs_of(const problem::Check& check);
  GradedRun run_of(const problem::FaultSweep& sweep,
                   fault_injection::InjectedFault injected_fault) const;

  const problem::Rubric& rubric_;
  std::vector<Staged> whole_;  // of all stages
  std::vector<const problem::Check*> checks_;
  std::vector<std::string_view> properties_;
  std::vector<std::string_view> scenarios_;
  std::vector<std::string_view> swept_;
  std::vector<std::string_view> searches_;
  std::vector<problem::FaultSweep> singles_;  // each with one fault type
  std::vector<problem::FaultSweep> paired_;
};

}  // namespace dsys::grading

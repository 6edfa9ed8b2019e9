#include "common/narration/fault_sweep_report.hpp"

#include "common/formats/json.hpp"
#include "common/narration/run_report.hpp"
#include "common/os/parallel_for.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys::narration {
namespace {

// When a run broke: the event, with what showed only at its end last.
std::uint64_t event_of_break(const properties::RunResult& result) {
  if (result.failure) return result.failure->event;
  std::uint64_t first = UINT64_MAX;
  for (const properties::Verdict& one : result.verdicts) {
    if (one.is_broken()) first = std::min(first, one.event - 1);  // 0 is the end
  }
  return first;
}

class Trying {
 public:
  Trying(const problem::Problem& problem, const simulator::Scenario& scenario,
         const problem::ImplementationChoice& choice, const FaultSweepOptions& options)
      : problem_(problem), scenario_(scenario), choice_(choice), options_(options) {
    tried_.scenario = &scenario;
  }

  EveryFault all() {
    properties::RunOptions first = options_.run;
    first.finds_injection_points = true;
    const properties::RunResult whole = problem_.run(request_of(first)).result;
    first.finds_injection_points = false;
    tried_.injection_points = whole.injection_points.size();
    note(0, first, whole);
    const std::vector<fault_injection::InjectedFault> injected_faults =
        fault_injection::injected_faults(whole.injection_points, fault_injection::all_fault_types(),
                                         problem_.fault_durations);
    std::vector<std::string> final_states(injected_faults.size());
    std::size_t done = 0;
    parallel_for(0, injected_faults.size(), options_.jobs, [&](std::size_t i) {
      properties::RunOptions again = first;
      again.faults.insert(again.faults.end(), injected_faults[i].faults.begin(),
                          injected_faults[i].faults.end());
      problem::RunRequest request = request_of(again);
      request.measures = injected_faults[i].fault_type ==
                         fault_injection::FaultType::power_loss;  // its end is told
      const problem::RunOutput run_output = problem_.run(request);
      const properties::RunResult& result = run_output.result;
      const std::scoped_lock lock(mutex_);
      const bool is_broken = !run_output.final_state.empty() && !result.is_fine();
      final_states[i] = is_broken ? "something is violated" : run_output.final_state;
      note(i + 1, again, result);
      tried_.broken_by[injected_faults[i].fault_type] += result.is_fine() ? 0 : 1;
      if (options_.progress) options_.progress(++done, injected_faults.size());
      return true;
    });
    for (std::size_t i = 0; i < injected_faults.size(); ++i) {
      if (!final_states[i].empty()) note_end(injected_faults[i].event_text, final_states[i]);
    }
    if (tried_.first) shrink(*tried_.first, problem_, choice_);
    return std::move(tried_);
  }

 private:
  void note_end(const std::string& event_text, const std::string& end) {
    auto row = std::find_if(tried_.moments.begin(), tried_.moments.end(),
                            [&](const CrashPoint& one) { return one.after == event_text; });
    if (row == tried_.moments.end()) row = tried_.moments.insert(row, {event_text, {}});
    const bool is_new = std::find(row->ends.begin(), row->ends.end(), end) == row->ends.end();
    if (is_new) row->ends.push_back(end);
  }

  problem::RunRequest request_of(const properties::RunOptions& run_options) const {
    problem::RunRequest request{.scenario = std::string(scenario_.name),
                                .properties = judged_in(problem_, scenario_),
                                .options = run_options};
    choice_.play_in(request);
    return request;
  }

  void note(std::size_t number, const properties::RunOptions& run_options,
            const properties::RunResult& result) {
    ++tried_.runs;
    tried_.events += result.events;
    if (result.is_fine()) return;
    ++tried_.broken_runs;
    const std::pair when{event_of_break(result), number};
    if (tried_.first && earliest_ < when) return;
    earliest_ = when;
    tried_.first = failure_summary_of(scenario_, run_options, result);
  }

  const problem::Problem& problem_;
  const simulator::Scenario& scenario_;
  const problem::ImplementationChoice& choice_;
  const FaultSweepOptions& options_;
  std::mutex mutex_;
  std::pair<std::uint64_t, std::size_t> earliest_{};  // event, number of the run
  EveryFault tried_{};
};

// "3 lost, 5 power loss"
std::string breaking_fault_types(const EveryFault& tried) {
  std::string text;
  for (const auto& [fault_type, runs] : tried.broken_by) {
    if (runs == 0) continue;
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", runs, to_string(fault_type));
  }
  return text.empty() ? "without a fault of ours" : text;
}

}  // namespace

EveryFault try_every_fault(const problem::Problem& problem, const simulator::Scenario& scenario,
                           const problem::ImplementationChoice& choice,
                           const FaultSweepOptions& options) {
  return Trying(problem, scenario, choice, options).all();
}

void print_moments(const EveryFault& tried, terminal::Terminal& terminal) {
  if (tried.moments.empty()) return;
  terminal.line();
  terminal.line(
      terminal.styled(terminal::Style::strong,
                      fmt::format("  {:<32} {}", "power fails right after", "in the end")));
  for (const CrashPoint& one : tried.moments) {
    terminal.labeled(fmt::format("  {:<32} ", one.after),
                     fmt::format("{}", fmt::join(one.ends, "; or ")));
  }
}

void print_every_fault(const problem::Problem& problem, const EveryFault& tried,
                       const std::string& implementation, terminal::Terminal& terminal) {
  const bool fine = tried.broken_runs == 0;
  terminal.line(fmt::format("  {} {:<9} {:<17} {:>5} places {:>6} runs {:>10} events",
                            terminal.styled(fine ? terminal::Style::good : terminal::Style::bad,
                                            fine ? "holds " : "BROKEN"),
                            tried.scenario->id, tried.scenario->name, tried.injection_points,
                            tried.runs, tried.events));
  if (fine) return;
  terminal.paragraph(fmt::format("in {} of {} runs ({}); the one that shows it first:",
                                 tried.broken_runs, tried.runs, breaking_fault_types(tried)),
                     9);
  print_failure_summary(problem, *tried.first, implementation, terminal);
}

Json every_fault_json(const problem::Problem& problem, const EveryFault& tried,
                      const std::string& implementation) {
  Json broken_by = Json::object();
  for (const auto& [fault_type, runs] : tried.broken_by) broken_by[to_string(fault_type)] = runs;
  const auto crash_point_json = [](const CrashPoint& one) {
    return Json{{"after", one.after}, {"ends", one.ends}};
  };
  Json json = {{"name", tried.scenario->name},
               {"id", tried.scenario->id},
               {"places", tried.injection_points},
               {"runs", tried.runs},
               {"events", tried.events},
               {"broken_runs", tried.broken_runs},
               {"broken_by", broken_by},
               {"moments", Json::array_of(tried.moments, crash_point_json)},
               {"faults", tried.first ? Json(tried.first->run.faults) : Json()}};
  json.update(failure_summary_members(problem, tried.first, implementation));
  return json;
}

}  // namespace dsys::narration

#include "common/narration/shrunk_run.hpp"

#include "common/core/assert.hpp"
#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/narration/run_report.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/simulator/step_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {
namespace {

constexpr std::uint64_t runs_max = 200;
constexpr std::uint64_t events_max = 5'000'000;
constexpr std::uint64_t events_of_program_max = 200'000;

const properties::Verdict* broken_verdict(const properties::RunResult& result) {
  const auto found = std::find_if(result.verdicts.begin(), result.verdicts.end(),
                                  [](const properties::Verdict& one) { return one.is_broken(); });
  return found == result.verdicts.end() ? nullptr : &*found;
}

std::size_t faults_in(const std::vector<std::string>& steps) {
  return static_cast<std::size_t>(
      std::count_if(steps.begin(), steps.end(),
                    [](const std::string& step) { return simulator::is_fault(step); }));
}

RunSize size_of(const fault_injection::RunInputs& inputs, const properties::RunResult& result) {
  return {.events = result.events,
          .nodes = inputs.nodes,
          .others = result.others.size() - inputs.absent.size(),
          .faults = faults_in(inputs.script) + faults_in(inputs.faults)};
}

// Runs a scenario as it is staged, and says whether it breaks the same.
class RunShrinker {
 public:
  RunShrinker(const problem::Problem& problem, const problem::ImplementationChoice& choice,
              const FailingRun& failing_run)
      : problem_(problem), choice_(choice), failing_run_(failing_run) {}

  std::optional<ShrunkRun> shrunk() {
    const properties::RunResult whole = run(choice_, failing_run_.options);
    if (!breaks_the_same(whole)) return std::nullopt;
    // In a run that asks too much of the reference it is no measure.
    const bool is_reference = choice_.flaw == nullptr && choice_.program == nullptr;
    asks_reference_ =
        !failing_run_.failure && !is_reference && !breaks_the_same(run({}, failing_run_.options));
    const fault_injection::RunInputs start = inputs_of(whole);
    const auto smallest = fault_injection::shrink(task_of(start, whole.others));
    if (!smallest) return std::nullopt;
    ShrunkRun shrunk{.options = options_of(smallest->inputs),
                     .result = {},
                     .before = size_of(start, whole),
                     .after = {},
                     .runs = smallest->runs};
    shrunk.result = run(choice_, shrunk.options);
    shrunk.after = size_of(smallest->inputs, shrunk.result);
    if (!breaks_the_same(shrunk.result)) return std::nullopt;
    return shrunk;
  }

 private:
  const simulator::Scenario& scenario() const {
    return *find_scenario(problem_, failing_run_.scenario);
  }

  properties::RunResult run(const problem::ImplementationChoice& choice,
                            const properties::RunOptions& options) const {
    problem::RunRequest request{.scenario = failing_run_.scenario, .options = options};
    if (!failing_run_.property.empty()) request.properties = {failing_run_.property};
    choice.play_in(request);
    return problem_.run(request).result;
  }
  bool breaks_the_same(const properties::RunResult& result) const {
    if (failing_run_.failure)
      return result.failure && result.failure->what == failing_run_.failure->what;
    return broken_verdict(result) != nullptr;
  }

  fault_injection::RunInputs inputs_of(const properties::RunResult& whole) const {
    const properties::RunOptions& options = failing_run_.options;
    return {.nodes = options.nodes.value_or(scenario().nodes),
            .absent = options.absent,
            .script = whole.script,
            .faults = whole.faults,
            .length = options.length.value_or(scenario().length)};
  }
  // What is as the scenario has it is not said.
  properties::RunOptions options_of(const fault_injection::RunInputs& inputs) const {
    properties::RunOptions options = failing_run_.options;
    if (options.nodes || inputs.nodes != scenario().nodes) options.nodes = inputs.nodes;
    if (options.length || inputs.length != scenario().length) options.length = inputs.length;
    const std::vector<std::string> own(scenario().script.begin(), scenario().script.end());
    if (options.script || inputs.script != own) options.script = inputs.script;
    options.faults = inputs.faults;
    options.absent = inputs.absent;
    return options;
  }

  fault_injection::ShrinkTask task_of(const fault_injection::RunInputs& start,
                                      const std::vector<std::string>& others) {
    const bool is_program = choice_.program != nullptr;
    return {.start = start,
            .nodes_min = scenario().nodes_min,
            .others = others,
            .runs_max = is_program ? failing_run_.runs_max : runs_max,
            .events_max = is_program ? events_of_program_max : events_max,
            .run = [this](const fault_injection::RunInputs& inputs) { return trial(inputs); }};
  }
  fault_injection::Trial trial(const fault_injection::RunInputs& inputs) {
    if (gave_no_answer_) return {};
    properties::RunOptions options = options_of(inputs);
    options.stop_when_broken = true;
    try {
      const properties::RunResult result = run(choice_, options);
      // That costs ten seconds, so once is enough: nothing is made smaller then.
      gave_no_answer_ = result.failure && result.failure->out_of_time;
      fault_injection::Trial trial{
          .breaks = breaks_the_same(result), .events = result.events, .end = {}};
      if (!trial.breaks) return trial;
      const properties::Verdict* const verdict = broken_verdict(result);
      if (failing_run_.failure) trial.end = result.failure->time;
      if (verdict != nullptr && verdict->event != 0) trial.end = verdict->time;
      if (asks_reference_) trial.breaks = !breaks_the_same(run({}, options));
      return trial;
    } catch (const UsageError&) {  // a step for a node that is not there
      return {};
    }
  }

  const problem::Problem& problem_;
  const problem::ImplementationChoice& choice_;
  const FailingRun& failing_run_;
  bool asks_reference_ = false;
  bool gave_no_answer_ = false;  // the program, in some run
};

std::string in_words(std::size_t count, std::string_view thing) {
  return count == 0 ? fmt::format("no {}", thing) : counted(count, thing);
}

std::string listed(const std::vector<std::string>& parts) {
  const std::size_t last = parts.size() - 1;
  if (last == 0) return parts[0];
  return fmt::format("{} and {}", fmt::join(parts.begin(), parts.end() - 1, ", "), parts[last]);
}

Json size_json(const RunSize& size) {
  return {{"events", size.events},
          {"nodes", size.nodes},
          {"others", size.others},
          {"faults", size.faults}};
}

}  // namespace

const properties::Verdict* ShrunkRun::verdict() const {
  return broken_verdict(result);
}

std::optional<ShrunkRun> shrunk_run(const problem::Problem& problem,
                                    const problem::ImplementationChoice& choice,
                                    const FailingRun& failing_run) {
  // A program that does not answer costs ten seconds in each run.
  if (failing_run.failure && failing_run.failure->out_of_time) return std::nullopt;
  return RunShrinker(problem, choice, failing_run).shrunk();
}

// Clients, where those are not the nodes under test.
std::string shrunk_sentence(const problem::Problem& problem, const ShrunkRun& run) {
  std::vector<std::string> before{counted(run.before.events, "event")};
  std::vector<std::string> after{counted(run.after.events, "event")};
  const auto compare = [&](std::size_t left, std::size_t right, std::string_view thing) {
    if (left == right) return;
    before.push_back(in_words(left, thing));
    after.push_back(in_words(right, thing));
  };
  compare(run.before.nodes, run.after.nodes, "node");
  compare(run.before.others, run.after.others, problem.role == "client" ? "given part" : "client");
  compare(run.before.faults, run.after.faults, "fault");
  if (before == after) return "Nothing can be left out but what comes after it.";
  return fmt::format("Shrunk from {} to {}.", listed(before), listed(after));
}

RunSpec shrunk_demo(const std::string& scenario, const std::string& implementation,
                    const ShrunkRun& run) {
  RunSpec demo{.scenario = scenario, .implementation = implementation, .run = run.options};
  demo.run.stop_when_broken = false;
  if (demo.run.length == 0ns) demo.run.length = 1ms;  // --length takes no 0
  return demo;
}

Json shrunk_json(const problem::Problem& problem, const std::string& scenario,
                 const std::string& implementation, const std::optional<ShrunkRun>& run) {
  if (!run) return nullptr;
  const properties::Verdict* const verdict = run->verdict();
  const std::string command = command_words(problem, shrunk_demo(scenario, implementation, *run));
  Json json = size_json(run->after);
  json.update({{"from", size_json(run->before)},
               {"script", run->result.script},
               {"without", run->options.absent},
               {"length_ns", run->result.run_end.time.count()},
               {"runs", run->runs},
               {"verdict", verdict == nullptr ? Json() : verdict_json(*verdict)},
               {"failure", failure_json(run->result.failure)},
               {"replay", fmt::format("dsys {} --trace all", command)}});
  return json;
}

}  // namespace dsys::narration

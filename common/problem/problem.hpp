// A problem: what it is called, its parts, and how they are run.
#pragma once

#include "common/core/embedded.hpp"
#include "common/model_checker/exploration.hpp"
#include "common/model_checker/outcome.hpp"
#include "common/node_protocol/program.hpp"
#include "common/node_protocol/protocol_types.hpp"
#include "common/problem/rubric.hpp"
#include "common/properties/efficiency.hpp"
#include "common/properties/flaw.hpp"
#include "common/properties/property.hpp"
#include "common/properties/run.hpp"
#include "common/properties/summary.hpp"
#include "common/trace/trace.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::terminal {
class Terminal;
}

namespace dsys::problem {

struct TopologySyntax;

// Another way to do the same, such as a saga in place of two-phase commit. An option of the
// problem's own names it, for each subcommand that runs something.
struct Alternative {
  std::string_view name;                   // 3pc
  std::string_view title;                  // three-phase commit
  std::string_view scenario;               // that shows it best
  std::vector<std::string_view> promises;  // ids of properties: the others are not judged
  Implementation nodes;
};

struct RunRequest {
  std::string scenario;                // a name that the problem has
  std::optional<std::string> variant;  // a flaw or an alternative; the reference ...
  std::shared_ptr<const node_protocol::NodeProgram>
      program{};                             // ... unless a program plays the nodes
  std::vector<std::string_view> properties;  // empty: those of the scenario
  properties::RunOptions options;
  trace::Detail record = trace::Detail::nothing;
  bool measures = false;  // whether the recording has the efficiency, the fate and the metrics
  Observer* observer = nullptr;  // sees each event as it happens
};

struct RunOutput {
  properties::RunResult result;
  properties::Efficiency efficiency;
  std::string final_state;  // how it ended, in a few words; empty: the problem has none for that
  std::string metrics;      // in Prometheus' text format; empty: the problem has none
  std::vector<trace::Entry> entries;
};

struct ExploreRequest {
  std::string exploration;             // a name that the problem has
  std::optional<std::string> variant;  // a flaw or an alternative; the reference ...
  std::shared_ptr<const node_protocol::NodeProgram>
      program{};                               // ... unless a program plays the nodes
  std::vector<std::string_view> properties{};  // of its own only these; empty: all
  model_checker::SearchLimits limits;
  model_checker::Reductions reductions{};
  bool leaves_out = false;  // on a path, steps that cannot be taken; else it ends at the first
  // The path is of nodes that have changed since: a step may have other values in its fields, and
  // the last may have become a few.
  bool takes_alike = false;
  std::optional<std::string> prefix{};  // as text, in place of the exploration's own
  std::function<void(const model_checker::SearchCounts&)> progress{};
};

// A path of a search, taken as far as it is possible.
struct Path {
  std::vector<std::string> steps;     // as JSON: see apps/dsys/README.md
  std::vector<trace::Entry> entries;  // the time of each is the number of its step, in ms
  std::optional<properties::Verdict> broken;
  std::optional<std::string> impossible{};          // the first step that could not be taken
  std::size_t left_out = 0;                         // steps that could not be taken, if they may be
  std::optional<properties::RunFailure> failure{};  // of a node, at the last step
};

struct Explored {
  model_checker::SearchOutcome outcome;
  std::uint64_t handler_calls = 0;
  std::optional<properties::RunFailure>
      failure;  // why it cannot be searched; nothing else is known then
  Path path;    // to a violation or a node's failure, if one was found
  std::string
      asymmetry{};  // why symmetric nodes were told apart; empty: they were not, or none are
};

// An option of a subcommand of a problem's own.
struct CustomOption {
  std::string_view flag;   // --virtual-nodes; FILE is a word that stands alone
  std::string_view value;  // N; empty: it takes none, and is given or not
  std::string_view help;
  bool repeatable = false;
};

// What was given for own options: flag without dashes -> values.
using CustomValues = std::map<std::string, std::vector<std::string>, std::less<>>;

// What was given for an option; of one that stands alone the last, or what else is meant.
std::vector<std::string> all_values(const CustomValues& values, std::string_view name);
std::string last_value(const CustomValues& values, std::string_view name,
                       std::string_view otherwise);

// A subcommand that only this problem has, beside those of all.
struct CustomSubcommand {
  std::string_view name;
  std::string_view summary;
  std::vector<CustomOption> options;
  std::function<void(const CustomValues& values, bool json, terminal::Terminal& terminal)> show;
};

struct Problem {
  std::string_view name;                   // raft: folder, namespace and subcommand
  std::string_view title;                  // Raft consensus
  std::string_view question;               // as an interviewer says it, in one line
  std::span<const EmbeddedFile> files;     // its texts, by path
  std::vector<std::string> configuration;  // what the task must say: one line each
  std::string_view default_scenario;
  std::string_view role;      // what a learner's program plays: "server"
  std::string_view engine{};  // the real system that it runs on, too: "etcd"; empty: none
  fault_injection::FaultDurations fault_durations;
  std::string_view alternatives_flag{};  // that names an alternative: --protocol
  // What such a program exchanges with the world: node_protocol::types_of_protocol without the
  // types that only others use. Not given, it is the whole protocol.
  std::vector<node_protocol::TypeGroup> (*protocol)() = nullptr;
  const ProtocolTypes* all_types = nullptr;  // also of what only others exchange
  const TopologySyntax* topology_syntax = nullptr;
  std::vector<properties::Property> properties;
  Implementation reference;
  std::vector<properties::Flaw> flaws;
  std::vector<Alternative> alternatives{};
  properties::MarkOperation mark_operation = nullptr;
  std::unique_ptr<properties::Summary> (*make_final_state)() =
      nullptr;  // if a run can be told in a few words
  std::unique_ptr<properties::Summary> (*make_metrics)() = nullptr;  // as Prometheus reads them
  bool demo_is_a_run = false;  // `own_demo` is for the name alone; the subcommand runs a scenario
  // A demo that is no run of nodes, such as the picture of a hash ring: shown when no scenario is
  // named.
  std::optional<CustomSubcommand> own_demo{};
  std::vector<CustomSubcommand> custom_subcommands{};

  // --- What `with_texts` reads ---
  std::string_view reading{};  // README.md: the study reading, Markdown
  std::vector<simulator::Scenario> scenarios{};
  std::vector<model_checker::Exploration> explorations{};
  Rubric rubric{};

  RunOutput run(const RunRequest& request) const;
  properties::RunResult run(const simulator::Scenario& scenario, const Implementation& nodes,
                            const std::vector<properties::Property>& judged,
                            const properties::RunOptions& options,
                            const std::vector<Observer*>& observers = {}) const {
    return properties::run(*all_types, scenario, nodes, judged, options, observers);
  }
  Explored explore(const ExploreRequest& request) const;
  // Takes the steps of a path, each as JSON, as far as it is possible.
  Path retrace(ExploreRequest request, const std::vector<std::string>& steps) const;
  // Speaks the node protocol for the reference, or for a flaw, until the input ends.
  void serve(const properties::Flaw* flaw, std::istream& input, std::ostream& output) const;
};

// With its reading, scenarios.txt and grading.txt. Throws UsageError that names a wrong line.
Problem with_texts(Problem problem);

// RF-SC5.10 is behind RF-SC5.9, and both are behind RF-SC5.
void sort_by_id(std::vector<simulator::Scenario>& scenarios);

// By name or id (figure-8, RF-SC3); null if there is none.
const simulator::Scenario* find_scenario(const Problem& problem, std::string_view word);
// With or without the problem's name in front (commit-old-term, raft.commit-old-term).
const properties::Flaw* find_flaw(const Problem& problem, std::string_view word);
const CustomSubcommand* find_custom_subcommand(const Problem& problem, std::string_view name);
const Alternative* find_alternative(const Problem& problem, std::string_view name);
const model_checker::Exploration* find_exploration(const Problem& problem, std::string_view name);
const properties::PropertyText* find_property(const Problem& problem, std::string_view id);

// Each throws UsageError that says what would be right.
const simulator::Scenario& scenario_named(const Problem& problem, std::string_view word);
const Alternative& alternative_named(const Problem& problem, std::string_view word);
const properties::PropertyText& property_named(const Problem& problem, std::string_view id);

// There must be one for each id.
std::vector<properties::Property> properties_named(const std::vector<properties::Property>& all,
                                                   const std::vector<std::string_view>& ids);

// Of a flaw or an alternative; the reference's if the name is empty.
Implementation implementation_of(const Problem& problem, std::string_view variant);

// A program plays the nodes under test. What a problem gives beside them, such as a store, stays
// the reference's.
Implementation beside_given_parts(const Problem& problem, const Implementation& program);

// Who plays in the run that is asked for, and the ids of what is judged in it.
Implementation implementation_of(const Problem& problem, const RunRequest& request);
std::vector<std::string_view> judged_by(const Problem& problem, const simulator::Scenario& scenario,
                                        const RunRequest& request);

// What is judged in a run of this scenario whatever goes wrong in it: what it is about, and all
// that must always hold. In the problem's order.
std::vector<std::string_view> judged_in(const Problem& problem,
                                        const simulator::Scenario& scenario);

}  // namespace dsys::problem

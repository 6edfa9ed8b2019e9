// The options that select what runs and which implementation the nodes use. Every subcommand that
// runs something shares them.
#pragma once

#include "apps/dsys/engine_subcommands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "common/engines/engine_options.hpp"
#include "common/narration/output_form.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/diagrams.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {

// How many runs are made at once, unless --jobs says otherwise.
unsigned cores();

// Of --jobs. The result does not depend on it: where the machine has less, it takes longer.
unsigned jobs_of(const std::string& word);

// The options of a run, as given.
struct RunArgs {
  std::string seed = "1";
  std::string nodes;
  std::string length;
  Args faults;
  Args script;
  Args absent;

  void add_to(OptionParser& parser, bool with_seed);

  // Throws UsageError for what is out of bounds.
  properties::RunOptions options() const;

 private:
  std::vector<std::string> script_steps() const;
  Duration run_length() const;
};

// On which real system: --engine, --endpoints, and --metrics with a port.
struct EngineArgs {
  engines::EngineOptions options;

  // Throws UsageError if the words name an engine, and the problem has none.
  void add_to(OptionParser& parser, const problem::Problem& problem, const Args& args);

  // Takes `--metrics PORT` out of the words: without a port it is a flag, which a scenario may
  // follow.
  void take_metrics_port(Args& args);

  // Throws UsageError if the engines were left out of this program.
  static const EngineSubcommands& built_in(const EngineSubcommands* live);

  // For a subcommand that knows virtual time only: throws UsageError if the words name an engine.
  static void refuse(const problem::Problem& problem, const Args& args);
};

// Who plays the nodes: a folder with its dsys.json, --exec, --impl, or an alternative of the
// problem.
struct ImplementationArgs {
  std::string place;  // the word without an option: a scenario, or that folder
  std::string exec;
  std::string implementation = "reference";
  std::string alternative;

  void add_to(OptionParser& parser, const problem::Problem& problem);

  // If the word without an option is the file of a scenario, it becomes `scenario`.
  void yield_scenario_file(std::string& scenario);

  // Sorts out which of them was given. Gives --impl's word for it; nothing if a folder does not
  // build, which the terminal is told.
  std::optional<std::string> named(const problem::Problem& problem, const OptionParser& parser,
                                   std::string& scenario, terminal::Terminal& terminal) const;

 private:
  void check_place(const problem::Problem& problem) const;
};

// --html, --svg, --mermaid, --shiviz, --from, and --to.
void add_diagram_options(OptionParser& parser, visualizer::DiagramOptions& diagrams);

// --lanes and --no-lanes.
struct LaneFlags {
  bool always = false;
  bool never = false;

  void add_to(OptionParser& parser);
  narration::LaneChoice choice() const;
};

// Parses the value of --trace.
narration::TraceForm trace_form(const std::string& word);

// Output for programs and full traces bypass the pager.
bool is_for_pager(narration::TraceForm form, bool json);

// Throws UsageError for an option, named without dashes, that works only in the simulator.
[[noreturn]] void refuse_on_engine(std::string_view option);

}  // namespace dsys::cli

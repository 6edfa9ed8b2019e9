// The verbs, written once for every problem. Each takes its options as a plain struct; reading
// them from the command line is the business of command_line.cpp.
#pragma once

#include "apps/dsys/names.hpp"
#include "common/grading/scoring.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {

// Exit status of the whole program.
constexpr int exit_fine = 0;
constexpr int exit_violation = 1;   // a property was violated
constexpr int exit_usage = 2;       // the command line or an input file was wrong
constexpr int exit_internal = 3;    // our own mistake
constexpr int exit_not_judged = 3;  // the machine did not let a program run, or has no memory left

enum class TraceForm : std::uint8_t { story, messages, all, json, none };
enum class LaneChoice : std::uint8_t { by_screen, always, never };
enum class VerdictForm : std::uint8_t { brief, each };

// Who plays the nodes: the reference, a flaw, an alternative, or a program.
struct Cast {
  const Flaw* flaw = nullptr;
  const Alternative* alternative = nullptr;
  std::shared_ptr<const bridge::Player> program{};

  std::string text() const;  // for a reader: "the reference", "flaw raft.no-persist", "`CMD`"
  std::string word() const;  // for --impl
  void play_in(RunRequest& request) const;
  void play_in(ExploreRequest& request) const;
};

struct Chosen {
  const Scenario* scenario = nullptr;
  Cast cast;
};

Cast played_by(const Problem& problem, bridge::Command command);
// `reference`, `flaw:NAME`, `exec:CMD`, or the name of an alternative; else it throws UsageError.
Cast implementation_named(const Problem& problem, std::string_view word);
bool is_program(std::string_view implementation);
const Flaw& flaw_named(const Problem& problem, std::string_view word);

// Stands for a script without steps.
constexpr std::string_view no_script = "none";

// Throws UsageError if the scenario does not take that many nodes.
void check_nodes(const Scenario& scenario, std::optional<unsigned> nodes);

// The real system that a run is to be played on, in the user's words.
struct EngineOptions {
  std::string engine;        // etcd, etcd:3
  std::string endpoints;     // of one that runs already
  std::string metrics_port;  // where the run is scraped

  bool are_given() const { return !engine.empty() || !endpoints.empty() || !metrics_port.empty(); }
};

struct DemoOptions {
  std::string scenario;  // empty: the problem's default
  std::string implementation = "reference";
  check::RunOptions run;
  TraceForm form = TraceForm::story;
  LaneChoice lanes = LaneChoice::by_screen;
  VerdictForm verdicts = VerdictForm::brief;
  bool metrics = false;  // nothing but these
  bool json = false;
  std::function<Recording(const RunRequest& request)> on_engine{};  // none: in the simulator
  std::string engine_json{};  // the engine's member of the document, with a comma
};
int demo(const Problem& problem, DemoOptions options, Terminal& terminal);

struct BreakOptions {
  std::string flaw;        // empty: list them
  std::string property;    // empty: the first that the flaw breaks
  bool scheduled = false;  // in place of its story: the pinned schedule
  bool searched = false;   // or the shortest way that a search finds
  std::string save;        // a file for the way that the search has found
  unsigned jobs = 1;
  std::optional<TraceForm> form;
  VerdictForm verdicts = VerdictForm::brief;
  LaneChoice lanes = LaneChoice::by_screen;  // of its story
  bool json = false;
};
int break_flaw(const Problem& problem, const BreakOptions& options, Terminal& terminal);

struct CheckOptions {
  std::string scenario;  // empty: all
  std::string implementation = "reference";
  std::uint64_t first_seed = 1;
  std::uint64_t seeds = 100;
  unsigned jobs = 1;
  check::RunOptions run;
  bool runs_seeds = true;
  bool every_fault = false;         // the first seed again, with each fault at each moment
  std::string exploration = "all";  // one by its name; empty: none
  search::SearchLimits limits;      // of each
  bool names_apart = false;         // also those of symmetric nodes
  std::string save;                 // a file for the way to a violation
  VerdictForm verdicts = VerdictForm::brief;
  bool json = false;
};
// Many seeds of the scenarios, and every order of events in the explorations.
int check_problem(const Problem& problem, const CheckOptions& options, Terminal& terminal);

// What a problem has: scenarios, flaws, properties.
int list_problem(const Problem& problem, bool json, Terminal& terminal);

// The verbs of one problem on its real system; common/engines has them.
class LiveVerbs {
 public:
  LiveVerbs() = default;
  LiveVerbs(const LiveVerbs&) = delete;
  LiveVerbs& operator=(const LiveVerbs&) = delete;
  virtual ~LiveVerbs() = default;

  virtual bool has_scenario(std::string_view word) const = 0;  // also one that needs the system
  virtual int demo(const EngineOptions& on, DemoOptions options, Terminal& terminal) const = 0;
  virtual int break_flaw(const EngineOptions& on, const BreakOptions& options,
                         Terminal& terminal) const = 0;
  virtual int list(const EngineOptions& on, bool json, Terminal& terminal) const = 0;
};

struct PlannedProblem {
  std::string_view name;
  std::string_view alias;
  std::string_view title;
  // Null: not in this program. The first call describes it, which takes a demo's time.
  const Problem& (*problem)() = nullptr;
  const LiveVerbs* live = nullptr;  // null: it has no engine, or not in this program
};
int show_progress(std::span<const PlannedProblem> problems, bool json, Terminal& terminal);
int list_problems(std::span<const PlannedProblem> problems, bool json, Terminal& terminal);

// The words for faults and scripts, and what scripts can wait for.
int print_faults_help(const Problem& problem, Terminal& terminal);

// The form of a scenario's file and of a talk in it, and the words by which it says who takes part
// in this problem.
int print_scenarios_help(const Problem& problem, Terminal& terminal);
int print_talks_help(const Problem& problem, Terminal& terminal);
int print_cast_help(const Problem& problem, Terminal& terminal);

// What programs exchange with the world.
int print_protocol(const Problem& problem, bool json, Terminal& terminal);

// The command by which this program plays the reference, or a flaw, as a program of a learner
// would.
std::string own_node_command(const Problem& problem, const Flaw* flaw);

// Speaks the node protocol on standard input and output.
int serve_node(const Problem& problem, const std::string& flaw);

struct StartOptions {
  std::string directory;
  std::string language = "python";
};
// The languages that there are kits for.
std::set<std::string> kit_languages();
// Writes a starter kit into a new folder. Never overwrites.
int start_kit(const Problem& problem, const StartOptions& options, Terminal& terminal);

struct GradeOptions {
  std::string directory = ".";  // with a dsys.json
  std::string exec;             // a command instead
  unsigned stage = 0;           // up to this one; 0: all
  std::string group{};          // only this one; empty: all
  unsigned jobs = 1;
  unsigned pass = study::pass_percent;  // of all points
  bool hint = false;
  bool timing = false;      // what the runs cost
  bool first_loss = false;  // stop there
  bool json = false;
  bool watch = false;
  std::string junit;  // files to write; empty: none
  std::string gradescope;
  std::vector<std::string> scenario_files{};  // whose runs are a last stage
};
int grade_program(const Problem& problem, const GradeOptions& options, Terminal& terminal);

struct ReadOptions {
  std::string section;  // empty: all
  bool list = false;
  bool plain = false;  // neither colour nor box characters nor a pager
};
// Long texts go through a pager where a person looks.
int read_study_text(const Problem& problem, const ReadOptions& options, Terminal& terminal);

struct QuizOptions {
  std::optional<std::string> answers;  // 1=B,2=3 or a JSON file; none: each question is asked
  std::optional<std::uint64_t> seed;   // of the order; none: today's, and what was wrong first
  std::string count;                   // how many to ask, as given; empty: all
  bool list = false;
  bool json = false;
};
int quiz(const Problem& problem, const QuizOptions& options, Terminal& terminal);
// Over all problems that are there.
int mixed_quiz(std::span<const PlannedProblem> problems, const QuizOptions& options,
               Terminal& terminal);

}  // namespace dsys::cli

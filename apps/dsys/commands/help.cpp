// `dsys help` and `dsys PROBLEM help`: a problem's subcommands, and the reference pages for faults,
// scenario files, scripted peers (`talks`), and participants (`cast`).
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "apps/dsys/problem_aliases.hpp"
#include "apps/dsys/problem_command.hpp"
#include "apps/dsys/problem_lookup.hpp"
#include "apps/dsys/usage.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/ordered.hpp"
#include "common/formats/statements.hpp"
#include "common/narration/run_report.hpp"
#include "common/problem/problem.hpp"
#include "common/problem/topology_syntax.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"
#include "common/trace/value_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

// --- Faults ---

using Row = std::pair<std::string_view, std::string_view>;

constexpr std::array<Row, 5> moments{
    {{"300ms FAULT", "at this time of the run"},
     {"after 50ms FAULT", "so long after the step before it"},
     {"when EVENT FAULT", "as soon as this happens; see below"},
     {"event 120 FAULT", "at the event of this number; --trace json shows the numbers"},
     {"FAULT", "at once, after the step before it"}}};

void print_rows(std::span<const Row> rows, terminal::Terminal& terminal) {
  constexpr std::size_t form_width = 28;
  for (const auto& [form, what] : rows) {
    const bool is_long = form.size() > form_width;
    if (is_long) terminal.line(fmt::format("  {}", form));
    terminal.labeled(fmt::format("  {:<{}} ", is_long ? "" : form, form_width), what);
  }
}

// "term", "voted_for"; also those of a list of values are named by the list.
std::string fields_of(const node_protocol::NamedType& type) {
  std::vector<std::string_view> names;
  for (const node_protocol::FieldType& field : type.fields) names.push_back(field.name);
  return names.empty() ? type.name : fmt::format("{} ({})", type.name, fmt::join(names, ", "));
}

void print_events(const problem::Problem& problem, terminal::Terminal& terminal) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 4> subcommands{
      {{"emits", "outputs"},
       {"sends, receives, loses", "messages"},
       {"fires", "timers"},
       {"writes", "records"}}};
  const auto groups = node_protocol::groups_of(*problem.all_types, {});
  for (const auto& [subcommand, group_name] : subcommands) {
    for (const node_protocol::TypeGroup& group : groups) {
      if (group.name != group_name) continue;
      std::vector<std::string> types;
      for (const node_protocol::NamedType& type : group.types) types.push_back(fields_of(type));
      terminal.labeled(fmt::format("  {:<23} ", subcommand),
                       fmt::format("{}", fmt::join(types, ", ")));
    }
  }
  terminal.line("  syncs, restarts         alone");
}

std::string roles_of(const problem::Problem& problem) {
  Set<std::string_view> roles;
  for (const simulator::Scenario& one : problem.scenarios)
    roles.insert(one.roles.begin(), one.roles.end());
  return roles.empty() ? "" : fmt::format("; here also {}", fmt::join(roles, ", "));
}

int print_faults_help(const problem::Problem& problem, terminal::Terminal& terminal) {
  const auto head = [&](std::string_view text) {
    terminal.line();
    terminal.line(terminal.styled(terminal::Style::strong, text));
  };
  terminal.line(terminal.styled(terminal::Style::strong,
                                fmt::format("Faults and scripts: {}", problem.name)));
  terminal.paragraph(
      "A step is a fault with the moment at which it strikes. A scenario has a script of such "
      "steps, taken one after the other. --fault adds one of your own beside it; --script, once "
      "for each step, takes its place.");
  terminal.line();
  const std::string example =
      fmt::format("dsys {} demo --scenario {} ", problem.name, problem.default_scenario);
  terminal.line("  " + example + R"(--fault "300ms crash n1")");
  narration::print_command(
      "  ", example + R"(--script "300ms crash n1" --script "after 1s restart n1")", terminal);
  head("When");
  print_rows(moments, terminal);
  head("Faults");
  std::vector<Row> rows;
  for (const simulator::FaultText& one : simulator::fault_texts())
    rows.emplace_back(one.form, one.what);
  print_rows(rows, terminal);
  terminal.line();
  terminal.paragraph(
      fmt::format("NODE is a name such as n1, or * for all{}. A link is n1->n2, or "
                  "n1<->n2 for both ways.",
                  roles_of(problem)));
  head("Events that a step can wait for");
  terminal.paragraph(
      "Who, what it does, of which type; then, if it matters, to or from whom, and fields:");
  terminal.line("  when n2 sends TYPE to n3 FIELD>=3 crash n2");
  terminal.line();
  print_events(problem, terminal);
  return exit_fine;
}

// --- Scenario files ---

// For 80 columns and 24 rows. A test runs the example.
constexpr std::string_view scenarios_help =
    R"(A scenario of your own is a text file. This one is for raft:

  scenario mine: the leader dies twice         # a name, and what happens
    watch who leads in the end
    answer {last node emits BecameLeader}; {count emits Completed} were served
    run 5s nodes=5 delay=1ms..10ms loss=5%     # also duplicate= reorder= sync=
    client requests=[(put x 1) 40*(get x)]     # who: dsys PROBLEM help cast
    800ms crash leader                         # steps: dsys PROBLEM help faults
    when emits BecameLeader crash leader       # each waits for the one before
    judge RF-L1                                # beside what must always hold
    points 5                                   # in a grade; 10 if not said
    hint Who is left to vote?                  # for whoever loses them

`dsys PROBLEM list` has the ids. A line goes on behind \ and while a [ is open.
`answer` has {count EVENT}, {last node|FIELD EVENT}; `tell EVENT` shows one.
`run fewest=3 most=9` lets --nodes choose. Of several scenarios in a file one is
FILE:NAME; `with NAME` stands for the lines below a head `common NAME`.
To tell a node just the messages that you choose: `dsys help talks`.

  dsys raft list --scenario tour --text > mine.txt    a built-in one, to begin
  dsys raft demo --scenario mine.txt [DIR]            or --impl flaw:NAME
  dsys raft check --scenario mine.txt [DIR]           100 seeds
  dsys raft grade DIR --scenario mine.txt             the 100 points, and yours)";

constexpr std::string_view talks_help =
    R"(In a scenario's file you can put words into the mouths of those around a node.
What it answers is judged as in any other run. This talk is for cache:

  scenario refill: a row is filled in with the lease that came for it
    run 100ms delay=1ms
    user wishes=[]
    peer a1                         # these do nothing but say their lines
    at 10ms a1 sends Get call=1 key=k1 tenure=1
    on a1 receives GetReply outcome=load once: waits 5ms; \
        sends Fill key={key} row=(1 true) lease={lease}
    at 30ms a1 sends Get call=2 key=k1 tenure=1

  at TIME NODES DEEDS               NODES: a1, or b1,b2; also who is no peer
  on NODES receives TYPE [from NODE] [FIELD>=3] [during 1s..2s] [once]: DEEDS

A message goes to the first line that fits, else it is handled as usual.
DEEDS, between ; are: sends TYPE [to NODE] FIELDS (to who asked, or to n1);
emits TYPE FIELDS; writes TYPE FIELDS; waits TIME; as usual; nothing.
{lease}, {row.version+1} and {records.0.key} quote the message, {Get.call} the
latest of that type; a deed is left out if there is none. The types are in
`dsys PROBLEM protocol`. Judges believe a peer: let it say only what could be.)";

// Says what fields take, and remembers the structs that it has only named.
class ShapeTeller {
 public:
  std::string of_fields(const std::vector<Field>& fields, const void* default_value) {
    std::vector<std::string> told;
    told.reserve(fields.size());
    for (const Field& one : fields) {
      told.push_back(
          fmt::format("{}={}", one.name, of_value(*one.type, part_of(default_value, one))));
    }
    return fmt::format("{}", fmt::join(told, " "));
  }

  // By the value that it has if nothing is said; without one, by its kind.
  std::string of_value(const Type& type, const void* default_value) {
    if (type.kind == TypeKind::list)
      return fmt::format("[{}...]", of_value(*type.element, nullptr));
    if (type.kind == TypeKind::optional) return "none|" + of_value(*type.element, nullptr);
    if (type.kind == TypeKind::structure) {
      if (std::find(named_.begin(), named_.end(), &type) == named_.end()) named_.push_back(&type);
      return fmt::format("({})", type.name);
    }
    if (type.kind == TypeKind::node) return "NODE";
    std::string text;
    if (default_value != nullptr) append_text(text, {&type, default_value});
    const std::string usual = text;
    for (const Enumerator& one : type.enumerators) {
      if (one.name != usual) text.append(text.empty() ? "" : "|").append(one.name);
    }
    if (!text.empty()) return text;
    if (type.kind == TypeKind::boolean) return "true|false";
    return type.kind == TypeKind::text       ? "TEXT"
           : type.kind == TypeKind::duration ? "TIME"
                                             : "NUMBER";
  }

  // Null if all that were named are told.
  const Type* next_struct() { return told_ < named_.size() ? named_[told_++] : nullptr; }

 private:
  std::vector<const Type*> named_;
  std::size_t told_ = 0;
};

void print_cast_word(const problem::TopologyKeyword& word, ShapeTeller& shapes,
                     terminal::Terminal& terminal) {
  std::string_view usage = word.usage;
  const std::string_view name = take_until(usage, ' ');
  std::string rest(usage);
  if (word.type != nullptr) {
    const Type& type = word.type();
    rest = type.kind == TypeKind::structure
               ? shapes.of_fields(word.form.fields_of(type), type.default_value)
               : shapes.of_value(type, nullptr);
  }
  terminal.line();
  terminal.labeled(terminal.styled(terminal::Style::strong, name) + " ", rest);
  terminal.paragraph(word.what, 4);
  while (const Type* const type = shapes.next_struct()) {
    terminal.labeled(fmt::format("    {}: ", type->name),
                     shapes.of_fields(type->fields, type->default_value));
  }
}

int print_scenarios_help(const problem::Problem& /*problem*/, terminal::Terminal& terminal) {
  terminal.line(scenarios_help);
  return exit_fine;
}

int print_talks_help(const problem::Problem& /*problem*/, terminal::Terminal& terminal) {
  terminal.line(talks_help);
  return exit_fine;
}

int print_cast_help(const problem::Problem& problem, terminal::Terminal& terminal) {
  terminal.line(terminal.styled(terminal::Style::strong,
                                fmt::format("Who takes part in a scenario: {}", problem.name)));
  terminal.paragraph(
      "Each word begins a line of a scenario's file. Fields are shown with the value that they "
      "have "
      "if you leave them out. The first ones need no name, if they keep their order; a name alone "
      "means true; 3*VALUE in a list is that value three times.");
  ShapeTeller shapes;
  for (const problem::TopologyKeyword& one : problem.topology_syntax->words)
    print_cast_word(one, shapes, terminal);
  terminal.line();
  terminal.line(fmt::format("An example: dsys {} list --scenario {} --text", problem.name,
                            problem.default_scenario));
  return exit_fine;
}

// --- Choosing a topic ---

constexpr std::array<
    std::pair<std::string_view, int (*)(const problem::Problem&, terminal::Terminal&)>, 6>
    help_topics{{{"faults", print_faults_help},
                 {"scripts", print_faults_help},
                 {"scenarios", print_scenarios_help},
                 {"scenario", print_scenarios_help},
                 {"talks", print_talks_help},
                 {"cast", print_cast_help}}};

std::string own_demo_help(const problem::Problem& problem) {
  if (!problem.own_demo || problem.own_demo->options.empty()) return {};
  std::string text = fmt::format("\nOptions of `dsys {}` alone:\n", problem.name);
  for (const problem::CustomOption& option : problem.own_demo->options) {
    std::string help(option.help);
    std::replace(help.begin(), help.end(), '\n', ' ');
    text += fmt::format("  {:<20}  {}\n", fmt::format("{} {}", option.flag, option.value), help);
  }
  return text;
}

std::string problem_help(const problem::Problem& problem) {
  std::string text =
      fmt::format("{}\n\nUsage: dsys {} [VERB] [OPTIONS]\n\n", problem.title, problem.name);
  for (const SubcommandSummary& subcommand : subcommand_summaries(problem)) {
    text += fmt::format("  {:<9}  {}\n", subcommand.name, subcommand.summary);
  }
  return text + own_demo_help(problem) +
         fmt::format(
             "\n  dsys {0} VERB --help     the options of a verb\n"
             "  dsys {0} help faults     the words for --fault and --script\n"
             "  dsys {0} help scenarios  how to write a scenario\n",
             problem.name);
}

}  // namespace

std::vector<std::string_view> help_topic_names() {
  std::vector<std::string_view> names;
  names.reserve(help_topics.size());
  for (const auto& topic : help_topics) names.push_back(topic.first);
  return names;
}

int help_command(const problem::Problem& problem, const Args& topic) {
  if (topic.empty()) throw EarlyExit{problem_help(problem)};
  for (const auto& [name, print] : help_topics) {
    if (name != topic[0]) continue;
    terminal::Terminal terminal;
    const terminal::Paging paging(terminal);
    return finished(terminal, print(problem, terminal));
  }
  return call_subcommand(problem, nullptr, topic[0], {"--help"});
}

// `dsys help raft demo` or `dsys help demo raft`; `dsys help demo` and `dsys help faults` tell of
// the first problem that is here, since all are alike.
int general_help_command(std::span<const PlannedProblem> problems, Args topic) {
  if (topic.empty()) return list_problems_command(problems, {});
  if (const auto name = problem_with(topic[0]); !name.empty()) topic[0] = name;
  if (find_problem(problems, topic[0]) != nullptr) {
    const problem::Problem& problem = problem_named(problems, topic[0]).problem();
    topic.erase(topic.begin());
    return help_command(problem, topic);
  }
  const bool is_of_faults = topic[0] == "faults" || topic[0] == "scripts";
  if (topic.size() > 1 && (is_of_faults || find_problem(problems, topic[1]) != nullptr)) {
    return help_command(problem_named(problems, topic[1]).problem(), {topic[0]});
  }
  if (topic[0] == "doctor" || topic[0].starts_with("engine")) return doctor_command({"--help"});
  if (topic[0] == "progress") return progress_command(problems, {"--help"});
  if (topic[0] == "plan") return plan_command(problems, {"--help"});
  if (topic[0] == "interview") return drawn_interview_command(problems, {"--help"});
  if (topic[0] == "cast") throw UsageError("help cast: say of which problem: dsys raft help cast");
  const auto first = std::find_if(problems.begin(), problems.end(),
                                  [](const PlannedProblem& one) { return one.problem != nullptr; });
  if (first == problems.end()) throw UsageError("help: no problem is in this program yet");
  return help_command(first->problem(), topic);
}

}  // namespace dsys::cli

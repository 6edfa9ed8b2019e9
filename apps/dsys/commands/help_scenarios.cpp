// `dsys help scenarios`: the form of a scenario's file. `dsys PROBLEM help cast`: its words for who
// takes part.
#include "apps/dsys/commands/commands.hpp"
#include "common/core/exit_status.hpp"
#include "common/problem/casting.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"
#include "common/trace/value_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {
namespace {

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
  std::string of_fields(const std::vector<Field>& fields, const void* standard) {
    std::vector<std::string> told;
    told.reserve(fields.size());
    for (const Field& one : fields) {
      told.push_back(fmt::format("{}={}", one.name, of_value(*one.type, part_of(standard, one))));
    }
    return fmt::format("{}", fmt::join(told, " "));
  }

  // By the value that it has if nothing is said; without one, by its kind.
  std::string of_value(const Type& type, const void* standard) {
    if (type.kind == TypeKind::list)
      return fmt::format("[{}...]", of_value(*type.element, nullptr));
    if (type.kind == TypeKind::optional) return "none|" + of_value(*type.element, nullptr);
    if (type.kind == TypeKind::structure) {
      if (std::find(named_.begin(), named_.end(), &type) == named_.end()) named_.push_back(&type);
      return fmt::format("({})", type.name);
    }
    if (type.kind == TypeKind::node) return "NODE";
    std::string text;
    if (standard != nullptr) append_text(text, {&type, standard});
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

void print_cast_word(const problem::CastWord& word, ShapeTeller& shapes,
                     screen::Terminal& terminal) {
  std::string_view usage = word.usage;
  const std::string_view name = take_until(usage, ' ');
  std::string rest(usage);
  if (word.type != nullptr) {
    const Type& type = word.type();
    rest = type.kind == TypeKind::structure
               ? shapes.of_fields(word.form.fields_of(type), type.standard)
               : shapes.of_value(type, nullptr);
  }
  terminal.line();
  terminal.labelled(terminal.styled(screen::Style::strong, name) + " ", rest);
  terminal.paragraph(word.what, 4);
  while (const Type* const type = shapes.next_struct()) {
    terminal.labelled(fmt::format("    {}: ", type->name),
                      shapes.of_fields(type->fields, type->standard));
  }
}

}  // namespace

int print_scenarios_help(const problem::Problem& /*problem*/, screen::Terminal& terminal) {
  terminal.line(scenarios_help);
  return exit_fine;
}

int print_talks_help(const problem::Problem& /*problem*/, screen::Terminal& terminal) {
  terminal.line(talks_help);
  return exit_fine;
}

int print_cast_help(const problem::Problem& problem, screen::Terminal& terminal) {
  terminal.line(terminal.styled(screen::Style::strong,
                                fmt::format("Who takes part in a scenario: {}", problem.name)));
  terminal.paragraph(
      "Each word begins a line of a scenario's file. Fields are shown with the value that they "
      "have "
      "if you leave them out. The first ones need no name, if they keep their order; a name alone "
      "means true; 3*VALUE in a list is that value three times.");
  ShapeTeller shapes;
  for (const problem::CastWord& one : problem.casting->words)
    print_cast_word(one, shapes, terminal);
  terminal.line();
  terminal.line(fmt::format("An example: dsys {} list --scenario {} --text", problem.name,
                            problem.default_scenario));
  return exit_fine;
}

}  // namespace dsys::cli

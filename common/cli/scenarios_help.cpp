// `dsys help scenarios`: the form of a scenario's file. `dsys PROBLEM help cast`: its words for who
// takes part.
#include "common/cli/verbs.hpp"
#include "common/problem/casting.hpp"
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
`answer` has {count EVENT}, and {first ...} or {last time|node|FIELD EVENT}.
`run fewest=3 most=9` lets --nodes choose. Of several scenarios in a file one is
FILE:NAME; `with NAME` stands for the lines below a head `common NAME`.

  dsys raft list --scenario tour --text > mine.txt    a built-in one, to begin
  dsys raft demo --scenario mine.txt [DIR]            or --impl flaw:NAME
  dsys raft check --scenario mine.txt [DIR]           100 seeds
  dsys raft grade DIR --scenario mine.txt             the 100 points, and yours)";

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

void print_cast_word(const problem::CastWord& word, ShapeTeller& shapes, Terminal& terminal) {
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
  terminal.labelled(terminal.styled(Style::strong, name) + " ", rest);
  terminal.paragraph(word.what, 4);
  while (const Type* const type = shapes.next_struct()) {
    terminal.labelled(fmt::format("    {}: ", type->name),
                      shapes.of_fields(type->fields, type->standard));
  }
}

}  // namespace

int print_scenarios_help(const Problem& /*problem*/, Terminal& terminal) {
  terminal.line(scenarios_help);
  return exit_fine;
}

int print_cast_help(const Problem& problem, Terminal& terminal) {
  terminal.line(terminal.styled(Style::strong,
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

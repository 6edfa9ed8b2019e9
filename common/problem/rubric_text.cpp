#include "common/problem/rubric_text.hpp"

#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "common/formats/statements.hpp"
#include "common/problem/rubric.hpp"
#include "common/trace/notation.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

namespace dsys::problem {
namespace {

using fault_injection::FaultType;

class RubricReader {
 public:
  explicit RubricReader(const Problem& problem) : problem_(problem) {
    for (const FaultType one : fault_injection::all_fault_types())
      faults_.push_back({to_string(one), {one}});
  }

  Rubric read(const std::vector<Statement>& lines) {
    for (const Statement& line : lines) line.blamed_for([&] { take(line.word, line.rest); });
    return std::move(rubric_);
  }

 private:
  struct Faults {
    std::string_view name;
    std::vector<FaultType> fault_types;
  };

  void take(std::string_view word, std::string_view rest) {
    if (word == "stage") {
      rubric_.stages.push_back({.title = rest});
    } else if (word == "group") {
      last(rubric_.stages, "stage").groups.push_back({.id = take_until(rest, ':'), .name = rest});
    } else if (word == "points") {
      group().checks.push_back(check_written(rest));
    } else if (word == "drill") {
      add_sweeps(rest, last(group().checks, "points"));
    } else if (word == "search") {
      auto& searches = last(group().checks, "points").searches;
      while (!rest.empty()) searches.push_back(exploration(take_until(rest, ' ')));
    } else if (word == "hint") {
      (group().hint.empty() ? group().hint : group().second_hint) = rest;
    } else if (word == "read") {
      group().section = rest;
    } else if (word == "broken") {
      rubric_.hints.push_back({.property = property(take_until(rest, ':')), .text = rest});
    } else if (word == "everywhere") {
      while (!rest.empty()) rubric_.everywhere.push_back(property(take_until(rest, ' ')));
    } else if (word == "seeds") {
      const auto seeds = parse_integer(word, take_until(rest, ':'), 1, seeds_of_grading);
      while (!rest.empty()) rubric_.seeds[scenario(take_until(rest, ' '))] = seeds;
    } else if (word == "measure") {
      rubric_.efficiency_scenario = scenario(rest);
    } else {
      refuse_choice("the first word", word,
                    {"stage", "group", "points", "drill", "search", "hint", "read", "broken",
                     "everywhere", "seeds", "measure"});
    }
  }

  // "8 for CP-S1 CP-S7 seeing CP-W1 in two-writers half-cut"
  Check check_written(std::string_view rest) const {
    Check made{.points =
                   static_cast<unsigned>(parse_integer("points", take_until(rest, ' '), 0, 100))};
    std::string_view clause;
    while (!rest.empty()) {
      const std::string_view word = take_until(rest, ' ');
      if (word == "for" || word == "seeing" || word == "in") {
        clause = word;
      } else if (clause == "in") {
        made.scenarios.push_back(scenario(word));
      } else {
        (clause == "seeing" ? made.witnesses : made.properties).push_back(property(word));
      }
    }
    return made;
  }

  // "two-writers two-carts for=105ms most=20 pairs=40: messages, power loss"
  void add_sweeps(std::string_view rest, Check& into) const {
    const std::vector<std::string_view> words = pieces_between(take_until(rest, ':'), ' ');
    FaultSweep sweep{.fault_types = fault_types_of(rest)};
    std::vector<std::string_view> names;
    for (std::string_view value : words) {
      const std::string_view name = take_until(value, '=');
      if (value.empty()) {
        names.push_back(scenario(name));
      } else if (name == "for") {
        sweep.time = Notation(value).next<Duration>(name);
      } else if (name == "most" || name == "pairs") {
        (name == "most" ? sweep.most : sweep.pairs) = parse_integer(name, value, 1, 1000);
      } else {
        refuse_choice("a drill's", name, {"for", "most", "pairs"});
      }
    }
    for (const std::string_view name : names) into.sweeps.emplace_back(sweep).scenario = name;
  }

  std::vector<FaultType> fault_types_of(std::string_view words) const {
    std::vector<FaultType> all;
    do {
      const Faults& named = chosen_row("fault", take_until(words, ','), faults_, &Faults::name);
      all.insert(all.end(), named.fault_types.begin(), named.fault_types.end());
    } while (!words.empty());
    return all;
  }

  std::string_view scenario(std::string_view word) const {
    return chosen_row("scenario", word, problem_.scenarios, &simulator::Scenario::name).name;
  }
  std::string_view exploration(std::string_view word) const {
    return chosen_row("search", word, problem_.explorations, &model_checker::Exploration::name)
        .name;
  }
  std::string_view property(std::string_view id) const { return property_named(problem_, id).id; }

  template <typename Row>
  static Row& last(std::vector<Row>& rows, std::string_view word) {
    if (rows.empty()) throw UsageError(fmt::format("a line `{}` must stand before it", word));
    return rows.back();
  }
  Group& group() { return last(last(rubric_.stages, "stage").groups, "group"); }

  const Problem& problem_;
  Rubric rubric_;
  std::vector<Faults> faults_{
      {"none", {}},
      {"all", fault_injection::all_fault_types()},
      {"messages", {FaultType::lost, FaultType::repeated, FaultType::late}},
      {"servers",
       {FaultType::crash, FaultType::power_loss, FaultType::blackout, FaultType::pause}}};
};

}  // namespace

Rubric read_rubric(const Problem& problem, std::string_view file, std::string_view text) {
  return RubricReader(problem).read(statements_of(file, text));
}

}  // namespace dsys::problem

#include "common/narration/stories_file.hpp"

#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/narration/answer.hpp"
#include "common/problem/scenario_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <string>
#include <utility>

namespace dsys::narration {
namespace {

std::vector<Statement> lines_of_stories(const problem::Problem& problem) {
  return statements_of(kept_for_ever(fmt::format("problems/{}/harness/stories.txt", problem.name)),
                       text_of(problem.files, "harness/stories.txt"));
}

// "EVENT", "last EVENT" or "3rd EVENT"
EventSelector moment_written(std::string_view text, const ProtocolTypes& protocol) {
  EventSelector selector;
  if (text.starts_with("last ") || (!text.empty() && is_digit(text[0]))) {
    const std::string_view word = take_until(text, ' ');
    const std::string digits(word.substr(0, word.find_first_not_of("0123456789")));
    selector.count = word == "last" ? 0 : parse_integer("the count", digits, 1, 100'000);
  }
  selector.events = patterns_in(text, protocol);
  return selector;
}

// "SCENARIO seed=2 breaks=CA-S1"
void take_inputs(const problem::Problem& problem, std::string_view rest, StorySpec& spec) {
  spec.scenario = take_until(rest, ' ');
  for (std::string_view value : pieces_between(rest, ' ')) {
    const std::string_view name = take_until(value, '=');
    if (name == "seed") {
      spec.seed = parse_integer("seed", std::string(value), 0, 1'000'000);
    } else if (name == "breaks") {
      spec.property = property_named(problem, value).id;
    } else {
      throw UsageError("the form is `in SCENARIO seed=2 breaks=ID`; the last two may be left out");
    }
  }
}

void add_patterns(std::string_view text, const ProtocolTypes& protocol, std::vector<Pattern>& to) {
  std::vector<Pattern> more = patterns_in(text, protocol);
  std::move(more.begin(), more.end(), std::back_inserter(to));
}

void take_spec_line(const problem::Problem& problem, const Statement& line, StorySpec& spec) {
  constexpr std::array<std::pair<std::string_view, std::string_view StorySpec::*>, 4> sentences{
      {{"before", &StorySpec::before},
       {"wrong", &StorySpec::wrong},
       {"after", &StorySpec::after},
       {"reference", &StorySpec::reference}}};
  const ProtocolTypes& protocol = *problem.all_types;
  for (const auto& [word, sentence] : sentences) {
    if (line.word != word) continue;
    (void)Answer(line.rest, protocol);
    spec.*sentence = line.rest;
    return;
  }
  if (line.word == "in") return take_inputs(problem, line.rest, spec);
  if (line.word == "show") return add_patterns(line.rest, protocol, spec.shown);
  if (line.word == "hide") return add_patterns(line.rest, protocol, spec.hidden);
  if (line.word == "about") {
    spec.about = pieces_between(line.rest, ';');
  } else if (line.word == "from") {
    spec.from = moment_written(line.rest, protocol);
  } else if (line.word == "until") {
    spec.until = moment_written(line.rest, protocol);
  } else if (line.word == "mistake") {
    spec.mistake = moment_written(line.rest, protocol);
  } else {
    throw UsageError(fmt::format(
        "{} begins no line of a flaw; in, before, from, until, show, hide, about, mistake, wrong, "
        "after or reference",
        in_quotes(line.word)));
  }
}

StorySpec spec_begun(const problem::Problem& problem, const Statement& head) {
  const properties::Flaw* const flaw = find_flaw(problem, head.rest);
  if (flaw != nullptr) return {.head = head, .flaw = flaw};
  head.refuse(fmt::format("there is no flaw {}; {}", in_quotes(head.rest),
                          right_name(head.rest, names_of(problem.flaws, &properties::Flaw::id))));
}

}  // namespace

Phrases phrases_of(const problem::Problem& problem) {
  return {lines_of_stories(problem), *problem.all_types};
}

StoriesFile stories_of(const problem::Problem& problem) {
  const std::vector<Statement> lines = lines_of_stories(problem);
  StoriesFile stories{.phrases = {lines, *problem.all_types}};
  std::vector<Statement> of_scenarios;
  bool is_in_spec = false;
  for (const Statement& line : lines) {
    if (line.word == "phrase") continue;
    if (line.word == "scenario" || line.word == "common") is_in_spec = false;
    if (line.word == "flaw") {
      stories.specs.push_back(spec_begun(problem, line));
      is_in_spec = true;
    } else if (is_in_spec) {
      line.blamed_for([&] { take_spec_line(problem, line, stories.specs.back()); });
    } else {
      of_scenarios.push_back(line);
    }
  }
  for (const StorySpec& spec : stories.specs) {
    if (spec.mistake.events.empty() || spec.wrong.empty() || spec.reference.empty()) {
      spec.head.refuse("a flaw needs the lines `mistake`, `wrong` and `reference`");
    }
  }
  stories.scenarios = problem::scenarios_among(problem, of_scenarios).scenarios;
  return stories;
}

}  // namespace dsys::narration

#include "tests/support/standard.hpp"

#include "common/narration/flaw_story.hpp"
#include "common/problem/scenario_text.hpp"
#include "common/properties/flaw.hpp"
#include "common/study/interview/guide.hpp"
#include "common/study/quiz.hpp"
#include "common/trace/trace.hpp"
#include "tests/support/sanitized.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <map>

namespace dsys {

properties::RunResult run_of(const problem::Problem& problem, const simulator::Scenario& one,
                             const properties::RunOptions& options,
                             const std::vector<Observer*>& observers) {
  return problem.run(one, problem.reference,
                     problem::properties_named(problem.properties, one.properties), options,
                     observers);
}

bool breaks(const problem::Problem& problem, const properties::Exposure& exposure,
            const Implementation& nodes) {
  return problem
      .run(scenario_named(problem, exposure.scenario), nodes,
           problem::properties_named(problem.properties, {exposure.property}),
           {.seed = exposure.seed})
      .any_broken();
}

std::string story_of(const problem::Problem& problem, const simulator::Scenario& one) {
  trace::Recorder recorder(trace::Detail::story);
  (void)problem.run(one, problem.reference, {}, {.seed = 1}, {&recorder});
  std::string story;
  for (const trace::Entry& entry : recorder.take()) story += entry.fields + "\n";
  return story;
}

std::set<std::string> first_words(const std::string& path) {
  std::set<std::string> words;
  std::ifstream file(path);
  for (std::string word, rest; file >> word; std::getline(file, rest)) {
    if (word.front() != '#') words.insert(word);
  }
  return words;
}

void check_holds(const properties::RunResult& result) {
  for (const properties::Verdict& verdict : result.verdicts) {
    CAPTURE(std::string(verdict.text.id));
    CAPTURE(verdict.reason);
    CHECK_FALSE(verdict.is_broken());
  }
}

void check_exposures(const problem::Problem& problem) {
  for (const properties::Flaw& flaw : problem.flaws) {
    REQUIRE_FALSE(flaw.exposures.empty());
    for (const properties::Exposure& exposure : flaw.exposures) {
      CAPTURE(std::string(flaw.id));
      CAPTURE(std::string(exposure.property));
      CHECK(breaks(problem, exposure, flaw.implementation));
      CHECK_FALSE(breaks(problem, exposure, problem.reference));
    }
  }
}

void check_other_seeds(const problem::Problem& problem) {
  constexpr int enough = 3;
  for (const properties::Flaw& flaw : problem.flaws) {
    CAPTURE(std::string(flaw.id));
    properties::Exposure exposure = flaw.exposures.front();
    int broken = 0;
    for (exposure.seed = 2; exposure.seed <= 10 && broken < enough; ++exposure.seed) {
      broken += breaks(problem, exposure, flaw.implementation) ? 1 : 0;
    }
    CHECK(broken == enough);
  }
}

void check_every_property_is_broken(const problem::Problem& problem,
                                    const std::set<std::string>& excepted) {
  std::set<std::string_view> unbroken;
  for (const properties::Property& property : problem.properties) {
    const bool is_witness = property.text.kind == properties::PropertyKind::sometimes;
    const bool is_excepted = excepted.contains(std::string(property.text.id));
    if (!is_witness && !is_excepted) unbroken.insert(property.text.id);
  }
  for (const properties::Flaw& flaw : problem.flaws) {
    for (const simulator::Scenario& scenario : problem.scenarios) {
      const bool tells_more = std::any_of(scenario.properties.begin(), scenario.properties.end(),
                                          [&](auto id) { return unbroken.contains(id); });
      if (!tells_more) continue;
      const auto result = problem.run(
          scenario, flaw.implementation,
          problem::properties_named(problem.properties, scenario.properties), {.seed = 1});
      for (const properties::Verdict& verdict : result.verdicts) {
        if (verdict.is_broken()) unbroken.erase(verdict.text.id);
      }
    }
  }
  for (const properties::Property& property : problem.properties) {
    CAPTURE(std::string(property.text.id));
    CHECK_FALSE(unbroken.contains(property.text.id));
  }
}

void check_texts(const problem::Problem& problem) {
  for (const auto& one : problem.scenarios) CHECK_NOTHROW(check_written(problem, one));
  for (const auto& one : problem.explorations) CHECK_NOTHROW(check_written(problem, one));
  CHECK_NOTHROW(narration::check_stories(problem));
  if (interview::has_guide(problem)) {
    CHECK_NOTHROW(check_guide(interview::guide_of(problem), problem));
  }
  const std::string_view quiz = text_of(problem.files, "harness/quiz.json");
  if (quiz.empty()) return;  // a new problem has none yet
  const std::string file = fmt::format("problems/{}/harness/quiz.json", problem.name);
  CHECK_NOTHROW(study::check_choice_lengths(
      file, study::read_quiz({.name = file, .text = quiz, .reading = problem.reading})));
}

void check_replacements(const problem::Problem& problem) {
  std::set<std::string_view> ids;
  for (const properties::Flaw& flaw : problem.flaws) {
    CAPTURE(std::string(flaw.id));
    CHECK(ids.insert(flaw.id).second);
    CHECK(flaw.replaced == flaw.decisions);
  }
}

void check_every_property_is_judged(const problem::Problem& problem) {
  std::set<std::string_view> judged;
  for (const problem::Stage& stage : problem.rubric.stages) {
    for (const problem::Group& group : stage.groups) {
      for (const problem::Check& one : group.checks) {
        judged.insert(one.witnesses.begin(), one.witnesses.end());
      }
    }
  }
  for (const simulator::Scenario& scenario : problem.scenarios) {
    const std::set<std::string_view> once(scenario.properties.begin(), scenario.properties.end());
    CAPTURE(std::string(scenario.name));
    CHECK(once.size() == scenario.properties.size());
    judged.insert(once.begin(), once.end());
  }
  for (const properties::Property& property : problem.properties) {
    CAPTURE(std::string(property.text.id));
    CHECK(judged.contains(property.text.id));
  }
}

void check_every_property_has_a_hint(const problem::Problem& problem) {
  std::map<std::string_view, std::string_view> hints;
  std::set<std::string_view> texts;
  for (const problem::Hint& one : problem.rubric.hints) {
    CAPTURE(std::string(one.property));
    CHECK(hints.emplace(one.property, one.text).second);
    CHECK(texts.insert(one.text).second);
  }
  for (const properties::Property& property : problem.properties) {
    CAPTURE(std::string(property.text.id));
    const bool can_be_broken = property.text.kind != properties::PropertyKind::sometimes;
    CHECK(hints.contains(property.text.id) == can_be_broken);
  }
}

void check_exposures_are_judged(const problem::Problem& problem) {
  for (const properties::Flaw& flaw : problem.flaws) {
    for (const properties::Exposure& exposure : flaw.exposures) {
      CAPTURE(std::string(flaw.id));
      CAPTURE(std::string(exposure.property));
      const auto& judged = scenario_named(problem, exposure.scenario).properties;
      CHECK(std::find(judged.begin(), judged.end(), exposure.property) != judged.end());
    }
  }
}

void check_every_scenario(const problem::Problem& problem, std::uint64_t seeds) {
  const std::uint64_t least = is_sanitized ? 3 : seeds;
  for (const simulator::Scenario& scenario : problem.scenarios) {
    CAPTURE(std::string(scenario.name));
    std::set<std::string_view> unseen;
    for (const properties::Property& one :
         problem::properties_named(problem.properties, scenario.properties)) {
      if (one.text.kind == properties::PropertyKind::sometimes) unseen.insert(one.text.id);
    }
    for (std::uint64_t seed = 1; seed <= seeds && (seed <= least || !unseen.empty()); ++seed) {
      CAPTURE(seed);
      const auto result = run_of(problem, scenario, {.seed = seed});
      check_holds(result);
      for (const properties::Verdict& verdict : result.verdicts) {
        if (verdict.outcome == properties::Verdict::Outcome::seen) unseen.erase(verdict.text.id);
      }
    }
    for (const std::string_view id : unseen) FAIL_CHECK("not seen: " << std::string(id));
  }
}

void check_scripts_end(const problem::Problem& problem) {
  for (const simulator::Scenario& scenario : problem.scenarios) {
    if (scenario.script.empty()) continue;
    CAPTURE(std::string(scenario.name));
    simulator::Scenario marked = scenario;
    marked.script.emplace_back("say the script has ended");
    CHECK(story_of(problem, marked).find("the script has ended") != std::string::npos);
  }
}

void check_node_counts(const problem::Problem& problem, const std::vector<unsigned>& counts) {
  for (const simulator::Scenario& scenario : problem.scenarios) {
    for (const unsigned nodes : counts) {
      if (nodes < scenario.nodes_min || nodes > scenario.nodes_max) continue;
      CAPTURE(std::string(scenario.name));
      CAPTURE(nodes);
      check_holds(run_of(problem, scenario, {.seed = 5, .nodes = nodes}));
    }
  }
}

}  // namespace dsys

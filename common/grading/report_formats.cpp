#include "common/grading/report_formats.hpp"

#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/grading/deductions.hpp"
#include "common/grading/failure_report.hpp"
#include "common/grading/grade.hpp"
#include "common/grading/scoring.hpp"
#include "common/narration/run_report.hpp"
#include "common/narration/shrunk_run.hpp"
#include "common/problem/rubric.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::grading {
namespace {

std::string_view word_of(Deduction::Kind kind) {
  switch (kind) {
    case Deduction::Kind::broken:
      return "broken";
    case Deduction::Kind::failed:
      return "failed";
    case Deduction::Kind::storm:
      return "storm";
    case Deduction::Kind::not_seen:
      return "not_seen";
    case Deduction::Kind::not_run:
      return "not_run";
  }
  return "?";
}

std::string_view word_of(RunKind run) {
  switch (run) {
    case RunKind::scenario:
      return "scenario";
    case RunKind::sweep:
      return "drill";
    case RunKind::search:
      return "search";
  }
  return "?";
}

Json deduction_json(const Graded& graded, const GroupResult& result, const Deduction& deduction) {
  const bool has_verdict =
      deduction.kind == Deduction::Kind::broken || deduction.kind == Deduction::Kind::not_seen;
  const narration::ShrunkRun* const shrunk = find_shrunk(graded, deduction);
  return {
      {"kind", word_of(deduction.kind)},
      {"points", deduction.points},
      {"run", word_of(deduction.run)},
      {"scenario", deduction.scenario},
      {"seed", deduction.seed},
      {"faults", deduction.injected_fault ? Json(deduction.injected_fault->faults) : Json::array()},
      {"sentence", deduction_sentence(deduction)},
      {"verdict", has_verdict ? narration::verdict_json(deduction.verdict) : Json()},
      {"failure", narration::failure_json(deduction.failure)},
      {"hint", graded.hints == Hints::none
                   ? std::string_view()
                   : hint_of(graded.problem->rubric, *result.group, deduction)},
      {"section", result.group->section},
      {"replay", replay_command(graded, deduction)},
      {"steps", Json::array_of(deduction.counterexample, Json::raw)},
      {"shrunk", shrunk == nullptr
                     ? Json()
                     : narration::shrunk_json(*graded.problem, std::string(deduction.scenario),
                                              graded.implementation.word(), *shrunk)}};
}

Json efficiency_json(const properties::Efficiency& one) {
  return {{"operations", one.operations},
          {"messages", one.messages},
          {"records", one.records},
          {"waited_ns", one.waited.count()}};
}

Json points_json(const Graded& graded, unsigned points) {
  return graded.grade.was_stopped ? Json() : Json(points);
}

Json group_json(const Graded& graded, const GroupResult& result) {
  const auto to_json = [&](const Deduction& deduction) {
    return deduction_json(graded, result, deduction);
  };
  return {{"id", result.group->id},
          {"name", result.group->name},
          {"stage", result.stage},
          {"points", points_json(graded, result.points)},
          {"of", problem::points_of(*result.group)},
          {"losses", Json::array_of(result.deductions, to_json)}};
}

Json cost_json(const Cost& cost) {
  return {{"run", word_of(cost.run)},
          {"scenario", cost.scenario},
          {"runs", cost.runs},
          {"events", cost.events}};
}

Json not_searched_json(const NotSearched& one) {
  return {{"exploration", one.exploration}, {"why", one.why.what}};
}

}  // namespace

Json grade_json(const Graded& graded) {
  const Grade& grade = graded.grade;
  const auto to_json = [&](const GroupResult& group) { return group_json(graded, group); };
  return {{"problem", graded.problem->name},
          {"implementation", graded.implementation.word()},
          {"score", points_json(graded, grade.points)},
          {"of", grade.of},
          {"passed", grade.passed(graded.pass)},
          {"stage", grade.stage},
          {"stage_reached", grade.stage_reached},
          {"runs", grade.runs},
          {"events", grade.events},
          {"groups", Json::array_of(grade.groups, to_json)},
          {"costs", Json::array_of(grade.costs, cost_json)},
          {"not_searched", Json::array_of(grade.not_searched, not_searched_json)},
          {"efficiency", efficiency_json(graded.efficiency)},
          {"reference", efficiency_json(graded.reference)}};
}

// By junit-10.xsd, against which Jenkins' xUnit plugin validates each report. Groups share their
// runs, so only the whole has a time.
std::string junit_suite(const Graded& graded, const std::vector<std::string>& stories,
                        const std::string& student) {
  const std::string_view problem = graded.problem->name;
  const std::string name = student.empty() ? fmt::format("dsys {}", problem) : xml_text(student);
  const std::string class_name =
      student.empty() ? fmt::format("dsys.{}", problem) : fmt::format("{}.{}", problem, name);
  std::size_t failures = 0;
  std::string cases;
  for (std::size_t i = 0; i < stories.size(); ++i) {
    const GroupResult& one = graded.grade.groups[i];
    const std::string head =
        fmt::format(R"(  <testcase classname="{}" name="{} {}" time="0")", class_name,
                    xml_text(one.group->id), xml_text(one.group->name));
    if (one.deductions.empty()) {
      cases += head + "/>\n";
      continue;
    }
    ++failures;
    cases += fmt::format(
        "{}>\n    <failure message=\"{} of {} points\" type=\"{}\">{}</failure>\n  </testcase>\n",
        head, one.points, problem::points_of(*one.group), word_of(one.deductions[0].kind),
        xml_text(stories[i]));
  }
  double seconds = 0;
  for (const Cost& one : graded.grade.costs) seconds += one.seconds;
  return fmt::format(
      "<testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"0\" skipped=\"0\" "
      "time=\"{:.3f}\">\n{}</testsuite>",
      name, graded.grade.groups.size(), failures, seconds, cases);
}

// The formats are named, so that nothing that a program has said is taken for HTML.
Json gradescope_json(const Graded& graded, const std::vector<std::string>& stories) {
  Json tests = Json::array();
  for (std::size_t i = 0; i < stories.size(); ++i) {
    const GroupResult& one = graded.grade.groups[i];
    tests.push_back({{"name", one.group->name},
                     {"number", one.group->id},
                     {"score", one.points},
                     {"max_score", problem::points_of(*one.group)},
                     {"status", one.deductions.empty() ? "passed" : "failed"},
                     {"output", stories[i]},
                     {"visibility", "visible"}});
  }
  return {{"score", graded.grade.points},
          {"output", fmt::format("{}: {} of {} points", graded.problem->title, graded.grade.points,
                                 graded.grade.of)},
          {"output_format", "text"},
          {"test_output_format", "text"},
          {"tests", std::move(tests)}};
}

}  // namespace dsys::grading

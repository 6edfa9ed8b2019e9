#include "common/grading/report_formats.hpp"

#include "common/core/text.hpp"
#include "common/grading/failure_report.hpp"
#include "common/grading/grade.hpp"
#include "common/grading/losses.hpp"
#include "common/grading/scoring.hpp"
#include "common/narration/run_report.hpp"
#include "common/narration/shrunk_run.hpp"
#include "common/problem/rubric.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::grading {
namespace {

std::string_view word_of(Loss::Kind kind) {
  switch (kind) {
    case Loss::Kind::broken:
      return "broken";
    case Loss::Kind::failed:
      return "failed";
    case Loss::Kind::storm:
      return "storm";
    case Loss::Kind::not_seen:
      return "not_seen";
    case Loss::Kind::not_run:
      return "not_run";
  }
  return "?";
}

std::string_view word_of(RunKind run) {
  switch (run) {
    case RunKind::scenario:
      return "scenario";
    case RunKind::drill:
      return "drill";
    case RunKind::search:
      return "search";
  }
  return "?";
}

std::string loss_json(const Graded& graded, const GroupResult& result, const Loss& loss) {
  const bool has_verdict = loss.kind == Loss::Kind::broken || loss.kind == Loss::Kind::not_seen;
  const story::ShrunkRun* const shrunk = find_shrunk(graded, loss);
  return fmt::format(
      R"({{"kind":{},"points":{},"run":{},"scenario":{},"seed":{},"faults":{},"sentence":{},"verdict":{},)"
      R"("failure":{},"hint":{},"section":{},"replay":{},"steps":{},"shrunk":{}}})",
      json_quoted(word_of(loss.kind)), loss.points, json_quoted(word_of(loss.run)),
      json_quoted(loss.scenario), loss.seed,
      story::texts_json(loss.misfortune ? loss.misfortune->faults : std::vector<std::string>{}),
      json_quoted(loss_sentence(loss)), has_verdict ? story::verdict_json(loss.verdict) : "null",
      story::failure_json(loss.failure),
      json_quoted(graded.hints == Hints::none
                      ? std::string_view()
                      : hint_of(graded.problem->rubric, *result.group, loss)),
      json_quoted(result.group->section), json_quoted(replay_command(graded, loss)),
      story::json_array(loss.way),
      shrunk == nullptr ? "null"
                        : story::shrunk_json(*graded.problem, std::string(loss.scenario),
                                             graded.implementation.word(), *shrunk));
}

std::string efficiency_json(const check::Efficiency& one) {
  return fmt::format(R"({{"operations":{},"messages":{},"records":{},"waited_ns":{}}})",
                     one.operations, one.messages, one.records, one.waited.count());
}

std::string points_json(const Graded& graded, unsigned points) {
  return graded.grade.was_stopped ? "null" : std::to_string(points);
}

std::string group_json(const Graded& graded, const GroupResult& result) {
  std::vector<std::string> losses;
  for (const Loss& loss : result.losses) losses.push_back(loss_json(graded, result, loss));
  return fmt::format(R"({{"id":{},"name":{},"stage":{},"points":{},"of":{},"losses":{}}})",
                     json_quoted(result.group->id), json_quoted(result.group->name), result.stage,
                     points_json(graded, result.points), problem::points_of(*result.group),
                     story::json_array(losses));
}

}  // namespace

std::string grade_json(const Graded& graded) {
  std::vector<std::string> groups;
  for (const GroupResult& one : graded.grade.groups) groups.push_back(group_json(graded, one));
  std::vector<std::string> costs;
  for (const Cost& one : graded.grade.costs) {
    costs.push_back(fmt::format(R"({{"run":{},"scenario":{},"runs":{},"events":{}}})",
                                json_quoted(word_of(one.run)), json_quoted(one.scenario), one.runs,
                                one.events));
  }
  std::vector<std::string> not_searched;
  for (const NotSearched& one : graded.grade.not_searched) {
    not_searched.push_back(fmt::format(R"({{"exploration":{},"why":{}}})",
                                       json_quoted(one.exploration), json_quoted(one.why.what)));
  }
  return fmt::format(
      R"({{"problem":{},"implementation":{},"score":{},"of":{},"passed":{},"stage":{},)"
      R"("stage_reached":{},"runs":{},"events":{},"groups":{},"costs":{},"not_searched":{},)"
      R"("efficiency":{},"reference":{}}})",
      json_quoted(graded.problem->name), json_quoted(graded.implementation.word()),
      points_json(graded, graded.grade.points), graded.grade.of,
      graded.grade.passed(graded.pass) ? "true" : "false", graded.grade.stage,
      graded.grade.stage_reached, graded.grade.runs, graded.grade.events, story::json_array(groups),
      story::json_array(costs), story::json_array(not_searched), efficiency_json(graded.efficiency),
      efficiency_json(graded.reference));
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
    if (one.losses.empty()) {
      cases += head + "/>\n";
      continue;
    }
    ++failures;
    cases += fmt::format(
        "{}>\n    <failure message=\"{} of {} points\" type=\"{}\">{}</failure>\n  </testcase>\n",
        head, one.points, problem::points_of(*one.group), word_of(one.losses[0].kind),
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
std::string gradescope_json(const Graded& graded, const std::vector<std::string>& stories) {
  std::vector<std::string> tests;
  for (std::size_t i = 0; i < stories.size(); ++i) {
    const GroupResult& one = graded.grade.groups[i];
    tests.push_back(fmt::format(
        R"({{"name":{},"number":{},"score":{},"max_score":{},"status":"{}","output":{},)"
        R"("visibility":"visible"}})",
        json_quoted(one.group->name), json_quoted(one.group->id), one.points,
        problem::points_of(*one.group), one.losses.empty() ? "passed" : "failed",
        json_quoted(stories[i])));
  }
  return fmt::format(
      R"({{"score":{},"output":{},"output_format":"text","test_output_format":"text","tests":{}}})",
      graded.grade.points,
      json_quoted(fmt::format("{}: {} of {} points", graded.problem->title, graded.grade.points,
                              graded.grade.of)),
      story::json_array(tests));
}

}  // namespace dsys::grading

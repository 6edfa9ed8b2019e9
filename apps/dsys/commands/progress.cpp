// `dsys progress`: what the learner has read, answered, and solved.
#include "common/study/progress.hpp"
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "common/core/exit_status.hpp"
#include "common/narration/run_report.hpp"
#include "common/problem/problem.hpp"
#include "common/study/interview/course.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"
#include "common/trace/value_text.hpp"

#include <fmt/format.h>

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {
namespace {

study::ProblemProgress progress_of(const study::Progress& all, std::string_view problem) {
  const auto found = all.find(problem);
  return found == all.end() ? study::ProblemProgress{} : found->second;
}

std::string score_json(const std::optional<study::Score>& score) {
  if (!score) return "null";
  return fmt::format(R"({{"points":{},"of":{}}})", score->points, score->of);
}

std::string interview_progress_json(const study::PartResults& results) {
  const auto score = interview::interview_score(results);
  if (!score) return "null";
  const std::string_view weakest = interview::weakest_part(results);
  return fmt::format(R"({{"points":{},"of":{},"parts":{},"weakest":{}}})", score->points, score->of,
                     results.size(), weakest.empty() ? "null" : json_quoted(weakest));
}

std::string row_json(const PlannedProblem& planned, const study::ProblemProgress& progress) {
  std::vector<std::string> read;
  for (const std::string& head : progress.sections_read) read.push_back(json_quoted(head));
  const problem::Problem* const problem = planned.problem == nullptr ? nullptr : &planned.problem();
  return fmt::format(
      R"({{"name":{},"title":{},"available":true,"scenarios_seen":{},"flaws_seen":{},"sections":{},)"
      R"("sections_read":{},"quiz":{},)"
      R"("grade":{},"stage":{},"stages":{},"interview":{},"next":{}}})",
      json_quoted(planned.name), json_quoted(planned.title), progress.scenarios_seen.size(),
      progress.flaws_seen.size(), problem == nullptr ? 0 : study::heads_of(*problem).size(),
      story::json_array(read),
      score_json(problem == nullptr ? std::nullopt : study::quiz_score(*problem, progress)),
      score_json(progress.grade), progress.stage,
      problem == nullptr ? 0 : problem->rubric.stages.size(),
      interview_progress_json(progress.interview),
      json_quoted(problem == nullptr ? "" : study::next_step(*problem, progress)));
}

int show_progress(std::span<const PlannedProblem> problems, bool json, screen::Terminal& terminal) {
  const study::Progress all = study::known_progress();
  if (json) {
    std::vector<std::string> rows;
    for (const PlannedProblem& one : problems) {
      rows.push_back(row_json(one, progress_of(all, one.name)));
    }
    terminal.line(fmt::format(R"({{"problems":{}}})", story::json_array(rows)));
    return exit_fine;
  }
  terminal.line(terminal.styled(screen::Style::strong, "Your progress"));
  if (!study::progress_path()) {
    terminal.paragraph("It is not kept: neither XDG_STATE_HOME nor HOME is set.");
  }
  for (const PlannedProblem& one : problems) {
    const std::string label = fmt::format("  {:<13} ", one.name);
    if (one.problem == nullptr) {
      terminal.labelled(terminal.styled(screen::Style::faint, label), "not in this program");
      continue;
    }
    const study::ProblemProgress progress = progress_of(all, one.name);
    const std::string done = study::progress_text(one.problem(), progress);
    terminal.labelled(label, done.empty() ? "not begun" : done);
    const std::string next = study::next_step(one.problem(), progress);
    terminal.labelled("                ", next.empty() ? "all done" : "next: " + next);
  }
  return exit_fine;
}

}  // namespace

int progress_command(std::span<const PlannedProblem> problems, const Words& words) {
  OptionParser parser("Shows what you have read, answered and solved.");
  bool json = false;
  parser.add_flag("--json", json, "one JSON document");
  parser.parse("dsys progress", words);
  screen::Terminal terminal;
  const screen::Paging paging(terminal, !json);
  return finished(terminal, show_progress(problems, json, terminal));
}

}  // namespace dsys::cli

// `dsys progress`: what the learner has read, answered, and solved.
#include "common/study/progress.hpp"
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "common/core/exit_status.hpp"
#include "common/formats/json.hpp"
#include "common/problem/problem.hpp"
#include "common/study/course.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace dsys::cli {
namespace {

study::ProblemProgress progress_of(const study::Progress& all, std::string_view problem) {
  const auto found = all.find(problem);
  return found == all.end() ? study::ProblemProgress{} : found->second;
}

Json score_json(const std::optional<study::Score>& score) {
  if (!score) return nullptr;
  return {{"points", score->points}, {"of", score->of}};
}

Json interview_progress_json(const study::PartResults& results) {
  const auto score = interview::interview_score(results);
  if (!score) return nullptr;
  return {{"points", score->points},
          {"of", score->of},
          {"parts", results.size()},
          {"weakest", Json::string_or_null(interview::weakest_part(results))}};
}

Json row_json(const PlannedProblem& planned, const study::ProblemProgress& progress) {
  const problem::Problem* const problem = planned.problem == nullptr ? nullptr : &planned.problem();
  return {{"name", planned.name},
          {"title", planned.title},
          {"available", true},
          {"scenarios_seen", progress.scenarios_seen.size()},
          {"flaws_seen", progress.flaws_seen.size()},
          {"sections", problem == nullptr ? 0 : study::heads_of(*problem).size()},
          {"sections_read", progress.sections_read},
          {"quiz",
           score_json(problem == nullptr ? std::nullopt : study::quiz_score(*problem, progress))},
          {"grade", score_json(progress.grade)},
          {"stage", progress.stage},
          {"stages", problem == nullptr ? 0 : problem->rubric.stages.size()},
          {"interview", interview_progress_json(progress.interview)},
          {"next", problem == nullptr ? "" : study::next_step(*problem, progress)}};
}

int show_progress(std::span<const PlannedProblem> problems, bool json,
                  terminal::Terminal& terminal) {
  const study::Progress all = study::known_progress();
  if (json) {
    Json rows = Json::array();
    for (const PlannedProblem& one : problems) {
      rows.push_back(row_json(one, progress_of(all, one.name)));
    }
    terminal.line(Json{{"problems", rows}}.dump());
    return exit_fine;
  }
  terminal.line(terminal.styled(terminal::Style::strong, "Your progress"));
  if (!study::progress_path()) {
    terminal.paragraph("It is not kept: neither XDG_STATE_HOME nor HOME is set.");
  }
  for (const PlannedProblem& one : problems) {
    const std::string label = fmt::format("  {:<13} ", one.name);
    if (one.problem == nullptr) {
      terminal.labeled(terminal.styled(terminal::Style::faint, label), "not in this program");
      continue;
    }
    const study::ProblemProgress progress = progress_of(all, one.name);
    const std::string done = study::progress_text(one.problem(), progress);
    terminal.labeled(label, done.empty() ? "not begun" : done);
    const std::string next = study::next_step(one.problem(), progress);
    terminal.labeled("                ", next.empty() ? "all done" : "next: " + next);
  }
  return exit_fine;
}

}  // namespace

int progress_command(std::span<const PlannedProblem> problems, const Args& args) {
  OptionParser parser("Shows what you have read, answered and solved.");
  bool json = false;
  parser.add_flag("--json", json, "one JSON document");
  parser.parse("dsys progress", args);
  terminal::Terminal terminal;
  const terminal::Paging paging(terminal, !json);
  return finished(terminal, show_progress(problems, json, terminal));
}

}  // namespace dsys::cli

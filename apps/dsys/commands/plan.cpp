// `dsys plan`: a study schedule for the evenings before an interview.
#include "common/study/interview/plan.hpp"
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "apps/dsys/problem_aliases.hpp"
#include "apps/dsys/problem_lookup.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/numbers.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/problem/problem.hpp"
#include "common/study/interview/voice.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {
namespace {

Json plan_json(const interview::Plan& plan) {
  Json evenings = Json::array();
  for (const interview::Evening& evening : plan.evenings) {
    Json tasks = Json::array();
    for (const interview::Task& task : evening.tasks) {
      tasks.push_back({{"kind", task.kind},
                       {"problem", Json::string_or_null(task.problem)},
                       {"command", task.command},
                       {"minutes", task.minutes}});
    }
    evenings.push_back({{"minutes", evening.minutes()}, {"tasks", tasks}});
  }
  return {{"evenings", evenings}, {"left_out", plan.left_out}};
}

void print_evenings(const interview::Plan& plan, terminal::Terminal& terminal) {
  const interview::Voice voice(terminal);
  for (std::size_t i = 0; i < plan.evenings.size(); ++i) {
    const interview::Evening& evening = plan.evenings[i];
    voice.head(i == 0 ? "Tonight" : fmt::format("Evening {}", i + 1),
               fmt::format("{} minutes", evening.minutes()));
    for (const interview::Task& task : evening.tasks) {
      voice.command(fmt::format("  {:<5} {:>3} min  ", task.kind, task.minutes), task.command);
    }
  }
  voice.head("The day itself");
  voice.say("Nothing new. Look at `dsys read interview` once more.");
}

int show_plan(const std::vector<const problem::Problem*>& problems, interview::TimeLeft time,
              bool json, terminal::Terminal& terminal) {
  const interview::Plan plan = plan_for(problems, study::known_progress(), time);
  if (json) {
    terminal.line(plan_json(plan).dump());
    return exit_fine;
  }
  terminal.line(terminal.styled(
      terminal::Style::strong,
      fmt::format("A plan for {} of {} minutes", counted(time.evenings, "evening"), time.minutes)));
  const interview::Voice voice(terminal);
  voice.item("", "What you have done is left out, so ask again each evening.");
  if (!plan.left_out.empty()) {
    voice.item("", fmt::format("There is no time for {}. If you expect some of them, name those: "
                               "`dsys plan {} {}`.",
                               fmt::join(plan.left_out, ", "), time.evenings, plan.left_out[0]));
  }
  print_evenings(plan, terminal);
  return exit_fine;
}

}  // namespace

int plan_command(std::span<const PlannedProblem> problems, const Args& args) {
  OptionParser parser(
      "Says what to read, break, build and be asked on which evening before an interview, from "
      "what `dsys progress` knows.");
  interview::TimeLeft time;
  std::string days;
  std::string minutes = std::to_string(time.minutes);
  Args wanted;
  bool json = false;
  parser.add_option("days", "DAYS", days, "how many evenings are left, with this one");
  parser.add_option("problems", "PROBLEM", wanted, "only these, in this order; none: all")
      .variadic();
  parser.add_option("--minutes", "N", minutes,
                    fmt::format("of an evening, {} or more; {} unless given",
                                interview::evening_minutes_min, minutes));
  parser.add_flag("--json", json, "one JSON document");
  parser.parse("dsys plan", args);
  if (days.empty()) throw UsageError("plan: say how many evenings are left, as in `dsys plan 3`");
  time.evenings = static_cast<unsigned>(parse_integer("DAYS", days, 1, 90));
  time.minutes = static_cast<unsigned>(
      parse_integer("--minutes", minutes, interview::evening_minutes_min, 600));
  std::erase_if(wanted, [](const std::string& word) {
    return word.starts_with("day") || word.starts_with("evening");
  });
  std::vector<const problem::Problem*> course;
  for (const std::string& word : wanted) {
    const std::string_view meant = problem_with(word);
    const problem::Problem* const problem =
        &problem_named(problems, meant.empty() ? word : std::string(meant)).problem();
    if (std::find(course.begin(), course.end(), problem) == course.end()) course.push_back(problem);
  }
  if (wanted.empty()) course = course_of(problems);
  if (course.empty()) throw UsageError("plan: no problem is in this program yet");
  terminal::Terminal terminal;
  const terminal::Paging paging(terminal, !json);
  return finished(terminal, show_plan(course, time, json, terminal));
}

}  // namespace dsys::cli

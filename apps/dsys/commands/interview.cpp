// `dsys PROBLEM interview` and `dsys interview`: hold a mock interview.
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "apps/dsys/problem_lookup.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/os/text_file.hpp"
#include "common/problem/problem.hpp"
#include "common/study/course.hpp"
#include "common/study/interview/candidate.hpp"
#include "common/study/interview/feedback.hpp"
#include "common/study/interview/guide.hpp"
#include "common/study/interview/interviewer.hpp"
#include "common/study/interview/record.hpp"
#include "common/study/interview/sheet.hpp"
#include "common/study/interview/voice.hpp"
#include "common/study/interview_rules.hpp"
#include "common/study/progress.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <initializer_list>
#include <iostream>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <unistd.h>

namespace dsys::cli {
namespace {

struct InterviewOptions {
  std::optional<interview::Level> level{};    // none: senior, and on the sheet all
  const interview::PartForm* step = nullptr;  // null: all parts
  std::string answers;                        // a script; "-": standard input
  std::string save;                           // a file for the notes
  bool sheet = false;
  bool json = false;
};

// --- JSON ---

Json points_heard(const interview::Exchange& exchange,
                  std::initializer_list<interview::Heard> ways) {
  Json numbers = Json::array();
  for (std::size_t i = 0; i < exchange.marks.size(); ++i) {
    if (std::find(ways.begin(), ways.end(), exchange.marks[i].heard) != ways.end()) {
      numbers.push_back(i + 1);
    }
  }
  return numbers;
}

Json played_part_json(const interview::PlayedPart& part, interview::Level level) {
  using interview::Heard;
  Json questions = Json::array();
  for (const interview::Exchange& one : part.exchanges) {
    questions.push_back(
        {{"text", one.question->text},
         {"said", points_heard(one, {Heard::unasked})},
         {"asked", points_heard(one, {Heard::when_asked, Heard::not_when_asked})},
         {"open", points_heard(one, {Heard::not_yet, Heard::differently, Heard::not_when_asked})}});
  }
  return {{"name", part.form->name},
          {"points", part.score(level).points},
          {"of", part.score(level).of},
          {"seconds", part.spoken().count()},
          {"questions", questions}};
}

Json interview_json(const interview::Record& record, const study::ProblemProgress& progress) {
  const auto level = sounds_like(record);
  Json document = {
      {"problem", record.problem},       {"level", name_of(record.level)},
      {"points", record.score().points}, {"of", record.score().of},
      {"finished", !record.broken_off},  {"sounds_like", level ? Json(name_of(*level)) : Json()},
      {"remarks", remarks_on(record)},   {"parts", Json::array()},
      {"judged", Json::array()},         {"next", Json::array()}};
  for (const interview::PlayedPart& part : record.parts) {
    document["parts"].push_back(played_part_json(part, record.level));
  }
  for (const interview::Judged& one : record.judged()) {
    document["judged"].push_back({{"kind", one.kind},
                                  {"text", one.text},
                                  {"points", one.score.points},
                                  {"of", one.score.of}});
  }
  for (const interview::Advice& one : advice_on(record, progress)) {
    document["next"].push_back({{"what", one.verb}, {"command", one.command}, {"why", one.reason}});
  }
  return document;
}

// --- Who answers ---

std::string interview_script(const std::string& path) {
  constexpr std::size_t size_max = 1U << 20U;
  std::optional<std::string> text;
  if (path == "-") {
    text.emplace(size_max + 1, '\0');
    std::cin.read(text->data(), size_max + 1);
    text->resize(static_cast<std::size_t>(std::cin.gcount()));
  } else {
    text = read_text_file(path, size_max);
  }
  if (text && text->size() <= size_max) return *text;
  throw UsageError(
      fmt::format("--answers {}: must be a script that can be read, of less than 1 MiB; or - for "
                  "standard input",
                  in_quotes(path)));
}

std::unique_ptr<interview::Candidate> candidate_for(const InterviewOptions& options,
                                                    const interview::Voice& voice) {
  if (options.answers.empty()) return candidate_at(STDIN_FILENO, voice);
  return candidate_of_script("--answers " + in_quotes(options.answers),
                             interview_script(options.answers), voice);
}

// What --save adds to. A device or a pipe has nothing.
std::string earlier_notes(const std::string& path) {
  constexpr std::size_t size_max = 1U << 26U;
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return {};
  const std::optional<std::string> text = read_text_file(path, size_max);
  if (text && text->empty()) return {};
  if (text && text->size() <= size_max && interview::has_notes(*text)) return *text + '\n';
  throw UsageError(fmt::format(
      "--save {}: has no notes of an interview, and is not overwritten; name a new file",
      in_quotes(path)));
}

// The file of --save, if there is one. Others may add to it during the interview.
class NotesFile {
 public:
  explicit NotesFile(std::string path) : path_(std::move(path)) {
    if (path_.empty()) return;
    (void)terminal::Terminal("--save", path_);
    (void)earlier_notes(path_);
  }

  // A device or a pipe cannot take back what it was given.
  bool can_rewrite() const {
    std::error_code ignored;
    return !std::filesystem::is_other(path_, ignored);
  }

  // In place of what this interview has written before.
  void keep(const std::function<void(const interview::Voice& voice)>& tell) {
    if (path_.empty()) return;
    std::string all = earlier_notes(path_);
    const std::size_t begin = own_.empty() ? std::string::npos : all.rfind(own_ + '\n');
    if (begin != std::string::npos) all.erase(begin, own_.size() + 1);
    own_ = terminal::printed([&](terminal::Terminal& into) { tell(interview::Voice(into)); });
    terminal::Terminal file("--save", path_);
    file.part(all + own_);
    file.finish();
  }

 private:
  std::string path_;
  std::string own_;
};

void note_part(const problem::Problem& problem, const interview::Record& so_far) {
  const interview::PlayedPart& part = so_far.parts.back();
  study::note_progress(problem.name, [&](study::ProblemProgress& known) {
    study::PartResult& result = known.interview[std::string(part.form->name)];
    result = {.score = part.score(so_far.level),
              .level = std::string(name_of(so_far.level)),
              .played = result.played + 1,
              .day = study::today()};
  });
}

// Without a script, prints the question sheet if either input or output is not a terminal.
int interview_about(const problem::Problem& problem, const InterviewOptions& options,
                    terminal::Terminal& terminal) {
  const interview::Guide guide = interview::guide_of(problem);
  const bool has_person = isatty(STDIN_FILENO) != 0 && terminal.height();
  if (options.sheet || (options.answers.empty() && !has_person)) {
    if (!options.save.empty()) {
      throw UsageError("--save: needs a terminal or --answers, since nobody can be asked");
    }
    const terminal::Paging paging(terminal);
    print_sheet(problem, guide, options.step, options.level.value_or(interview::Level::staff),
                interview::Voice(terminal));
    return exit_fine;
  }
  const interview::Voice voice = options.json ? interview::Voice() : interview::Voice(terminal);
  const auto candidate = candidate_for(options, voice);
  NotesFile notes(options.save);
  const study::ProblemProgress progress = study::known_progress()[std::string(problem.name)];
  // Each part is kept at its end, so that it is not lost however the interview ends.
  const auto keep_part = [&](const interview::Record& so_far) {
    note_part(problem, so_far);
    if (!notes.can_rewrite()) return;
    notes.keep([&](const interview::Voice& into) { print_notes(problem, so_far, into); });
  };
  const interview::InterviewSettings setting{
      .level = options.level.value_or(interview::Level::senior),
      .only = options.step,
      .earlier = progress.interview,
      .after_part = keep_part};
  const interview::Record record = hold_interview(problem, guide, setting, *candidate, voice);
  give_feedback(record, progress, voice);
  if (options.json) terminal.line(interview_json(record, progress).dump());
  terminal.flush();
  notes.keep([&](const interview::Voice& into) {
    print_notes(problem, record, into);
    give_feedback(record, progress, into);
  });
  return exit_fine;
}

InterviewOptions interview_options(std::string_view about, const std::string& name,
                                   const Args& args) {
  OptionParser parser(fmt::format(
      "Holds a mock interview about {}. You speak aloud, tick what you have said, and are asked "
      "for the rest. It takes some {} minutes, and the next one has other questions. `dsys read "
      "interview` has its order.",
      about, interview::interview_minutes));
  InterviewOptions options;
  std::string level;
  std::string step;
  parser.add_option("--level", "LEVEL", level,
                    "junior, senior or staff; senior if it is not given");
  parser.add_option(
      "--step", "PART", step,
      fmt::format("only one part: {}",
                  fmt::join(names_of(interview::part_forms, &interview::PartForm::name), ", ")));
  parser.add_flag("--sheet", options.sheet,
                  "print all questions and answers, for a friend who asks; a pipe gets this, too");
  parser.add_option("--save", "FILE", options.save,
                    "add your notes, and the good answers, to a file");
  parser.add_option(
      "--answers", "FILE", options.answers,
      "play a script (-: standard input) of lines such as `== Picture`, `say 5:40 "
      "TEXT`, `opinion n`, `step 9`, `said 134`, `wrong 3`, `add 0:30 TEXT`, `had y`");
  parser.add_flag("--json", options.json, "one JSON document; with --answers");
  parser.parse(name, args);
  if (!level.empty()) {
    options.level =
        chosen_row("--level", to_lower(level), interview::levels, &interview::LevelName::name)
            .level;
  }
  if (!step.empty()) options.step = &interview::part_named("--step", step);
  if (options.sheet && (options.json || !options.answers.empty() || !options.save.empty())) {
    throw UsageError("--sheet: asks nothing; it goes only with --step and --level");
  }
  if (options.json && options.answers.empty()) {
    throw UsageError("--json: needs --answers with a script, since nobody can be asked");
  }
  return options;
}

}  // namespace

int interview_command(const problem::Problem& problem, const Args& args) {
  const InterviewOptions options =
      interview_options(problem.title, fmt::format("dsys {} interview", problem.name), args);
  terminal::Terminal terminal;
  return finished(terminal, interview_about(problem, options, terminal));
}

int drawn_interview_command(std::span<const PlannedProblem> problems, const Args& args) {
  const InterviewOptions options =
      interview_options("the problem whose last one is longest ago", "dsys interview", args);
  std::vector<const problem::Problem*> course = course_of(problems);
  std::erase_if(course, [](const problem::Problem* one) { return !interview::has_guide(*one); });
  if (course.empty()) throw UsageError("no problem in this program has an interview yet");
  std::vector<std::string_view> names;
  names.reserve(course.size());
  for (const problem::Problem* const one : course) names.push_back(one->name);
  const problem::Problem& drawn =
      *course.at(interview::next_to_ask(names, study::known_progress()));
  terminal::Terminal terminal;
  return finished(terminal, interview_about(drawn, options, terminal));
}

}  // namespace dsys::cli

#include "apps/dsys/commands/interview.hpp"

#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/formats/json.hpp"
#include "common/os/text_file.hpp"
#include "common/problem/problem.hpp"
#include "common/study/interview/feedback.hpp"
#include "common/study/interview/interviewer.hpp"
#include "common/study/interview/sheet.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <initializer_list>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

#include <unistd.h>

namespace dsys::cli {
namespace {

// --- JSON ---

OrderedJson points_heard(const interview::Exchange& exchange,
                         std::initializer_list<interview::Heard> ways) {
  OrderedJson numbers = OrderedJson::array();
  for (std::size_t i = 0; i < exchange.marks.size(); ++i) {
    if (std::find(ways.begin(), ways.end(), exchange.marks[i].heard) != ways.end()) {
      numbers.push_back(i + 1);
    }
  }
  return numbers;
}

OrderedJson played_part_json(const interview::PlayedPart& part, interview::Level level) {
  using interview::Heard;
  OrderedJson questions = OrderedJson::array();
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

OrderedJson interview_json(const interview::Record& record,
                           const study::ProblemProgress& progress) {
  const auto level = sounds_like(record);
  OrderedJson document = {{"problem", record.problem},
                          {"level", name_of(record.level)},
                          {"points", record.score().points},
                          {"of", record.score().of},
                          {"finished", !record.broken_off},
                          {"sounds_like", level ? OrderedJson(name_of(*level)) : OrderedJson()},
                          {"remarks", remarks_on(record)},
                          {"parts", OrderedJson::array()},
                          {"judged", OrderedJson::array()},
                          {"next", OrderedJson::array()}};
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
    text = study::text_of_file(path, size_max);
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
  const std::optional<std::string> text = study::text_of_file(path, size_max);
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
    (void)screen::Terminal("--save", path_);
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
    own_ = screen::printed([&](screen::Terminal& into) { tell(interview::Voice(into)); });
    screen::Terminal file("--save", path_);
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

}  // namespace

int interview_about(const problem::Problem& problem, const InterviewOptions& options,
                    screen::Terminal& terminal) {
  const interview::Guide guide = interview::guide_of(problem);
  const bool has_person = isatty(STDIN_FILENO) != 0 && terminal.height();
  if (options.sheet || (options.answers.empty() && !has_person)) {
    if (!options.save.empty()) {
      throw UsageError("--save: needs a terminal or --answers, since nobody can be asked");
    }
    const screen::Paging paging(terminal);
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
  const interview::Setting setting{.level = options.level.value_or(interview::Level::senior),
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

}  // namespace dsys::cli

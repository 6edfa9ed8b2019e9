#include "common/study/progress_tracking.hpp"

#include "common/core/text.hpp"
#include "common/problem/problem.hpp"
#include "common/study/course.hpp"
#include "common/study/interview_rules.hpp"
#include "common/study/interview_texts.hpp"
#include "common/study/quiz.hpp"
#include "common/terminal/markdown_sections.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <optional>
#include <ratio>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::study {
namespace {

// An interview notes each of its parts.
void complain_once(const std::string& line) {
  static std::set<std::string> told;
  if (told.insert(line).second) terminal::complain(line);
}

std::vector<std::string> unread_heads(const problem::Problem& problem,
                                      const study::ProblemProgress& progress) {
  std::vector<std::string> unread;
  for (std::string& head : heads_of(problem)) {
    if (!progress.sections_read.contains(head)) unread.push_back(std::move(head));
  }
  return unread;
}

std::size_t questions_of(const problem::Problem& problem) {
  const std::string_view text = text_of(problem.files, "harness/quiz.json");
  if (text.empty()) return 0;
  return study::read_quiz({.name = "quiz.json", .text = text, .reading = problem.reading}).size();
}

// "interview 18 of 67", and what a whole one at the usual level would not have.
std::string interview_text(const study::PartResults& results, const study::Score& score) {
  std::set<std::string> levels;
  for (const auto& [name, result] : results) levels.insert(result.level);
  std::string text = fmt::format("interview {} of {}", score.points, score.of);
  if (results.size() < interview::part_forms.size())
    text += " in " + counted(results.size(), "part");
  const bool is_usual = levels == std::set{std::string(name_of(interview::Level::senior))};
  return is_usual ? text : printable(fmt::format("{} as {}", text, fmt::join(levels, " and ")));
}

}  // namespace

void note_progress(std::string_view problem,
                   const std::function<void(study::ProblemProgress&)>& change) {
  const auto path = study::progress_path();
  if (!path) return;
  study::change_progress(
      *path, [&](study::Progress& all) { change(all[std::string(problem)]); }, complain_once);
}

std::int64_t today() {
  using Days = std::chrono::duration<std::int64_t, std::ratio<86'400>>;
  return std::chrono::floor<Days>(std::chrono::system_clock::now()).time_since_epoch().count();
}

study::Progress known_progress() {
  const auto path = study::progress_path();
  return path ? study::read_progress(*path, terminal::complain) : study::Progress{};
}

std::vector<std::string> heads_of(const problem::Problem& problem) {
  std::vector<std::string> heads;
  for (const terminal::Section& section : terminal::sections_of(problem.reading)) {
    heads.emplace_back(section.head);
  }
  return heads;
}

std::string progress_text(const problem::Problem& problem, const study::ProblemProgress& progress) {
  std::vector<std::string> parts;
  if (!progress.scenarios_seen.empty()) {
    parts.push_back(counted(progress.scenarios_seen.size(), "demo"));
  }
  if (!progress.flaws_seen.empty()) {
    parts.push_back(
        fmt::format("broke {} of {} flaws", progress.flaws_seen.size(), problem.flaws.size()));
  }
  // Only the heads of today: a reading that has changed may have lost some that were read.
  const std::size_t heads = heads_of(problem).size();
  const std::size_t read = heads - unread_heads(problem, progress).size();
  if (read > 0) parts.push_back(fmt::format("read {} of {} sections", read, heads));
  if (const auto quiz = quiz_score(problem, progress)) {
    parts.push_back(fmt::format("quiz {} of {}", quiz->points, quiz->of));
  }
  if (progress.grade) {
    parts.push_back(fmt::format("grade {} of {}", progress.grade->points, progress.grade->of));
  }
  if (progress.stage > 0) parts.push_back(fmt::format("stage {}", progress.stage));
  if (const auto score = interview::interview_score(progress.interview)) {
    const std::string_view weakest = interview::weakest_part(progress.interview);
    parts.push_back(interview_text(progress.interview, *score));
    if (!weakest.empty()) parts.push_back(fmt::format("weakest: {}", weakest));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::optional<study::Score> quiz_score(const problem::Problem& problem,
                                       const study::ProblemProgress& progress) {
  if (progress.questions.empty()) return progress.quiz;
  const auto known = std::count_if(progress.questions.begin(), progress.questions.end(),
                                   [](const auto& question) { return question.second.streak > 0; });
  return study::Score{.points = static_cast<unsigned>(known),
                      .of = static_cast<unsigned>(questions_of(problem))};
}

std::string next_step(const problem::Problem& problem, const study::ProblemProgress& progress) {
  const auto unread = unread_heads(problem, progress);
  if (!unread.empty() && progress.sections_read.empty()) {
    return fmt::format("dsys {} read", problem.name);
  }
  if (!unread.empty()) return fmt::format("dsys {} read --section \"{}\"", problem.name, unread[0]);
  if (progress.flaws_seen.empty()) return fmt::format("dsys {} break", problem.name);
  const auto quiz = quiz_score(problem, progress);
  if (!quiz) return fmt::format("dsys {} quiz", problem.name);
  if (!interview::has_kit(progress)) {
    if (progress.interview.empty() && interview::has_guide(problem)) {
      return fmt::format("dsys {} interview", problem.name);
    }
    return fmt::format("dsys {} start my-{}", problem.name, problem.name);
  }
  if (progress.stage < problem.rubric.stages.size()) {
    return fmt::format("dsys {} grade --stage {}", problem.name, progress.stage + 1);
  }
  if (quiz->points < quiz->of) return fmt::format("dsys {} quiz", problem.name);
  const bool is_unasked = progress.interview.empty() && interview::has_guide(problem);
  return is_unasked ? fmt::format("dsys {} interview", problem.name) : "";
}

}  // namespace dsys::study

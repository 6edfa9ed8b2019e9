#include "common/study/interview/feedback.hpp"

#include "common/study/course.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

namespace dsys::interview {
namespace {

// --- The level ---

bool has_basis(const Record& record) {
  return !is_below(record.heard(Level::junior, Level::junior), basis_percent);
}

std::vector<std::string_view> holes_in(const Record& record) {
  std::vector<std::string_view> holes;
  for (const PlayedPart& part : record.parts) {
    if (is_below(part.score(record.level), hole_percent)) holes.push_back(part.form->name);
  }
  return holes;
}

// How many of the answers that the interviewer judges were right.
Score judged_right(const Record& record) {
  Score count;
  for (const Judged& one : record.judged()) {
    count += {.points = one.score.points == one.score.of ? 1U : 0U, .of = 1};
  }
  return count;
}

bool ticks_too_much(const Record& record) {
  return is_below(judged_right(record), sound_percent) &&
         !is_below(record.heard(Level::junior, record.level), basis_percent);
}

std::string remark_on_level(const Record& record) {
  if (!record.is_whole()) return "You have ended it early, so I say nothing about your level.";
  if (!has_basis(record)) return "The basis is not safe yet, and everything else stands on it.";
  if (!holes_in(record).empty()) {
    return fmt::format(
        "Good in parts. But there was nearly nothing here, and an interviewer remembers that: {}.",
        fmt::join(holes_in(record), ", "));
  }
  const std::optional<Level> level = sounds_like(record);
  if (!level) return "I cannot tell your level.";
  if (level != Level::junior) {
    return fmt::format("That sounded like a {} engineer.", name_of(*level));
  }
  return "The basis is there. A senior engineer says more, and says it before I ask.";
}

// --- What to do next ---

// What was judged wrong comes first: it is believed. Then what was left out, the basis first.
std::optional<Advice> something_to_see(const Record& record) {
  for (const Judged& one : record.judged()) {
    if (one.score.points == one.score.of || one.command.empty()) continue;
    return Advice{.verb = "See it", .command = one.command, .reason = one.text};
  }
  for (const LevelName& level : levels) {
    for (const Mark& mark : record.marks()) {
      const bool is_owed = level.level <= record.level || mark.heard == Heard::not_when_asked;
      if (mark.point->level != level.level || !is_owed || mark.worth() > 0) continue;
      const std::vector<std::string_view> commands = commands_in(mark.point->answer);
      if (commands.empty()) continue;
      return Advice{
          .verb = "See it", .command = std::string(commands[0]), .reason = mark.point->question};
    }
  }
  return std::nullopt;
}

Advice see_or_build(const Record& record, const study::ProblemProgress& progress) {
  if (auto advice = something_to_see(record)) return *std::move(advice);
  const bool can_explain = sounds_like(record).has_value();
  if (has_kit(progress)) {
    return {.verb = "Build it",
            .command = fmt::format("dsys {} grade", record.problem),
            .reason = fmt::format("{}Go on in the folder of your program.",
                                  can_explain ? "You can explain it. " : "")};
  }
  return {.verb = "Build it",
          .command = fmt::format("dsys {0} start my-{0}", record.problem),
          .reason = can_explain ? "You can explain it. Now let it run."
                                : "What you have built is easier to explain."};
}

// Null if each has all its points.
const PlayedPart* weakest_in(const Record& record) {
  const PlayedPart* weakest = nullptr;
  Score lowest{.points = 1, .of = 1};
  for (const PlayedPart& part : record.parts) {
    if (!study::is_lower(part.score(record.level), lowest)) continue;
    lowest = part.score(record.level);
    weakest = &part;
  }
  return weakest;
}

std::string first_missed(const PlayedPart& part, Level level) {
  for (const unsigned worth : {0U, worth_when_asked}) {
    for (const Mark& mark : part.marks()) {
      if (mark.point->level <= level && mark.worth() == worth) return mark.point->question;
    }
  }
  return fmt::format("It prepares for your weakest part: {}.", part.form->name);
}

std::string level_option(Level level) {
  return level == Level::senior ? "" : fmt::format(" --level {}", name_of(level));
}

// No part was weak: where it was ended, the next level, or first a whole interview.
Advice say_more(const Record& record) {
  if (record.broken_off) {
    return {.verb = "Say it",
            .command = step_command(record.problem, record.broken_off->form->name) +
                       level_option(record.level),
            .reason = "Here you stopped."};
  }
  const bool goes_up = record.is_whole() && record.level != Level::staff;
  const Level above = record.level == Level::junior ? Level::senior : Level::staff;
  return {.verb = "Say it",
          .command = fmt::format("dsys {} interview{}", record.problem,
                                 level_option(goes_up ? above : record.level)),
          .reason = goes_up ? "Nothing was left out. Take the next level."
                            : "Nothing was left out. A whole interview, with other questions."};
}

// --- The screen ---

void show_scores(const Record& record, const Voice& voice) {
  constexpr unsigned bar_width = 10;
  for (const PlayedPart& part : record.parts) {
    const Score score = part.score(record.level);
    const unsigned bar = (bar_width * score.points + score.of / 2) / std::max(score.of, 1U);
    const auto late = std::chrono::round<std::chrono::minutes>(part.spoken() - part.form->time());
    voice.line(
        fmt::format("  {:<14} {}  {:>2} of {:>2}{}", part.form->name,
                    voice.styled(is_below(score, hole_percent) ? Style::bad : Style::good,
                                 std::string(bar, '#') + std::string(bar_width - bar, '.')),
                    score.points, score.of,
                    late.count() > 0 ? fmt::format("   {} min too long", late.count()) : ""));
  }
  std::vector<std::string_view> left;
  for (std::size_t i = record.parts.size(); i < record.planned.size(); ++i) {
    left.push_back(record.planned[i]->name);
  }
  if (!left.empty()) voice.say(fmt::format("Not reached: {}.", fmt::join(left, ", ")));
}

// "2 of 3 opinions right", "the trace missed".
std::vector<std::string> verdicts_in(const Record& record) {
  Score opinions;
  std::vector<std::string> verdicts;
  for (const Judged& one : record.judged()) {
    if (one.kind == "opinion") {
      opinions += {.points = one.score.points > 0 ? 1U : 0U, .of = 1};
    } else if (one.score.points == one.score.of) {
      verdicts.emplace_back("the trace right");
    } else {
      verdicts.emplace_back(one.score.points > 0 ? "the trace half right" : "the trace missed");
    }
  }
  if (opinions.of > 0) {
    verdicts.insert(verdicts.begin(), fmt::format("{} of {} opinion{} right", opinions.points,
                                                  opinions.of, opinions.of == 1 ? "" : "s"));
  }
  return verdicts;
}

void show_counts(const Record& record, const Voice& voice) {
  std::vector<std::string> counts;
  for (const LevelName& level : levels) {
    const Score heard = record.heard(level.level, level.level);
    if (heard.of > 0)
      counts.push_back(fmt::format("{} {} of {}", level.name, heard.points, heard.of));
  }
  voice.say(fmt::format("Judged by you: {}.", fmt::join(counts, ", ")), Style::faint);
  if (const std::vector<std::string> verdicts = verdicts_in(record); !verdicts.empty()) {
    voice.say(fmt::format("Judged by me: {}.", fmt::join(verdicts, ", ")), Style::faint);
  }
  voice.say("What you said unasked scores 2, and what I had to ask for scores 1.", Style::faint);
}

}  // namespace

std::optional<Level> sounds_like(const Record& record) {
  if (!record.is_whole() || !has_basis(record) || !holes_in(record).empty()) return std::nullopt;
  if (ticks_too_much(record)) return std::nullopt;
  if (is_below(record.heard(Level::senior, Level::senior), senior_percent)) return Level::junior;
  const Score most = record.heard(Level::staff, Level::staff);
  if (most.of == 0 || is_below(most, staff_percent)) return Level::senior;
  return is_below(judged_right(record), sound_percent) ? Level::senior : Level::staff;
}

std::vector<std::string> remarks_on(const Record& record) {
  std::vector<std::string> remarks;
  if (record.planned.size() > 1) remarks.push_back(remark_on_level(record));
  if (!record.is_whole()) return remarks;
  Seconds time{};
  for (const PartForm& form : part_forms) time += form.time();
  if (record.spoken() * 100 < time * brief_percent) {
    remarks.push_back(fmt::format(
        "You spoke for {} of {} minutes. There was time for reasons, and for what you decided "
        "against.",
        record.spoken() / 60s, time / 60s));
  }
  if (record.spoken() * 100 > time * long_percent) {
    remarks.push_back(fmt::format(
        "You spoke for {} of {} minutes. A real interview would have ended before its last parts: "
        "say the main thing first.",
        record.spoken() / 60s, time / 60s));
  }
  if (ticks_too_much(record)) {
    const Score right = judged_right(record);
    remarks.push_back(
        fmt::format("You ticked much, but had {} of {} right in what I judged. Be stricter with "
                    "yourself next time.",
                    right.points, right.of));
  }
  return remarks;
}

std::vector<Advice> advice_on(const Record& record, const study::ProblemProgress& progress) {
  if (record.parts.empty()) return {};
  const PlayedPart* const weakest = weakest_in(record);
  if (weakest == nullptr) {
    return {see_or_build(record, progress),
            {.verb = "Read it",
             .command = section_command(record.problem, "Follow-ups"),
             .reason = "What else an interviewer may ask."},
            say_more(record)};
  }
  const PartForm& form = *weakest->form;
  return {
      see_or_build(record, progress),
      {.verb = "Read it",
       .command = section_command(record.problem, form.section),
       .reason = first_missed(*weakest, record.level)},
      {.verb = "Say it",
       .command = step_command(record.problem, form.name) + level_option(record.level),
       .reason = fmt::format("Only this part, {} minutes, and another question.", form.minutes)}};
}

void give_feedback(const Record& record, const study::ProblemProgress& progress,
                   const Voice& voice) {
  if (record.parts.empty()) {
    voice.line();
    return voice.say(
        "No part was finished, so there is no score. `dsys read interview` says how such "
        "an interview goes.");
  }
  const Score score = record.score();
  voice.head("What I wrote down", fmt::format("{} of {}", score.points, score.of));
  show_scores(record, voice);
  voice.line();
  show_counts(record, voice);
  voice.line();
  const std::vector<std::string> remarks = remarks_on(record);
  for (const std::string& remark : remarks) {
    voice.say(remark, &remark == &remarks.front() ? Style::strong : Style::plain);
  }
  if (!remarks.empty()) voice.line();
  for (const Advice& advice : advice_on(record, progress)) {
    voice.command(fmt::format("  {:<10}", advice.verb), advice.command);
    voice.item(std::string(12, ' '), advice.reason);
  }
}

}  // namespace dsys::interview

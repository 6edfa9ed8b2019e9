#include "common/study/interview/plan.hpp"

#include "common/study/course.hpp"
#include "common/study/interview/record.hpp"
#include "common/study/quiz.hpp"
#include "common/terminal/markdown_sections.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <tuple>
#include <utility>

namespace dsys::interview {
namespace {

constexpr unsigned small_minutes = 5;  // a section, or a flaw
constexpr unsigned quiz_minutes = 15;
constexpr unsigned known_percent = 80;  // of a quiz or a part: from here on it is not repeated
constexpr std::size_t flaws_wanted = 2;
constexpr unsigned short_quiz_questions = 5;

using Sitting = Evening;  // tasks that stay together

// To five minutes, upwards.
unsigned roughly(std::size_t minutes) {
  return static_cast<unsigned>((minutes + 4) / 5 * 5);
}

// What is left to do of one problem, round by round.
class Subject {
 public:
  Subject(const Problem& problem, study::ProblemProgress done)
      : problem_(&problem),
        done_(std::move(done)),
        sections_(terminal::sections_of(problem.reading)) {}

  std::string_view name() const { return problem_->name; }

  bool was_asked() const { return !done_.interview.empty(); }
  std::optional<Score> score() const { return interview_score(done_.interview); }

  Sitting meet() {
    Sitting sitting;
    if (needs_rehearsal()) add_first_steps(sitting);
    if (!has_guide(*problem_)) return sitting;
    const std::string_view part =
        done_.interview.empty() ? picture_part : weakest_part(done_.interview);
    const auto result = done_.interview.find(part);
    const bool is_known =
        result != done_.interview.end() && !is_below(result->second.score, known_percent);
    if (part.empty() || is_known) return sitting;
    add(sitting, "say", step_command(name(), part), roughly(part_named("part", part).minutes + 2));
    return sitting;
  }

  Sitting deepen() {
    Sitting sitting;
    std::vector<std::string_view> unread;
    for (const terminal::Section& section : sections_) {
      if (!done_.sections_read.contains(std::string(section.head))) unread.push_back(section.head);
    }
    if (unread.size() * small_minutes >= reading_minutes) {
      add(sitting, "read", fmt::format("dsys {} read", name()), reading_minutes);
      unread.clear();
    }
    for (const std::string_view head : unread) {
      add(sitting, "read", section_command(name(), head), small_minutes);
    }
    for (std::size_t seen = done_.flaws_seen.size(); seen < flaws_wanted; ++seen) add_flaw(sitting);
    if (needs_quiz()) add(sitting, "quiz", fmt::format("dsys {} quiz", name()), quiz_minutes);
    return sitting;
  }

  // For the minutes that an evening has left.
  Sitting short_quiz() const {
    Sitting sitting;
    if (!needs_quiz()) return sitting;
    add(sitting, "quiz", fmt::format("dsys {} quiz --count {}", name(), short_quiz_questions),
        small_minutes);
    return sitting;
  }

  Sitting rehearse() const {
    Sitting sitting;
    if (has_guide(*problem_)) {
      add(sitting, "say", fmt::format("dsys {} interview", name()), interview_minutes);
    }
    return sitting;
  }

  bool needs_rehearsal() const {
    return done_.interview.size() < part_forms.size() ||
           is_below(*interview_score(done_.interview), known_percent);
  }

  // The next stage; nothing after the last.
  Sitting build() {
    Sitting sitting;
    const std::size_t stages = problem_->rubric.stages.size();
    if (done_.stage >= stages) return sitting;
    // A kit that the learner has made is graded in its folder, wherever that is.
    if (!has_kit(done_)) {
      folder_ = fmt::format(" my-{}", name());
      add(sitting, "build", fmt::format("dsys {} start{}", name(), folder_), small_minutes);
    }
    add(sitting, "build", fmt::format("dsys {} grade{} --stage {}", name(), folder_, ++done_.stage),
        std::min(roughly(std::size_t{hours_to_build(name())} * 60 / stages),
                 evening_minutes_min - sitting.minutes()));
    return sitting;
  }

  // A problem's sittings keep their order, and none follows one that had no room.
  std::size_t earliest = 0;
  std::optional<std::size_t> known_from{};  // the evening; none: the plan does not get to it

 private:
  void add(Sitting& sitting, std::string_view kind, std::string command, unsigned minutes) const {
    sitting.tasks.push_back(
        {.kind = kind, .problem = name(), .command = std::move(command), .minutes = minutes});
  }

  void add_first_steps(Sitting& sitting) {
    for (const terminal::Section& section : sections_) {
      const bool is_new =
          section.head == "Two-minute answer" && done_.sections_read.emplace(section.head).second;
      if (is_new) add(sitting, "read", section_command(name(), section.head), small_minutes);
    }
    if (done_.flaws_seen.empty()) add_flaw(sitting);
  }

  // The beliefs that the reading names are the usual ones, and come first.
  void add_flaw(Sitting& sitting) {
    std::vector<const properties::Flaw*> flaws;
    for (const terminal::Section& section : sections_) {
      if (section.head != "Wrong answers") continue;
      for (const std::string_view command : commands_in(section.text)) {
        flaws.push_back(find_flaw(*problem_, command.substr(command.find_last_of(" \n") + 1)));
      }
    }
    for (const properties::Flaw& flaw : problem_->flaws) flaws.push_back(&flaw);
    for (const properties::Flaw* const flaw : flaws) {
      if (flaw == nullptr || !done_.flaws_seen.emplace(flaw->id).second) continue;
      const std::string_view word = flaw->name();
      return add(sitting, "break", fmt::format("dsys {} break {}", name(), word), small_minutes);
    }
  }

  bool needs_quiz() const {
    const std::string_view text = text_of(problem_->files, "harness/quiz.json");
    if (text.empty()) return false;
    const auto all = study::read_quiz({.name = name(), .text = text, .reading = problem_->reading});
    Score known{.points = 0, .of = static_cast<unsigned>(all.size())};
    for (const auto& [number, recall] : done_.questions) known.points += recall.streak > 0 ? 1 : 0;
    return is_below(done_.questions.empty() ? done_.quiz.value_or(known) : known, known_percent);
  }

  const Problem* problem_;
  study::ProblemProgress done_;  // with what has been planned
  std::vector<terminal::Section> sections_;
  std::string folder_;
};

// The last evening keeps room for a whole interview.
class Calendar {
 public:
  explicit Calendar(TimeLeft time) : minutes_(time.minutes), evenings_(time.evenings) {}

  unsigned room_on(std::size_t evening) const {
    const unsigned kept = is_last(evening) ? interview_minutes : 0;
    return minutes_ - kept - evenings_[evening].minutes();
  }

  // On the first evening from `earliest` on that has room, which then is the earliest.
  bool book(const Sitting& sitting, std::size_t& earliest) {
    if (sitting.tasks.empty()) return true;
    while (earliest < evenings_.size() && room_on(earliest) < sitting.minutes()) ++earliest;
    if (earliest == evenings_.size()) return false;
    std::vector<Task>& tasks = evenings_[earliest].tasks;
    tasks.insert(tasks.end(), sitting.tasks.begin(), sitting.tasks.end());
    return true;
  }

  unsigned minutes_for(std::string_view problem, std::string_view kind) const {
    unsigned sum = 0;
    for (const Evening& evening : evenings_) {
      for (const Task& task : evening.tasks) {
        if (task.problem == problem && task.kind == kind) sum += task.minutes;
      }
    }
    return sum;
  }

  bool is_last(std::size_t evening) const { return evening + 1 == evenings_.size(); }

  // An evening without anything new is for what has been learned.
  std::vector<Evening> ending_with(const Sitting& finale) {
    std::vector<Task>& last = evenings_.back().tasks;
    last.insert(last.end(), finale.tasks.begin(), finale.tasks.end());
    for (Evening& evening : evenings_) {
      if (!evening.tasks.empty()) continue;
      evening.tasks = {{"quiz", "", "dsys quiz --count 10", 2 * small_minutes},
                       {"say", "", "dsys interview", interview_minutes}};
    }
    return evenings_;
  }

 private:
  unsigned minutes_;
  std::vector<Evening> evenings_;
};

// The first that is new gets as much as there is room for, however short the evening.
void book_meetings(std::vector<Subject>& subjects, Calendar& calendar) {
  bool is_first = true;
  for (Subject& one : subjects) {
    if (one.was_asked()) continue;
    Sitting sitting = one.meet();
    while (is_first && sitting.minutes() > calendar.room_on(0)) sitting.tasks.pop_back();
    is_first = false;
    if (calendar.book(sitting, one.earliest)) one.known_from = one.earliest;
  }
  for (Subject& one : subjects) {
    if (!one.was_asked()) continue;
    one.known_from = 0;
    calendar.book(one.meet(), one.earliest);
  }
}

void book_deeper_rounds(std::vector<Subject>& subjects, Calendar& calendar) {
  for (Subject& one : subjects) {
    calendar.book(one.deepen(), one.earliest);
    // Who has only a week shall have built something, too.
    if (&one == &subjects.front()) calendar.book(one.build(), one.earliest);
  }
  for (Subject& one : subjects) {
    std::size_t earliest = one.earliest;  // building does not wait for it
    if (one.needs_rehearsal()) calendar.book(one.rehearse(), earliest);
    calendar.book(one.build(), one.earliest);
  }
  for (Subject& one : subjects) {
    for (Sitting stage = one.build(); !stage.tasks.empty(); stage = one.build()) {
      calendar.book(stage, one.earliest);
    }
  }
}

void book_short_quizzes(const std::vector<Subject>& subjects, Calendar& calendar) {
  for (const Subject& one : subjects) {
    if (!one.known_from || calendar.minutes_for(one.name(), "quiz") > 0) continue;
    std::size_t earliest = *one.known_from;
    calendar.book(one.short_quiz(), earliest);
  }
}

// The weakest, if one is weak. Else the one of which the plan has the most reading, and the latest
// of those; if it can be, one that is not new on the last evening.
const Subject& last_rehearsed(const std::vector<Subject>& subjects, const Calendar& calendar) {
  const Subject* chosen = nullptr;
  Score lowest{.points = known_percent, .of = 100};
  for (const Subject& one : subjects) {
    const std::optional<Score> score = one.score();
    if (!score || !study::is_lower(*score, lowest)) continue;
    lowest = *score;
    chosen = &one;
  }
  if (chosen != nullptr) return *chosen;
  const auto readiness = [&](const Subject& one) {
    return std::make_tuple(one.known_from.has_value(),
                           one.known_from && !calendar.is_last(*one.known_from),
                           calendar.minutes_for(one.name(), "read"));
  };
  chosen = &subjects.at(0);
  for (const Subject& one : subjects) {
    if (readiness(one) >= readiness(*chosen)) chosen = &one;
  }
  return *chosen;
}

}  // namespace

unsigned Evening::minutes() const {
  unsigned sum = 0;
  for (const Task& task : tasks) sum += task.minutes;
  return sum;
}

Plan plan_for(const std::vector<const Problem*>& problems, const study::Progress& progress,
              TimeLeft time) {
  std::vector<Subject> subjects;
  for (const Problem* const problem : problems) {
    const auto known = progress.find(problem->name);
    subjects.emplace_back(*problem,
                          known == progress.end() ? study::ProblemProgress{} : known->second);
  }
  Calendar calendar(time);
  std::size_t first = 0;
  if (std::none_of(subjects.begin(), subjects.end(),
                   [](const Subject& one) { return one.was_asked(); })) {
    calendar.book({{{"read", "", "dsys read interview", small_minutes}}}, first);
  }
  book_meetings(subjects, calendar);
  Plan plan;
  for (const Subject& one : subjects) {
    if (!one.known_from) plan.left_out.push_back(one.name());
  }
  if (plan.left_out.empty()) book_deeper_rounds(subjects, calendar);
  book_short_quizzes(subjects, calendar);
  plan.evenings = calendar.ending_with(last_rehearsed(subjects, calendar).rehearse());
  return plan;
}

}  // namespace dsys::interview

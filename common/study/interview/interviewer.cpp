#include "common/study/interview/interviewer.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/study/interview/puzzle.hpp"
#include "common/study/quiz.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::interview {
namespace {

// The candidate has ended the interview.
struct Ended {};

struct Drawn {
  const Question* question = nullptr;
  const Opinion* opinion = nullptr;  // may be null
};

// Each in its turn, and with another opinion each time that it comes round. Left out is what has
// no point of the level.
std::vector<Drawn> drawn_from(const Part& part, std::size_t played, Level level) {
  std::vector<const Question*> fitting;
  for (const Level highest : {level, Level::staff}) {
    if (fitting.size() >= part.form->questions) break;
    fitting.clear();
    for (const Question& question : part.questions) {
      const bool fits = std::any_of(question.points.begin(), question.points.end(),
                                    [&](const Point& point) { return point.level <= highest; });
      if (fits) fitting.push_back(&question);
    }
  }
  std::vector<Drawn> drawn;
  for (std::size_t i = 0; i < part.form->questions; ++i) {
    const std::size_t turn = played * part.form->questions + i;
    const Question* const question = fitting.at(turn % fitting.size());
    const std::vector<Opinion>& opinions = question->opinions;
    drawn.push_back({.question = question,
                     .opinion = opinions.empty()
                                    ? nullptr
                                    : &opinions[turn / fitting.size() % opinions.size()]});
  }
  return drawn;
}

// "134", "1, 3 and 4", "1-3", "all"; none if it is anything else.
std::optional<std::set<std::size_t>> ticks_in(std::string line, std::size_t most) {
  std::set<std::size_t> ticks;
  if (line == word_to_pass || line == "n" || line == "no" || line == "none") return ticks;
  const std::string_view digits = std::string_view("123456789").substr(0, most);
  if (line == "all") line = digits;
  for (std::size_t at = 0; (at = line.find("and")) != std::string::npos;) line.erase(at, 3);
  for (std::size_t at = 0; (at = line.find('-')) != std::string::npos;) {
    const std::size_t first = at == 0 ? std::string_view::npos : digits.find(line[at - 1]);
    const std::size_t last = digits.find(line[at + 1]);
    if (last == std::string_view::npos || first >= last) return std::nullopt;
    line.replace(at, 1, digits.substr(first, last - first));
  }
  for (const char letter : line) {
    if (letter == ' ' || letter == ',') continue;
    if (digits.find(letter) == std::string_view::npos) return std::nullopt;
    ticks.insert(digits.find(letter));
  }
  return ticks;
}

// Of the own level, the basis first. If none is, one above it: where is the limit?
std::vector<Mark*> still_open(Exchange& exchange, Level level) {
  std::vector<Mark*> open;
  for (Mark& mark : exchange.marks) {
    if (mark.heard == Heard::not_yet) open.push_back(&mark);
  }
  std::stable_sort(open.begin(), open.end(), [](const Mark* left, const Mark* right) {
    return left->point->level < right->point->level;
  });
  while (open.size() > 1 && open.back()->point->level > level) open.pop_back();
  open.resize(std::min(open.size(), follow_up_openings.size()));
  return open;
}

class Interviewer {
 public:
  Interviewer(const Problem& problem, const Guide& guide, const InterviewSettings& setting,
              Candidate& candidate, const Voice& voice)
      : problem_(problem), guide_(guide), setting_(setting), candidate_(candidate), voice_(voice) {}

  Record hold() {
    Record record{.problem = problem_.name, .level = setting_.level};
    for (const Part& part : guide_.parts) {
      if (is_planned(part)) record.planned.push_back(part.form);
    }
    greet();
    try {
      for (const Part& part : guide_.parts) {
        if (!is_planned(part)) continue;
        play(part, record.spoken());
        record.parts.push_back(part_);
        if (setting_.after_part) setting_.after_part(record);
      }
    } catch (const Ended&) {
      record.broken_off = part_;
    }
    return record;
  }

 private:
  bool is_planned(const Part& part) const {
    return setting_.only == nullptr || setting_.only == part.form;
  }

  void greet() const {
    voice_.line(voice_.styled(Style::strong, fmt::format("{}: interview, level {}", problem_.title,
                                                         name_of(setting_.level))));
    voice_.line();
    voice_.say(fmt::format(
        "Hello. {} {}. Think aloud: I can only judge what I hear.",
        setting_.only == nullptr ? "We have 45 minutes. Please" : "Only one part today. You are to",
        guide_.subject));
    voice_.say(
        "Speak, and press Enter when you have finished; or type notes, and end them with an empty "
        "line. Type ? if you do not know, and q to end. The clock runs only where the prompt shows "
        "your time.",
        Style::faint);
  }

  void play(const Part& part, Seconds gone) {
    const PartForm& form = *part.form;
    part_ = {.form = &form};
    const bool is_alone = setting_.only != nullptr;
    voice_.head(form.name, fmt::format("{} minutes{}", form.minutes,
                                       is_alone ? "" : fmt::format(", {} gone", gone / 60s)));
    const auto earlier = setting_.earlier.find(form.name);
    const unsigned played = earlier == setting_.earlier.end() ? 0 : earlier->second.played;
    for (const Drawn& drawn : drawn_from(part, played, setting_.level)) {
      voice_.line();
      if (part_.exchanges.empty() && !is_alone && !form.bridge.empty()) voice_.say(form.bridge);
      part_.exchanges.push_back({.question = drawn.question});
      for (const Point& point : drawn.question->points) now().marks.push_back({.point = &point});
      ask(*drawn.question, drawn.opinion);
    }
  }

  // The opinion is asked for before the list, which would give it away, and is answered last,
  // because its answer would give the list away.
  void ask(const Question& question, const Opinion* opinion) {
    voice_.say(question.text, Style::strong);
    voice_.line();
    std::optional<Puzzle> puzzle;
    if (!question.trace.empty()) {
      puzzle = puzzle_of(guide_, question, problem_);
      show_puzzle(*puzzle, voice_);
      voice_.line();
    }
    const bool knows = listen(Cue::say, time_of_question(), now().notes);
    if (knows) voice_.say(fmt::format("That took {}.", clock_text(now().spoken)), Style::faint);
    if (puzzle) judge_step(*puzzle, knows ? ask_step(*puzzle) : 0);
    if (knows && opinion != nullptr) ask_opinion(*opinion);
    if (part_.form->name == asking_part) {
      answer_candidate(knows);
    } else if (knows && question.points.size() <= short_points_max) {
      compare_at_once();
    } else {
      if (knows) go_through_list();
      follow_up(knows);
      tell_what_is_open();
    }
    if (knows && opinion != nullptr) answer_opinion(*opinion);
  }

  // --- The trace, and the opinion ---

  // 0: the candidate does not know.
  std::size_t ask_step(const Puzzle& puzzle) {
    const std::size_t most = puzzle.steps.size();
    while (true) {
      const std::string line = reply(Cue::step, "In which step is the mistake? Its number:", most);
      if (line == word_to_pass) return 0;
      const bool is_number =
          !line.empty() && line.size() <= 2 && std::all_of(line.begin(), line.end(), is_digit);
      const std::size_t step = is_number ? std::stoul(line) : 0;
      if (step >= 1 && step <= most) return step;
      object_to(line, fmt::format("a number from 1 to {}", most));
    }
  }

  void judge_step(const Puzzle& puzzle, std::size_t step) {
    Score score{.points = 0, .of = worth_mistake};
    std::string verdict = step == 0 ? "The mistake is in" : "No, it is in";
    if (step == puzzle.mistake) {
      score.points = worth_mistake;
      verdict = "Yes, it is in";
    } else if (step != 0 && step == now().question->other_step) {
      score.points = worth_mistake;
      verdict = "Yes, that counts. My own answer is";
    } else if (step > puzzle.mistake) {
      score.points = worth_harm;
      verdict = "By then it has happened. The mistake is in";
    }
    voice_.say(fmt::format("{} step {}: {}", verdict, puzzle.mistake, puzzle.wrong));
    now().judged.push_back({.kind = "trace",
                            .text = "The mistake in the trace.",
                            .command = puzzle.command,
                            .score = score});
  }

  void ask_opinion(const Opinion& opinion) {
    voice_.line();
    voice_.say(fmt::format(R"(Somebody in your team says: "{}")", opinion.claim));
    const auto agrees = yes_or_no(Cue::opinion, "Would you agree? We come back to it. y or n:");
    const std::vector<std::string_view> commands = commands_in(opinion.reply);
    now().judged.push_back(
        {.kind = "opinion",
         .text = fmt::format(R"("{}")", opinion.claim),
         .command = commands.empty() ? "" : std::string(commands[0]),
         .score = {.points = agrees == opinion.is_right ? worth_opinion : 0, .of = worth_opinion}});
  }

  void answer_opinion(const Opinion& opinion) {
    voice_.line();
    voice_.say(fmt::format(R"(Back to your team: "{}")", opinion.claim));
    voice_.item("    =  ", fmt::format("{}{}. {}", opinion.is_right ? "I agree" : "I disagree",
                                       now().judged.back().score.points > 0 ? ", as you do" : "",
                                       opinion.reply));
  }

  // --- The points ---

  void tick_list(std::string_view question) {
    voice_.line();
    voice_.say(question);
    for (std::size_t i = 0; i < now().marks.size(); ++i) {
      voice_.numbered(i + 1, now().marks[i].point->question);
    }
    tick("Their numbers, such as 1 3; Enter for none:");
  }

  void tick(std::string_view prompt) {
    for (const std::size_t place : ticks(Cue::said, prompt)) {
      now().marks[place].heard = Heard::unasked;
    }
  }

  // What the candidate should have asked is answered, and not asked again.
  void answer_candidate(bool has_asked) {
    if (has_asked) tick_list("Which of these did you ask me?");
    voice_.line();
    voice_.say("My answers. In brackets is what you did not ask:");
    for (std::size_t i = 0; i < now().marks.size(); ++i) {
      const Point& point = *now().marks[i].point;
      if (now().marks[i].heard == Heard::unasked) {
        voice_.numbered(i + 1, point.answer);
      } else if (point.level <= setting_.level) {
        voice_.item(fmt::format("   ({}) ", i + 1),
                    has_asked ? point.answer : point.question + " " + point.answer);
      }
    }
  }

  void compare_at_once() {
    voice_.line();
    voice_.say("I wanted to hear:");
    for (std::size_t i = 0; i < now().marks.size(); ++i) {
      const Point& point = *now().marks[i].point;
      voice_.numbered(i + 1, point.question + " " + point.answer);
    }
    tick("Which did you have? Their numbers; Enter for none:");
  }

  void go_through_list() {
    tick_list("These are on my list. Which have you answered?");
    std::vector<Mark>& marks = now().marks;
    if (std::none_of(marks.begin(), marks.end(), [](const Mark& one) { return one.worth() > 0; })) {
      return;
    }
    voice_.line();
    for (std::size_t i = 0; i < marks.size(); ++i) {
      if (marks[i].heard == Heard::unasked) voice_.numbered(i + 1, marks[i].point->answer);
    }
    const auto taken_back =
        ticks(Cue::wrong, "Did you say one differently? Its number; Enter for no:");
    for (const std::size_t place : taken_back) {
      if (marks[place].heard == Heard::unasked) marks[place].heard = Heard::differently;
    }
  }

  void follow_up(bool has_answered) {
    const std::vector<Mark*> open = still_open(now(), setting_.level);
    for (std::size_t i = 0; i < open.size(); ++i) {
      const Point& point = *open[i]->point;
      const bool is_beyond = point.level > setting_.level;
      if (now().spoken >= time_of_question()) {
        if (is_beyond) return;
        voice_.line();
        return voice_.say("I would have liked to ask more, but we have to go on.");
      }
      std::string_view opening = follow_up_openings.at(i);
      if (open.size() == 1) opening = "One thing is still open.";
      if (is_beyond) opening = "That was all that I wanted to hear. So I go one step further.";
      if (i == 0 && !has_answered) opening = "Good that you say so. Then something smaller.";
      voice_.line();
      voice_.say(opening);
      voice_.say(point.question, Style::strong);
      const bool knows = listen(Cue::add, follow_up_time, open[i]->notes);
      voice_.item("    =  ", point.answer);
      const bool had = knows && yes_or_no(Cue::had, "Did you have that? y; Enter for no:") == true;
      open[i]->heard = had ? Heard::when_asked : Heard::not_when_asked;
    }
  }

  // Nothing costs points without its answer being heard.
  void tell_what_is_open() {
    bool is_first = true;
    for (const Mark& mark : now().marks) {
      if (mark.heard != Heard::not_yet || mark.point->level > setting_.level) continue;
      if (std::exchange(is_first, false)) {
        voice_.line();
        voice_.say("I also wanted to hear:");
      }
      voice_.item("    =  ", mark.point->question + " " + mark.point->answer);
    }
  }

  // --- Listening ---

  Exchange& now() { return part_.exchanges.back(); }
  Seconds time_of_question() const { return part_.form->time() / part_.form->questions; }

  // False: the candidate does not know.
  bool listen(Cue cue, Seconds time, std::string& notes) {
    Speech speech = candidate_.speak({.part = part_.form,
                                      .cue = cue,
                                      .prompt = fmt::format("[{}] >", clock_text(time)),
                                      .time = time});
    notes = std::move(speech.notes);
    now().spoken += speech.time;
    if (speech.ends) throw Ended{};
    return !speech.passes;
  }

  // In small letters.
  std::string reply(Cue cue, std::string_view prompt, std::size_t most = 0) {
    std::string line = to_lower(candidate_.reply(
        {.part = part_.form, .cue = cue, .prompt = std::string(prompt), .most = most}));
    if (asks_to_end(line)) throw Ended{};
    if (study::says_unknown(line)) line = word_to_pass;
    return line;
  }

  // Places in the list, from 0.
  std::set<std::size_t> ticks(Cue cue, std::string_view prompt) {
    const std::size_t most = now().marks.size();
    while (true) {
      const std::string line = reply(cue, prompt, most);
      if (auto places = ticks_in(line, most)) return *std::move(places);
      object_to(line, fmt::format("numbers from 1 to {}, or all", most));
    }
  }

  // None: the candidate does not know. An opinion is not given by an Enter too many.
  std::optional<bool> yes_or_no(Cue cue, std::string_view prompt) {
    while (true) {
      const std::string line = reply(cue, prompt);
      if (line == word_to_pass) return std::nullopt;
      if (line == "y" || line == "yes") return true;
      if (line == "n" || line == "no" || (line.empty() && cue == Cue::had)) return false;
      object_to(line, "y or n");
    }
  }

  void object_to(const std::string& line, std::string_view wanted) const {
    voice_.say(fmt::format("{} type {}; ? if you do not know, q to end.",
                           line.empty() ? "Please" : in_quotes(line) + " is no answer here;",
                           wanted));
  }

  const Problem& problem_;
  const Guide& guide_;
  const InterviewSettings& setting_;
  Candidate& candidate_;
  const Voice& voice_;
  PlayedPart part_;  // that is being played
};

}  // namespace

Record hold_interview(const Problem& problem, const Guide& guide, const InterviewSettings& setting,
                      Candidate& candidate, const Voice& voice) {
  return Interviewer(problem, guide, setting, candidate, voice).hold();
}

}  // namespace dsys::interview

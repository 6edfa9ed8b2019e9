// The interview as it is played: by scripts, through pipes, and at a terminal.
#include "apps/dsys/problems.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/study/interview/guide.hpp"
#include "common/study/interview/puzzle.hpp"
#include "common/terminal/text_width.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <sstream>
#include <string>
#include <vector>

namespace dsys {
namespace {

ProgramResult played(const std::string& script, const std::string& words,
                     const std::string& then = "") {
  return run_shell(fmt::format("cat >mine <<'END'\n{}\nEND\ndsys {} --answers mine{}", script,
                               words, then.empty() ? "" : " >said; " + then));
}

Json record_of(const std::string& script, const std::string& words) {
  const ProgramResult ran = played(script, words + " --json");
  CAPTURE(ran.err);
  REQUIRE(ran.status == 0);
  return Json::parse(ran.out);
}

// Whatever the lines were broken at.
std::string in_one_line(const std::string& text) {
  std::istringstream words(text);
  std::string line;
  for (std::string word; words >> word;) line += word + " ";
  return line;
}

std::vector<const problem::Problem*> interviewed_problems() {
  std::vector<const problem::Problem*> problems;
  for (const cli::PlannedProblem& one : all_problems()) {
    if (one.problem != nullptr && interview::has_guide(one.problem())) {
      problems.push_back(&one.problem());
    }
  }
  REQUIRE(problems.size() >= 10);
  return problems;
}

// For the first interview: right or wrong in all that the interviewer judges.
std::string judgments_for(const problem::Problem& problem, bool are_right) {
  const interview::Guide guide = interview::guide_of(problem);
  std::string script;
  for (const interview::Part& part : guide.parts) {
    script += fmt::format("== {}\n", part.form->name);
    for (std::size_t i = 0; i < part.form->questions; ++i) {
      const interview::Question& question = part.questions.at(i);
      if (!question.opinions.empty()) {
        script += question.opinions[0].is_right == are_right ? "opinion y\n" : "opinion n\n";
      }
      if (question.trace.empty()) continue;
      script +=
          fmt::format("step {}\n", are_right ? puzzle_of(guide, question, problem).mistake : 1);
    }
  }
  return script;
}

// For one who has said only the first point, at level senior.
void check_follow_ups(const interview::Question& question, const Json& noted,
                      const std::string& screen) {
  std::vector<std::size_t> owed;
  for (const interview::Level level : {interview::Level::junior, interview::Level::senior}) {
    for (std::size_t i = 1; i < question.points.size(); ++i) {
      if (question.points[i].level == level && owed.size() < 3) owed.push_back(i + 1);
    }
  }
  if (owed.empty()) owed = {2};
  if (question.points.size() <= 2) owed.clear();
  std::sort(owed.begin(), owed.end());
  CHECK(noted["text"] == question.text);
  CHECK(noted["said"] == Json::array({1}));
  CHECK(noted["asked"] == Json(owed));
  for (const std::size_t number : owed) {
    const interview::Point& point = question.points.at(number - 1);
    CHECK(has(screen, in_one_line(point.question + " [1:00] > ... = " + point.answer)));
  }
}

// With all that is typed there at once; the screen has 60 columns.
ProgramResult at_terminal(const std::string& command, const std::string& typed) {
  ProgramResult ran = run_shell(fmt::format(
      R"(printf '{}' | NO_COLOR=1 PAGER= script -qec "stty rows 24 cols 60; '{}' {}" /dev/null)",
      typed, program, command));
  std::erase(ran.out, '\r');
  return ran;
}

TEST_CASE("interview: a strong candidate has all points of each problem, and a weak one few") {
  for (const problem::Problem* const problem : interviewed_problems()) {
    CAPTURE(problem->name);
    const std::string words = std::string(problem->name) + " interview";
    const Json strong = record_of("say 2:50\nsaid all\n" + judgments_for(*problem, true), words);
    CHECK(strong["parts"].size() == 8);
    CHECK(strong["points"] == strong["of"]);
    CHECK(strong["sounds_like"] == "staff");
    CHECK(strong["remarks"].size() == 1);
    CHECK(strong["next"][0]["what"] == "Build it");
    const Json weak = record_of("say 0:30\nsaid 1\n" + judgments_for(*problem, false), words);
    CHECK(weak["finished"] == true);
    CHECK(weak["of"] == strong["of"]);
    CHECK(weak["points"].get<int>() * 3 < weak["of"].get<int>());
    CHECK(weak["sounds_like"].is_null());
    REQUIRE(weak["next"].size() == 3);
    for (const Json& advice : weak["next"]) {
      const ProgramResult ran = run_shell(advice["command"].get<std::string>());
      CHECK(ran.status ==
            (advice["what"] == "See it" && has(advice["command"].as_string(), " break ") ? 1 : 0));
    }
  }
}

TEST_CASE("interview: in each problem, what was left out is what is asked next") {
  for (const problem::Problem* const problem : interviewed_problems()) {
    CAPTURE(problem->name);
    const std::string words = std::string(problem->name) + " interview";
    const Json record = record_of("said 1", words);
    const std::string screen = in_one_line(played("said 1", words).out);
    const interview::Guide guide = interview::guide_of(*problem);
    CHECK(record["parts"][0]["questions"][0]["asked"].empty());
    for (std::size_t part = 1; part < guide.parts.size(); ++part) {
      for (std::size_t i = 0; i < guide.parts[part].form->questions; ++i) {
        check_follow_ups(guide.parts[part].questions[i], record["parts"][part]["questions"][i],
                         screen);
      }
    }
  }
}

TEST_CASE("interview: three in a row share no question but the picture") {
  for (const problem::Problem* const problem : interviewed_problems()) {
    CAPTURE(problem->name);
    std::istringstream records(
        run_shell(
            fmt::format("for i in 1 2 3; do dsys {} interview --json --answers /dev/null; done",
                        problem->name))
            .out);
    std::set<std::string> questions;
    for (std::string line; std::getline(records, line);) {
      const Json record = Json::parse(line);
      for (const Json& part : record["parts"]) {
        for (const Json& one : part["questions"]) questions.insert(one["text"].get<std::string>());
      }
    }
    CHECK(questions.size() >= 3 * 9 - 1);
  }
}

TEST_CASE("interview: said is worth two, had when asked one, and taken back nothing") {
  const auto picture = [](const std::string& script, const std::string& options = "") {
    return record_of(script, "cache interview --step picture " + options)["parts"][0];
  };
  CHECK(picture("")["of"] == 11);
  CHECK(picture("said 12")["points"] == 4);
  CHECK(picture("said 12\nopinion n")["points"] == 5);
  CHECK(picture("said 12\nhad y")["points"] == 7);
  CHECK(picture("said 12\nwrong 2")["points"] == 2);
  CHECK(picture("said 12\nwrong 2")["questions"][0]["asked"] == Json::array({3, 4, 5}));
  CHECK(picture("said 12345")["questions"][0]["asked"] == Json::array({6}));
  CHECK(picture("said 123", "--level junior")["questions"][0]["asked"] == Json::array({4}));
  CHECK(picture("said 123", "--level junior")["of"] == 7);
  CHECK(picture("said all", "--level staff")["points"] == 12);
}

TEST_CASE("interview: a trace is unmarked; its step is worth two, and a later one is worth one") {
  const Json told = parsed("raft break truncate-always --json")["told"];
  const int mistake = told["mistake"].get<int>() + 1;
  const auto points = [](int step) {
    return record_of(fmt::format("step {}", step), "raft interview --step trace")["points"];
  };
  CHECK(points(mistake) == 2);
  CHECK(points(mistake + 1) == 1);
  CHECK(points(mistake - 1) == 0);
  const std::string screen = in_one_line(played("", "raft interview --step trace").out);
  CHECK(screen.find(told["wrong"].get<std::string>()) > screen.find("Its number:"));
  CHECK(has(screen, told["wrong"].get<std::string>()));
  CHECK_FALSE(has(screen, ">>"));
}

TEST_CASE("interview: the step that asks again counts as much as the one that makes a second key") {
  const std::string words = "lock interview --step trace";
  const std::string screen = in_one_line(played("step 6", words).out);
  CHECK(has(screen, "6 310ms n1 sends a transaction"));
  CHECK(has(screen, "Yes, that counts. My own answer is step 7"));
  CHECK(record_of("step 6", words)["points"] == 2);
  CHECK(record_of("step 5", words)["points"] == 0);
  CHECK(record_of("step ?", "raft interview --step trace")["points"] == 0);
  CHECK(has(run_dsys(words + " --sheet").out, "Step 6 counts, too."));
}

TEST_CASE("interview: one open thing is called one, and several are not") {
  const std::string words = "cache interview --step picture";
  CHECK(has(played("said 1234", words).out, "One thing is still open."));
  CHECK_FALSE(has(played("said 123", words).out, "One thing"));
}

TEST_CASE("interview: I don't know is the same as ?") {
  const std::string words = "cache interview --step picture";
  CHECK(has(played("say I don't know", words).out, "Good that you say so."));
  CHECK(has(at_terminal(words, R"(I do not know\nq\n)").out, "Good that you say so."));
  CHECK_FALSE(has(at_terminal(words, R"(\nidk\nq\n)").out, "no answer here"));
}

TEST_CASE("interview: who has half of the judged answers wrong has no level") {
  const std::string screen = played("said all\nopinion n\nstep 8", "cache interview").out;
  CHECK(has(screen, "Judged by me: 1 of 3 opinions right, the trace right."));
  CHECK(has(screen, "I cannot tell your level."));
}

TEST_CASE("interview: with nothing to see, the advice is to build it") {
  const Json next = record_of("", "cache interview --step numbers")["next"][0];
  CHECK(next["command"] == "dsys cache start my-cache");
  CHECK_FALSE(has(next["why"].get<std::string>(), "You can explain it"));
}

TEST_CASE("interview: who speaks too long is warned, stopped, and not asked for the rest") {
  const std::string words = "cache interview --step numbers";
  CHECK_FALSE(has(played("say 4:00", words).out, "one last sentence"));
  CHECK(has(played("say 4:01", words).out, "one last sentence"));
  CHECK_FALSE(has(played("say 6:00", words).out, "Let me stop you"));
  const std::string stopped = played("say 9:00", words).out;
  CHECK(has(stopped, "Let me stop you there."));
  CHECK(has(stopped, "we have to go on"));
  CHECK(has(stopped, "2 min too long"));
  CHECK(record_of("say 9:00", words)["parts"][0]["seconds"] == 360);
  CHECK(record_of("say 3:30\nadd 0:40", words)["parts"][0]["questions"][0]["asked"].size() == 1);
}

TEST_CASE("interview: ? is an answer at each prompt") {
  const std::string passed = played("say ?", "cache interview --step picture").out;
  CHECK(has(passed, "Good that you say so. Then something smaller.\n  What happens on a miss?"));
  CHECK_FALSE(has(passed, "on my list"));
  CHECK_FALSE(has(passed, "your team"));
  CHECK_FALSE(has(played("add ?", "cache interview --step picture").out, "Did you have that?"));
  for (const std::string cue : {"say", "add", "opinion", "step", "said", "wrong", "had"}) {
    CAPTURE(cue);
    const ProgramResult ran = played("said 1\n" + cue + " ?", "cache interview");
    CHECK(has(ran.out, "The basis is not safe yet"));
    CHECK_FALSE(has(ran.out, "no answer here"));
  }
}

TEST_CASE("interview: q ends it at each prompt, and the parts before it are kept") {
  for (const std::string cue : {"say", "add", "opinion", "said", "wrong", "had", "step"}) {
    CAPTURE(cue);
    const bool is_late = cue == "step";
    const std::string script =
        fmt::format("said 1\n== {}\n{} q", is_late ? "A trace" : "Picture", cue);
    const ProgramResult ran = played(script, "cache interview");
    CHECK(ran.status == 0);
    CHECK(has(ran.out, is_late ? "Not reached: A trace, Failures" : "Not reached: Picture, The"));
    CHECK(has(ran.out, "I say nothing about your level"));
    const Json progress =
        Json::parse(played(script, "cache interview", "dsys progress --json").out);
    CHECK(progress["problems"][6]["interview"]["parts"] == (is_late ? 5 : 3));
  }
  CHECK(has(played("say q", "cache interview").out, "No part was finished"));
}

TEST_CASE("interview: the end names a part that was nearly empty, and ticks that seem too kind") {
  const std::string hole = in_one_line(played("said all\n== Numbers\nsaid", "cache interview").out);
  CHECK(has(hole, "an interviewer remembers that: Numbers."));
  CHECK(has(hole, "Be stricter with yourself"));
  CHECK(has(hole, "Say it dsys cache interview --step Numbers"));
  CHECK(has(played("said all\n== Numbers\nsaid", "cache interview", "dsys progress").out,
            ", weakest: Numbers\n"));
}

TEST_CASE("interview: who is wrong in all that is judged has no level, whatever is ticked") {
  const std::string wrong = judgments_for(*interviewed_problems()[0], false);
  const Json record = record_of("say 2:50\nsaid all\n" + wrong, "lock interview");
  CHECK(record["sounds_like"].is_null());
  CHECK(record["remarks"][0] == "I cannot tell your level.");
}

TEST_CASE("interview: the end tells of an overrun, and where an early end is taken up") {
  CHECK(has(played("say 9:00", "cache interview").out, "You spoke for 49 of 35 minutes."));
  const Json early = record_of("said all\n== Numbers\nsay q", "cache interview");
  CHECK(early["next"][2]["command"] == "dsys cache interview --step Numbers");
}

TEST_CASE("interview: each point that costs something has its answer told") {
  const problem::Problem& cache = *interviewed_problems()[6];
  const interview::Guide guide = interview::guide_of(cache);
  const std::string screen = in_one_line(played("said 4", "cache interview --step 4").out);
  for (const interview::Point& point : guide.parts[3].questions[0].points) {
    CHECK(has(screen, in_one_line(point.answer)) == (point.level != interview::Level::staff));
  }
}

TEST_CASE("interview: progress names a level that is not the usual one, and single parts") {
  CHECK(has(played("", "cache interview --level Junior --step followups", "dsys progress").out,
            " in 1 part as junior"));
}

TEST_CASE("interview: without a problem, the one is drawn that has waited longest") {
  const ProgramResult ran = run_shell(
      "dsys queue read --section numbers >text; for i in 1 2 3; do "
      "dsys interview --step numbers --answers /dev/null --json | cut -d'\"' -f4; done");
  CHECK(ran.out == "queue\nhashring\ncache\n");
  CHECK(record_of("", "interview kafka --step numbers")["problem"] == "queue");
  check_refused(run_dsys("interview cahce"), "did you mean cache?");
}

TEST_CASE("interview: a pipe gets the sheet, which has all questions and changes no progress") {
  const ProgramResult ran = run_shell("echo 1 | dsys cache interview; ls state");
  CHECK(ran.out == run_dsys("cache interview --sheet").out);
  for (const char* part : {"[ ] 1  What happens on a miss?", "False  \"First remove the row",
                           "The mistake is in step", "Redis or memcached?", "[ ] 3"}) {
    CHECK(has(ran.out, part));
  }
  const std::string part = run_dsys("cache interview --sheet --step hard --level senior").out;
  CHECK(has(part, "-- The hard part "));
  CHECK_FALSE(has(part, "-- Numbers "));
  CHECK_FALSE(has(part, "[ ] 3"));
}

TEST_CASE("interview: --save keeps what was typed, also of a part that was broken off") {
  const std::string notes = played("say 1:00 <my \033[2J words>\n== Numbers\nsay second\nsaid q",
                                   "cache interview --save notes", "cat notes")
                                .out;
  CHECK(has(notes, "  > <my \\x1b[2J words>\n"));
  CHECK(has(notes, "  open        How many reads are there for one write?"));
  CHECK(has(notes, "  > second\n"));
  CHECK(has(notes, "What I wrote down"));
}

TEST_CASE("interview: --save adds to earlier notes, and leaves any other file alone") {
  const std::string again =
      "echo 'say second' | dsys raft interview --save notes --answers - >said; cat notes";
  const std::string notes = played("say first", "cache interview --save notes", again).out;
  CHECK(notes.find("> first") < notes.find("> second"));
  CHECK(has(notes, "> second"));
  const ProgramResult other = played("say first", "cache interview --save mine", "cat mine");
  CHECK(other.out == "say first\n");
  CHECK(has(other.err, "is not overwritten"));
}

TEST_CASE("interview: --save has each part once, and has it before the interview ends") {
  const std::string notes = played("say first", "cache interview --save notes", "cat notes").out;
  CHECK(notes.find("notes of an interview") == notes.rfind("notes of an interview"));
  const ProgramResult cut = run_shell(
      "echo 'say first' | dsys cache interview --save notes --answers - >/dev/full; cat notes");
  CHECK(has(cut.err, "cannot be written"));
  CHECK(has(cut.out, "> first"));
}

TEST_CASE("interview: at a terminal a range is ticked, cursor keys are dropped, and quit ends") {
  const ProgramResult ran = at_terminal("cache interview --step picture --save /dev/stdout",
                                        R"(ab\033[D\033[1;5Dx\n\nn\n1-3 and 5\n\nquit\n)");
  CHECK(has(ran.out, "  > abx\n"));
  CHECK_FALSE(has(ran.out, "no answer here"));
  CHECK(has(ran.out, "said        What happens on a miss?"));
  CHECK(has(ran.out, "No part was finished"));
}

TEST_CASE("interview: wrong options and scripts are refused before anything is asked") {
  check_refused(run_dsys("cache interview --level boss"), "one of junior, senior, staff");
  check_refused(run_dsys("cache interview --step f"), "one of Ask first, Numbers,");
  check_refused(run_dsys("intervew"), "did you mean `dsys interview`?");
  check_refused(run_dsys("mock"), "did you mean `dsys interview`?");
  check_refused(run_dsys("cache interview --json"), "needs --answers");
  check_refused(run_dsys("cache interview --sheet --json"), "--sheet");
  check_refused(run_dsys("cache interview --save notes"), "needs a terminal or --answers");
  check_refused(run_dsys("cache interview --answers /no/such"), "'/no/such'");
  check_refused(run_dsys("cache interview --answers - </dev/zero"), "1 MiB");
  check_refused(played("", "cache interview --save /no/such"), "cannot be written");
  check_refused(played("\nshout 1", "cache interview"), "line 2: 'shout': must be one of say,");
  check_refused(played("== Lunch", "cache interview"), "line 1: part 'Lunch'");
  check_refused(played("say 1:75", "cache interview"), "a time such as 2:30");
  check_refused(played("opinion maybe", "cache interview"), "takes y or n, not 'maybe'");
  check_refused(played("said one", "cache interview"), "numbers such as 134");
}

TEST_CASE("interview: at a terminal, what is no answer is asked again") {
  const ProgramResult ran =
      at_terminal("cache interview --step picture",
                  R"(my notes\n\n\nN\nhalf a sentence 1\n9\n1, 2\n\n\ny\n?\nq\n)");
  CHECK(ran.status == 0);
  const std::string screen = in_one_line(ran.out);
  CHECK(has(screen, "Please type y or n"));
  CHECK(has(screen, "'half a sentence 1' is no answer here; type numbers from 1 to 6"));
  CHECK(has(screen, "'9' is no answer here"));
  CHECK(has(screen, "The last one for this part."));
  CHECK(has(screen, "No part was finished"));
}

TEST_CASE("interview: all fits 60 columns, with each command on one line") {
  for (const problem::Problem* const problem : interviewed_problems()) {
    for (const char* options : {"--answers /dev/null", "--sheet"}) {
      const ProgramResult ran =
          at_terminal(fmt::format("{} interview {}", problem->name, options), "");
      CHECK(has(ran.out, "-- Follow-ups "));
      std::istringstream lines(ran.out);
      for (std::string line; std::getline(lines, line);) {
        CAPTURE(line);
        CHECK(terminal::columns_of(line) <= 60);
        if (has(line, "`dsys")) CHECK(line.find('`', line.rfind("`dsys") + 1) != std::string::npos);
      }
    }
  }
}

TEST_CASE("interview: the page on its order has each part with its minutes") {
  const ProgramResult ran = run_dsys("read interview");
  CHECK(ran.status == 0);
  for (const interview::PartForm& form : interview::part_forms) {
    CHECK(has(in_one_line(ran.out), fmt::format("{}, {} minutes.", form.name, form.minutes)));
  }
}

}  // namespace
}  // namespace dsys

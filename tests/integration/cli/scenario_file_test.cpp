#include "apps/dsys/scenario_file.hpp"
#include "apps/dsys/problems.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/grading/grade.hpp"
#include "common/problem/rubric_text.hpp"
#include "common/problem/scenario_text.hpp"
#include "common/terminal/text_width.hpp"
#include "problems/cap/harness/parts.hpp"
#include "tests/support/program.hpp"
#include "tests/support/saved_file.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <string_view>

namespace dsys {
namespace {

// In a folder of its own, in which day.txt has this text, as printf reads it.
ProgramResult with_day(const std::string& text, const std::string& command) {
  return run_shell("printf '" + text + "' >day.txt && " + command);
}

void check_line_refused(const std::string& line, std::string_view complaint) {
  CAPTURE(line);
  const ProgramResult ran =
      with_day("scenario day: bad\n\n  " + line, "dsys cap demo --scenario day.txt");
  check_refused(ran, "day.txt:3: ");
  check_refused(ran, complaint);
}

constexpr const char* stale_read =
    "scenario day: a write stands still\n run 2s\n client [(n1 put x 1) (n1 put x 2 350ms)]\n"
    " client [(n1 get x from=400ms) (n3 get x from=500ms)]\n 300ms hold n1->n2 Store\n"
    " hold n1->n3 Store\n 450ms split n1|n2,n3\n points 7\n hint Who else has it?\n";

}  // namespace

TEST_CASE("the help on scenarios fits a screen, and its example runs and is answered") {
  const std::string help = run_dsys("help scenarios").out;
  CHECK(std::count(help.begin(), help.end(), '\n') < 24);
  for (const auto line : pieces_between(help, '\n')) CHECK(terminal::columns_of(line) <= 80);
  const ProgramResult ran = with_day(
      "", "dsys help scenarios | sed -n '/^  scenario/,/^$/p' >day.txt && dsys raft demo day.txt");
  CHECK(ran.status == 0);
  CHECK(has(ran.out, "; 41 were served"));
}

TEST_CASE("each built-in scenario, printed as a file, is read as the same scenario") {
  for (const cli::PlannedProblem& planned : all_problems()) {
    const problem::Problem& whole = planned.problem();
    CHECK(run_dsys(std::string(whole.name) + " help cast").status == 0);
    for (const simulator::Scenario& one : whole.scenarios) {
      const std::string text = problem::scenario_text(one);
      CAPTURE(text);
      const simulator::Scenario again = read_scenarios(whole, "day.txt", text).scenarios.at(0);
      CHECK(again.script == one.script);
      CHECK(again.properties == one.properties);
      CHECK(again.length == one.length);
      CHECK(whole.run(again, whole.reference, {}, {.length = 100ms}).events ==
            whole.run(one, whole.reference, {}, {.length = 100ms}).events);
    }
  }
}

TEST_CASE("a scenario's file gives the same events however an editor has saved it") {
  const std::string built_in = run_dsys("cap demo cart --trace json").out;
  for (const std::string saving :
       {"cat", R"(sed 's/$/\r/; s/^ */\t/')", "iconv -t UTF-16", R"(tr '\n' '\r')"}) {
    CAPTURE(saving);
    CHECK(with_day("", "dsys cap list --scenario cart --text | " + saving +
                           " >day.txt && dsys cap demo --scenario day.txt --trace json")
              .out == built_in);
  }
}

TEST_CASE("what check finds in a scenario's file is replayed from that file") {
  CHECK(with_day(stale_read, "dsys cap check day.txt --seeds 3").status == 0);
  const ProgramResult found =
      with_day(stale_read,
               "mv day.txt 'a b' && dsys cap check --scenario 'a b' --seeds 3 --impl "
               "flaw:no-writeback --json");
  const std::string replay = Json::parse(found.out)["scenarios"][0]["shrunk"]["replay"].as_string();
  const ProgramResult again = with_day(stale_read, "mv day.txt 'a b' && " + replay);
  CHECK(again.status == 1);
  CHECK(has(again.out, "BROKEN"));
}

TEST_CASE("an answer counts events, and picks from the first and the last") {
  const ProgramResult ran = with_day(
      "scenario day\nrun delay=2ms\nclient [(n1 put x 4) (n2 put x 5)]\nanswer {count emits "
      "Requested value>=5} "
      "{first value emits Requested} {last node receives Request} {first time c1 sends Request}. "
      "It restarts at {last time restarts}. Restarted: {all node restarts}.",
      "dsys cap demo day.txt --json");
  CHECK(Json::parse(ran.out)["answer"] ==
        "1 4 n2 20ms. Restarted: none. The rest of what was to be watched did not happen in this "
        "run.");
}

TEST_CASE("of several scenarios in a file check runs all, and demo the one that is named") {
  const std::string two =
      "common both\ncrowd 2\nscenario a\nwith both\nscenario b\nwith both\nrun nodes=4";
  CHECK(Json::parse(with_day(two, "dsys cap check day.txt --seeds 1 --json").out)["scenarios"]
            .size() == 2);
  CHECK(Json::parse(with_day(two, "dsys cap demo day.txt:b --json").out)["nodes"] == 4);
  check_refused(with_day(two, "dsys cap demo day.txt"), "such as --scenario day.txt:a");
  check_refused(with_day(two, "dsys cap demo day.txt:c"), "the file has a, b");
}

TEST_CASE("a wrong line of a scenario is told by its number, with what would be right") {
  check_line_refused("clinet tells", "did you mean client?");
  check_line_refused("client call=3", "one of wishes, tells");
  check_line_refused("client [(n9 get x)]", "there is no node n9; one of n1, n2, n3, c1");
  check_line_refused("client [(n1 add cart 1)]\nclient", "write `store available`");
  check_line_refused("1s crash n4", "there is no node 'n4'");
  check_line_refused("800 crash n1", "such as 800ms");
  check_line_refused("scenario my day: worse", "a name of one word");
  check_refused(with_day("scenario day\n2s heal\n1s crash n1", "dsys cap demo day.txt"),
                "day.txt:3: 1s stands behind a step at 2s");
  check_line_refused("run 5", "a time with its unit");
  check_line_refused("run delay=9ms..1ms", "1ms..10ms");
  check_line_refused("run nodes=2 fewest=3", "from fewest=3");
  check_line_refused("judge RF-S1", "such as CP-S1");
  check_line_refused("answer {count emits Anwsered}", "did you mean Answered?");
  check_line_refused("answer {total emits Answered}", "{count EVENT}");
  check_line_refused("points 0", "from 1 to 1000");
  check_line_refused("with nothing", "common NAME");
  check_line_refused("scenario day", "another name");
  check_refused(with_day("", "dsys cap demo day.txt"), "has no line `scenario NAME");
  check_refused(with_day("", "dsys cap demo night.txt"), "is no file that can be read");
}

TEST_CASE("a scenario's file adds a stage to a grade, which a wrong program and an idle one lose") {
  const SavedFile file(stale_read);
  const problem::Problem whole = cli::with_own_stage(cap::problem(), {file.path()});
  CHECK(problem::points_of(whole.rubric) == 107);
  const problem::Rubric last{.stages = {whole.rubric.stages.back()}, .hints = whole.rubric.hints};
  const auto grade_of = [&](std::string_view word) {
    const problem::ImplementationChoice choice = problem::implementation_named(whole, word);
    return grading::grade(last, {.run = [&](const grading::GradedRun& run) {
                            return grading::outcome_of(whole, choice, run);
                          }});
  };
  CHECK(grade_of("reference").points == 7);
  const grading::GroupResult wrong = grade_of("flaw:no-writeback").groups.at(0);
  CHECK(std::string(grading::hint_of(last, *wrong.group, wrong.deductions.at(0))) ==
        "Who else has it?");
  const grading::Grade idle =
      grade_of(R"(exec:while read -r line; do echo '{"effects":[]}'; done)");
  CHECK(idle.groups.at(0).deductions.at(0).kind == grading::Deduction::Kind::not_seen);
}

TEST_CASE("a scenario that the reference fails, or that idle nodes pass, is not graded") {
  const std::string grade = " grade --impl reference --scenario day.txt";
  check_refused(with_day("scenario day", "dsys cap" + grade), "does nothing would pass");
  check_refused(with_day("scenario day\nrun 20s delay=2s\njudge RF-L1", "dsys raft" + grade),
                "the reference itself breaks RF-L1");
  check_refused(run_dsys("cap grade --impl reference --scenario proof"), "must be a file");
}

TEST_CASE("a step of a scenario's file that never comes is named") {
  const std::string late = "scenario day\ncrowd 2\n3s crash n1";
  CHECK(has(with_day(late, "dsys cap demo day.txt").out, "script waits at: 3s crash n1"));
  CHECK(
      has(with_day(late, "dsys cap check day.txt --seeds 1").out, "script waits at: 3s crash n1"));
  check_refused(with_day(late, "dsys cap grade --impl reference --scenario day.txt"),
                "ends before the step '3s crash n1'");
}

TEST_CASE(
    "the demo of a file shows a grade's witnesses, what is not judged, and a failing reference") {
  const ProgramResult fine =
      with_day("scenario day\njudge CP-L2\ncrowd 2", "dsys cap demo day.txt --verdicts");
  CHECK(has(fine.out, "CP-W1"));
  CHECK(has(fine.out, "names them: CP-L1, CP-L3"));
  CHECK_FALSE(has(fine.out, "The reference itself fails"));
  const ProgramResult unfair =
      with_day("scenario day\nrun 20s delay=2s\njudge RF-L1", "dsys raft demo day.txt");
  CHECK(has(unfair.out, "The reference itself fails"));
}

TEST_CASE("a wrong line of a rubric or a search is told by its number") {
  const auto read = [](const std::string& lines) {
    (void)read_rubric(cap::problem(), "f", "stage one\ngroup A: all\n" + lines);
  };
  CHECK_THROWS_WITH(read("points 5 for CP-S1 in prof"), doctest::Contains("f:3: scenario 'prof'"));
  CHECK_THROWS_WITH(read("points 5 for CP-S99"), doctest::Contains("f:3: 'CP-S99'"));
  CHECK_THROWS_WITH(read("drill proof: lost"), "f:3: a line `points` must stand before it");
  CHECK_THROWS_WITH(read("points 5\ndrill proof: flood"), doctest::Contains("f:4: fault 'flood'"));
  CHECK_THROWS_WITH(read_scenarios(cap::problem(), "f", "search s\nbounds step=3"),
                    doctest::Contains("f:2: 'step'"));
}

}  // namespace dsys

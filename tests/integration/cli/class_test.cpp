// A class, as it lies in a teacher's folder. Its programs are this one, behind the protocol.
#include "common/formats/json.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <string>

namespace dsys {
namespace {

// `student FOLDER LINES` makes a kit that runs these lines; $right is the reference.
ProgramResult in_class(const std::string& commands) {
  return run_shell("PATH=$(dirname '" + program + R"('):$PATH; right='exec dsys hashring node'
student() {
  mkdir -p "$1"; echo '{"problem":"hashring","run":["sh","node.sh"]}' >"$1/dsys.json"
  echo "$2" >"$1/node.sh"
}
)" + commands);
}

const std::string mixed_class = R"(
student class/ada "$right"
student 'class/Ben, "B"/ring-main' "$right --flaw no-wrap"
student 'class/=1+1' "$right --flaw no-wrap"
student class/dee 'echo "SyntaxError: <a> slip" >&2; exit 1'
mkdir class/eve class/__MACOSX; touch class/notes.txt class/ada.zip class/gus.zip
dsys raft start class/fay >/dev/null
)";

}  // namespace

TEST_CASE("a class has a line for each student, and what many got wrong") {
  const ProgramResult ran = in_class(mixed_class + "dsys hashring grade class/* --group A");
  CAPTURE(ran.out);
  CHECK(ran.status == 1);
  CHECK(has(ran.out, "7 students"));
  CHECK(has(ran.out, "Left out: ada.zip; notes.txt"));
  CHECK(has(ran.out, "\nada           20 "));
  CHECK(has(ran.out, "\nBen, \"B\"       0      -  A: HR-S2 Successor\n"));
  CHECK(has(ran.out, "A: SyntaxError: <a> slip"));
  CHECK(has(ran.out, "not graded: there is no dsys.json"));
  CHECK(has(ran.out, "not graded: it answers 'raft', not hashring"));
  CHECK(has(ran.out, "not graded: it is an archive; unpack it"));
  CHECK(has(ran.out, "2 of 7 lost points in A: HR-S2 Successor"));
  CHECK(has(ran.out, "Show: dsys hashring break get-last, or no-wrap"));
  CHECK(has(ran.out, "Passed: 1 of 7, at 60% or more. Median: 0 of 20 points. No grade: 3."));
}

TEST_CASE("the folder of a class is the class, with or without the problem, with any jobs") {
  const ProgramResult ran = in_class(
      "student export/class/a \"$right\"; student export/class/b \"$right --flaw no-wrap\"; "
      "dsys hashring grade export/class/* --group A --jobs 1 >each; "
      "dsys grade export/class/ --group A --jobs 4 | cmp - each && "
      "dsys hashring grade export --group A | cmp - each && cat each");
  CHECK(has(ran.out, "Passed: 1 of 2"));
}

TEST_CASE("a class is written for spreadsheets, JUnit, Gradescope and programs") {
  const ProgramResult ran = in_class(mixed_class +
                                     "dsys hashring grade class --group A --json --csv c --junit j "
                                     "--gradescope class/scope --reports told >&2; "
                                     "cat c j class/scope/{dee,eve}.json 'told/=1+1.txt'");
  CAPTURE(ran.out);
  CHECK(ran.out.starts_with("\uFEFFstudent,status,points,of,passed,stage,\"A\",first_loss\r\n"));
  CHECK(has(ran.out, "\n\"'=1+1\",graded,0,20,false,,0,\"A: HR-S2 Successor\"\r\n"));
  CHECK(has(ran.out, "\n\"Ben, \"\"B\"\"\",graded,0,"));
  CHECK(has(ran.out,
            "\n\"eve\",not_gradable,,,,,,\"not graded: there is no dsys.json; hand in the whole "
            "kit\"\r\n"));
  CHECK(has(ran.out, R"(<testsuite name="Ben, &quot;B&quot;" tests="1" failures="1")"));
  CHECK(has(ran.out, "| SyntaxError: &lt;a&gt; slip"));
  CHECK(has(ran.out, R"(| SyntaxError: <a> slip\n)"));
  CHECK(has(ran.out, R"({"score":0,"output":"not graded: there is no dsys.json;)"));
  CHECK(has(ran.out, "Replay: dsys hashring demo . --scenario"));
  const Json json = Json::parse(ran.err);
  REQUIRE(json["students"].size() == 7);
  CHECK(json["students"][2]["grade"]["score"] == 20);
  CHECK(json["students"][4]["status"] == "not_gradable");
  CHECK(json["mistakes"][0]["students"] == Json::array({"=1+1", "Ben, \"B\""}));
}

TEST_CASE("a report has the story, and a replay that works in the student's folder") {
  for (const std::string how : {"", "--submission"}) {
    const ProgramResult ran = in_class(
        "student far/ben \"$right --flaw no-wrap\"; dsys hashring grade far/ben --group A " + how +
        R"( --gradescope r.json >/dev/null; cat r.json >&2; cd far/ben
python3 -c 'import json; print(json.load(open("../../r.json"))["tests"][0]["output"])' |
  sed -n '/Replay:/,/--trace all/{s/.*Replay://;p;/--trace all/q}' | sh)");
    CHECK(has(ran.err, "What led to it"));
    CHECK(has(ran.err, "Hint:"));
    CHECK_FALSE(has(ran.err, "far/ben"));
    CHECK(has(ran.out, "BROKEN    HR-S2"));
  }
}

TEST_CASE("a replay leads to a kit that lies deeper in the student's folder") {
  const ProgramResult ran = in_class(
      "student 'ben/hand in' \"$right --flaw no-wrap\"; dsys hashring grade ben --group A "
      "--reports r --submission "
      ">/dev/null; cd ben; sed -n '/Replay:/,/--trace all/{s/.*Replay://;p;/--trace all/q}' "
      "../r/ben.txt | sh");
  CHECK(has(ran.out, "BROKEN    HR-S2"));
}

TEST_CASE("students are named by what differs, and told why they have nothing to grade") {
  const ProgramResult ran = in_class(
      "for name in ada ben; do student c/$name/ring 'echo SyntaxError: $$ >&2'; done; mkdir -p "
      "c/cy/ring; "
      "touch c/cy/ring/all.zip; dsys hashring grade c/*/ring --group A");
  CHECK(has(ran.out, "2 of 3 lost points in A: the program ended by itself: SyntaxError\n"));
  CHECK(has(ran.out, "Who:  ada; ben\n"));
  CHECK(has(ran.out, "not graded: it holds 'all.zip'; unpack that"));
}

TEST_CASE("students of one name are told apart by their folders") {
  const std::string grade = "; do student $f false; done; dsys hashring grade c/*/* --group A";
  CHECK(has(in_class("for f in c/ada/ring c/ben/ring c/cy/mine" + grade).out, "ada; ben; cy"));
  CHECK(has(in_class("for f in c/a/ann c/a/bo c/b/ann c/b/cy" + grade).out,
            "ann (a); bo; ann (b); cy"));
}

TEST_CASE("what the same students lose by one mistake is told once") {
  const ProgramResult ran = in_class(
      "for name in ada ben; do student c/$name \"$right --flaw remove-by-hash\"; done; "
      "dsys hashring grade c --stage 3");
  CAPTURE(ran.out);
  CHECK(has(ran.out, "Also: HR-"));
  CHECK(ran.out.find("Who: ") == ran.out.rfind("Who: "));
}

TEST_CASE("a language that the machine lacks costs its student nothing") {
  const ProgramResult ran = in_class(
      "student ada false; sed -i s/'\"sh\"'/'\"cobol9\"'/ ada/dsys.json; "
      "dsys hashring grade ada --submission --gradescope r.json; status=$?; ls; exit $status");
  CHECK(has(ran.out, "not judged: this machine has no 'cobol9'"));
  CHECK_FALSE(has(ran.out, "r.json"));
  CHECK(ran.status == 3);
}

TEST_CASE("a kit that lies in the folder of the class does not hide the class") {
  const std::string stray =
      "for f in c c/a c/b; do student $f false; done; dsys hashring grade c/ --group A";
  check_refused(in_class(stray + " --csv g"), "for a class, name those: c/*");
  CHECK(has(in_class(stray).err, "for a class, name those: c/*"));
  CHECK(has(in_class(stray + " --submission").out, "1 student"));
}

TEST_CASE("the replay of a program that fails at its start shows its last words") {
  const ProgramResult ran = in_class(
      "student dee 'echo a slip >&2; exit 1'; dsys hashring grade dee --group A --reports r "
      ">/dev/null; cd dee; sed -n '/Replay:/,/--trace all/{s/.*Replay://;p}' ../r/dee.txt | sh");
  CHECK(has(ran.out, "| a slip"));
}

TEST_CASE("without hints there is none, in any form") {
  const std::string grade = "dsys hashring grade ben --group A --no-hints ";
  const ProgramResult ran =
      in_class("student ben \"$right --flaw no-wrap\"; " + grade + "--junit j; " + grade +
               "--json --reports r --gradescope g; cat j r/* g/*");
  CHECK(has(ran.out, "What led to it"));
  CHECK_FALSE(has(ran.out, "Hint:"));
  CHECK_FALSE(has(ran.out, "Which point is the first"));
  check_refused(run_dsys("hashring grade --hint --no-hints"), "--no-hints");
}

TEST_CASE("a class's grade changes neither the teacher's progress nor a student's folder") {
  const ProgramResult ran = in_class(
      "student class/ada \"touch left; $right\"; mkdir tmp; TMPDIR=$PWD/tmp "
      "dsys hashring grade class --stage 1 >/dev/null && ls class/ada tmp && dsys progress --json "
      ">&2");
  CHECK(ran.out == "class/ada:\ndsys.json\nnode.sh\n\ntmp:\n");
  CHECK(Json::parse(ran.err)["problems"][2]["stage"] == 0);
}

TEST_CASE("in a sandbox a program finds nothing of another student or of the teacher") {
  const std::string looking = R"sh(mkdir home tmp; echo x >home/notes; student class/ada "$right"
student class/ben "
test -n \"\$MINE\" && found=\"\$found variable\"
cat $PWD/class/ada/node.sh >/dev/null 2>&1 && found=\"\$found class\"
cat link >/dev/null 2>&1 && found=\"\$found link\"
cat $PWD/home/notes >/dev/null 2>&1 && found=\"\$found home\"
(echo >>$PWD/class/ada/node.sh) 2>/dev/null && found=\"\$found written\"
touch mine ~/mine \$TMPDIR/mine && echo found:\$found. >&2"
ln -s "$PWD/class/ada/node.sh" class/ben/link
MINE=1 HOME=$PWD/home TMPDIR=$PWD/tmp dsys hashring grade class --group A --json --sandbox )sh";
  CHECK(has(in_class(looking + "none").out, "found: variable class link home written."));
  for (const std::string walls : {"namespaces", "landlock"}) {
    CAPTURE(walls);
    const ProgramResult ran = in_class(looking + walls);
    if (has(ran.err, "this system does not allow it")) {
      MESSAGE("not tried: this system has no ", walls);
      continue;
    }
    CHECK(has(ran.out, "found:."));
    CHECK(Json::parse(ran.out)["students"][0]["grade"]["score"] == 20);
  }
}

TEST_CASE("a program that forks or never answers costs only its own student") {
  const ProgramResult ran = in_class(
      "student class/a 'for i in $(seq 40); do sleep 100 & done; wait'; student class/b "
      "\"$right\"; "
      "student late 'sleep 100'; dsys hashring grade class --group A; "
      "echo 99 >old.json; dsys hashring grade late --time-limit 1 --gradescope old.json; "
      "status=$?; ls; exit $status");
  CHECK_FALSE(has(ran.out, "old.json"));
  CHECK(has(ran.out, "the program started more than 32 processes"));
  CHECK(has(ran.out, "Passed: 1 of 2"));
  CHECK(has(ran.out, "not judged: it took more than 1 s"));
  CHECK(ran.status == 3);
}

TEST_CASE("Ctrl-C ends all programs of a class, and what is done is told and written") {
  const ProgramResult ran = in_class(
      "student class/a \"$right\"; student class/b 'echo $$ >'$PWD'/pid; sleep 1000'; "
      "student class/c \"$right\"; mkdir tmp; set -m; TMPDIR=$PWD/tmp '" +
      program +
      "' hashring grade class --group A --jobs 1 --csv c --sandbox none & "
      "until [ -s pid ]; do sleep 0.05; done; kill -INT $!; wait $!; echo status $?; "
      "tail --pid=$(cat pid) -s 0.05 -f /dev/null; cat c; ls tmp");
  CAPTURE(ran.out);
  CHECK(has(ran.out, "Passed: 1 of 3"));
  CHECK(has(ran.out, "status 3"));
  CHECK(has(ran.out, "\"a\",graded,20"));
  CHECK(ran.out.ends_with("\"c\",not_judged,,,,,,\"not judged: the grading was interrupted\"\r\n"));
}

TEST_CASE("Ctrl-C before the first grade leaves the files of an earlier grading") {
  const ProgramResult ran =
      in_class("student a 'echo $$ >'$PWD'/pid; sleep 1000'; echo earlier >c; set -m; '" + program +
               "' hashring grade a --group A --csv c --sandbox none >/dev/null & "
               "until [ -s pid ]; do sleep 0.05; done; kill -INT $!; wait $!; cat c");
  CHECK(ran.out == "earlier\n");
  CHECK(has(ran.err, "no file is written"));
}

TEST_CASE("what cannot be done for a class is refused before the work") {
  const auto tried = [](const std::string& words) {
    return in_class("student a false; student b false; touch file; dsys hashring grade " + words);
  };
  check_refused(tried("a b --watch"), "--watch: is for one program");
  check_refused(tried("a nosuch"), "'nosuch': there is no such folder");
  check_refused(tried("file file"), "no student's folder");
  check_refused(tried("a b --gradescope r.json"), "name a folder");
  check_refused(tried("a b --reports file"), "--reports 'file'");
  check_refused(tried("a b --csv /no/such/file"), "--csv '/no/such/file'");
  check_refused(tried("a b --csv x --junit ./x"), "--csv and --junit: name one file");
  check_refused(tried("a b --sandbox jail"), "landlock");
  check_refused(tried("a b --group Z"), "--group");
  check_refused(tried("''"), "is empty");
}

}  // namespace dsys

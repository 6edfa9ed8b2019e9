// The study loop through the program: node, protocol, start, progress, and what grade says of a
// program or a folder that it cannot grade.
#include "common/formats/json.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <string>

namespace dsys {

// --- node, protocol ---

TEST_CASE("the reference behind the protocol leaves the same trace as within, byte for byte") {
  for (const std::string scenario : {"tour", "crash-storm", "stale-read", "figure-8"}) {
    const std::string words = "raft demo --trace json --seed 3 --scenario " + scenario;
    const ProgramResult within = run_dsys(words);
    const ProgramResult behind = run_dsys(words + " --impl 'exec:" + program + " raft node'");
    CHECK(within.status == 0);
    CHECK(within.out == behind.out);
  }
  for (const std::string scenario : {"two-processes", "hot-key", "stale-views"}) {
    const std::string words = "hashring demo --trace json --scenario " + scenario;
    CHECK(run_dsys(words).out ==
          run_dsys(words + " --impl 'exec:" + program + " hashring node'").out);
  }
}

TEST_CASE("a flaw behind the protocol leaves the same trace as within") {
  const std::string words = "raft demo --trace json --scenario double-vote --impl ";
  const ProgramResult behind =
      run_dsys(words + "'exec:" + program + " raft node --flaw vote-not-durable'");
  CHECK(behind.out == run_dsys(words + "flaw:vote-not-durable").out);
  CHECK(behind.status == 1);
}

TEST_CASE("node says which line of its input is wrong") {
  const ProgramResult no_json = run_shell("echo hello | dsys raft node");
  CHECK(no_json.status == 2);
  CHECK(has(no_json.err, "line 1 of the input: is not JSON from character 1 on"));
  const ProgramResult no_init = run_shell(R"(echo '{"event":"start"}' | dsys raft node)");
  CHECK(has(no_init.err, "the first event must be init, not start"));
  CHECK(run_shell("dsys raft node < /dev/null").status == 0);
  CHECK(run_dsys("raft node --flaw nonsense").status == 2);
}

TEST_CASE("protocol prints every type with its fields, and as JSON") {
  const ProgramResult text = run_dsys("raft protocol");
  CHECK(has(text.out, "RequestVote\n    term "));
  CHECK(has(text.out, "entries         list of Entry, default []"));
  CHECK(has(text.out, "\"ok\" | \"not_leader\", default \"ok\""));
  const Json json = Json::parse(run_dsys("hashring protocol --json").out);
  CHECK(json["role"] == "node");
  CHECK(json["messages"].size() == 17);
  CHECK(json["values"][0]["name"] == "Pin");
}

// --- start ---

TEST_CASE("start writes a kit that runs as it is, and never overwrites") {
  for (const std::string problem : {"raft", "hashring"}) {
    CAPTURE(problem);
    const ProgramResult ran =
        run_shell("dsys " + problem + " start kit && ls kit && dsys " + problem + " start kit");
    CHECK(ran.status == 2);
    for (const char* file : {"node.py", "messages.py", "dsys.py", "dsys.json", "README.md",
                             "EXERCISE.md", "PROTOCOL.md"}) {
      CHECK(has(ran.out, file));
    }
    CHECK(has(ran.err, "'kit': is there already and not empty; nothing is overwritten"));
  }
  CHECK(run_dsys("raft start /proc/kit").status == 2);
  CHECK(run_dsys("raft start").status == 2);
}

TEST_CASE("start takes a new repository for empty, and leaves its README alone") {
  const ProgramResult ran = run_shell(
      "mkdir -p r/.git && cd r && echo ours >README.md && touch LICENSE .gitignore && dsys raft "
      "start . && "
      "cat README.md KIT.md");
  CHECK(ran.status == 0);
  CHECK(has(ran.out, "Read KIT.md there first"));
  CHECK(has(ran.out, "ours\n# Raft"));
}

// --- grade ---

TEST_CASE("why a program cannot be started is told, and no story") {
  const auto told = [](const std::string& making) {
    return run_shell(making + " && dsys raft grade --exec ./x").out;
  };
  CHECK(has(told("mkdir x"), "this is a folder"));
  CHECK(has(told("touch x"), "try chmod +x"));
  CHECK(has(told("echo '#!/no/python' >x && chmod +x x"), "the interpreter"));
  CHECK(has(told("true"), "there is no such program"));
  CHECK_FALSE(has(told("true"), "Scenario"));
}

TEST_CASE("each life has another hash seed than those before it, and the same in the same run") {
  const std::string run =
      "dsys raft demo election --nodes 3 --length 50ms --script '10ms crash n1' "
      "--script '20ms restart n1' --exec 'sh node' >/dev/null; ";
  const ProgramResult ran = run_shell(
      R"(echo 'echo $PYTHONHASHSEED >>seeds; while read x; do echo {\"effects\":[]}; done' >node; )"
      "export PYTHONHASHSEED=0; " +
      run + "mv seeds first; " + run + "cmp first seeds && sort -u seeds | wc -l");
  CHECK(ran.out == "4\n");
}

TEST_CASE("a program that does not start, or a folder that is no kit, is told in words") {
  const ProgramResult missing = run_dsys("raft grade --exec /no/such/program");
  CHECK(missing.status == 1);
  CHECK(has(missing.out, "0 of 100 points"));
  CHECK(has(missing.out, "the program of n1 does not start"));
  CHECK(has(missing.out, "/no/such/program"));
  const ProgramResult no_kit = run_shell("mkdir empty && dsys raft grade empty");
  CHECK(no_kit.status == 2);
  CHECK(has(no_kit.err, "there is no dsys.json"));
  CHECK(has(run_shell("mkdir k && echo 7 > k/dsys.json && dsys raft grade k").err,
            "'k/dsys.json': must be an object such as"));
  CHECK(has(run_shell("dsys hashring start k >/dev/null && dsys raft grade k").err,
            "its dsys.json is of problem 'hashring'"));
}

TEST_CASE("grade without a problem says what it takes, and names the folder that is no kit") {
  CHECK(has(run_dsys("grade --help").out, "--first-loss"));
  check_refused(run_dsys("grade --hint nosuch"), "'nosuch': there is no dsys.json");
  check_refused(run_dsys("grade --stage 1"), "'.': there is no dsys.json");
}

TEST_CASE("a dsys.json with a number that no machine has is refused in one line") {
  const ProgramResult ran =
      run_shell(R"(mkdir kit; echo '{"a":1e999}' >kit/dsys.json; dsys grade kit)");
  CHECK(ran.status == 2);
  CHECK(has(ran.err, "'kit/dsys.json': has a number that is too large; it must be an object"));
}

TEST_CASE("a kit that does not build shows why") {
  const ProgramResult ran = run_shell(
      "mkdir k && echo '{\"problem\":\"raft\",\"run\":[\"./x\"],\"build\":[[\"sh\",\"-c\",\"echo "
      "a slip of the pen; exit 1\"]]}' > k/dsys.json && dsys raft grade k");
  CHECK(ran.status == 1);
  CHECK(has(ran.out, "It does not build:"));
  CHECK(has(ran.out, "a slip of the pen"));
}

TEST_CASE("demo, check and grade take a program by its folder, by --exec and by --impl alike") {
  const std::string command = "'" + program + " raft node'";
  const std::string kit =
      R"(mkdir 'a kit'; printf '{"problem":"raft","run":["%s","raft","node"]}' )" + program +
      " >'a kit/dsys.json'; dsys raft ";
  const auto verdicts = [](const std::string& out) { return out.substr(out.find("\nVerdicts")); };
  const std::string run = "demo election --length 400ms --verdicts ";
  const ProgramResult reference = run_dsys("raft " + run);
  CHECK(has(reference.out, "Scenario election"));
  CHECK(verdicts(run_dsys("raft " + run + "--exec " + command).out).substr(0, 200) ==
        verdicts(reference.out).substr(0, 200));
  const ProgramResult folder =
      run_shell(kit + "demo 'a kit' --scenario election --length 400ms --verdicts");
  CHECK(has(folder.out, "the program `cd \"a kit\" &&"));
  CHECK(verdicts(folder.out).substr(0, 200) == verdicts(reference.out).substr(0, 200));
  CHECK(run_shell(kit + "check 'a kit' --scenario election --seeds 1").status == 0);
  CHECK(has(run_dsys("hashring grade --impl flaw:no-wrap --stage 1 --first-loss").out,
            "Points are lost in A"));
  check_refused(run_shell(kit + "demo 'a kit' --exec x"), "give one");
  check_refused(run_shell(kit + "grade 'a kit' --exec x"), "give one");
  check_refused(run_dsys("lock grade --impl flaw:fence-strict"), "one of the resource");
}

// --- help ---

TEST_CASE("help explains faults with the events of the problem, and each verb") {
  const std::string faults = run_dsys("raft help faults").out;
  CHECK(has(faults, "crash NODE"));
  CHECK(has(faults, "leader"));
  CHECK(has(faults, "BecameLeader (term)"));
  CHECK(has(run_dsys("help faults").out, "Faults and scripts"));
  CHECK(run_dsys("help raft demo").out == run_dsys("raft demo --help").out);
  CHECK(run_dsys("raft help").out == run_dsys("raft --help").out);
  check_refused(run_dsys("help nosuch"), "no such verb");
}

// --- progress ---

TEST_CASE("progress knows demos, broken flaws, and points of the first stages out of all") {
  const ProgramResult ran = run_shell(
      "dsys raft demo >/dev/null; dsys raft break self-compare >/dev/null; "
      "echo '" +
      program +
      " hashring node' >mine; dsys hashring grade --exec 'sh mine' --stage 1 >/dev/null; dsys "
      "progress");
  CHECK(has(ran.out, "1 demo, broke 1 of "));
  CHECK(has(ran.out, "grade 20 of 100, stage 1"));
  CHECK(has(ran.out, "next: dsys raft read"));
}

TEST_CASE("without a place for its state dsys works, and says that nothing is kept") {
  const ProgramResult ran = run_shell("unset XDG_STATE_HOME HOME; dsys progress");
  CHECK(ran.status == 0);
  CHECK(has(ran.out, "It is not kept: neither XDG_STATE_HOME nor HOME is set."));
}

}  // namespace dsys

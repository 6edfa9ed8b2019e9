// What people type first, and the verdicts that they read.
#include "apps/dsys/problems.hpp"
#include "common/formats/json.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::first_words_test {

TEST_CASE("first words: a verb may stand before its problem") {
  for (const auto& [typed, meant] : std::vector<std::pair<std::string, std::string>>{
           {"demo raft --seed 3", "raft demo --seed 3"},
           {"read raft --list", "raft read --list"},
           {"list lb", "lb list"},
           {"quiz raft --list --seed 1", "raft quiz --list --seed 1"},
           {"grade cap --help", "cap grade --help"},
           {"start raft x", "raft start x"},
           {"retention queue", "queue retention"}}) {
    const std::string words = typed;  // clang 14 captures no binding
    CAPTURE(words);
    const ProgramResult ran = run_dsys(typed);
    CHECK(ran.status == 0);
    CHECK(ran.out == run_dsys(meant).out);
  }
  check_refused(run_dsys("demo"), "say of which problem");
  check_refused(run_dsys("demo rafft"), "did you mean raft?");
}

TEST_CASE("first words: a verb, a flaw or a subject says which problem is meant") {
  check_refused(run_dsys("simulate"), "`dsys cache simulate`");
  check_refused(run_dsys("break stampede"), "`dsys cache break stampede`");
  check_refused(run_dsys("demo figure-8"), "`dsys raft demo figure-8`");
  check_refused(run_dsys("consistent hashing"), "the nearest is `dsys hashring`");
  check_refused(run_dsys("distributed lock"), "the nearest is `dsys lock`");
  check_refused(run_dsys("cache plan 3"), "`dsys plan 3 cache`");
  check_refused(run_shell("touch s; dsys raft demo --script s"), "--scenario FILE");
  CHECK(run_dsys("Raft list").out == run_dsys("raft list").out);
}

TEST_CASE("an answer tells neither of what did not happen, nor compares a run with itself") {
  const auto answer = [](const std::string& words) {
    return parsed(words + " --json")["answer"].get<std::string>();
  };
  const std::string leaderless = answer("raft demo --impl flaw:votes-not-counted");
  CHECK_FALSE(has(leaderless, "none"));
  CHECK(has(leaderless, "did not happen in this run"));
  CHECK(has(answer("cache demo stampede"), "Without"));
  CHECK_FALSE(has(answer("cache demo stampede --impl flaw:stampede"), "Without"));
}

TEST_CASE("first words: a folder with the name of a problem is still graded") {
  const ProgramResult ran =
      run_shell(R"(mkdir raft; echo '{"problem":"nosuch","run":["x"]}' >raft/dsys.json;)"
                "dsys grade raft");
  check_refused(ran, "'nosuch'");
}

TEST_CASE("first words: the name of a system runs its demo, and says which command that is") {
  for (const auto& [typed, meant] : std::vector<std::pair<std::string, std::string>>{
           {"kafka", "queue demo"},
           {"Redis --seed 2", "cache demo --seed 2"},
           {"demo etcd", "lock demo"},
           {"zookeeper list", "zklock list"},
           {"2pc", "transactions demo --protocol 2pc"},
           {"3pc", "transactions demo --protocol 3pc"},
           {"saga", "transactions demo --protocol saga"}}) {
    const std::string words = typed;  // clang 14 captures no binding
    CAPTURE(words);
    const ProgramResult ran = run_dsys(typed);
    CHECK(ran.status == 0);
    CHECK(ran.out == run_dsys(meant).out);
    CHECK(ran.err == "dsys: that was `dsys " + meant + "`\n");
  }
  check_refused(run_dsys("kafka --seed x"), "--seed");
  check_refused(run_dsys("paxos"), "the nearest is `dsys raft`");
  check_refused(run_dsys("read Consistent-Hashing"), "the nearest is `dsys hashring`");
}

TEST_CASE("first words: the list names aliases and own verbs, a problem's help its own options") {
  std::string list = run_dsys("list").out;
  std::erase_if(list, [](char letter) { return letter == ' ' || letter == '\n'; });
  for (const cli::PlannedProblem& one : all_problems()) {
    CAPTURE(one.name);
    if (!one.alias.empty()) CHECK(has(list, fmt::format("{},{}", one.name, one.alias)));
    if (one.problem == nullptr) continue;
    std::vector<std::string_view> verbs;
    for (const problem::CustomSubcommand& verb : one.problem().custom_subcommands)
      verbs.push_back(verb.name);
    CHECK(has(list, fmt::format("{}{}", one.name, fmt::join(verbs, "|"))));
  }
  CHECK(has(run_dsys("lb --help").out, "--slow NxTIMES"));
}

TEST_CASE("first words: a problem's own demo and its own verbs count as demos") {
  const ProgramResult ran =
      run_shell("for i in 1 2; do dsys cap; dsys queue retention; done >/dev/null; dsys progress");
  CHECK(has(ran.out, "cap           1 demo\n"));
  CHECK(has(ran.out, "queue         1 demo\n"));
}

TEST_CASE("verdicts: what holds is counted without the witnesses, and named by --verdicts") {
  const Json verdicts = parsed("raft demo --json")["verdicts"];
  const auto holding = std::count_if(verdicts.begin(), verdicts.end(),
                                     [](const Json& one) { return one["kind"] != "sometimes"; });
  const std::string out = run_dsys("raft demo").out;
  CHECK(has(out, fmt::format("\nAll {} guarantees hold (`dsys raft list` has them).\n", holding)));
  CHECK_FALSE(has(out, "RF-S1"));
  CHECK(has(run_dsys("raft demo --verdicts").out, "holds     RF-S1 Election Safety"));
}

TEST_CASE("verdicts: what is broken has its name, and what is not judged or not seen is said") {
  const std::string broken = run_dsys("raft demo retries --impl flaw:no-session").out;
  CHECK(has(broken, "BROKEN    RF-S9 Exactly once"));
  CHECK(has(broken, "The other "));
  CHECK_FALSE(has(broken, "Election Safety"));
  const std::string cut = run_dsys("lock demo --length 1s").out;
  CHECK(has(cut, "not judged: the run ends too soon"));
  CHECK_FALSE(has(cut, "\nAll "));
  CHECK(has(run_dsys("raft demo --length 10ms").out, "That says little"));
  CHECK_FALSE(has(run_dsys("raft demo --exec false").out, "\nAll "));
}

TEST_CASE("verdicts: check names a witness only if no seed has shown it") {
  const std::string check = "raft check --scenario tour --seeds 1";
  CHECK_FALSE(has(run_dsys(check).out, "seen"));
  CHECK_FALSE(has(run_dsys(check).out, "1 seeds"));
  CHECK(has(run_dsys(check + " --verdicts").out, "RF-W1 leaders change: seen in 1 of 1 seed\n"));
  CHECK(has(run_dsys(check + " --length 10ms").out, "never seen: leaders change"));
}

}  // namespace dsys::first_words_test

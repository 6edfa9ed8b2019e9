// `play` in a terminal. tests/integration/visualizer has it in a browser.
#include "common/formats/json.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

namespace dsys {
namespace {

const std::string figure_8_game = "raft play --break commit-old-term";

// As a person would: each choice by the beginning of its sentence.
std::string numbers_of_choices(const std::string& game, const std::vector<std::string>& wanted) {
  std::string numbers;
  for (const std::string& words : wanted) {
    const Json choices =
        parsed(game + " --json" + (numbers.empty() ? "" : " --choices ") + numbers)["choices"];
    const auto found = std::find_if(choices.begin(), choices.end(), [&](const Json& one) {
      return one.get<std::string>().starts_with(words);
    });
    CAPTURE(words);
    CAPTURE(choices.dump());
    REQUIRE(found != choices.end());
    numbers += (numbers.empty() ? "" : ",") + std::to_string(found - choices.begin() + 1);
  }
  return numbers;
}

ProgramResult game_played(const std::string& game, const std::string& typed) {
  return run_shell("printf '" + typed + "' | dsys " + game);
}

TEST_CASE("play: figure 8 is found by hand in 11 choices, and the last line replays it") {
  const std::string numbers = numbers_of_choices(
      figure_8_game,
      {"n2 has waited for an election timeout", "n3 is asked whether n2 could win",
       "n3 gets 1 entry from n1", "n1 gets a refusal from n3", "n3 gets 1 entry from n1",
       "n1 hears that n3 has the log up to index 2", "n2 hears from n3 that it could win",
       "n3 is asked by n2 for a vote", "n2 gets the vote of n3", "n1 gets 1 entry from n2",
       "n2 gets a refusal from n1"});
  const ProgramResult ran =
      game_played(figure_8_game + " --save way.json && exit; dsys raft demo --replay way.json",
                  numbers + "\\n");
  CHECK(ran.status == 1);
  CHECK(has(ran.out, "RF-S4 Leader Completeness is broken"));
  CHECK(has(ran.out, "You broke it in 11 moves; par is 11."));
  CHECK(has(ran.out, "The mistake shows at move 6: n1 commits up to index 2"));
  CHECK(has(ran.out, "RF-S4 Leader Completeness, at step 11"));
  const ProgramResult again =
      run_shell("dsys " + figure_8_game + " --choices " + numbers +
                " | sed -n '/^Replay: /,$p' | sed 's/^Replay: //' >again; . ./again");
  CHECK(again.status == 1);
  CHECK(has(again.out, "You broke it in 11 moves"));
}

TEST_CASE("play: u takes back, and the choices are those of before") {
  const ProgramResult ran = game_played("raft play", R"(u\n2\n1\nu\nu\n3\n)");
  CHECK(ran.status == 0);
  CHECK(has(ran.out, "There is nothing to take back."));
  CHECK(ran.out.ends_with("Replay: dsys raft play elections --choices 3\n"));
  const auto listed = [](const std::string& out) {
    const std::size_t begin = out.rfind("Move 2: what");
    return out.substr(begin, out.find("A number", begin) - begin);
  };
  CHECK(listed(ran.out) == listed(run_dsys("raft play --choices 3").out));
}

TEST_CASE("play: s shows what the nodes hold now") {
  const std::string out = game_played(figure_8_game, R"(s\n)").out;
  CHECK(has(out, "\n  n1\n    current_term=3 voted_for=n1 role=leader"));
  CHECK(has(out, "\n    log:\n      (term=1 command=(serial=0 operation=noop value=0))\n"));
  CHECK(has(out, "\n  n2\n    current_term=3 role=follower"));
  CHECK(has(game_played("lock play zombie", R"(s\n)").out, "\n  r1\n"));
}

TEST_CASE("play: s shows the fields of a program, plain or as Python's kit writes them") {
  const auto shown = [](const std::string& state) {
    return run_shell(R"(cat >node <<'END'
while read -r line; do echo '{"effects":[],"state":)" +
                     state + R"(}'; done
END
echo s | dsys raft play --exec 'sh node')")
        .out;
  };
  CHECK(has(shown(R"({"term":2,"vote":{"for":"n3"}})"), "term=2 vote=(for=n3)\n"));
  CHECK(has(shown(R"(["next",["dict","n2",1],"votes",["set","n1","n3"]])"),
            "next=[n2: 1] votes=[n1, n3]\n"));
  CHECK(has(shown("7"), "n1 shows no fields"));
}

TEST_CASE("play: a program that fails has not been broken, and its last words keep their lines") {
  const ProgramResult ran = run_shell(R"(cat >node <<'END'
read -r line; echo '{"effects":[]}'
while read -r line; do
  case $line in *'"event":"timer"'*) printf 'Traceback:\n    1/0\n' >&2; exit 1;; esac
  echo '{"effects":[{"set_timer":{"timer":{"type":"ElectionTimeout"},"after_ns":1000}}],"state":0}'
done
END
echo 1 | dsys raft play --exec 'sh node')");
  CHECK(ran.status == 1);
  CHECK(has(ran.out, "|     1/0\n"));
  CHECK(has(ran.out, "The game ends after 1 move: the program of n1 has failed."));
}

TEST_CASE("play: harm that has not shown yet is not denied, and nothing is said twice") {
  const std::string out = run_dsys(figure_8_game + " --choices 3,4,4,2,4,4,3,6,5").out;
  CHECK(has(out, "No broken guarantee has shown after 9 moves"));
  CHECK(has(out, "n2  becomes leader of term 4"));
  CHECK_FALSE(has(out, "n2  leads term 4"));
  CHECK(has(out, "n1  applies index 2"));
  CHECK_FALSE(has(run_dsys("cap play two-reads").out, "So far:\n\n"));
}

TEST_CASE("play: ? sees a trap that changes only what a node holds") {
  const std::string way = " --choices 1,3,1,1,3,3,2,2,3,3,2,1,4";
  CHECK(has(game_played("cache play stale-set" + way, "?\n").out,
            "At choice 3, the flaw cache.stale-set"));
  CHECK(has(game_played("cache play --break stale-set" + way, "?\n").out, "At choice 3, "));
}

TEST_CASE("play: ? says where the reference has gone another way") {
  const std::string out =
      game_played("lock play --break no-fencing --choices 2,1,1,1,1,1,1", "?\n").out;
  CHECK(has(out, "another way at move 6: n2 sends ReadRequest"));
  CHECK(has(out, "token=3"));
}

TEST_CASE("play: ? names the guarantees, and the choice at which the reference does otherwise") {
  const std::string numbers = numbers_of_choices(
      figure_8_game,
      {"n3 gets 1 entry from n1", "n1 gets a refusal from n3", "n3 gets 1 entry from n1"});
  const std::string early = game_played(figure_8_game, "?\\n").out;
  CHECK(has(early, "The reference guards RF-S4"));
  CHECK_FALSE(has(early, "the reference would not"));
  CHECK(has(game_played(figure_8_game + " --choices " + numbers, "?\\n").out,
            "n1 commits up to index 2"));
  CHECK(has(game_played("raft play figure-8 --choices " + numbers, "?\\n").out,
            "the flaw raft.commit-old-term"));
}

TEST_CASE("play: a hint leads back out of a dead end") {
  const std::string numbers = numbers_of_choices(figure_8_game, {"n3 has waited"});
  CHECK(has(game_played(figure_8_game + " --choices " + numbers, "h\\n").out, "take back 1."));
}

TEST_CASE("play: the bounds of the search are used up") {
  const std::string numbers =
      numbers_of_choices("raft play", {"n1 has waited", "n2 has waited", "n3 crashes"});
  const std::string left = parsed("raft play --json --choices " + numbers)["choices"].dump();
  CHECK(has(left, "n3 restarts"));
  CHECK_FALSE(has(left, "crashes"));
  CHECK_FALSE(has(left, "has waited"));
}

TEST_CASE("play: every kind of fault can be chosen") {
  const std::string game = "raft play --any-fault";
  const std::string numbers =
      numbers_of_choices(game, {"n1 has waited", "n2 gets the PreVote of n1, and a copy stays",
                                "the PreVote from n1 to n3 is lost", "n2 crashes", "n2 restarts",
                                "n3 loses power", "a long time passes for n1"});
  CHECK(parsed(game + " --json --choices " + numbers)["steps"].size() == 7);
}

TEST_CASE("play: a program plays as the flaw that it is") {
  const std::string game = "raft play figure-8 --json --choices 1,1,1 ";
  const Json own = parsed(game + "--exec '" + program + " raft node --flaw commit-old-term'");
  CHECK(own["choices"] == parsed(game + "--impl flaw:commit-old-term")["choices"]);
  CHECK(has(run_dsys("raft play --exec true").out, "FAILED"));
}

TEST_CASE("play: each search of each problem has choices, and no two read the same") {
  const Json problems = parsed("list --json")["problems"];
  for (const Json& problem : problems) {
    const std::string game = problem["name"].get<std::string>() + " play ";
    if (has(run_dsys(game).err, "--html FILE")) continue;  // it has no search
    const Json searches = parsed(game + "--list --json")["searches"];
    for (const Json& search : searches) {
      const std::string words = game + search["name"].get<std::string>() + " --json --choices 1";
      auto choices = parsed(words)["choices"].get<std::vector<std::string>>();
      CAPTURE(words);
      std::sort(choices.begin(), choices.end());
      CHECK_FALSE(choices.empty());
      CHECK(std::adjacent_find(choices.begin(), choices.end()) == choices.end());
    }
  }
}

TEST_CASE("play: what cannot be played says what can") {
  check_refused(run_dsys("hashring play"), "`dsys hashring demo --html FILE`");
  check_refused(run_dsys("raft play figure8"), "did you mean figure-8?");
  check_refused(run_dsys("raft play --choices 1,99"), "number 2 of them is '99'");
  check_refused(run_dsys(figure_8_game + " --exec true"), "the flaw plays the nodes");
  check_refused(run_dsys("raft play --any-fault --save it"), "leave out --any-fault");
  check_refused(run_dsys("cache play --break stampede"), "`dsys cache break stampede --html FILE`");
  check_refused(run_dsys("raft play --save --json"), "such as way.json");
  const ProgramResult endless = run_shell("yes what | dsys raft play");
  CHECK(endless.status == 0);
  CHECK(has(endless.out, "'what' is no choice"));
}

}  // namespace
}  // namespace dsys

// The plan for the evenings that are left, and the cards for Anki.
#include "common/formats/json.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <sstream>
#include <string>

namespace dsys {
namespace {

// A line each.
std::string planned_commands(const Json& plan) {
  std::string commands;
  for (const Json& evening : plan["evenings"]) {
    for (const Json& task : evening["tasks"]) commands += task["command"].get<std::string>() + "\n";
  }
  return commands;
}

std::string planned_after(const std::string& done, const std::string& words) {
  return planned_commands(
      Json::parse(run_shell("{ " + done + "; } >said; dsys plan --json " + words).out));
}

TEST_CASE("plan: no evening is empty or too long, and the last ends with a whole interview") {
  for (const std::size_t days : {1U, 3U, 14U, 90U}) {
    for (const int minutes : {60, 90, 600}) {
      const Json plan =
          parsed("plan --json " + std::to_string(days) + " --minutes " + std::to_string(minutes));
      REQUIRE(plan["evenings"].size() == days);
      for (const Json& evening : plan["evenings"]) {
        CHECK_FALSE(evening["tasks"].empty());
        CHECK(evening["minutes"] <= minutes);
      }
      const Json& last = plan["evenings"].back()["tasks"].back();
      const auto name = last["problem"].get<std::string>();
      CHECK(last["command"] == "dsys " + name + " interview");
      CHECK(has(planned_commands(plan), "dsys " + name + " read"));
      CHECK_FALSE(has(plan["left_out"].dump(), '"' + name + '"'));
    }
  }
}

TEST_CASE("plan: few evenings meet many problems, and say which have no time; many build all") {
  CHECK(has(run_dsys("plan 1").out, "There is no time for cache, cap,"));
  CHECK(parsed("plan 4 --json")["left_out"].empty());
  CHECK_FALSE(has(planned_after("true", "3"), " grade "));
  CHECK(has(planned_after("true", "7"), "dsys hashring grade my-hashring --stage 1\n"));
  const std::string all = planned_after("true", "90");
  CHECK(has(all, "dsys zklock grade my-zklock --stage 5\n"));
  CHECK(all.find("raft start my-raft") < all.find("my-raft --stage 1"));
  CHECK(all.find("my-raft --stage 1") < all.find("my-raft --stage 2"));
}

TEST_CASE("plan: what is done is left out, and the weakest part is practised") {
  const std::string fresh = planned_after("true", "2 cache");
  const std::string later = planned_after(
      "dsys cache read --section two; dsys cache break delete-first; "
      R"(printf 'said all\n== Failures\nsaid' | dsys cache interview --answers -)",
      "2 redis");
  for (const char* done :
       {"Two-minute answer", "break delete-first", "read interview", "Picture"}) {
    CAPTURE(done);
    CHECK(has(fresh, done));
    CHECK_FALSE(has(later, done));
  }
  CHECK(has(later, "dsys cache interview --step Failures\n"));
  CHECK_FALSE(has(later, "hashring"));
}

TEST_CASE("plan: a problem that is new goes before a weak part of another") {
  const std::string plan =
      planned_after("dsys hashring interview --answers /dev/null", "2 days hashring cache");
  CHECK(plan.starts_with("dsys cache read"));
}

TEST_CASE("plan: the last interview is about the weakest problem, else about a prepared one") {
  CHECK(planned_after("true", "3").ends_with("dsys transactions interview\n"));
  CHECK(planned_after("dsys raft interview --answers /dev/null", "3")
            .ends_with("dsys raft interview\n"));
}

TEST_CASE("plan: what was met is not said to have no time, and spare minutes go to a quiz") {
  const ProgramResult ran =
      run_shell("dsys cache interview --step picture --answers /dev/null >said; dsys plan 1");
  CHECK(has(ran.out, "There is no time for loadbalancer,"));
  CHECK(has(planned_after("true", "3"), "dsys hashring quiz --count 5\n"));
}

TEST_CASE("plan: its commands run as they are printed") {
  std::istringstream commands(planned_after("true", "4") + planned_after("true", "2 cap"));
  for (std::string command; std::getline(commands, command);) {
    CAPTURE(command);
    // The folder is made by an earlier one.
    if (has(command, " grade ")) command += " --help";
    CHECK(run_shell(command).status == (has(command, " break ") ? 1 : 0));
  }
}

TEST_CASE("plan: wrong days, minutes and problems are refused") {
  check_refused(run_dsys("plan"), "as in `dsys plan 3`");
  check_refused(run_dsys("cache plan"), "`dsys plan 3 cache`");
  check_refused(run_dsys("plan 0"), "from 1 to 90");
  check_refused(run_dsys("plan soon"), "'soon'");
  check_refused(run_dsys("plan 3 --minutes 10"), "from 60 to 600");
  check_refused(run_dsys("plan 3 rafft"), "did you mean raft?");
}

TEST_CASE("plan: the list says where to begin, and how long each takes") {
  const std::string list = run_dsys("list").out;
  CHECK(has(list, "Begin with `dsys hashring`"));
  CHECK(has(list, "25 minutes to read"));
  CHECK(list.substr(0, list.find('\n', list.find("Raft consensus"))).ends_with(" 6 h"));
}

TEST_CASE("cards: each has four fields, a front of its own, and HTML only of ours") {
  const ProgramResult ran = run_shell("dsys quiz --anki deck.txt >&2; cat deck.txt");
  CHECK(ran.out.starts_with("#separator:Tab\n#html:true\n"));
  std::istringstream lines(ran.out);
  std::set<std::string> fronts;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with('#')) continue;
    CAPTURE(line);
    CHECK(std::count(line.begin(), line.end(), '\t') == 3);
    CHECK(fronts.insert(line.substr(0, line.find('\t'))).second);
    for (const char* raw : {"\t\t", "\"", "`", "**", " < ", " <= "}) CHECK_FALSE(has(line, raw));
  }
  CHECK(has(ran.err, "Wrote " + std::to_string(fronts.size()) + " cards to 'deck.txt'"));
  CHECK(has(ran.out, "\tdsys::zklock\tfollow-up\n"));
}

TEST_CASE("cards: of one problem they are its quiz, and the follow-ups of reading and interview") {
  const std::string deck = run_dsys("cache quiz --anki -").out;
  CHECK(has(deck, "\tdsys::cache\tquiz\n"));
  CHECK(has(deck, "<br>Who notices a dead cache?\tClients, after a few timeouts"));
  CHECK(has(deck, "<br>How do you choose the time to live?\t<b>What is the first question?</b>"));
  CHECK_FALSE(has(deck, "dsys::raft"));
  check_refused(run_dsys("quiz --anki /no/such/deck.txt"), "cannot be written");
  check_refused(run_dsys("quiz --anki deck.apkg"), "such as dsys.txt");
  check_refused(run_dsys("quiz --anki deck.txt --count 3"), "no other option");
}

TEST_CASE("cards: an empty file and an earlier deck are replaced, and no other file is") {
  const ProgramResult again =
      run_shell(": >deck; dsys cache quiz --anki deck && dsys raft quiz --anki deck");
  CHECK(again.status == 0);
  const ProgramResult other = run_shell("echo mine >notes; dsys quiz --anki notes; cat notes");
  CHECK(other.out == "mine\n");
  CHECK(has(other.err, "is not overwritten"));
}

}  // namespace
}  // namespace dsys

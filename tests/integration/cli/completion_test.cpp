// What the program says about itself: its version, what Tab offers, its man pages. Real shells
// press Tab in tests/integration/packages/press_tab.
#include "common/formats/json.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <sstream>
#include <string>
#include <vector>

namespace dsys {
namespace {

using Offered = std::vector<std::string>;

// Without what each means.
Offered offered_after(const std::string& typed) {
  const ProgramResult ran = run_dsys("completion --of " + typed);
  CHECK(ran.status == 0);
  CHECK(ran.err.empty());
  Offered words;
  std::istringstream lines(ran.out);
  for (std::string line; std::getline(lines, line);) {
    words.push_back(line.substr(0, line.find('\t')));
  }
  return words;
}

TEST_CASE("the version names a commit") {
  const std::string form = R"('dsys [0-9.]+ \(commit ([0-9a-f]{7}(, changed)?|unknown)\)')";
  CHECK(run_shell("dsys --version | grep -Ex " + form).status == 0);
}

TEST_CASE("completion offers problems, commands and verbs") {
  CHECK(offered_after("ra") == Offered{"raft"});
  CHECK(offered_after("tx") == Offered{"txn"});
  CHECK(offered_after("prog") == Offered{"progress"});
  CHECK(offered_after("--vers") == Offered{"--version"});
  CHECK(offered_after("cache sim") == Offered{"simulate"});
  CHECK(offered_after("raft sim").empty());
  CHECK(offered_after("help fau") == Offered{"faults"});
}

TEST_CASE("completion offers the verbs and options of histories") {
  CHECK(offered_after("hist") == Offered{"history"});
  CHECK(offered_after("history ''") == Offered{"check", "sort"});
  CHECK(offered_after("history check --mod") == Offered{"--model"});
  CHECK(offered_after("history check --model kv ''") == Offered{":files"});
}

TEST_CASE("completion offers every scenario and flaw that the list has") {
  const Json listed = parsed("raft list --json");
  Offered scenarios;
  for (const Json& one : listed.at("scenarios")) scenarios.push_back(one.at("name").as_string());
  CHECK(offered_after("raft demo --scenario ''") == scenarios);
  CHECK(offered_after("raft break raft.") == listed.at("flaws").get<Offered>());
}

TEST_CASE("completion knows whose value comes next") {
  CHECK(offered_after("raft demo --trace=m") == Offered{"--trace=messages"});
  CHECK(offered_after("raft break --trace all commit-old") == Offered{"commit-old-term"});
  CHECK(offered_after("raft break commit-old-term commit-old").empty());
  CHECK(offered_after("raft demo --seed ''").empty());
  CHECK(offered_after("raft grade ''") == Offered{":folders"});
}

TEST_CASE("completion runs no command, and says nothing of words that are none") {
  CHECK(run_shell("dsys completion --of raft start kit --lang go '' && [ ! -e kit ]").status == 0);
  for (const char* typed : {"nothing ''", "raft nothing ''", "'' ''", "? ''", "--json ''"}) {
    CAPTURE(typed);
    CHECK(offered_after(typed).empty());
  }
  check_refused(run_dsys("completion tcsh"), "bash, zsh, fish");
}

TEST_CASE("the manual has a page for each problem, and every option that a verb's help has") {
  const ProgramResult ran = run_shell(R"sh(dsys manual man >/dev/null && cat man/dsys.1 &&
      for verb in $(dsys completion --of cache '' | cut -f1 | grep -vx help); do
        for option in $(dsys cache $verb --help | grep -oE '^ +--[a-z-]+'); do
          sed 's/\\-/-/g' man/dsys-cache.1 | grep -qF -e "fB$option\\fR" || echo "$option" >&2
        done
      done)sh");
  CHECK(ran.status == 0);
  CHECK(ran.err.empty());
  CHECK(has(ran.out, R"(\fBdsys\-zklock\fR(1))"));
  CHECK(has(ran.out, "dsys progress"));
  check_refused(run_dsys("manual /dev/null/man"), "cannot be written");
}

}  // namespace
}  // namespace dsys

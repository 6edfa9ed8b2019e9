// On a screen of a given size: where lines break, what is paged, lanes and colours.
#include "apps/dsys/problems.hpp"
#include "common/core/text.hpp"
#include "common/terminal/text_width.hpp"
#include "common/terminal/wrapping.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::terminal_test {

struct Screen {
  unsigned columns = 80;
  unsigned rows = 24;
  std::string setting = "PAGER= NO_COLOR=1";
};

// What the screen was given, by both streams; `err` is what a pager has put into the file `paged`.
ProgramResult on(const Screen& screen, const std::string& words) {
  ProgramResult ran = run_shell(fmt::format(
      R"(touch paged; TERM=xterm LC_ALL=C {} script -qec "stty rows {} cols {}; '{}' {}" /dev/null; )"
      "status=$?; cat paged >&2; exit $status",
      screen.setting, screen.rows, screen.columns, program, words));
  std::erase(ran.out, '\r');
  return ran;
}

std::vector<std::string> rows_in(const std::string& text) {
  std::vector<std::string> rows;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) rows.push_back(line);
  return rows;
}

void check_fits(const Screen& screen, const std::string& words, int status) {
  CAPTURE(words);
  const ProgramResult ran = on(screen, words);
  CHECK(ran.status == status);
  CHECK_FALSE(ran.out.empty());
  for (const std::string& row : rows_in(ran.out)) {
    CAPTURE(row);
    // A bar of progress is wiped out.
    CHECK((terminal::columns_of(row) <= screen.columns || has(row, "\033[K")));
  }
}

// The lanes of the first row that has these words, without blanks around them.
std::string lanes_beside(const std::string& text, std::string_view words, std::size_t columns) {
  for (const std::string& row : rows_in(text)) {
    if (has(row, words)) return row.substr(10, columns);
  }
  return "no such row";
}

TEST_CASE("screen: every help fits 80 columns") {
  std::vector<std::string> helps{"--help",          "list --help",      "quiz --help",
                                 "progress --help", "doctor --help",    "help talks",
                                 "plan --help",     "interview --help", "read interview --help"};
  helps.insert(helps.end(), {"history --help", "history check --help", "history sort --help"});
  for (const cli::PlannedProblem& one : all_problems()) {
    if (one.problem == nullptr) continue;
    for (const char* words :
         {"--help", "demo --help", "break --help", "check --help", "read --help", "quiz --help",
          "start --help", "grade --help", "protocol --help", "node --help", "list --help",
          "help faults", "help scenarios", "help cast"}) {
      helps.push_back(fmt::format("{} {}", one.name, words));
    }
    for (const problem::CustomSubcommand& verb : one.problem().custom_subcommands) {
      helps.push_back(fmt::format("{} {} --help", one.name, verb.name));
    }
  }
  for (const std::string& words : helps) check_fits({}, words, 0);
}

TEST_CASE("screen: an error breaks between words, and is one line in a pipe") {
  for (const char* words : {"nosuch", "raft demo --scenario nope", "raft read --section nope",
                            "raft demo --impl nope", "raft frobnicate"}) {
    check_fits({}, words, 2);
    const std::vector<std::string> piped = rows_in(run_dsys(words).err);
    REQUIRE(piped.size() == 1);
    CHECK(piped[0].size() > 80);
    CHECK(rows_in(on({}, words).out) == terminal::lines_within(piped[0], 80));
  }
}

TEST_CASE("screen: stories, traces and reports fit, and JSON stays one line") {
  for (const unsigned columns : {60U, 80U, 100U, 140U}) {
    for (const char* words :
         {"raft demo", "queue demo", "raft demo --length 400ms --trace messages",
          "transactions list", "raft check --explore lost-answer"}) {
      check_fits({.columns = columns}, words, 0);
    }
  }
  CHECK(rows_in(on({}, "raft demo --json").out).size() == 1);
}

TEST_CASE("screen: a long line goes on below its last column, in its style") {
  CHECK(terminal::fitted("  --a  one two three four\nfits  so\n", 20) ==
        "  --a  one two three\n       four\nfits  so\n");
  CHECK(terminal::fitted("\033[1mone two\033[0m", 5) == "\033[1mone\033[0m\n\033[1mtwo\033[0m");
  CHECK(terminal::fitted("a 0123456789", 8) == "a 0123456789");
}

TEST_CASE("screen: dsys alone fits, however much has been begun") {
  std::string all;
  for (const cli::PlannedProblem& one : all_problems()) {
    all += fmt::format("'{}' {} read --section question >/dev/null; ", program, one.name);
  }
  const ProgramResult ran = on({}, "--version >/dev/null; " + all + "'" + program + "'");
  CHECK(has(ran.out, "6 h (begun)"));
  CHECK(rows_in(ran.out).size() < 24);
}

const Screen with_pager{.setting = "PAGER='cat >paged' NO_COLOR=1"};

TEST_CASE("screen: what is longer is paged, and keeps its status") {
  for (const char* words :
       {"raft demo", "raft break", "raft list", "raft demo --help", "help faults", "hashring",
        "raft demo retries --impl flaw:no-session"}) {
    CAPTURE(words);
    const ProgramResult paged = on(with_pager, words);
    const ProgramResult bare = on({}, words);
    CHECK(paged.err == bare.out);
    CHECK(paged.status == bare.status);
    CHECK_FALSE(has(paged.out, "\n"));
  }
  CHECK(on({.setting = "PAGER=true"}, "raft demo retries --impl flaw:no-session").status == 1);
  CHECK(has(on({.setting = "PAGER=no-such-pager"}, "raft demo").out, "guarantees hold"));
}

TEST_CASE("screen: what fits, streams, is huge or is for programs is not paged") {
  for (const char* words : {"", "raft check --seeds 1", "raft demo --trace all",
                            "raft demo --trace json", "raft demo --trace messages --length 400s"}) {
    CAPTURE(words);
    const ProgramResult ran = on(with_pager, words);
    CHECK(ran.err.empty());
    CHECK(rows_in(ran.out).size() > 10);
  }
}

TEST_CASE("lanes: the default from 100 columns on, where the nodes fit") {
  const auto has_lanes = [](unsigned columns, const std::string& words) {
    return has(on({.columns = columns}, "raft demo " + words).out, " |  ");
  };
  CHECK(has_lanes(100, ""));
  CHECK_FALSE(has_lanes(99, ""));
  CHECK_FALSE(has_lanes(140, "--no-lanes"));
  CHECK(has_lanes(80, "--lanes"));
  CHECK_FALSE(has_lanes(50, "--lanes"));
  CHECK_FALSE(has(run_shell("COLUMNS=200 dsys raft demo").out, " |  "));
}

TEST_CASE(
    "lanes: a crash is a cross, there is no line until the restart, and messages have arrows") {
  const std::string out = on({.columns = 140}, "raft demo").out;
  CHECK(lanes_beside(out, "votes for n5", 25) == "*<----------------------o");
  CHECK(lanes_beside(out, "n5 crashes", 25) == "|     |     |     |     x");
  CHECK(lanes_beside(out, "stands for election in term 2", 25).ends_with("|      "));
  CHECK(lanes_beside(out, "n5 restarts", 25) == "|     |     |     |     *");
  CHECK(lanes_beside(out, "y is 7", 25).back() != ' ');
  CHECK(lanes_beside(out, "asks n1: x := 1", 31) == "|<----------------------------*");
  const std::string paused =
      on({.columns = 140}, "raft demo --fault '10ms pause n1' --fault '20ms power-loss n2'").out;
  CHECK(lanes_beside(paused, "n2 loses power", 13) == ":     x     |");
}

TEST_CASE("lanes: a message that a scenario tells has its arrow") {
  const std::string out = on({.columns = 140}, "cache demo stampede").out;
  CHECK(lanes_beside(out, "is offered version 1", 4) == "*<--");
}

TEST_CASE("lanes: a long story is as short as without them") {
  const std::string words = "raft demo --length 30s --fault 'random 20'";
  const std::string out = on({.columns = 200, .rows = 200}, words).out;
  CHECK(has(out, " ... "));
  CHECK(rows_in(out).size() == rows_in(on({.columns = 200}, words + " --no-lanes").out).size() + 1);
}

TEST_CASE("screen: each node has a colour of its own, the same in each form") {
  const auto colors_in = [](const std::string& words) {
    const std::string out = on({.setting = "PAGER= NO_COLOR="}, words).out;
    std::vector<std::string> colors;
    for (const std::string name : {"mn1", "mn2", "mn3", "mc1"}) {
      const std::size_t end = out.find(name);
      REQUIRE(end != std::string::npos);
      const std::size_t begin = out.rfind('\033', end);
      colors.push_back(out.substr(begin, end - begin));
    }
    return colors;
  };
  const std::vector<std::string> story = colors_in("raft demo");
  CHECK(std::set(story.begin(), story.end()).size() == 4);
  CHECK(colors_in("raft demo --lanes") == story);
  CHECK(colors_in("raft demo --trace messages") == story);
}

}  // namespace dsys::terminal_test

// Files that another dsys has written, or that a person has edited and saved.
#include "common/formats/json.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <string>

namespace dsys {
namespace {

const std::string first_ways =
    "'" + std::string(source_folder) + "/tests/compatibility/a016dad/ways'/";

ProgramResult with_progress(const std::string& text, const std::string& command) {
  return run_shell("mkdir -p state/dsys; echo '" + text + "' >state/dsys/progress.json; " +
                   command);
}

// A way of today, after sed has edited it.
ProgramResult replay_edited(const std::string& edit, const std::string& options = "") {
  return run_shell("dsys lock break fence-strict --save way >told; sed -i '" + edit +
                   "' way; dsys lock demo --replay way " + options);
}

}  // namespace

// --- Progress ---

TEST_CASE("the quiz score of an earlier dsys is shown until a question is answered") {
  const std::string old =
      R"({"version":1,"problems":{"raft":{"quiz":{"points":14,"of":15},"stage":0}}})";
  CHECK(has(with_progress(old, "dsys raft read --section numbers >text; dsys progress").out,
            "quiz 14 of 15"));
  CHECK(has(with_progress(old, "dsys raft quiz --answers 1=3 >text; dsys progress").out,
            "quiz 1 of 18"));
}

TEST_CASE("members of the progress that this dsys does not know are written back") {
  const ProgramResult ran =
      with_progress(R"({"mine":1,"problems":{"raft":{"mine":2,"stage":0,)"
                    R"("questions":[{"question":1,"streak":1,"day":5,"mine":3}]}}})",
                    "dsys raft quiz --answers 1=3 >text; cat state/dsys/progress.json");
  const Json kept = Json::parse(ran.out);
  const Json& raft = kept.at("problems").at("raft");
  CHECK(kept.at("mine") == 1);
  CHECK(raft.at("mine") == 2);
  CHECK(raft.at("questions").at(0).at("mine") == 3);
  CHECK(raft.at("questions").at(0).at("streak") == 2);
}

TEST_CASE("progress of version 1 becomes version 2 whole, with the head that was renamed") {
  const std::string old =
      R"({"version":1,"problems":{"raft":{"flaws_seen":["raft.no-persist"],"stage":2,)"
      R"("sections_read":["Numbers","The original answer, and why it breaks"]}}})";
  CHECK(has(with_progress(old, "dsys progress").out, "read 2 of 15 sections"));
  const Json kept = Json::parse(with_progress(old,
                                              "dsys raft interview --step numbers --answers "
                                              "/dev/null >text; cat state/dsys/progress.json")
                                    .out);
  const Json& raft = kept.at("problems").at("raft");
  CHECK(kept.at("version") == 2);
  CHECK(raft.at("sections_read") == Json::array({"Numbers", "Wrong answers"}));
  CHECK(raft.at("flaws_seen") == Json::array({"raft.no-persist"}));
  CHECK(raft.at("stage") == 2);
  CHECK(raft.at("interview").at("Numbers").at("played") == 1);
}

TEST_CASE("the folders that are made for the progress are the learner's alone") {
  const ProgramResult ran = run_shell(
      "umask 022; mkdir old; XDG_STATE_HOME=$PWD/old/new dsys raft quiz --answers 1=3 >text; "
      "stat -c %a old old/new old/new/dsys");
  CHECK(ran.out == "755\n700\n700\n");
}

// --- Ways ---

TEST_CASE("a way begins with the opening of its file") {
  const ProgramResult ran =
      replay_edited(R"(/opening/s/",$/; crash n2",/)", "--impl reference --json");
  CHECK(has(ran.out, R"("time_ns":0,"event":"crash","node":"n2")"));
  check_refused(replay_edited("s/settle/dance n1/"), "'way': the opening has 'dance n1'");
  check_refused(replay_edited("s/fire n1/fire n9/"), "the opening has 'fire n9 NextRound'");
  check_refused(replay_edited("s/n1 NextRound/n1 WorkDone/"), "cannot take its opening");
  check_refused(replay_edited("/opening/d"), "has no text \"opening\"");
}

TEST_CASE("a way of version 1 gets the opening of its day, also for other nodes") {
  const std::string words = "raft demo --json --replay " + first_ways + "raft.commit-old-term.json";
  CHECK(parsed(words)["violation"]["id"] == "RF-S4");
  CHECK(parsed(words + " --impl reference")["steps_taken"] == 15);
}

TEST_CASE("a way of version 1 is gone by nodes that have changed since, which is said") {
  const ProgramResult renumbered =
      run_dsys("zklock demo --replay " + first_ways + "zk.fence-strict.json");
  CHECK(has(renumbered.out, "BROKEN    ZK-S2"));
  CHECK(has(renumbered.err, "way of 2 steps; today's nodes go it in 2"));
  const ProgramResult longer =
      run_dsys("lock demo --replay " + first_ways + "lock.no-recheck.json");
  CHECK(has(longer.out, "BROKEN    LK-S5"));
  CHECK(has(longer.err, "way of 8 steps; today's nodes go it in 10"));
}

TEST_CASE("a way that its own flaw cannot go does not pass for a mended one") {
  const std::string edit = R"(s/"call":/"call":7/)";
  check_refused(replay_edited(edit), "another dsys has saved it");
  check_refused(replay_edited(edit, "--impl flaw:fence-strict"), "cannot take step");
  CHECK(replay_edited(edit, "--impl reference").status == 0);
  check_refused(replay_edited("/^ *.version/d; s/WorkDone/NextRound/"),
                "breaks nothing on this way");
  check_refused(replay_edited(R"(s/"version": 2/"version": 3/)"), "a newer dsys has saved it");
}

// --- As people save and type ---

TEST_CASE("answers, kits and ways are read with a byte-order mark, and as UTF-16") {
  for (const std::string saved :
       {R"(sed '1s/^/\xEF\xBB\xBF/')", "iconv -f UTF-8 -t UTF-16", "iconv -f UTF-8 -t UTF-16BE"}) {
    CAPTURE(saved);
    const auto with = [&](const std::string& source, const std::string& words) {
      return run_shell(source + " | " + saved + " >dsys.json; dsys " + words);
    };
    CHECK(has(with(R"(echo '{"1":3}')", "raft quiz --answers dsys.json").out, "Score: 1 of 1"));
    CHECK(
        has(with(R"(echo '{"problem":"raft","run":["x"],"build":[["false","é😀"]]}')", "grade").out,
            "é😀"));
    CHECK(with("cat " + first_ways + "raft.no-voted-for.json", "raft demo --replay dsys.json")
              .status == 1);
  }
}

TEST_CASE("a file that is no JSON is told with the place, and with the usual causes") {
  const auto with = [](const std::string& text, const std::string& words = "grade") {
    return run_shell("printf '" + text + "' >dsys.json; dsys " + words);
  };
  for (const std::string words :
       {"grade", "raft quiz --answers dsys.json", "raft demo --replay dsys.json"}) {
    check_refused(with(R"({\n  "é": 3,\n})", words), "see line 2, column 9: a comma too many");
  }
  check_refused(with(R"({\r// mine\r})"), "line 2, column 1: JSON has no comments");
  check_refused(with("{“a”:1}"), "column 2: quotes must be plain");
  check_refused(with(R"({"a":1\n)"), "line 1, column 7: it ends too early");
  check_refused(with(R"({"a":"\351"})"), "it must be saved as UTF-8");
}

TEST_CASE("a list of answers may have blanks, semicolons, and a comma at its end") {
  for (const std::string list :
       {"1=3, 4=A", " 1 = 3 ; 4 = a ", "1=3 4=A", "1 = 3 4 = A", "1=3,4=A,"}) {
    CHECK(parsed("raft quiz --json --answers '" + list + "'")["of"] == 2);
  }
}

}  // namespace dsys

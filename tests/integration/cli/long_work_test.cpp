// Commands that take long or print much: their memory, their progress, what they leave behind.
#include "apps/dsys/output/check_progress.hpp"
#include "common/starter_kits/kit.hpp"
#include "problems/raft/harness/parts.hpp"
#include "tests/support/program.hpp"
#include "tests/support/sanitized.hpp"

#include <doctest/doctest.h>

#include <string>

namespace dsys {

TEST_CASE("the document of a demo is one line, however long its trace") {
  CHECK(run_dsys("raft demo --json | wc -l").out == "1\n");
  CHECK(run_dsys("raft demo --json --trace all | wc -l").out == "1\n");
}

// The sanitizers reserve more addresses than any limit allows.
TEST_CASE("a trace is not kept while it is printed" * doctest::skip(is_sanitized)) {
  for (const std::string form : {"json", "all --json", "all", "all --lanes", "json --out file"}) {
    CAPTURE(form);
    CHECK(run_shell("ulimit -d 12000; dsys raft demo --length 100s --trace " + form + " >/dev/null")
              .status == 0);
  }
}

TEST_CASE("too little memory is not called an internal error" * doctest::skip(is_sanitized)) {
  const ProgramResult ran = run_shell("ulimit -d 8000; dsys lock check --explore storm --jobs 1");
  CHECK(ran.status == 3);
  CHECK(ran.err.starts_with("dsys: too little memory"));
}

TEST_CASE("a long trace is the same in a file and in a pipe, and a file is whole or as it was") {
  const std::string demo = "dsys raft demo --trace json --length 10s";
  CHECK(run_shell(demo + " --out file; " + demo + " | cmp - file && ls file*").out == "file\n");
  CHECK(run_shell(demo + " --out /dev/stdout | cmp - <(" + demo + ")").status == 0);
  const ProgramResult cut =
      run_shell("echo old >file; ulimit -f 100; " + demo + " --out file; cat file*");
  CHECK(cut.out == "old\n");
  CHECK(has(cut.err, "'file': cannot be written"));
}

TEST_CASE("the time left of a check is that of all its scenarios, each by its size") {
  const problem::Problem& raft = raft::problem();
  cli::CheckProgress progress(
      {problem::find_scenario(raft, "double-vote"), problem::find_scenario(raft, "tour")});
  CHECK(progress.share(5, 10) == 0.25);
  progress.weigh(raft, {}, {});
  const double of_short_one = progress.share(10, 10);
  CHECK(of_short_one < 0.5);
  progress.finish_scenario();
  CHECK(progress.share(0, 10) == of_short_one);
  CHECK(progress.share(10, 10) == 1);
  CHECK(terminal::time_left(0.25, 10) == "about 30 s left");
  CHECK(terminal::time_left(0.25, 820) == "about 41 min left");
  CHECK(terminal::time_left(0.001, 36) == "about 10 h left");
}

TEST_CASE("a compiler may remove its temporary files when the grade is ended") {
  const ProgramResult ran = run_shell(
      R"(echo '{"problem":"raft","run":["x"],"build":[["sh","compiler"]]}' >dsys.json; )"
      R"(echo 'trap ": >tidied; exit" INT; exec 4<>silent 3>alive; read -r never <&4' >compiler; )"
      R"(mkfifo alive silent; ')" +
      program + "' grade & exec 3<alive; kill $!; cat <&3; ls tidied");
  CHECK(ran.out == "tidied\n");
}

TEST_CASE("what editors leave beside the sources starts no grade") {
  for (const char* name : {"#node.py#", ".#node.py", "node.py~", "4913", "node.py___jb_tmp___"}) {
    CHECK(starter_kits::is_by_product(name));
  }
  for (const char* name : {"node.py", "dsys.json", "C#", "tmp.go"})
    CHECK_FALSE(starter_kits::is_by_product(name));
}

}  // namespace dsys

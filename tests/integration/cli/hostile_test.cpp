// Hostile and unlucky surroundings: files that are none, closed streams, few descriptors, and dsys
// itself ended half-way.
#include "common/formats/json.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>

namespace dsys {
namespace {

const std::string quick =
    "dsys hashring grade --stage 1 --first-loss --exec '" + program + " hashring node'";

// A program in a file `name` that answers init, and then every event with this line.
std::string answering(const std::string& name, const std::string& line) {
  return "cat >" + name + " <<'END'\nread init; echo '{\"effects\":[]}'\nwhile read event; do " +
         line + "; done\nEND\n";
}

}  // namespace

// --- Files ---

TEST_CASE("lists in lists without end are refused in every file") {
  const std::string deep =
      "deep=$(printf '[%.0s' $(seq 100000); printf ']%.0s' $(seq 100000)); mkdir kit state "
      "state/dsys; ";
  check_refused(run_shell(deep + R"(echo "{\"problem\":\"raft\",\"run\":$deep}" >kit/dsys.json; )" +
                          "dsys grade kit"),
                "has lists in lists too deep; it must be an object such as");
  check_refused(run_shell(deep + R"(echo "{\"steps\":$deep}" >way; dsys raft demo --replay way)"),
                "--save");
  CHECK(has(run_shell(deep + "echo $deep >state/dsys/progress.json; dsys progress").err,
            "progress.json was damaged"));
}

TEST_CASE("a folder where a file should be is told") {
  check_refused(run_shell("mkdir -p kit/dsys.json; dsys grade kit"),
                "'kit': there is no dsys.json");
  const ProgramResult ran = run_shell("mkdir -p state/dsys/progress.json; dsys progress");
  CHECK(ran.status == 0);
  CHECK(has(ran.err, "cannot be read: your progress is not kept"));
}

TEST_CASE("who waits for a pipe into which nobody writes says so") {
  for (const std::string words :
       {"history check in --model kv", "hashring --keys in", "raft demo --replay in"}) {
    CAPTURE(words);
    const ProgramResult ran =
        run_shell("mkfifo in; dsys " + words +
                  " 2>said & until grep -q 'waiting for what comes through the pipe' "
                  "said; do sleep 0.1; done; echo x >in; wait; cat said");
    CHECK(has(ran.out, "'in'"));
  }
}

TEST_CASE("who waits for progress that another program holds says so") {
  const ProgramResult ran = run_shell(
      "dsys raft quiz --answers 1=3 >/dev/null; exec 3>state/dsys/progress.json.lock; flock 3; "
      "dsys raft quiz --answers 4=A 3>&- >scored 2>said & "
      "until grep -q 'waiting for another program' said; do sleep 0.1; done; "
      "exec 3>&-; wait; cat scored");
  CHECK(has(ran.out, "Score: "));
}

TEST_CASE("a file changes only once all has been said") {
  for (const std::string words : {"--scenario nosuch", "--replay kept"}) {
    CAPTURE(words);
    const ProgramResult ran =
        run_shell("echo old >kept; dsys raft demo --out kept " + words + "; cat kept");
    CHECK(ran.out == "old\n");
  }
  const ProgramResult ran =
      run_shell("echo old >kept; dsys raft demo --out kept; cat kept; ls -d *kept*");
  CHECK(has(ran.out, "Raft consensus"));
  CHECK(ran.out.ends_with("\nkept\n"));  // no draft beside it
}

TEST_CASE("a report that cannot be written is told before the work, by its own name") {
  check_refused(run_shell(quick + " --junit /no/such/file"), "--junit '/no/such/file'");
  check_refused(run_shell(quick + " --gradescope /no/such/file"), "--gradescope '/no/such/file'");
  check_refused(run_dsys("raft check --explore elections --save /no/such/file"), "--save");
}

TEST_CASE("a kit that does not build is told in every form") {
  const ProgramResult ran = run_shell(
      "mkdir k; echo '{\"problem\":\"raft\",\"run\":[\"./x\"],\"build\":[[\"sh\",\"-c\",\"printf "
      "'\\''\\\\033[31ma slip'\\''; exit 1\"]]}' >k/dsys.json; "
      "dsys raft grade k --json --junit junit --gradescope scope; cat junit scope >&2");
  const Json grade = Json::parse(ran.out);
  CHECK(grade["score"] == 0);
  CHECK(has(grade.dump(), "does not build: "));
  CHECK(has(ran.err, "<testsuite"));
  CHECK(has(ran.err, "\\x1b[31ma slip"));
  CHECK_FALSE(has(ran.err, "\033"));
}

TEST_CASE("a JUnit report is XML whatever a program prints") {
  const ProgramResult ran =
      run_shell(answering("bad", R"(printf '{"\377\001\n')") +
                "dsys raft grade --stage 1 --exec 'sh bad' --junit junit >/dev/null; "
                "cat junit");
  CHECK(has(ran.out, "<failure"));
  CHECK(has(ran.out, "{&quot;\uFFFD\\x01"));
  CHECK_FALSE(has(ran.out, "\377"));
}

TEST_CASE("a JUnit report has the attributes that the schemas of CI servers require") {
  const ProgramResult ran =
      run_shell("dsys raft grade --stage 1 --exec false --junit junit >told; cat junit");
  CHECK(has(ran.out, R"( errors="0" skipped="0" time=")"));
  CHECK(has(ran.out, R"( points" type="failed">)"));
}

TEST_CASE("a member of an answer that the protocol does not know is left alone, and told once") {
  for (const std::string value : {"1", "123456789012345678901234567890", R"({"a":1,"a":2})"}) {
    const ProgramResult ran = run_shell(
        answering("node", R"(echo '{"effects":[{"note":"hello"}],"debug":)" + value + "}'") +
        "dsys raft demo --length 300ms --impl 'exec:sh node'");
    CHECK(ran.status == 0);
    CHECK(has(ran.out, "n2  hello"));
    CHECK(ran.err ==
          "dsys: an answer has a member 'debug', which is left alone; there are effects, state and "
          "renews\n");
  }
}

// --- Surroundings ---

TEST_CASE("a locale is of UTF-8 however that is spelled") {
  const auto has_boxes = [](const std::string& locale) {
    return has(run_shell("PAGER= script -qec \"LC_ALL=" + locale + " '" + program +
                         "' raft demo --lanes --length 300ms\" /dev/null")
                   .out,
               "│");
  };
  for (const char* locale : {"C.UTF8", "en_US.utf-8", "de_DE.Utf8@euro"}) CHECK(has_boxes(locale));
  CHECK_FALSE(has_boxes("en_US.ISO-8859-1"));
}

TEST_CASE("the reference keeps its points with closed streams, and with few files to open") {
  CHECK(run_shell(quick + " <&-").out == "20 of 20 points\n");
  CHECK(run_shell("ulimit -n 128; " + quick + " --jobs 64").out == "20 of 20 points\n");
  const ProgramResult none =
      run_shell("ulimit -n 16; dsys raft grade --stage 1 --exec '" + program + " raft node'");
  CHECK(none.status == 3);
  CHECK(has(none.err, "not judged: no more files may be open"));
}

TEST_CASE("whatever ends dsys, nothing is left of a program") {
  for (const std::string signal : {"INT", "TERM", "HUP", "KILL"}) {
    CAPTURE(signal);
    const ProgramResult ran = run_shell(
        "echo 'read init; (setsid sleep 1000 & echo $! >left); mkfifo never; cat never' >bad; "
        "set -m; '" +  // its own path: of `dsys &` the shell would know only a shell
        program +
        "' raft demo --impl 'exec:sh bad' & until [ -s left ]; do sleep 0.05; done; kill -" +
        signal + " $!; tail --pid=$(cat left) -f /dev/null; echo gone");
    CHECK(ran.out.ends_with("gone\n"));
  }
}

TEST_CASE("a client cannot speak as a server of the ensemble") {
  const ProgramResult ran = run_shell(
      answering("bad",
                R"(echo '{"effects":[{"send":{"to":"s1","message":{"type":"NewLeader"}}}]}')") +
      "dsys zklock demo --impl 'exec:sh bad'");
  CHECK(ran.status == 1);
  CHECK(has(ran.out, "type 'NewLeader'"));
}

TEST_CASE("who says that it lost what it never had is judged") {
  const ProgramResult ran = run_shell(
      answering("bad",
                R"(echo '{"effects":[{"emit":{"type":"Lost","lock":"job"}},{"send":{"to":"r1",)"
                R"("message":{"type":"WriteRequest","call":1,"token":-1}}}]}')") +
      "dsys zklock demo --impl 'exec:sh bad'");
  CHECK(ran.status < 2);
  CHECK(ran.err.empty());
}

// --- Words ---

TEST_CASE("an empty word is no option left out") {
  for (const std::string words :
       {"raft demo --nodes ''", "raft demo --length ''", "raft demo --scenario ''",
        "raft demo --out ''", "raft demo --replay ''", "raft check --exec ''",
        "raft check --explore ''", "raft check --save ''", "raft quiz --count ''",
        "raft grade --exec ''", "raft grade --stage ''"}) {
    CAPTURE(words);
    check_refused(run_dsys(words), "is empty; give");
  }
}

TEST_CASE("a run that never comes to rest is not fine") {
  const ProgramResult ran =
      run_shell(  // in Python: a shell would take a minute for so many answers
          R"(cat >bad <<'END'
import sys
input()
print('{"effects":[]}', flush=True)
for line in sys.stdin:
    print('{"effects":[{"set_timer":{"timer":{"type":"ElectionTimeout"},"after_ns":0}}]}', flush=True)
END
dsys raft check --scenario election --seeds 1 --exec 'python3 bad')");
  CHECK(ran.status == 1);
  CHECK(has(ran.out, "STORM"));
}

}  // namespace dsys

// --html, --svg, --mermaid and --shiviz, as far as no browser is needed:
// tests/integration/visualizer has the rest.
#include "common/formats/json.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <map>
#include <sstream>
#include <string>

namespace dsys {
namespace {

// The data of the page that these words write.
Json album_written_by(const std::string& words) {
  const ProgramResult ran = run_shell("dsys " + words + " --html page.html >said; cat page.html");
  CAPTURE(ran.err);
  const std::string mark = R"(type="application/json">)";
  const std::size_t begin = ran.out.find(mark);
  REQUIRE(begin != std::string::npos);
  const std::string rest = ran.out.substr(begin + mark.size());
  return Json::parse(rest.substr(0, rest.find("</script>")));
}

TEST_CASE("picture: the README's is what the program draws today") {
  const ProgramResult ran = run_shell("dsys lock break no-fencing --svg it.svg >said; cat it.svg");
  INFO("dsys lock break no-fencing --svg common/visualizer/picture.svg draws it anew");
  CHECK(ran.out == read_file(std::string(source_folder) + "/common/visualizer/picture.svg"));
}

TEST_CASE("picture: the demo names the page and the game") {
  CHECK(has(run_dsys("raft demo").out, "add --html FILE. Be the network: dsys raft play\n"));
}

TEST_CASE("picture: the status is that of the run, and --json stays one document") {
  CHECK(run_dsys("raft demo --svg it.svg").status == 0);
  CHECK(run_dsys("raft break commit-old-term --mermaid").status == 1);
  CHECK(parsed("raft demo --json --html it.html") == parsed("raft demo --json"));
  CHECK(parsed("raft check --seeds 1 --scenario tour --json --svg it.svg")["violation"] == false);
}

TEST_CASE("picture: --from and --to take times and steps") {
  const std::string part = run_dsys("raft demo --mermaid --from 500ms --to 524ms").out;
  CHECK(has(part, "n5 crashes"));
  CHECK_FALSE(has(part, "becomes leader"));
  const std::string step = run_shell("dsys raft demo --svg it.svg --from 1 --to 1; cat it.svg").out;
  CHECK(has(step, "hears no leader"));
  CHECK_FALSE(has(step, "stands for election"));
}

TEST_CASE("picture: what cannot be drawn is refused") {
  check_refused(run_dsys("raft demo --svg it.svg --from soon"), "--from 'soon': must be a time");
  check_refused(run_dsys("raft demo --svg it.svg --from 9s"), "nothing lies between them");
  check_refused(run_dsys("raft demo --svg it.png"), "such as run.svg");
  check_refused(run_dsys("raft demo --html --mermaid"), "the name of a file");
  check_refused(run_dsys("raft demo --svg -"), "the name of a file");
  check_refused(run_dsys("raft demo --to 3"), "add one of these");
  check_refused(run_dsys("raft demo --html no/such.html"), "--html");
  check_refused(run_dsys("raft demo --mermaid --json"), "give one");
  check_refused(run_dsys("raft demo --mermaid --shiviz"), "give one");
  check_refused(run_dsys("raft break --html it.html"), "draws one flaw");
  check_refused(run_dsys("raft grade a b --html it.html"), "is for one program");
}

TEST_CASE(
    "picture: Mermaid has arrows, crossed ones for what is lost, and a program's words as text") {
  const std::string lossy =
      run_dsys("raft demo --mermaid --trace messages --script '200ms isolate n1' --to 300ms").out;
  CHECK(lossy.starts_with("sequenceDiagram\n  participant n1\n"));
  CHECK(has(lossy, "\n  n5->>n2: AppendEntries\n"));
  CHECK(has(lossy, "\n  n5--xn1: AppendEntries\n"));
  const std::string said = run_shell(R"(cat >node <<'END'
read -r line; echo '{"effects":[]}'
while read -r line; do printf '%s\n' '{"effects":[{"note":"<b>;%% #1\nend"}]}'; done
END
dsys raft demo --exec 'sh node' --length 10ms --mermaid)")
                               .out;
  CHECK(has(said, "\n  Note over n1: #60;b#62;#59;#37;#37; #35;1#92;nend\n"));
  CHECK(has(run_dsys("raft demo --exec 'printf \"one\\ntwo\" >&2' --mermaid").out, "one<br/>two"));
}

TEST_CASE("picture: a flaw's has its premise, and the messages that no row tells of") {
  const std::string diagram = run_dsys("txn break 3pc-partition --mermaid").out;
  CHECK(has(diagram, "\n  c1->>n1: BeginRequest\n"));
  CHECK(has(diagram, "\n  n1--xn3: Decision\n"));
  const std::string picture =
      run_shell("dsys lock break no-fencing --svg it.svg >said; cat it.svg").out;
  CHECK(has(picture, ">The flaw: "));
  CHECK(has(picture, ">n1 owns the lock"));
}

TEST_CASE("picture: in ShiViz's log each host counts by one, and knows only what has happened") {
  std::istringstream log(run_dsys("raft demo --shiviz --from 400ms").out);
  std::string line;
  std::getline(log, line);
  CHECK(line == R"((?<host>\S+) (?<clock>{.*})\n(?<event>.*))");
  std::map<std::string, int> counts;
  std::size_t widest = 0;
  for (std::string host; log >> host && std::getline(log, line); std::getline(log, line)) {
    const Json clock = Json::parse(line);
    REQUIRE(clock[host] == ++counts[host]);
    for (const auto& [other, count] : clock.items()) REQUIRE(count <= counts[other]);
    if (clock.size() > widest) widest = clock.size();
  }
  CHECK(widest == 6);
}

TEST_CASE("picture: a grade's page has each loss, with the reference beside it") {
  const Json album = album_written_by("raft grade --impl flaw:vote-not-durable --group A1");
  REQUIRE_FALSE(album["sights"].empty());
  for (const Json& sight : album["sights"]) {
    CHECK(sight["title"].get<std::string>().starts_with("A1 "));
    CHECK(sight["films"][0]["remarks"][0]["tone"] == "broken");
    CHECK(sight["films"][1]["name"] == "the reference");
    CHECK(sight["films"][1]["broken"] == false);
  }
  CHECK(album_written_by("raft grade --exec no-such-program --group A1")["sights"].empty());
}

TEST_CASE("picture: a diagram is all that check prints") {
  const ProgramResult ran =
      run_dsys("raft check --impl flaw:commit-old-term --explore figure-8 --mermaid");
  CHECK(ran.status == 1);
  CHECK(ran.out.starts_with("sequenceDiagram\n"));
  CHECK(has(ran.out, "RF-S4 Leader Completeness is broken"));
}

}  // namespace
}  // namespace dsys

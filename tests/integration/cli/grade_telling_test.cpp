// What a grade tells: in its stories, and while it watches a folder.
#include "common/narration/causal_past.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace dsys {

TEST_CASE("a search tells how a program fails, also if its states are places in a table") {
  const ProgramResult ran = run_shell(R"(cat >node.py <<'END'
import json, sys
table = []
for event in map(json.loads, sys.stdin):
    seen = table[event["state"]] + event["event"][0] if "state" in event else ""
    assert "mm" not in seen, "a slip"
    table += [] if seen in table else [seen]
    effects = {"start": [{"set_timer": {"timer": {"type": "ElectionTimeout"}, "after_ns": 1}}],
               "timer": [{"send": {"to": "n1", "message": {"type": "PreVote"}}}]}
    if event["event"] == "init": is_first = event["self"] == "n1"
    if is_first: effects["timer"] = []
    print(json.dumps({"effects": effects.get(event["event"], []), "state": table.index(seen)}), flush=True)
END
dsys raft check --explore elections --exec 'python3 node.py')");
  CAPTURE(ran.out);
  CHECK(has(ran.out, "AssertionError: a slip"));
  CHECK_FALSE(has(ran.out, "answers differently"));
}

TEST_CASE("a story has the timer that fired last, and no other") {
  const ProgramResult ran = run_shell(
      "dsys raft grade --group A1 --impl flaw:no-voted-for >told; "
      "grep -c 'What led to it' told; grep -cE '^ +[0-9.]+ms  n[0-9] +timer ' told");
  CHECK(ran.out == "1\n1\n");
}

TEST_CASE("one run is not told as several") {
  CHECK(has(run_dsys("raft grade --stage 1 --timing --exec false").out, " 1 run "));
}

namespace {

// The kit k, whose program is these lines, is watched until the commands are done.
ProgramResult watched(const std::string& lines, const std::string& commands) {
  return run_shell(R"(mkdir k; echo '{"problem":"hashring","run":["sh","node.sh"]}' >k/dsys.json; )"
                   "echo '" +
                   lines + "' >k/node.sh; '" + program +
                   "' hashring grade k --group A --jobs 1 --watch >told & " + commands +
                   "; until grep -q Watching told; do sleep 0.05; done; kill $!; cat told");
}

}  // namespace

TEST_CASE("a watched grade begins anew whenever a source is saved, and tells only of the last") {
  const auto waiting = [](const std::string& mark) { return "touch ../" + mark + "; sleep 1000"; };
  const auto save = [](const std::string& mark, const std::string& lines) {
    return "until [ -e " + mark + " ]; do sleep 0.05; done; echo '" + lines +
           "' >n; mv n k/node.sh";
  };
  const ProgramResult ran =
      watched(waiting("first"),
              save("first", waiting("second")) + "; " + save("second", program + " hashring node"));
  CHECK(ran.out.starts_with("'node.sh' has changed: beginning anew.\n'node.sh' has changed"));
  CHECK(has(ran.out, "20 of 20 points"));
  CHECK_FALSE(has(ran.out, "gave no answer"));
}

TEST_CASE("a lost linearizability names the request that came twice from one of its clients") {
  const auto request = [](Time time, unsigned client) {
    return trace::Entry{.time = time,
                        .kind = EventKind::deliver,
                        .node = node_id('n', 1),
                        .peer = node_id('c', client),
                        .type = "Request",
                        .fields = "call=2"};
  };
  const std::vector entries{request(10ms, 1), request(20ms, 2), request(90ms, 1), request(95ms, 2)};
  properties::Verdict verdict{.text = {.name = "Linearizability"}, .reason = "c1's x := 1"};
  CHECK(narration::doubled_request(entries, verdict) ==
        "n1 was given c1's Request call=2 twice: at 10ms and at 90ms.");
  verdict.reason = "c3's x := 1";
  CHECK(narration::doubled_request(entries, verdict).empty());
}

TEST_CASE("a program that writes into its watched folder is not graded for ever") {
  const ProgramResult ran =
      watched("echo $$ >>log; touch log-$$; " + program + " hashring node", "true");
  CHECK(has(ran.out, "20 of 20 points"));
  CHECK_FALSE(has(ran.out, "beginning anew"));
}

}  // namespace dsys

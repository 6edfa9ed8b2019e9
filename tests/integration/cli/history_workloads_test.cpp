// `dsys history check` on the workloads of Knossos, Jepsen, Maelstrom and Elle, and where it
// departs from their checkers.
#include "tests/integration/cli/histories.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <string>

namespace dsys::history_tests {
namespace {

// An operation in EDN that is over before the next begins; the invocation has all its members.
std::string done(int process, const std::string& members, const std::string& type = "ok") {
  return fmt::format("{{:process {0} :type :invoke {1}}}\n{{:process {0} :type :{2} {1}}}\n",
                     process, members, type);
}

std::string sent_to_log(int process, int offset, int message) {
  return history(
      fmt::format(R"({0} invoke send - [["send",7,{2}]]; {0} ok send - [["send",7,[{1},{2}]]])",
                  process, offset, message));
}

std::string polled(int process, const std::string& entries) {
  return history(fmt::format(
      R"({0} invoke poll - [["poll"]]; {0} ok poll - [["poll",{{"7":[{1}]}}]])", process, entries));
}

}  // namespace

TEST_CASE("history: a read gives what its ok says, and nil is a value unless it is to be ignored") {
  const std::string written = "0 invoke write - 1; 0 ok write; ";
  CHECK(checked("register", history(written + "0 invoke read - 9; 0 ok read - 1")).status == 0);
  const std::string nil = history(written + "0 invoke read; 0 ok read - null");
  check_said(checked("register", nil), 1, {"stricter than Knossos", "--ignore-nil-reads"});
  CHECK(checked("register", nil, "--ignore-nil-reads").status == 0);
}

TEST_CASE("history: a write of nil has the value of its ok, unless oks only acknowledge") {
  const std::string filled = "0 invoke write - null; 0 ok write - 3; 0 invoke read; 0 ok read - ";
  check_said(checked("register", history(filled + "3")), 0, {"value of its ok, first in line 2"});
  CHECK(checked("register", history(filled + "null")).status == 1);
  const std::string acknowledged =
      "0 invoke write - 1; 0 ok write - 4; 0 invoke read; 0 ok read - 1";
  check_said(checked("register", history(filled + "null; " + acknowledged)), 0,
             {"ok of line 6 has another value"});
}

TEST_CASE("history: an empty value that nobody wrote gets a hint at --initial") {
  const std::string empty = done(0, R"(:f :get :key 1 :value "")");
  const std::string appended = done(0, R"(:f :append :key 1 :value "x")");
  check_said(checked("kv", empty + appended), 1, {R"(give --initial '""')"});
  CHECK(checked("kv", empty + appended, R"(--initial '""')").status == 0);
  CHECK_FALSE(has(checked("kv", appended + empty).out, "--initial"));
}

TEST_CASE("history: no poll has a message before its send is invoked") {
  const std::string poll = polled(1, "[0,10]");
  const std::string invoke = history(R"(0 invoke send - [["send",7,10]])");
  const std::string ok = history(R"(0 ok send - [["send",7,[0,10]]])");
  check_said(checked("kafka", poll + invoke + ok), 1, {"premature poll", "lines 1-2 has 10"});
  CHECK(checked("kafka", invoke + poll + ok).status == 0);
  CHECK(checked("kafka", poll + ok).status == 0);
}

TEST_CASE("history: anybody may release a mutex, and only the holder a lock") {
  const std::string handed = done(0, ":f :acquire") + done(1, ":f :release");
  CHECK(checked("mutex", handed).status == 0);
  check_said(checked("lock", handed), 1, {"--model mutex"});
  check_said(checked("mutex", handed + done(0, ":f :release")), 1, {"but it is free"});
  check_said(checked("mutex", done(2, ":f :acquire") + handed), 1, {"but it is held"});
}

TEST_CASE("history: of a counter that converges only the final reads are judged") {
  const auto last = [](int value) {
    return done(1, fmt::format(":f :read :final? true :value {}", value));
  };
  const std::string behind = done(0, ":f :add :value 3") + done(1, ":f :read :value 0");
  for (const std::string model : {"counter", "g-counter", "pn-counter"}) {
    check_said(checked(model, behind + last(3)), 0, {"1 read was stale"});
    check_said(checked(model, behind + last(3) + last(0)), 1, {"the additions come to 3."});
  }
  check_refused(checked("g-counter", behind), "no read with \"final?\"");
  const std::string unsure = behind + done(2, ":f :add :value -1", "info") +
                             done(3, ":f :add :value 4", "info") +
                             done(4, ":f :add :value 1", "fail");
  CHECK(checked("pn-counter", unsure + last(2) + last(7)).status == 0);
  check_said(checked("pn-counter", unsure + last(4)), 1, {"2 to 3, or 6 to 7."});
  check_refused(checked("g-counter", unsure), "--model pn-counter");
  check_refused(checked("counter", done(0, ":f :add :value 9223372036854775807")), "too large");
}

TEST_CASE("history: a bank's total is what most reads find, and a balance of nil is a fault") {
  const std::string twenty = done(0, ":f :read :value {0 12M, 1 8}");
  const std::string reads = done(0, ":f :read :value {0 8, 1 8}") + twenty + twenty;
  check_said(checked("bank", reads), 1, {"1 fault", "lines 1-2 found 16", "--initial tells it"});
  check_said(checked("bank", reads, "--initial 16"), 1, {"2 faults"});
  check_said(checked("bank", twenty + done(0, ":f :read :value {0 12, 1 nil}")), 1,
             {"1 fault", "nil balance"});
}

TEST_CASE("history: sets and queues say where Jepsen would judge otherwise") {
  check_wrong("set", "0 invoke add - 1; 0 fail add; 0 invoke read; 0 ok read - [1]",
              "stricter than Jepsen");
  const std::string put = "0 invoke enqueue - 1; 0 ok enqueue; ";
  check_right("total-queue", put + "1 invoke dequeue; 1 info dequeue", "milder than Jepsen");
  check_wrong("total-queue", put + "1 invoke enqueue - 2", "never came out");
}

TEST_CASE("history: a broadcast is lost if the read that began last lacks it") {
  const std::string begun =
      "0 invoke broadcast - 7; 0 ok broadcast; 1 invoke read; 2 invoke read; ";
  check_wrong("broadcast", begun + "2 ok read - []; 1 ok read - [7]", "lines 4-5, lacks it");
  check_right("broadcast", begun + "2 ok read - [7,7]; 1 ok read - []", "Reads are stale");
  check_wrong("set", begun + "2 ok read - [7]; 1 ok read - []", "lines 3-6, lacks it");
}

TEST_CASE("history: no id is generated twice") {
  const std::string first = R"(0 invoke generate; 0 ok generate - ["n0",1]; 1 invoke generate; )";
  check_right("unique-ids", first + R"(1 ok generate - ["n1",1])", "2 ok");
  check_wrong("unique-ids", first + R"(1 ok generate - ["n0",1])", "and again in lines 3-4");
}

TEST_CASE("history: a log may have gaps, and loses, skips, repeats and invents nothing") {
  const std::string three = sent_to_log(0, 0, 1) + sent_to_log(0, 5, 2) + sent_to_log(0, 6, 3);
  const std::string all = three + polled(1, "[0,1],[5,2]") + polled(1, "[6,3]");
  const auto check_fault = [](const std::string& text, const char* name) {
    check_said(checked("kafka", text), 1, {"1 fault", name});
  };
  const std::string assigned = history("1 invoke assign - [7]; 1 ok assign - [7]");
  check_said(checked("kafka", all + assigned + polled(1, "[5,2]")), 0, {"Nothing is wrong"});
  check_fault(all + polled(1, "[5,2]"), "nonmonotonic poll");
  check_fault(all + polled(2, "[0,1],[6,3]"), "poll skip");
  check_fault(all + polled(2, "[0,1]") + polled(2, "[6,3]"), "poll skip");
  check_fault(three + polled(1, "[5,2],[6,3]"), "lost");
  check_fault(three + sent_to_log(0, 4, 4), "nonmonotonic send");
  check_fault(three + sent_to_log(1, 5, 4), "inconsistent offsets");
  check_fault(all + polled(1, "[7,3]"), "duplicated");
  check_fault(all + polled(1, "[7,9]"), "which nobody sent");
  const std::string tried = R"(3 invoke send - [["send",7,9]]; 3 )";
  check_fault(all + history(tried + "fail send") + polled(1, "[7,9]"), "aborted read");
  CHECK(checked("kafka", all + history(tried + "info send") + polled(1, "[7,9]")).status == 0);
  check_said(checked("kafka", three + polled(1, "[0,1],[5,2]")), 0, {"Jepsen counts it as unseen"});
  const std::string rewound =
      R"({"process":1,"type":"ok","f":"assign","value":[7],"seek-to-beginning?":true})";
  check_fault(three + rewound + polled(1, "[0,1],[5,2]"), "unseen");
  check_refused(checked("kafka", history("0 invoke send - 3")), "[\"send\",KEY,MESSAGE]");
}

TEST_CASE("transactions need neither f, process nor invocation, and may be called read and write") {
  const std::string strict = "--level strict-serializable";
  const auto only_ok = [](const std::string& who) {
    return fmt::format(
        "{{{0} :type :ok :f nil :value [[:w 0 1]]}}\n{{{0} :type :ok :value [[:r 0 nil]]}}", who);
  };
  check_said(checked("rw-register", only_ok(""), strict), 0, {"at any time before"});
  check_said(checked("rw-register", only_ok(":process :a"), strict), 1,
             {"in process a", "T2 is line 2"});
  const std::string named =
      done(0, ":f :write :value [[:w 0 1]]") + done(1, ":f :read :value [[:r 0 nil]]");
  CHECK(checked("txn-rw-register", named).status == 0);
  CHECK(checked("rw-register", named, strict).status == 1);
}

TEST_CASE("levels have Elle's names too") {
  const std::string skew =
      "{:type :ok :value [[:r 0 nil] [:w 1 1]]} {:type :ok :value [[:r 1 nil] [:w 0 1]]}";
  const std::string late = done(0, ":value [[:w 0 1]]") + done(1, ":value [[:r 0 nil]]");
  check_said(checked("rw-register", skew, "--level repeatable-read"), 1,
             {"is judged as serializable", "G2-item"});
  CHECK(checked("rw-register", skew, "--level strong-snapshot-isolation").status == 0);
  CHECK(checked("rw-register", late, "--level strong-snapshot-isolation").status == 1);
  CHECK(checked("rw-register", late, "--level strong-serializable").status == 1);
  check_refused(checked("rw-register", late, "--level read-atomic"), "that has snapshot-isolation");
}

TEST_CASE("an order of writes that nobody read comes with the cycle of the other way round") {
  const std::string text = done(0, ":value [[:r 1 nil] [:w 2 1] [:w 0 30]]") +
                           done(1, ":value [[:r 2 nil] [:w 1 1] [:w 0 2]]");
  check_said(
      checked("rw-register", text, "--level snapshot-isolation"), 1,
      {"That T2 wrote 2 to 0 after T1 wrote 30 is deduced; the other way round: T1 wrote 30 to 0 "
       "after T2 wrote 2 (ww); T1 read 1 = nothing, and did not see T2's write of 1 (rw)"});
}

}  // namespace dsys::history_tests

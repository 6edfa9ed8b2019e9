// How `dsys history` reads: forms of files, times, processes, keys, and sizes.
#include "common/core/random.hpp"
#include "common/formats/json.hpp"
#include "common/history/checker.hpp"
#include "tests/integration/cli/histories.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::history_tests {
namespace {

// Values are JSON.
struct Drawn {
  std::string f;
  std::string asked = "null";
  std::string given = "null";
};

// The `number`th operation writes that number, or claims to have seen an earlier one.
Drawn drawn_operation(const history::HistoryModel& model, std::uint64_t number, Random& random) {
  const std::string own = std::to_string(number);
  const std::string seen = std::to_string(1 + random.below(number));
  const std::string first(model.operations.front());
  const bool writes = number == 1 || random.chance(40);
  if (first == "acquire") return {writes ? "acquire" : "release"};
  if (first == "generate") return {first, "null", writes ? own : seen};
  if (model.name == "bank") return {"read", "null", writes ? R"({"a":1})" : R"({"a":2})"};
  if (first == "send") {
    if (!writes)
      return {"poll", R"([["poll"]])", fmt::format(R"([["poll",{{"k":[[{0},{0}]]}}]])", seen)};
    return {first, fmt::format(R"([["send","k",{}]])", own),
            fmt::format(R"([["send","k",[{0},{0}]]])", own)};
  }
  if (first == "txn") {
    const bool is_list = model.name == "list-append";
    const std::string step = fmt::format(R"([["{}",0,{}]])", is_list ? "append" : "w", own);
    if (writes) return {first, step, step};
    return {first, R"([["r",0,null]])", R"([["r",0,)" + (is_list ? "[" + seen + "]" : seen) + "]]"};
  }
  if (writes) return {first == "read" ? "write" : first, own, own};
  const bool is_set = model.name.starts_with("set") || model.name == "broadcast";
  return {first == "enqueue" ? "dequeue" : "read", "null", is_set ? "[" + seen + "]" : seen};
}

std::vector<Json> drawn_history(const history::HistoryModel& model, Random& random) {
  std::vector<Json> records;
  std::array<std::optional<Drawn>, 2> open;
  const std::uint64_t count = 2 + random.below(1 + random.below(8));
  for (std::uint64_t begun = 0; begun < count || open[0] || open[1];) {
    const std::uint64_t process = random.below(open.size());
    const bool begins = !open[process];
    if (begins && begun == count) continue;
    if (begins) open[process] = drawn_operation(model, ++begun, random);
    const char* const end = random.chance(85) ? "ok" : random.chance(50) ? "info" : "fail";
    records.push_back(
        {{"process", process},
         {"type", begins ? "invoke" : end},
         {"f", open[process]->f},
         {"key", 7},
         {"time", records.size() / 2},
         {"final?", model.name.ends_with("-counter")},
         {"value", Json::parse(begins ? open[process]->asked : open[process]->given)}});
    if (!begins) open[process].reset();
  }
  return records;
}

std::string edn_of(const Json& value) {
  if (value.is_null()) return "nil";
  if (value.is_string()) return ":" + value.get<std::string>();
  std::string text;
  if (value.is_array()) {
    for (const Json& element : value) text += edn_of(element) + " ";
    return "[" + text + "]";
  }
  if (!value.is_object()) return value.dump();
  for (const auto& [name, member] : value.items()) text += ":" + name + " " + edn_of(member) + " ";
  return "{" + text + "}";
}

std::vector<std::string> forms_of(const std::vector<Json>& records) {
  std::vector<std::string> forms{"", "", "", Json(records).dump(), edn_of(Json(records))};
  for (const Json& one : records) {
    forms[0] += one.dump() + "\n";
    forms[1] += one.dump() + "\r\n";
    forms[2] += edn_of(one) + "\n";
  }
  return forms;
}

// With one record a line, both have the same numbers.
std::string in_lines(const ProgramResult& ran) {
  std::string text = joined(ran.out + ran.err);
  for (auto at = text.find("record"); at != std::string::npos; at = text.find("record")) {
    text.replace(at, 6, "line");
  }
  return text;
}

// Process 1 reads 1 after process 0 has written 2; `times` are those of the six records.
std::string timed(const std::array<std::string, 6>& times, const std::string& more = "") {
  const std::array<std::string_view, 3> operations{":process 0 :f :write :value 1",
                                                   ":process 1 :f :read :value 1",
                                                   ":process 0 :f :write :value 2"};
  std::string text;
  for (std::size_t i = 0; i < times.size(); ++i) {
    text += fmt::format("{{{} :type :{} :time {} {}}}\n", operations[i / 2],
                        i % 2 == 0 ? "invoke" : "ok", times[i],
                        more.empty() ? "" : more + " " + std::to_string(i));
  }
  return text;
}

const std::string wrote_one =
    "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n";

}  // namespace

TEST_CASE("history: lines, CRLF, EDN and a list on one line have one verdict in every model") {
  for (const history::HistoryModel& model : history::history_models()) {
    const std::string name(model.name);
    CAPTURE(name);
    const std::string options = name == "semaphore"      ? "--initial 2"
                                : model.has_transactions ? "--level strict-serializable"
                                                         : "";
    Random random(1);
    std::set<int> statuses;
    const auto has_both = [&] { return statuses.contains(0) && statuses.contains(1); };
    for (int i = 0; i < 8 || (i < 100 && !has_both()); ++i) {
      std::optional<ProgramResult> first;
      for (const std::string& form : forms_of(drawn_history(model, random))) {
        CAPTURE(form);
        const ProgramResult ran = checked(name, form, options);
        if (!first) first = ran;
        CHECK(ran.status == first->status);
        CHECK(in_lines(ran) == in_lines(*first));
      }
      statuses.insert(first->status);
    }
    CHECK(has_both());
    CHECK(*statuses.rbegin() <= 2);
  }
}

TEST_CASE("history: records that share a line are told by their numbers, others by their lines") {
  const std::string invoke = "{:process 0 :type :invoke :f :read}";
  const std::string ok = "{:process 0 :type :ok :f :read :value 5}";
  check_said(checked("register", invoke + ok), 1, {"records 1-2 process 0"});
  check_said(checked("register", wrote_one + "\n; why\n" + invoke + "\n\n" + ok), 1,
             {"lines 1-2", "lines 5-7"});
  check_said(run_shell("printf '; why\\r" + invoke + "\\r" + ok +
                       "' | dsys history check --model register"),
             1, {"lines 2-3"});
  check_said(checked("register", invoke + ok, "--json"), 1,
             {R"("completed_line":1)", R"("completed_record":2)"});
  check_refused(checked("register", invoke + ok + ok), "record 3, line 1: ");
  check_said(checked("register", "[" + wrote_one), 0, {"is the file cut off?"});
}

TEST_CASE("history: times that run backwards are refused, and sorted they tell the truth") {
  for (const std::string form : {"{}", "0.{}", "17000000000000000{}", "\"{}\"", "\"10:00:{}\"",
                                 "\"9:00:00,{}\"", "#inst \"2026-01-31T12:00:{}Z\""}) {
    std::array<std::string, 6> times{"10", "20", "30", "40", "22", "25"};
    for (std::string& one : times) one = fmt::format(fmt::runtime(form), one);
    check_refused(checked("register", timed(times)), "is before that of line 4; ");
    check_refused(checked("register", timed(times, ":index")), "`dsys history sort`");
    CHECK(checked("register", timed(times), "--ignore-times").status == 0);
    check_said(run_shell("echo '[" + timed(times) +
                         "]' | dsys history sort | dsys history check --model register"),
               1, {"NOT linearizable"});
  }
  CHECK(checked("register", timed({"1", "1", "nil", "-1", "1", "2"})).status == 0);
  check_refused(run_shell("echo '" + wrote_one + "' | dsys history sort"), "line 1: \"time\" must");
}

TEST_CASE("history: a timestamp is the time of a record that has no other") {
  const std::string stamped =
      "{:type :ok :timestamp 9} {:type :invoke :f :write :value 1 :timestamp 3}";
  check_said(
      run_shell("echo '" + stamped + "' | dsys history sort | dsys history check --model register"),
      0, {"1 ok"});
  const std::string invoke = "{:type :invoke :f :write :value 1 :timestamp 9";
  check_refused(checked("register", invoke + "} {:type :ok :timestamp 3}"),
                R"("timestamp" 3 is before)");
  CHECK(checked("register", invoke + " :time 4} {:type :ok :time 5 :timestamp 3}").status == 0);
}

TEST_CASE("history: a time that is not understood gets a note, and one that is left out none") {
  check_said(checked("register", timed({"1", "nil", "-1", ":noon", ":dusk", "2"})), 0,
             {"time of line 4 is not understood"});
}

TEST_CASE("history: threads of a recorder that numbers its records may overtake each other") {
  const std::array<std::string, 6> times{"10", "20", "19", "40", "50", "60"};
  check_said(checked("register", timed(times, ":index")), 0, {"steps back in line 3"});
  check_refused(checked("register", timed(times)), "line 3: \"time\" 19");
}

TEST_CASE("history: comments and discarded records may stand anywhere") {
  for (const std::string& text :
       {wrote_one + "#_{:a 1}", "[" + wrote_one + "#_ #_ 1 [2]] #_3", "#_[1] [" + wrote_one + "]",
        "{ ; \"why\"\n" + wrote_one.substr(1), "#\n[ ; why\n" + wrote_one + "]"}) {
    CAPTURE(text);
    check_said(checked("register", text), 0, {"1 operation by"});
  }
}

TEST_CASE("history: a file in another form is told what it is") {
  const std::string check = " dsys history check --model register";
  check_refused(run_shell("echo '{}' | gzip |" + check), "gzip -dc FILE");
  check_refused(run_shell(R"(printf '\xff\xfe{\0' |)" + check), "is UTF-16");
  check_refused(run_shell("echo JEPSEN >test.jepsen;" + check + " ."), "Jepsen's binary form");
  check_refused(run_shell(R"(printf '0\t:invoke\t:read\tnil\n' |)" + check),
                "name the history.edn");
}

TEST_CASE(
    "history: a process has a number, a name or neither, and one with only info is a nemesis") {
  const std::string named =
      history(R"("<a>" invoke lock; "clock" info bump; "<a>" ok lock; -1 invoke lock; -1 ok lock)");
  check_said(checked("lock", named), 1, {"process <a> holds the lock", "Process clock has info"});
  CHECK_FALSE(has(checked("lock", named, "--html p >said; cat p").out, "<a>"));
  check_said(checked("register", history("null invoke read; null ok read - null")), 0,
             {"a process of its own"});
  check_refused(checked("register", history("null invoke read; null invoke read")),
                "where operations overlap");
  check_refused(checked("lock", history("null invoke lock")), "--model mutex");
}

TEST_CASE("history: keys are independent in every model, as a member and in the value") {
  for (const history::HistoryModel& model : history::history_models()) {
    const std::string name(model.name);
    const std::string options = name == "semaphore" ? "--initial 2" : "";
    Random random(4);
    for (int i = 0; i < 4; ++i) {
      std::string members;
      std::string pairs;
      std::set<int> alone;
      for (const int key : {1, 2}) {
        std::string own;
        for (Json record : drawn_history(model, random)) {
          record.erase("time");
          record["key"] = key;
          own += record.dump() + "\n";
          record.erase("key");
          record["value"] = Json::array({key, record["value"]});
          pairs += record.dump() + "\n";
        }
        alone.insert(checked(name, own, options).status);
        members += own;
      }
      CAPTURE(name);
      CAPTURE(pairs);
      const int wanted = alone.contains(1) ? 1 : *alone.begin();
      CHECK(checked(name, members, options).status == wanted);
      CHECK(checked(name, pairs, options).status == wanted);
    }
  }
}

TEST_CASE("history: pairs are values unless a read or the option says otherwise") {
  check_right("set", "0 invoke add - [1,2]; 0 ok add; 0 invoke read; 0 ok read - [[1,2]]", "2 ok");
  const std::string filled = history(
      "0 invoke write - [1,5]; 0 ok write; 0 invoke write - [2,6]; 0 ok write; 0 invoke read - "
      "[1,5]; 0 ok read - [1,5]");
  check_said(checked("register", filled), 1, {"give --independent"});
  check_said(checked("register", filled, "--independent"), 0, {"on 2 objects"});
  check_right("set", "0 invoke add x 1; 0 ok add; 0 invoke read y; 0 ok read y []",
              "Key \"x\": not judged");
}

TEST_CASE("history: the read of an independent set may tell its key only when it ends") {
  const std::string added =
      "1 invoke read; 1 ok read - [1,[]]; 0 invoke add - [1,2]; 0 ok add; 0 invoke add - [2,3]; 0 "
      "ok add; 1 invoke read; 1 fail read; 1 invoke read; 1 ok read - [1,[2]]; 1 invoke read; ";
  check_right("set", added + "1 ok read - [2,[3]]", "each key is judged by itself");
  check_wrong("set-full", added + "1 ok read - [2,[]]", "Key 2: 3 was there");
}

TEST_CASE("history: what is counted has keys in all operations or in none") {
  check_refused(
      checked("set", history("0 invoke add x 1; 0 ok add; 0 invoke read; 0 ok read - [1]")),
      R"(has no "key", and line 1 has one)");
  check_refused(checked("counter", history("0 invoke add - 1; 0 ok add; 0 invoke read x")),
                R"(has a "key", and line 1 has none)");
}

TEST_CASE("history: a record may be as long as --memory allows") {
  const std::string words =
      "{ echo '{:type :invoke :f :write :value ['; seq 300000; echo ']}'; } >h; dsys history check "
      "h --model register";
  CHECK(run_shell(words).status == 0);
  check_refused(run_shell(words + " --memory 4"), "give --memory more");
}

#ifndef DSYS_SANITIZED  // which cannot live with a limit
TEST_CASE("history: --memory also counts what the judging takes") {
  const std::string words =
      "seq 30000 | sed 's/.*/{:type :invoke :f :enqueue :value &} {:type :ok}/' >h; dsys history "
      "check h --model queue --memory ";
  check_refused(run_shell(words + "1"), "too long: 1 MiB were not enough; give --memory more");
  check_refused(run_shell(words + "10"), "10 MiB were not enough");
  CHECK(run_shell(words + "50").status == 0);
  check_refused(run_shell("ulimit -d 8192; " + words + "50"), "8 MiB of memory that ulimit allows");
}
#endif

TEST_CASE("history: a check that takes long shows its progress on a terminal") {
  const ProgramResult ran = run_shell(
      "{ echo '" + wrote_one +
      "'; until grep -qs 'records read' screen; do sleep 0.1; done; } | script -qfec \"'" +
      program + "' history check --model register <&3\" screen 3<&0 </dev/null");
  check_said(ran, 0, {"records read", "Linearizable"});
}

}  // namespace dsys::history_tests

// Traces in every form, and what simulations of them say.
#include "problems/cache/commands/simulation.hpp"

#include "common/core/error.hpp"
#include "common/core/hash.hpp"
#include "problems/cache/commands/made_trace.hpp"
#include "problems/cache/commands/optimum.hpp"
#include "tests/support/saved_file.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cache {
namespace {

std::vector<Request> requests_of(const std::string& text, TraceSource source = {}) {
  const SavedFile file(text);
  source.paths = {file.path()};
  TraceReader reader(source);
  std::vector<Request> all;
  for (std::vector<Request> next; reader.read(next);)
    all.insert(all.end(), next.begin(), next.end());
  return all;
}

std::string complaint(const std::string& text, const TraceSource& source = {}) {
  try {
    (void)requests_of(text, source);
  } catch (const UsageError& error) {
    return error.what();
  }
  return "";
}
bool has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

std::string record(std::uint32_t time, std::uint64_t key, std::uint32_t size, std::int64_t next) {
  std::string bytes(24, '\0');
  std::memcpy(bytes.data(), &time, 4);
  std::memcpy(bytes.data() + 4, &key, 8);
  std::memcpy(bytes.data() + 12, &size, 4);
  std::memcpy(bytes.data() + 16, &next, 8);
  return bytes;
}

const PolicyText* policy(std::string_view name) {
  const auto policies = all_policies();
  const auto found = std::find_if(policies.begin(), policies.end(),
                                  [&](const PolicyText& one) { return one.name == name; });
  REQUIRE(found != policies.end());
  return &*found;
}

std::string trace_text(std::string_view name, const TraceWish& wish) {
  const auto traces = all_made_traces();
  const auto found = std::find_if(traces.begin(), traces.end(),
                                  [&](const TraceText& one) { return one.name == name; });
  REQUIRE(found != traces.end());
  const auto trace = found->make(wish);
  std::string text;
  for (std::uint64_t i = 0; i < wish.requests; ++i) text += std::to_string(trace->next()) + "\n";
  return text;
}

Measurement measured(const SavedFile& file, const std::vector<std::string_view>& policies,
                     double part = 0.1) {
  Simulation simulation{
      .source = {.paths = {file.path()}}, .sizes = {{.text = "", .part = part}}, .jobs = 2};
  for (const std::string_view name : policies) simulation.policies.push_back(policy(name));
  return measure(simulation);
}

Measurement measured_text(const std::string& text, Bound bound) {
  const SavedFile file(text);
  Simulation simulation{.source = {.paths = {file.path()}},
                        .sizes = {{.text = "", .bound = bound}}};
  for (const PolicyText& one : all_policies()) simulation.policies.push_back(&one);
  return measure(simulation);
}

// Rows of time,key,op,size,ttl. Nothing has to be chosen in them, so all policies must agree.
void check_hits(const std::string& rows, std::uint64_t hits, Measure measure = Measure::entries) {
  CAPTURE(rows);
  const Measurement result = measured_text("time,key,op,size,ttl\n" + rows, {100, measure});
  for (const auto& scores : result.scores) CHECK(scores[0].hits == hits);
  if (measure == Measure::entries) CHECK(result.optimum[0]->hits == hits);
}

}  // namespace

TEST_CASE("a trace is read in each of its forms") {
  const auto lines = requests_of("a\nbb\na\r\n\nccc");
  REQUIRE(lines.size() == 4);
  CHECK(lines[0].key == lines[2].key);
  CHECK(lines[0].key != lines[1].key);

  const auto columns = requests_of("time,key,bytes,size,ttl\n10,a,x,300,5\n11.5,b,y,0,0\n");
  REQUIRE(columns.size() == 2);
  CHECK(columns[0].key == lines[0].key);
  CHECK(columns[0].size == 300);
  CHECK(columns[0].ttl == 5);
  CHECK(columns[1].time == 11);
  CHECK(columns[1].size == 0);

  const auto named = requests_of("7,a\n8,a\n", {.columns = table::columns_named("size,key")});
  REQUIRE(named.size() == 2);
  CHECK(named[1].size == 8);

  const auto twitter =
      requests_of("0,nz:u:a,10,90,1,get,0\n0,nz:u:a,10,90,1,set,3600\n1,nz:u:a,10,0,2,delete,0\n");
  REQUIRE(twitter.size() == 3);
  CHECK(twitter[0].size == 100);
  CHECK(twitter[1].kind == Request::Kind::write);
  CHECK(twitter[1].ttl == 3600);
  CHECK(twitter[2].kind == Request::Kind::removal);

  const auto records = requests_of(record(1, 42, 512, 1) + record(2, 42, 512, -1));
  REQUIRE(records.size() == 2);
  CHECK(records[1].key == 42);
  CHECK(records[1].size == 512);
}

TEST_CASE("what is no trace is refused with its line, and nothing is kept in memory") {
  CHECK(has(complaint(""), "is empty"));
  CHECK(has(complaint(std::string(200'000, 'x')), "line 1 is longer than 65536 bytes"));
  CHECK(has(complaint("a\n" + std::string(2'000'000, 'x')), "line 2 is longer"));
  CHECK(has(complaint("a,b\n1,2\n"), "names no column \"key\""));
  CHECK(has(complaint("time,key,ttl\n5,a,1\n4,b,1\n"), "line 3 goes back in time, from 5 to 4"));
  CHECK(has(complaint("time,key,ttl\n5,a,1\nsoon,b,1\n"),
            "line 3 has 'soon' where a number must be"));
  CHECK(has(complaint("time,key,size\n5,a\n"), "line 2 has fewer than 3 columns"));
  CHECK(has(complaint("\x28\xB5\x2F\xFDrest"), "is compressed"));
  CHECK(has(complaint(record(1, 2, 3, -1).substr(0, 20)), "record 1 is cut off"));
  CHECK(has(complaint(record(1, 2, 3, -7)), "is of an unknown kind"));
  CHECK(has(complaint("text\n" + std::string(1, '\0') + "\n"), "line 2 is no text"));
}

TEST_CASE("a write sets the size anew, and a read without a size waits for its write") {
  check_hits("0,a,set,10,0\n1,a,set,1000,0\n2,a,get,1000,0\n", 0, Measure::bytes);
  check_hits("0,a,set,60,0\n1,a,append,60,0\n2,a,get,120,0\n", 0, Measure::bytes);
  check_hits("0,a,set,90,0\n0,a,set,9,0\n0,b,set,50,0\n0,a,get,9,0\n0,b,get,50,0\n", 2,
             Measure::bytes);
  check_hits("0,a,get,0,0\n1,a,get,-1,0\n2,a,get,,0\n3,a,set,5,0\n4,a,get,,0\n", 1);
}

TEST_CASE("nothing is created by what needs it to exist") {
  for (const std::string operation :
       {"incr", "decr", "append", "prepend", "replace", "cas", "touch"}) {
    check_hits("0,a," + operation + ",1,0\n1,a,get,1,0\n", 0);
    check_hits("0,a,add,1,0\n0,a," + operation + ",1,0\n1,a,get,1,0\n", 1);
  }
}

TEST_CASE("a value ends when its write said, whoever reads or changes it") {
  check_hits("0,a,set,1,10\n20,a,get,0,0\n30,a,get,0,0\n", 0);
  check_hits("0,a,set,1,10\n20,a,get,1,0\n29,a,get,1,0\n30,a,get,1,0\n", 1);
  check_hits("0,a,set,1,10\n5,a,incr,1,0\n10,a,get,1,0\n", 0);
  check_hits("0,a,set,1,10\n5,a,touch,,10\n10,a,get,1,0\n", 1);
}

TEST_CASE("no policy beats the optimum, whatever the operations are") {
  const std::vector<std::string> row_ends{"get,0", "get,1", "get,1",  "set,1",
                                          "add,1", "cas,1", "incr,1", "del,0"};
  Random random(6);
  for (int round = 0; round < 100; ++round) {
    std::string text = "key,op,size\n";
    for (int i = 0; i < 30; ++i) {
      text += std::to_string(random.below(4)) + ",";
      text += row_ends[random.below(row_ends.size())] + "\n";
    }
    const Measurement result = measured_text(text, {.capacity = 2});
    for (const auto& scores : result.scores) CHECK(scores[0].hits <= result.optimum[0]->hits);
  }
}

TEST_CASE("time matters only for times to live") {
  CHECK(requests_of("time,key\n5,a\n4,a\nnoon,a\n").size() == 3);
  CHECK(requests_of("time,key,ttl\n5,a,0\n4,a,0\n").size() == 2);
  CHECK(requests_of(record(5, 1, 1, -1) + record(4, 2, 1, -1)).size() == 2);
}

TEST_CASE("operations, counts and numbers are read as traces spell them") {
  const auto spelled = requests_of("key,op,size,op_count\na,W,1.5E+03,1\na,Read,7,70000\n");
  REQUIRE(spelled.size() == 70'001);
  CHECK(spelled.front().kind == Request::Kind::write);
  CHECK(spelled.front().size == 1500);
  CHECK(spelled.back().kind == Request::Kind::read);
  const std::string coded = "key,op\na,1\na,PING\n";
  CHECK(has(complaint(coded), "--operations '1'=get"));
  const auto explained = requests_of(coded, {.operations = operations_named("1=set,ping=-")});
  REQUIRE(explained.size() == 1);
  CHECK(explained[0].kind == Request::Kind::write);
  CHECK(has(complaint("key;size\na;1.500\n"), "may mark thousands"));
  CHECK(has(complaint("key,size\n"), "has no requests"));
}

TEST_CASE("a ttl beside a timestamp in milliseconds has seconds, unless the names are our own") {
  CHECK(requests_of("timestamp,key,ttl\n1700000001000,a,60\n").at(0).time == 1'700'000'001);
  CHECK(requests_of("time,key,ttl_seconds\n1700000001000000,a,60\n").at(0).time == 1'700'000'001);
  CHECK(requests_of("time,key,ttl\n1700000001000,a,60\n").at(0).time == 1'700'000'001'000);
}

TEST_CASE("missing sizes, methods of HTTP and types of Redis are read for what they are") {
  CHECK(requests_of("key,bytes\na,5\na,NULL\na,\\N\n").at(2).size == 0);
  const auto methods = requests_of("key,method\na,GET\na,OPTIONS\na,POST\n");
  CHECK(methods.at(1).kind == Request::Kind::read);
  CHECK(methods.at(2).kind == Request::Kind::removal);
  CHECK(requests_of("key,type\na,set\nb,hash\n").at(0).kind == Request::Kind::read);
  CHECK(requests_of("key,type\na,set\na,get\n").at(0).kind == Request::Kind::write);
}

TEST_CASE("records of size 0 are left out, as libCacheSim does") {
  CHECK(requests_of(record(1, 1, 0, -1) + record('\n', 2, 9, -1)).size() == 1);
}

TEST_CASE("the pieces of a trace are read one after the other, with or without their heads") {
  const SavedFile first("key,size\na,1\n");
  const SavedFile headless("a,2\n");
  const SavedFile turned("size;key\n3;a\n");
  const SavedFile other("key,op\na,get\n");
  std::vector<Request> all;
  TraceReader({.paths = {first.path(), headless.path(), turned.path()}}).read(all);
  REQUIRE(all.size() == 3);
  CHECK(all[1].size == 2);
  CHECK(all[2].key == all[0].key);
  CHECK_THROWS_AS(TraceReader({.paths = {first.path(), other.path()}}).read(all), UsageError);
}

TEST_CASE("a result that probably rests on a misreading says so") {
  CHECK(has(measured_text("1:a\n2:a\n3:a\n", {2}).remarks.at(0), "are these lines keys?"));
  CHECK(has(measured_text("a\na\n", {2, Measure::bytes}).remarks.at(0), "no column has the size"));
  CHECK(measured_text("a\nb\na\n", {2}).remarks.empty());
}

TEST_CASE("progress is told while caches work and while the optimum is found") {
  const SavedFile file("a\nb\na\n");
  std::string told;
  (void)measure({.source = {.paths = {file.path()}},
                 .sizes = {{.text = "", .part = 0.5}},
                 .policies = {policy("lru"), policy("arc")},
                 .progress = [&](const std::string& how_far) { told += how_far; }});
  CHECK(has(told, "50% of 3 requests"));
  CHECK(has(told, "the optimum, size 1 of 1"));
}

// What is kept is tried in every way.
TEST_CASE("nobody has more hits than the optimum, and the optimum is one") {
  Random random(4);
  for (int round = 0; round < 200; ++round) {
    std::vector<std::vector<Request>> trace(1);
    for (int i = 0; i < 14; ++i) trace[0].push_back({.key = random.below(5)});
    std::set<std::set<Key>> states{{}};
    std::map<std::set<Key>, std::uint64_t> best{{{}, 0}};
    constexpr std::size_t capacity = 2;
    for (const Request& one : trace[0]) {
      std::map<std::set<Key>, std::uint64_t> next;
      for (const auto& [kept, hits] : best) {
        const std::uint64_t now = hits + (kept.contains(one.key) ? 1 : 0);
        std::set<Key> with = kept;
        with.insert(one.key);
        const auto reach = [&](const std::set<Key>& state) {
          std::uint64_t& most = next[state];
          most = std::max(most, now);
        };
        if (with.size() <= capacity) reach(with);
        for (const Key gone : with) {
          std::set<Key> fewer = with;
          fewer.erase(gone);
          reach(fewer);
        }
      }
      best = next;
    }
    std::uint64_t most = 0;
    for (const auto& one : best) most = std::max(most, one.second);
    CHECK(optimum_of(trace, Future(trace, false), capacity).hits == most);
  }
}

TEST_CASE("all policies are where their papers have them, on traces of their kind") {
  const TraceWish wish{.requests = 300'000, .keys = 20'000};
  const auto misses = [&](std::string_view trace, const std::vector<std::string_view>& policies) {
    const SavedFile file(trace_text(trace, wish));
    const Measurement result = measured(file, policies);
    std::vector<double> ratios{result.optimum[0]->miss_ratio()};
    for (const auto& scores : result.scores) ratios.push_back(scores[0].miss_ratio());
    return ratios;
  };
  const auto zipf = misses("zipf", {"s3-fifo", "sieve", "arc", "w-tinylfu", "lru", "fifo"});
  for (std::size_t i = 1; i <= 4; ++i) {
    CHECK(zipf[0] < zipf[i]);
    CHECK(zipf[i] < zipf[5]);
  }
  CHECK(zipf[5] < zipf[6]);
  const auto scan = misses("scan", {"arc", "slru", "2q", "lru"});
  for (std::size_t i = 1; i <= 3; ++i) CHECK(scan[i] < scan[4]);
  const auto loop = misses("loop", {"lru", "fifo", "w-tinylfu"});
  CHECK(loop[1] == 1);
  CHECK(loop[2] == 1);
  CHECK(loop[0] < 0.95);
}

TEST_CASE("a trace in pieces gives what it gives at once, with one job or many") {
  const SavedFile file(trace_text("mix", {.requests = 200'000, .keys = 5'000}));
  Simulation simulation{.source = {.paths = {file.path()}},
                        .sizes = {{.text = "", .bound = {.capacity = 500}}},
                        .policies = {policy("lru"), policy("arc")},
                        .jobs = 1};
  const Measurement one = measure(simulation);
  simulation.jobs = 3;
  const Measurement many = measure(simulation);
  simulation.sizes = {{.text = "", .part = 500.5 / static_cast<double>(one.keys)}};
  const Measurement relative = measure(simulation);
  REQUIRE(relative.bounds[0].capacity == 500);
  for (std::size_t i = 0; i < 2; ++i) {
    CHECK(one.scores[i][0].hits == many.scores[i][0].hits);
    CHECK(one.scores[i][0].hits == relative.scores[i][0].hits);
  }
  CHECK(one.optimum[0]->hits == relative.optimum[0]->hits);
  CHECK(one.requests == 200'000);
}

}  // namespace dsys::cache

// A demo answers what it says to watch, and a verdict fits the steps before it.
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <sstream>
#include <string>

namespace dsys::answers_test {

// In one line, wherever the screen has broken it.
std::string said_by(const std::string& words) {
  std::istringstream out(run_dsys(words).out);
  std::string line;
  for (std::string word; out >> word;) line.append(word).append(" ");
  return line;
}

TEST_CASE("answers: a queue names the records that are lost, and those that are done twice") {
  const std::string twice = said_by("queue demo --delivery at-least-once");
  CHECK(has(twice, "record 5 of partition 0 is done twice"));
  CHECK(has(twice, "Record 6: 2 times"));
  const std::string lost = said_by("queue demo --delivery at-most-once");
  CHECK(has(lost, "records 2 to 4 of partition 0 are skipped"));
  CHECK(has(lost, "Record 3: 0 times"));
  const std::string once = said_by("queue demo consumer-crash");
  CHECK_FALSE(has(once, "skipped"));
  CHECK_FALSE(has(once, "partition 0 is done twice"));
}

TEST_CASE("answers: a cache says when it fills an entry, and when that has expired") {
  const std::string story = said_by("cache break stampede");
  CHECK(has(story, R"(fills its entry for row "k1" with version 1)"));
  CHECK(has(story, R"(entry for row "k1", which has expired)"));
  CHECK(has(said_by("cache demo coalescing"), R"(asks cache k1 for row "k1")"));
}

TEST_CASE("answers: three-phase commit is compared with two-phase commit, and not with itself") {
  const std::string story = said_by("transactions demo --protocol 3pc");
  CHECK(has(story, "Two-phase commit unlocks them at 3."));
  CHECK_FALSE(has(story, "Three-phase commit unlocks"));
}

TEST_CASE("answers: two entries of one term are told apart by their commands") {
  CHECK(has(said_by("raft break heartbeat-appends"),
            "applied a no-op (term 1) at index 2; another server applied c1's x := 1 (term 1)"));
}

}  // namespace dsys::answers_test

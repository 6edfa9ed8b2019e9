// Verbs and options that only one problem has.
#include "tests/support/program.hpp"

#include <doctest/doctest.h>

#include <string>

namespace dsys {

TEST_CASE("what clients saw of two-phase commit is serializable, and of a saga it is not") {
  const std::string judge = " | dsys history check --model rw-register";
  CHECK(run_shell("dsys transactions history --fault '100ms crash n1' --fault '400ms restart n1'" +
                  judge)
            .status == 0);
  const ProgramResult saga = run_shell("dsys transactions history --protocol saga" + judge);
  CHECK(saga.status == 1);
  CHECK(has(saga.out, "NOT serializable"));
  check_refused(run_dsys("transactions history --fault '100ms crash n1'"), "has no answer");
}

TEST_CASE("any scenario is played by another protocol, and the command that it prints says so") {
  const ProgramResult ran = run_dsys("transactions demo blocking --protocol 3pc");
  CHECK(ran.status == 0);
  CHECK(has(ran.out, "leads those who live"));
  CHECK(has(ran.out, "--protocol 3pc --trace messages"));
  CHECK(run_dsys("transactions check --scenario split --protocol 3pc --seeds 1").status == 1);
  CHECK(run_dsys("transactions check --scenario split --protocol 2pc --seeds 1").status == 0);
}

TEST_CASE("protocols, participants and transfers that cannot be are refused in one line") {
  check_refused(run_dsys("transactions demo --protocol 4pc"),
                "--protocol '4pc': must be one of 2pc, 3pc, saga, tcc");
  check_refused(run_dsys("transactions demo --protocol saga --impl reference"), "give one");
  check_refused(run_dsys("transactions history --protocol 4pc"), "must be one of 2pc");
  check_refused(run_dsys("transactions compare --participants 0"), "from 2 to 8");
  check_refused(run_dsys("transactions compare --participants 1000"), "from 2 to 8");
  check_refused(run_dsys("transactions compare --transfer 10:n2:n2"), "a transfer to oneself");
  check_refused(run_dsys("transactions compare --transfer 10:n2:n9"), "n2 to n4 do");
  check_refused(run_dsys("transactions compare --transfer 0:n2:n3"), "from 1 to 1000000");
  check_refused(run_dsys("transactions compere"), "did you mean compare?");
}

TEST_CASE("the help of a problem lists its own verbs, and each has a help of its own") {
  CHECK(has(run_dsys("transactions --help").out, "  compare    the same transfers"));
  CHECK_FALSE(has(run_dsys("raft --help").out, "compare"));
  CHECK(has(run_dsys("transactions compare --help").out, "--transfer AMOUNT:FROM:TO"));
}

TEST_CASE("a trace goes through a pipe into all policies") {
  const ProgramResult ran =
      run_shell("dsys cache trace zipf --requests 20000 --keys 1000 | dsys cache simulate -");
  CHECK(ran.status == 0);
  CHECK(has(ran.out, "20000 requests, all of them reads"));
  for (const char* part : {"optimum", "s3-fifo", "redis-lfu", "above the optimum", "Belady"}) {
    CHECK(has(ran.out, part));
  }
  CHECK(run_shell("dsys cache trace loop --requests 3 --keys 2").out == "1\n2\n1\n");
  const ProgramResult json =
      run_shell("dsys cache trace mix --requests 5000 | dsys cache simulate - --json --size 100");
  CHECK(has(json.out, R"("capacity":100,"unit":"entries")"));
}

TEST_CASE("what becomes of records when a consumer dies depends on what it does first") {
  const ProgramResult ran = run_dsys("queue delivery");
  CHECK(ran.status == 0);
  CHECK(has(ran.out, "at-most-once              1 lost         each once            1 lost\n"));
  CHECK(has(ran.out, "at-least-once          each once           1 twice         each once\n"));
  CHECK(has(ran.out, "transaction            each once         each once         each once\n"));
  CHECK(has(run_dsys("queue delivery --json --crash after-work").out, R"("repeated":1)"));
  check_refused(run_dsys("queue delivery --crash soon"), "must be one of before-work");
  check_refused(run_dsys("queue demo --delivery once"), "must be one of at-most-once");
}

TEST_CASE(
    "what is still in a log depends on how old records go, and so does where a group goes on") {
  const ProgramResult ran = run_dsys("queue retention");
  CHECK(ran.status == 0);
  CHECK(has(ran.out, "for 8 h                       10  10-14 | 15-19\n"));
  CHECK(has(ran.out, "the latest of each key         7  7 | 11 13-14 | 15-19\n"));
  const ProgramResult json = run_dsys("queue retention --json --hours 1 --committed 16");
  CHECK(has(json.out,
            R"({"keeps":"time","segments":[[15,16,17,18,19]],"log_start":15,"resumes_at":16})"));
  check_refused(run_dsys("queue retention --committed 21"), "--committed");
}

TEST_CASE("who waits for a write, and what can be lost, depends on who writes into the database") {
  const ProgramResult ran = run_dsys("cache writes");
  CHECK(ran.status == 0);
  CHECK(has(ran.out, "through              16ms            4ms                  none\n"));
  CHECK(has(ran.out, "behind                4ms            4ms               1 of 10\n"));
  CHECK(has(run_dsys("cache writes --json").out,
            R"({"writes":"behind","write_ms":4,"read_ms":4,"lost":1})"));
  check_refused(run_dsys("cache demo --writes never"), "must be one of aside, through, behind");
}

TEST_CASE("metrics are what Prometheus reads") {
  const ProgramResult ran = run_dsys("cache demo --metrics");
  CHECK(ran.status == 0);
  CHECK(has(ran.out, "# TYPE cache_hits_total counter\ncache_hits_total{cache=\"n1\"} 1\n"));
  CHECK(has(ran.out, "application_row_staleness_seconds_bucket{le=\"+Inf\"} 3\n"));
  CHECK(ran.out.ends_with("application_row_staleness_seconds_count 3\n"));
  if (run_shell("promtool --version").status != 0) {
    MESSAGE("promtool is not installed: whether it takes them was not tried");
    return;
  }
  CHECK(run_shell("dsys cache demo --metrics | promtool check metrics").status == 0);
  CHECK(run_shell("dsys service demo --metrics | promtool check metrics").status == 0);
}

TEST_CASE("service alone is the storm, and its demo tells a day") {
  CHECK(has(run_dsys("svc").out, "The fault is over, the outage is not."));
  CHECK(has(run_dsys("service demo").out, "Scenario day"));
  CHECK(has(run_dsys("service --metrics").out, "# TYPE service_retries_total counter"));
  check_refused(run_dsys("service demo --load 0%"), "--load");
  check_refused(run_dsys("service --each --scenario day"), "--each");
}

TEST_CASE("without a trace the simulation takes the mixed one, and says so") {
  const std::string options = " --policy w-tinylfu --size 1000";
  const std::string piped = run_shell("dsys cache trace mix | dsys cache simulate -" + options).out;
  const std::string alone = run_dsys("cache simulate" + options).out;
  CHECK(has(piped, "1000000 requests"));
  CHECK(has(alone, "`dsys cache trace mix`"));
  CHECK(alone.ends_with(piped));
}

TEST_CASE("a simulation that makes no sense is refused") {
  check_refused(run_dsys("cache simulate --format keys"), "give a trace, too: a file, or -");
  check_refused(run_dsys("cache simulate /no/such/file"), "'/no/such/file': No such file");
  for (const char* size : {"0", "300%", "0%", "-5", "many", "5XB", "1%,,2%"}) {
    check_refused(run_shell(std::string("echo a | dsys cache simulate - --size ") + size),
                  "must be entries (1000), a part of the trace's keys");
  }
  check_refused(run_shell("echo a | dsys cache simulate - --policy lur"),
                "must be one of fifo, clock");
  check_refused(run_shell("printf 'a,b\\n1,2\\n' | dsys cache simulate -"),
                "line 1 names no column");
  check_refused(run_shell("head -c 100000 /dev/zero | tr '\\0' x | dsys cache simulate -"),
                "line 1 is longer than");
  check_refused(run_dsys("cache trace sipf"), "must be one of zipf, scan, loop, shift, mix");
  check_refused(run_dsys("cache trace zipf --skew 9"), "a number from 0 to 5");
}

}  // namespace dsys

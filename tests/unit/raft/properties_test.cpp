// The judges themselves, on hand-made events: each must say no when it should, and only then.
#include "problems/raft/harness/parts.hpp"

#include "tests/support/checker_fixture.hpp"
#include "tests/support/names.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace dsys::raft {

namespace {

class RaftCheckerFixture : public CheckerFixture<RaftProtocol> {
 public:
  explicit RaftCheckerFixture(std::string_view id) : CheckerFixture(properties(), id) {}
};

Entry entry(Term term, std::int64_t value = 0) {
  return {term, {c1, static_cast<std::uint64_t>(value), Operation::put, "x", value}};
}

}  // namespace

TEST_CASE("RF-S1 allows one server to lead a term, and not two") {
  RaftCheckerFixture fixture("RF-S1");
  CHECK_FALSE(fixture.emits(n1, BecameLeader{1}));
  CHECK_FALSE(fixture.emits(n2, BecameLeader{2}));
  CHECK(fixture.emits(n3, BecameLeader{1}));
}

TEST_CASE("RF-S2 sees a leader change an entry within its term") {
  RaftCheckerFixture fixture("RF-S2");
  CHECK_FALSE(fixture.sends(n1, n2, AppendEntries{.term = 2, .entries = {entry(1)}}));
  CHECK_FALSE(fixture.sends(n1, n3, AppendEntries{.term = 2, .entries = {entry(1), entry(2)}}));
  CHECK(fixture.sends(n1, n2, AppendEntries{.term = 2, .entries = {entry(2)}}));
}

TEST_CASE("RF-S3 sees two commands, and two pasts, of one index and term") {
  RaftCheckerFixture commands("RF-S3");
  CHECK_FALSE(commands.sends(n1, n2, AppendEntries{.term = 1, .entries = {entry(1, 7)}}));
  CHECK(commands.sends(n2, n1, AppendEntries{.term = 2, .entries = {entry(1, 8)}}));
  RaftCheckerFixture pasts("RF-S3");
  CHECK_FALSE(pasts.sends(
      n1, n2,
      AppendEntries{.term = 3, .prev_log_index = 1, .prev_log_term = 1, .entries = {entry(3)}}));
  CHECK(pasts.sends(
      n2, n1,
      AppendEntries{.term = 4, .prev_log_index = 1, .prev_log_term = 2, .entries = {entry(3)}}));
}

TEST_CASE("RF-S4 sees a later leader without a committed entry, not a deposed one") {
  RaftCheckerFixture fixture("RF-S4");
  fixture.sends(n1, n2, AppendEntries{.term = 2});
  CHECK_FALSE(fixture.emits(n1, Applied{.index = 1, .term = 2, .command = entry(2).command}));
  CHECK_FALSE(fixture.sends(n3, n2, AppendEntries{.term = 1, .entries = {entry(1)}}));
  CHECK(fixture.sends(n3, n2, AppendEntries{.term = 3, .entries = {entry(1)}}));
}

TEST_CASE("RF-S5 sees different entries, gaps, and allows a new beginning after a crash") {
  RaftCheckerFixture fixture("RF-S5");
  CHECK_FALSE(fixture.emits(n1, Applied{.index = 1, .term = 1}));
  CHECK_FALSE(fixture.emits(n1, Applied{.index = 2, .term = 1}));
  CHECK_FALSE(fixture.happens(EventKind::power_loss, n1));
  CHECK_FALSE(fixture.emits(n1, Applied{.index = 1, .term = 1}));
  CHECK(fixture.emits(n2, Applied{.index = 1, .term = 2}));
  CHECK(fixture.emits(n3, Applied{.index = 2, .term = 1}));
}

TEST_CASE("RF-S6 sees a falling term, a second vote and a yes to an earlier term") {
  RaftCheckerFixture falling("RF-S6");
  CHECK_FALSE(falling.sends(n1, n2, RequestVote{.term = 3}));
  CHECK(falling.sends(n1, n2, RequestVote{.term = 2}));

  RaftCheckerFixture deaf("RF-S6");
  CHECK_FALSE(deaf.gets(n1, n2, AppendEntriesReply{.term = 5}));
  CHECK(deaf.sends(n1, n3, AppendEntries{.term = 4}));

  RaftCheckerFixture twice("RF-S6");
  twice.gets(n1, n2, RequestVote{.term = 1});
  CHECK_FALSE(twice.sends(n1, n2, RequestVoteReply{1, true}));
  twice.gets(n1, n3, RequestVote{.term = 1});
  CHECK(twice.sends(n1, n3, RequestVoteReply{1, true}));

  RaftCheckerFixture stale("RF-S6");
  stale.gets(n1, n2, AppendEntries{.term = 2});
  stale.gets(n1, n3, AppendEntries{.term = 1});
  CHECK(stale.sends(n1, n3, AppendEntriesReply{.term = 2, .success = true}));
}

TEST_CASE("RF-S6 lets a server ignore a vote request and ask for pre-votes") {
  RaftCheckerFixture fixture("RF-S6");
  CHECK_FALSE(fixture.gets(n1, n2, RequestVote{.term = 9}));
  CHECK_FALSE(fixture.sends(n1, n2, PreVote{.term = 4}));
  CHECK_FALSE(fixture.sends(n1, n2, AppendEntries{.term = 3}));
}

TEST_CASE("RF-S7 sees a promise that a power loss took") {
  RaftCheckerFixture fixture("RF-S7");
  const AppendEntries append{.term = 1, .entries = {entry(1)}};
  fixture.gets(n2, n1, append);
  CHECK_FALSE(
      fixture.sends(n2, n1, AppendEntriesReply{.term = 1, .success = true, .match_index = 1}));
  const AppendEntries heartbeat{.term = 1, .prev_log_index = 1, .prev_log_term = 1};
  fixture.happens(EventKind::power_loss, n2);
  fixture.gets(n2, n1, heartbeat);
  CHECK(fixture.sends(n2, n1, AppendEntriesReply{.term = 1}));
}

TEST_CASE("RF-S9 sees a command executed twice, by its result") {
  RaftCheckerFixture fixture("RF-S9");
  const Command add{c1, 1, Operation::add, "x", 5};
  CHECK_FALSE(fixture.emits(n1, Applied{1, 1, add, 5}));
  CHECK_FALSE(fixture.emits(n1, Applied{2, 2, add, 5}));
  CHECK(fixture.emits(n1, Applied{3, 2, add, 10}));
}

TEST_CASE("RF-S10 sees a follower apply beyond what a message verified") {
  RaftCheckerFixture fixture("RF-S10");
  fixture.gets(n2, n1, AppendEntries{.term = 2, .prev_log_index = 1, .leader_commit = 2});
  CHECK_FALSE(fixture.emits(n2, Applied{.index = 1}));
  CHECK(fixture.emits(n2, Applied{.index = 2}));
}

TEST_CASE("RF-S10 does not count what the follower refused") {
  RaftCheckerFixture fixture("RF-S10");
  fixture.gets(n2, n1, AppendEntries{.term = 2, .prev_log_index = 5, .leader_commit = 5});
  fixture.sends(n2, n1, AppendEntriesReply{.term = 2});
  CHECK(fixture.emits(n2, Applied{.index = 1}));
}

TEST_CASE("RF-L1 sees that nobody leads, and is content with a leader at work") {
  RaftCheckerFixture nobody("RF-L1");
  for (const NodeId server : {n1, n2, n3}) nobody.happens(EventKind::start, server);
  CHECK_FALSE(nobody.ends(2s));
  CHECK(nobody.ends(4s));

  RaftCheckerFixture somebody("RF-L1");
  for (const NodeId server : {n1, n2, n3}) somebody.happens(EventKind::start, server);
  somebody.now = 2s;
  somebody.gets(n1, n2, AppendEntriesReply{.term = 1, .success = true});
  CHECK_FALSE(somebody.ends(4s));
}

TEST_CASE("RF-L2 sees a command without an answer") {
  RaftCheckerFixture fixture("RF-L2");
  for (const NodeId server : {n1, n2, n3}) fixture.happens(EventKind::start, server);
  CHECK_FALSE(fixture.emits(c1, Invoked{}));
  CHECK_FALSE(fixture.ends(3s));
  CHECK(fixture.ends(5s));
}

namespace {

RaftCheckerFixture checker_fixture_of_three(std::string_view id) {
  RaftCheckerFixture fixture(id);
  for (const NodeId server : {n1, n2, n3}) fixture.happens(EventKind::start, server);
  return fixture;
}

}  // namespace

TEST_CASE("RF-S7 remembers the own vote and the term over a crash") {
  RaftCheckerFixture voter("RF-S7");
  voter.sends(n1, n2, RequestVote{.term = 1});
  voter.happens(EventKind::power_loss, n1);
  CHECK(voter.sends(n1, n3, RequestVoteReply{1, true}));

  RaftCheckerFixture term("RF-S7");
  term.sends(n1, n2, RequestVote{.term = 3});
  term.happens(EventKind::power_loss, n1);
  CHECK(term.sends(n1, n2, AppendEntriesReply{.term = 2}));
}

TEST_CASE("RF-S11 counts voters of the term, not answers") {
  RaftCheckerFixture fixture = checker_fixture_of_three("RF-S11");
  fixture.gets(n1, n2, RequestVoteReply{1, true});
  fixture.gets(n1, n3, RequestVoteReply{2, false});
  CHECK(fixture.emits(n1, BecameLeader{2}));
  RaftCheckerFixture fair = checker_fixture_of_three("RF-S11");
  fair.gets(n1, n2, RequestVoteReply{2, true});
  CHECK_FALSE(fair.emits(n1, BecameLeader{2}));
}

TEST_CASE("RF-S12 sees a vote for a log that is behind") {
  RaftCheckerFixture fixture("RF-S12");
  fixture.gets(n2, n1, AppendEntries{.term = 1, .entries = {entry(1), entry(1)}});
  fixture.sends(n2, n1, AppendEntriesReply{.term = 1, .success = true, .match_index = 2});
  fixture.gets(n2, n3, RequestVote{.term = 2, .last_log_index = 2, .last_log_term = 1});
  CHECK_FALSE(fixture.sends(n2, n3, RequestVoteReply{2, true}));
  fixture.gets(n2, n3, RequestVote{.term = 3, .last_log_index = 1, .last_log_term = 1});
  CHECK(fixture.sends(n2, n3, RequestVoteReply{3, true}));
}

TEST_CASE("RF-S13 and RF-S20 see what a leader has not counted, and an old entry that it has") {
  for (const std::string_view id : {"RF-S13", "RF-S20"}) {
    RaftCheckerFixture fixture = checker_fixture_of_three(id);
    fixture.emits(n1, BecameLeader{2});
    fixture.sends(n1, n2, AppendEntries{.term = 2, .entries = {entry(1), entry(2)}});
    fixture.gets(n1, n2, AppendEntriesReply{.term = 2, .success = true, .match_index = 2});
    CHECK_FALSE(fixture.emits(n1, Applied{.index = 2, .term = 2}));
  }
  RaftCheckerFixture few = checker_fixture_of_three("RF-S13");
  few.emits(n1, BecameLeader{2});
  few.sends(n1, n2, AppendEntries{.term = 2, .entries = {entry(2)}});
  CHECK(few.emits(n1, Applied{.index = 1, .term = 2}));
  RaftCheckerFixture old = checker_fixture_of_three("RF-S20");
  old.emits(n1, BecameLeader{2});
  old.sends(n1, n2, AppendEntries{.term = 2, .entries = {entry(1)}});
  old.gets(n1, n2, AppendEntriesReply{.term = 2, .success = true, .match_index = 1});
  CHECK(old.emits(n1, Applied{.index = 1, .term = 1}));
}

TEST_CASE("RF-S14 sees a promise that the disk does not have") {
  RaftCheckerFixture candidate("RF-S14");
  CHECK(candidate.sends(n1, n2, RequestVote{.term = 1}));
  RaftCheckerFixture follower("RF-S14");
  follower.gets(n2, n1, AppendEntries{.term = 1, .entries = {entry(1)}});
  CHECK(follower.sends(n2, n1, AppendEntriesReply{.term = 1, .success = true, .match_index = 1}));
}

TEST_CASE("RF-S15 sees an old term and a refusal without a reason") {
  RaftCheckerFixture old_term("RF-S15");
  old_term.gets(n1, n2, RequestVote{.term = 2});
  CHECK(old_term.sends(n1, n2, RequestVoteReply{1, false}));
  RaftCheckerFixture refusal("RF-S15");
  refusal.gets(n1, n2, RequestVote{.term = 2});
  CHECK(refusal.sends(n1, n2, RequestVoteReply{2, false}));
  RaftCheckerFixture second("RF-S15");
  second.gets(n1, n2, RequestVote{.term = 2});
  CHECK_FALSE(second.sends(n1, n2, RequestVoteReply{2, true}));
  second.gets(n1, n3, RequestVote{.term = 2});
  CHECK_FALSE(second.sends(n1, n3, RequestVoteReply{2, false}));
}

TEST_CASE("RF-S16 sees a term that falls along a log") {
  RaftCheckerFixture fixture("RF-S16");
  CHECK_FALSE(fixture.sends(n1, n2, AppendEntries{.term = 3, .entries = {entry(1), entry(3)}}));
  CHECK(fixture.sends(n1, n2, AppendEntries{.term = 3, .entries = {entry(2), entry(1)}}));
}

TEST_CASE("RF-S18 sees an answer before its command is applied, and another result") {
  const Command put{c1, 1, Operation::put, "x", 5};
  RaftCheckerFixture early("RF-S18");
  early.gets(n1, c1, ClientRequest{put});
  CHECK(early.sends(n1, c1, ClientReply{.serial = 1, .value = 5}));
  RaftCheckerFixture other("RF-S18");
  other.emits(n1, Applied{1, 1, put, 5});
  CHECK_FALSE(other.sends(n1, c1, ClientReply{.serial = 1, .value = 5}));
  CHECK(other.sends(n1, c1, ClientReply{.serial = 1}));
}

TEST_CASE("RF-S19 sees a follower confirm more than it was shown, and refuse what it has") {
  RaftCheckerFixture fixture("RF-S19");
  fixture.gets(n2, n1, AppendEntries{.term = 1, .entries = {entry(1)}});
  CHECK_FALSE(
      fixture.sends(n2, n1, AppendEntriesReply{.term = 1, .success = true, .match_index = 1}));
  fixture.gets(n2, n1, AppendEntries{.term = 1, .prev_log_index = 1, .prev_log_term = 1});
  CHECK(fixture.sends(n2, n1, AppendEntriesReply{.term = 1}));
  RaftCheckerFixture more("RF-S19");
  more.gets(n2, n1, AppendEntries{.term = 1, .entries = {entry(1)}});
  CHECK(more.sends(n2, n1, AppendEntriesReply{.term = 1, .success = true, .match_index = 2}));
}

TEST_CASE("RF-L4 sees a server that stands although a majority hears the leader") {
  for (const bool hears_leader : {true, false}) {
    RaftCheckerFixture fixture = checker_fixture_of_three("RF-L4");
    fixture.emits(n1, BecameLeader{1});
    for (fixture.now = 0ms; fixture.now < 1500ms; fixture.now += 50ms) {
      if (hears_leader) fixture.sends(n2, n1, AppendEntriesReply{.term = 1, .success = true});
    }
    fixture.sends(n3, n1, RequestVote{.term = 2});
    CHECK(fixture.emits(n3, BecameLeader{2}) == hears_leader);
  }
}

TEST_CASE("RF-L4 sees a leader that gives up although a majority answers it") {
  for (const bool is_answered : {true, false}) {
    RaftCheckerFixture fixture = checker_fixture_of_three("RF-L4");
    fixture.emits(n1, BecameLeader{1});
    for (fixture.now = 0ms; fixture.now < 1500ms; fixture.now += 50ms) {
      fixture.sends(n1, n2, AppendEntries{.term = 1});
      if (is_answered) fixture.gets(n1, n2, AppendEntriesReply{.term = 1, .success = true});
    }
    fixture.now += 200ms;
    fixture.sends(n1, n2, PreVote{.term = 2});
    CHECK(fixture.emits(n1, BecameLeader{2}) == is_answered);
  }
}

TEST_CASE("RF-L5 sees a leader go on though nobody answers") {
  RaftCheckerFixture fixture = checker_fixture_of_three("RF-L5");
  fixture.emits(n1, BecameLeader{1});
  fixture.now = 1s;
  CHECK_FALSE(fixture.sends(n1, n2, AppendEntries{.term = 1}));
  fixture.now = 2s;
  CHECK(fixture.sends(n1, n2, AppendEntries{.term = 1}));
}

TEST_CASE("RF-L6 sees leaders come and go") {
  RaftCheckerFixture fixture = checker_fixture_of_three("RF-L6");
  for (const Term term : {Term{1}, Term{2}, Term{3}})
    CHECK_FALSE(fixture.emits(n1, BecameLeader{term}));
  CHECK(fixture.emits(n2, BecameLeader{4}));
}

}  // namespace dsys::raft

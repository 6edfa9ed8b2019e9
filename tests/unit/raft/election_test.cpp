#include "tests/unit/raft/server_fixture.hpp"

#include <doctest/doctest.h>

namespace dsys::raft {

TEST_CASE("a server that hears no leader asks for pre-votes and changes no term (thesis 9.6)") {
  ServerFixture fixture;
  fixture.expire(ElectionTimeout{});
  CHECK(fixture.node.current_term == 0);
  CHECK(fixture.sent<PreVote>(n2) == PreVote{.term = 1});
  CHECK(fixture.sent<PreVote>(n3));
}

TEST_CASE("a majority of pre-votes starts an election in the next term (5.2)") {
  ServerFixture fixture;
  fixture.expire(ElectionTimeout{});
  fixture.deliver(n2, PreVoteReply{.term = 0, .asked_term = 1, .granted = true});
  CHECK(fixture.node.current_term == 1);
  CHECK(fixture.node.voted_for == n1);
  CHECK(fixture.sent<RequestVote>(n2) == RequestVote{.term = 1});
}

TEST_CASE("a pre-vote is refused while the leader is heard") {
  ServerFixture fixture;
  fixture.node.current_term = 1;
  fixture.node.leader = n2;
  fixture.node.leader_heard_at = fixture.now - 100ms;
  fixture.deliver(n3, PreVote{.term = 2});
  CHECK_FALSE(fixture.sent<PreVoteReply>()->granted);
  fixture.now += 100ms;
  fixture.deliver(n3, PreVote{.term = 2});
  CHECK(fixture.sent<PreVoteReply>()->granted);
}

TEST_CASE("a vote is written and synced before it is sent (5.2)") {
  ServerFixture fixture;
  fixture.deliver(n2, RequestVote{.term = 1});
  REQUIRE(fixture.sent<RequestVoteReply>()->granted);
  CHECK(fixture.place_of<Write>() < fixture.place_of<Sync>());
  CHECK(fixture.place_of<Sync>() < fixture.place_of<Send>());
}

TEST_CASE("one vote a term: the first candidate, and the same one again") {
  ServerFixture fixture;
  fixture.deliver(n2, RequestVote{.term = 1});
  fixture.deliver(n3, RequestVote{.term = 1});
  CHECK_FALSE(fixture.sent<RequestVoteReply>()->granted);
  fixture.deliver(n2, RequestVote{.term = 1});
  CHECK(fixture.sent<RequestVoteReply>()->granted);
}

TEST_CASE("a request of an earlier term is refused with the own term (5.1)") {
  ServerFixture fixture;
  fixture.node.current_term = 7;
  fixture.deliver(n2, RequestVote{.term = 4});
  CHECK(fixture.sent<RequestVoteReply>() == RequestVoteReply{.term = 7});
  CHECK(fixture.node.current_term == 7);
}

TEST_CASE("the log with the later last term is more up to date, then the longer one (5.4.1)") {
  struct Case {
    Term last_log_term;
    Index last_log_index;
    bool granted;
  };
  // The voter's log ends with term 2 at index 3.
  for (const Case one : {Case{2, 3, true}, Case{2, 4, true}, Case{2, 2, false}, Case{3, 1, true},
                         Case{1, 9, false}, Case{0, 0, false}}) {
    CAPTURE(one.last_log_term);
    CAPTURE(one.last_log_index);
    ServerFixture fixture;
    fixture.give_log({1, 1, 2});
    fixture.deliver(n2, RequestVote{5, one.last_log_index, one.last_log_term});
    CHECK(fixture.sent<RequestVoteReply>()->granted == one.granted);
  }
}

TEST_CASE("the election timer starts again for a granted vote, not for a refused one") {
  ServerFixture fixture;
  fixture.deliver(n2, RequestVote{.term = 1});
  CHECK(fixture.sets_election_timer());
  fixture.deliver(n3, RequestVote{.term = 1});
  CHECK_FALSE(fixture.sets_election_timer());
}

TEST_CASE("two of five votes are no majority, even if one arrives twice") {
  ServerFixture fixture(5);
  fixture.expire(ElectionTimeout{});
  fixture.deliver(n2, PreVoteReply{0, 1, true});
  fixture.deliver(n3, PreVoteReply{0, 1, true});
  REQUIRE(fixture.node.role == Role::candidate);
  fixture.deliver(n2, RequestVoteReply{1, true});
  fixture.deliver(n2, RequestVoteReply{1, true});
  CHECK(fixture.node.role == Role::candidate);
  fixture.deliver(n3, RequestVoteReply{1, true});
  CHECK(fixture.node.role == Role::leader);
}

TEST_CASE("votes of an earlier term do not count") {
  ServerFixture fixture;
  fixture.node.current_term = 1;
  fixture.expire(ElectionTimeout{});
  fixture.deliver(n2, PreVoteReply{1, 2, true});
  REQUIRE(fixture.node.role == Role::candidate);
  fixture.deliver(n3, RequestVoteReply{1, true});
  CHECK(fixture.node.role == Role::candidate);
}

TEST_CASE("a leader that no majority answers steps down (thesis 6.2)") {
  ServerFixture fixture;
  fixture.node.current_term = 1;
  fixture.node.role = Role::leader;
  fixture.node.progress = {{n2, {.heard = true}}, {n3, {}}};
  fixture.expire(QuorumCheck{});
  CHECK(fixture.node.role == Role::leader);
  fixture.expire(QuorumCheck{});
  CHECK(fixture.node.role == Role::follower);
  CHECK(fixture.node.current_term == 1);
  CHECK(fixture.sets_election_timer());
}

TEST_CASE("a single server elects itself") {
  ServerFixture fixture(1);
  fixture.expire(ElectionTimeout{});
  CHECK(fixture.node.role == Role::leader);
  CHECK(fixture.node.commit_index == 1);
}

TEST_CASE("a server told to stand for election stands without asking first (thesis 3.10)") {
  ServerFixture fixture;
  fixture.node.current_term = 2;
  fixture.deliver(n2, TimeoutNow{2});
  CHECK(fixture.node.role == Role::candidate);
  CHECK(fixture.node.current_term == 3);
  ServerFixture late;
  late.node.current_term = 3;
  late.deliver(n2, TimeoutNow{2});
  CHECK(late.node.role == Role::follower);
}

}  // namespace dsys::raft

// The coordinator and a participant, one act at a time.
#include "problems/transactions/node.hpp"

#include "problems/transactions/saga.hpp"
#include "problems/transactions/three_phase.hpp"
#include "tests/support/node_fixture.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace dsys::transactions {
namespace {

constexpr TransactionId first = 1001;

class CoordinatorFixture : public NodeFixture<BankProtocol, Coordinator> {
 public:
  CoordinatorFixture() : NodeFixture({.config = {.coordinator = n1, .participants = {n2, n3}}}) {}

  void ask_for(const std::vector<Change>& changes) {
    deliver(c1, BeginRequest{1});
    deliver(c1, TransferRequest{sent<BeginReply>()->transaction, changes});
  }
  void vote(NodeId participant, Vote vote) { deliver(participant, VoteReply{first, vote, {}}); }
};

class ParticipantFixture : public NodeFixture<BankProtocol, Participant> {
 public:
  ParticipantFixture()
      : NodeFixture({.config = {.coordinator = n1, .participants = {n2, n3}}}, n2) {
    start({});
  }

  void prepare(TransactionId transaction, Amount amount) {
    deliver(n1, Prepare{transaction, {n2, n3}, {{n2, "a1", amount}}});
  }
};

const std::vector<Change> ten_from_n2_to_n3{{n2, "a1", -10}, {n3, "a1", 10}};

}  // namespace

TEST_CASE("each participant is asked for its own changes, and told who else takes part") {
  CoordinatorFixture fixture;
  fixture.ask_for(ten_from_n2_to_n3);
  CHECK(fixture.sent<Prepare>(n2) == Prepare{first, {n2, n3}, {{n2, "a1", -10}}});
  CHECK(fixture.sent<Prepare>(n3) == Prepare{first, {n2, n3}, {{n3, "a1", 10}}});
}

TEST_CASE("a commit is on the disk before anybody hears of it") {
  CoordinatorFixture fixture;
  fixture.ask_for(ten_from_n2_to_n3);
  fixture.vote(n2, Vote::yes);
  CHECK(fixture.effects.empty());
  fixture.vote(n3, Vote::yes);
  CHECK(fixture.place_of<Write>() < fixture.place_of<Sync>());
  CHECK(fixture.place_of<Sync>() < fixture.place_of<Send>());
  CHECK(fixture.sent<TransferReply>(c1)->verdict == Verdict::commit);
  CHECK(fixture.all_sent<Decision>().size() == 2);
}

TEST_CASE("one no aborts for all, and is not written down (presumed abort)") {
  CoordinatorFixture fixture;
  fixture.ask_for(ten_from_n2_to_n3);
  fixture.vote(n2, Vote::yes);
  fixture.vote(n3, Vote::no);
  CHECK(fixture.sent<Decision>(n2) == Decision{first, Verdict::abort});
  CHECK(fixture.place_of<Write>() == fixture.effects.size());
  fixture.vote(n3, Vote::yes);  // late, from before a crash
  CHECK(fixture.sent<Decision>(n3) == Decision{first, Verdict::abort});
}

TEST_CASE("a commit is told until all have acknowledged it, and then forgotten") {
  CoordinatorFixture fixture;
  fixture.ask_for(ten_from_n2_to_n3);
  fixture.vote(n2, Vote::yes);
  fixture.vote(n3, Vote::yes);
  fixture.deliver(n2, Acknowledgement{first});
  fixture.expire(DecisionInterval{first});
  CHECK_FALSE(fixture.sent<Decision>(n2).has_value());
  CHECK(fixture.sent<Decision>(n3) == Decision{first, Verdict::commit});
  fixture.deliver(n3, Acknowledgement{first});
  CHECK(fixture.node.ongoing.empty());
}

TEST_CASE("a coordinator comes back with its commits, and gives other numbers than before") {
  CoordinatorFixture fixture;
  fixture.start({NewSeries{1}, Committing{first, c1, {n2, n3}, {}}});
  CHECK(fixture.all_sent<Decision>().size() == 2);
  fixture.deliver(c1, TransferRequest{first, ten_from_n2_to_n3});
  CHECK(fixture.sent<TransferReply>() == TransferReply{first, Verdict::commit, {}});
  fixture.deliver(c1, BeginRequest{2});
  CHECK(fixture.sent<BeginReply>()->transaction == 2001);
  fixture.deliver(c1, BeginRequest{2});
  CHECK(fixture.sent<BeginReply>()->transaction == 2001);
}

TEST_CASE("a promise is on the disk before the yes, and its account is locked") {
  ParticipantFixture fixture;
  fixture.prepare(1, -10);
  CHECK(fixture.sent<VoteReply>() == VoteReply{1, Vote::yes, {{n2, "a1", 90}}});
  CHECK(fixture.place_of<Write>() < fixture.place_of<Sync>());
  CHECK(fixture.place_of<Sync>() < fixture.place_of<Send>());
  fixture.prepare(2, -10);
  CHECK_FALSE(fixture.sent<VoteReply>().has_value());
  fixture.deliver(n1, Decision{1, Verdict::commit});
  CHECK(fixture.sent<VoteReply>() == VoteReply{2, Vote::yes, {{n2, "a1", 80}}});
}

TEST_CASE("who has not the money votes no, and has aborted") {
  ParticipantFixture fixture;
  fixture.prepare(1, -101);
  CHECK(fixture.sent<VoteReply>()->vote == Vote::no);
  CHECK(fixture.emitted<Finished>() == Finished{1, Verdict::abort});
}

TEST_CASE("two changes of one account count together") {
  ParticipantFixture fixture;
  fixture.deliver(n1, Prepare{1, {n2}, {{n2, "a1", -60}, {n2, "a1", -60}}});
  CHECK(fixture.sent<VoteReply>()->vote == Vote::no);
}

TEST_CASE("an abort that overtakes its PREPARE is remembered") {
  ParticipantFixture fixture;
  fixture.deliver(n1, Decision{1, Verdict::abort});
  fixture.prepare(1, -10);
  CHECK(fixture.effects.empty());
}

TEST_CASE("after a restart a promise is in doubt and locked, and the others are asked") {
  ParticipantFixture fixture;
  fixture.start({Prepared{1, {n2, n3}, {{n2, "a1", -10}}}});
  CHECK(fixture.sent<Inquiry>(n1).has_value());
  CHECK(fixture.sent<Inquiry>(n3).has_value());
  fixture.prepare(2, 5);
  CHECK_FALSE(fixture.sent<VoteReply>().has_value());
  fixture.deliver(n3, StandingReply{1, Standing::committed});
  fixture.expire(InquiryInterval{1});
  CHECK(fixture.emitted<Finished>() == Finished{1, Verdict::commit});
  CHECK(fixture.node.accounts.balances.at("a1") == 90);
}

TEST_CASE("timers that were never set, and records of the other role, are told from a crash") {
  CoordinatorFixture coordinator;
  CHECK_THROWS_AS(coordinator.expire(VoteTimeout{9}), BrokenInvariant);
  CHECK_THROWS_AS(coordinator.expire(DecisionInterval{9}), BrokenInvariant);
  ParticipantFixture participant;
  CHECK_THROWS_AS(participant.expire(InquiryInterval{9}), BrokenInvariant);
  CHECK_THROWS_AS(participant.start({NewSeries{1}}), BrokenInvariant);
}

TEST_CASE("who has not voted may abort for another in doubt, and must remember it") {
  ParticipantFixture fixture;
  fixture.prepare(1, -10);
  fixture.prepare(2, -10);  // waits for the account
  fixture.deliver(n3, Inquiry{2});
  CHECK(fixture.sent<StandingReply>(n3) == StandingReply{2, Standing::aborted});
  CHECK(fixture.place_of<Write>() < fixture.place_of<Sync>());
  CHECK(fixture.place_of<Sync>() < fixture.place_of<Send>());
}

TEST_CASE("a saga that can turn back has an answer on the disk before it asks for the next step") {
  NodeFixture<BankProtocol, Orchestrator> fixture({.config = {.coordinator = n1}});
  fixture.start({SagaBegun{first, c1, {{n2, "a1", -1}, {n3, "a1", -1}}}});
  fixture.deliver(n2, StepReply{first, 0, Action::execute, Result::done, 99});
  CHECK(fixture.place_of<Write>() < fixture.place_of<Sync>());
  CHECK(fixture.place_of<Sync>() < fixture.place_of<Send>());
}

TEST_CASE("an old saga that ends once more does not replace the answer to the next one") {
  NodeFixture<BankProtocol, Orchestrator> fixture({.config = {.coordinator = n1}});
  fixture.start({SagaBegun{first, c1, {{n2, "a1", 1}}}, SagaBegun{first + 1, c1, {{n3, "a1", 1}}}});
  fixture.deliver(n3, StepReply{first + 1, 0, Action::execute, Result::done, 101});
  fixture.deliver(n2, StepReply{first, 0, Action::execute, Result::done, 101});
  fixture.deliver(c1, TransferRequest{first + 1, {{n3, "a1", 1}}});
  CHECK(fixture.sent<TransferReply>() ==
        TransferReply{first + 1, Verdict::commit, {{n3, "a1", 101}}});
}

TEST_CASE(
    "three-phase commit ends when all were down: with a record it commits, without it aborts") {
  NodeFixture<BankProtocol, ThreePhaseCoordinator> fixture({.config = {.coordinator = n1}});
  fixture.start({Committing{first, c1, {n2, n3}, {}}});
  fixture.deliver(n2, StateReply{first, State::was_down});
  CHECK(fixture.effects.empty());
  fixture.deliver(n3, StateReply{first, State::was_down});
  CHECK(fixture.sent<Decision>(n2) == Decision{first, Verdict::commit});
  fixture.deliver(n2, Inquiry{first + 1});
  CHECK(fixture.sent<Decision>(n2) == Decision{first + 1, Verdict::abort});
}

}  // namespace dsys::transactions

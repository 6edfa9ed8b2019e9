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

class CoordinatorBench : public Bench<BankProtocol, Coordinator> {
 public:
  CoordinatorBench() : Bench({.config = {.coordinator = n1, .participants = {n2, n3}}}) {}

  void ask_for(const std::vector<Change>& changes) {
    deliver(c1, BeginRequest{1});
    deliver(c1, TransferRequest{sent<BeginReply>()->transaction, changes});
  }
  void vote(NodeId participant, Vote vote) { deliver(participant, VoteReply{first, vote, {}}); }
};

class ParticipantBench : public Bench<BankProtocol, Participant> {
 public:
  ParticipantBench() : Bench({.config = {.coordinator = n1, .participants = {n2, n3}}}, n2) {
    start({});
  }

  void prepare(TransactionId transaction, Amount amount) {
    deliver(n1, Prepare{transaction, {n2, n3}, {{n2, "a1", amount}}});
  }
};

const std::vector<Change> ten_from_n2_to_n3{{n2, "a1", -10}, {n3, "a1", 10}};

}  // namespace

TEST_CASE("each participant is asked for its own changes, and told who else takes part") {
  CoordinatorBench bench;
  bench.ask_for(ten_from_n2_to_n3);
  CHECK(bench.sent<Prepare>(n2) == Prepare{first, {n2, n3}, {{n2, "a1", -10}}});
  CHECK(bench.sent<Prepare>(n3) == Prepare{first, {n2, n3}, {{n3, "a1", 10}}});
}

TEST_CASE("a commit is on the disk before anybody hears of it") {
  CoordinatorBench bench;
  bench.ask_for(ten_from_n2_to_n3);
  bench.vote(n2, Vote::yes);
  CHECK(bench.effects.empty());
  bench.vote(n3, Vote::yes);
  CHECK(bench.place_of<Write>() < bench.place_of<Sync>());
  CHECK(bench.place_of<Sync>() < bench.place_of<Send>());
  CHECK(bench.sent<TransferReply>(c1)->verdict == Verdict::commit);
  CHECK(bench.all_sent<Decision>().size() == 2);
}

TEST_CASE("one no aborts for all, and is not written down (presumed abort)") {
  CoordinatorBench bench;
  bench.ask_for(ten_from_n2_to_n3);
  bench.vote(n2, Vote::yes);
  bench.vote(n3, Vote::no);
  CHECK(bench.sent<Decision>(n2) == Decision{first, Verdict::abort});
  CHECK(bench.place_of<Write>() == bench.effects.size());
  bench.vote(n3, Vote::yes);  // late, from before a crash
  CHECK(bench.sent<Decision>(n3) == Decision{first, Verdict::abort});
}

TEST_CASE("a commit is told until all have acknowledged it, and then forgotten") {
  CoordinatorBench bench;
  bench.ask_for(ten_from_n2_to_n3);
  bench.vote(n2, Vote::yes);
  bench.vote(n3, Vote::yes);
  bench.deliver(n2, Acknowledgement{first});
  bench.expire(DecisionInterval{first});
  CHECK_FALSE(bench.sent<Decision>(n2).has_value());
  CHECK(bench.sent<Decision>(n3) == Decision{first, Verdict::commit});
  bench.deliver(n3, Acknowledgement{first});
  CHECK(bench.node.ongoing.empty());
}

TEST_CASE("a coordinator comes back with its commits, and gives other numbers than before") {
  CoordinatorBench bench;
  bench.start({NewSeries{1}, Committing{first, c1, {n2, n3}, {}}});
  CHECK(bench.all_sent<Decision>().size() == 2);
  bench.deliver(c1, TransferRequest{first, ten_from_n2_to_n3});
  CHECK(bench.sent<TransferReply>() == TransferReply{first, Verdict::commit, {}});
  bench.deliver(c1, BeginRequest{2});
  CHECK(bench.sent<BeginReply>()->transaction == 2001);
  bench.deliver(c1, BeginRequest{2});
  CHECK(bench.sent<BeginReply>()->transaction == 2001);
}

TEST_CASE("a promise is on the disk before the yes, and its account is locked") {
  ParticipantBench bench;
  bench.prepare(1, -10);
  CHECK(bench.sent<VoteReply>() == VoteReply{1, Vote::yes, {{n2, "a1", 90}}});
  CHECK(bench.place_of<Write>() < bench.place_of<Sync>());
  CHECK(bench.place_of<Sync>() < bench.place_of<Send>());
  bench.prepare(2, -10);
  CHECK_FALSE(bench.sent<VoteReply>().has_value());
  bench.deliver(n1, Decision{1, Verdict::commit});
  CHECK(bench.sent<VoteReply>() == VoteReply{2, Vote::yes, {{n2, "a1", 80}}});
}

TEST_CASE("who has not the money votes no, and has aborted") {
  ParticipantBench bench;
  bench.prepare(1, -101);
  CHECK(bench.sent<VoteReply>()->vote == Vote::no);
  CHECK(bench.emitted<Finished>() == Finished{1, Verdict::abort});
}

TEST_CASE("two changes of one account count together") {
  ParticipantBench bench;
  bench.deliver(n1, Prepare{1, {n2}, {{n2, "a1", -60}, {n2, "a1", -60}}});
  CHECK(bench.sent<VoteReply>()->vote == Vote::no);
}

TEST_CASE("an abort that overtakes its PREPARE is remembered") {
  ParticipantBench bench;
  bench.deliver(n1, Decision{1, Verdict::abort});
  bench.prepare(1, -10);
  CHECK(bench.effects.empty());
}

TEST_CASE("after a restart a promise is in doubt and locked, and the others are asked") {
  ParticipantBench bench;
  bench.start({Prepared{1, {n2, n3}, {{n2, "a1", -10}}}});
  CHECK(bench.sent<Inquiry>(n1).has_value());
  CHECK(bench.sent<Inquiry>(n3).has_value());
  bench.prepare(2, 5);
  CHECK_FALSE(bench.sent<VoteReply>().has_value());
  bench.deliver(n3, StandingReply{1, Standing::committed});
  bench.expire(InquiryInterval{1});
  CHECK(bench.emitted<Finished>() == Finished{1, Verdict::commit});
  CHECK(bench.node.accounts.balances.at("a1") == 90);
}

TEST_CASE("timers that were never set, and records of the other role, are told from a crash") {
  CoordinatorBench coordinator;
  CHECK_THROWS_AS(coordinator.expire(VoteTimeout{9}), BrokenInvariant);
  CHECK_THROWS_AS(coordinator.expire(DecisionInterval{9}), BrokenInvariant);
  ParticipantBench participant;
  CHECK_THROWS_AS(participant.expire(InquiryInterval{9}), BrokenInvariant);
  CHECK_THROWS_AS(participant.start({NewSeries{1}}), BrokenInvariant);
}

TEST_CASE("who has not voted may abort for another in doubt, and must remember it") {
  ParticipantBench bench;
  bench.prepare(1, -10);
  bench.prepare(2, -10);  // waits for the account
  bench.deliver(n3, Inquiry{2});
  CHECK(bench.sent<StandingReply>(n3) == StandingReply{2, Standing::aborted});
  CHECK(bench.place_of<Write>() < bench.place_of<Sync>());
  CHECK(bench.place_of<Sync>() < bench.place_of<Send>());
}

TEST_CASE("a saga that can turn back has an answer on the disk before it asks for the next step") {
  Bench<BankProtocol, Orchestrator> bench({.config = {.coordinator = n1}});
  bench.start({SagaBegun{first, c1, {{n2, "a1", -1}, {n3, "a1", -1}}}});
  bench.deliver(n2, StepReply{first, 0, Action::execute, Result::done, 99});
  CHECK(bench.place_of<Write>() < bench.place_of<Sync>());
  CHECK(bench.place_of<Sync>() < bench.place_of<Send>());
}

TEST_CASE("an old saga that ends once more does not replace the answer to the next one") {
  Bench<BankProtocol, Orchestrator> bench({.config = {.coordinator = n1}});
  bench.start({SagaBegun{first, c1, {{n2, "a1", 1}}}, SagaBegun{first + 1, c1, {{n3, "a1", 1}}}});
  bench.deliver(n3, StepReply{first + 1, 0, Action::execute, Result::done, 101});
  bench.deliver(n2, StepReply{first, 0, Action::execute, Result::done, 101});
  bench.deliver(c1, TransferRequest{first + 1, {{n3, "a1", 1}}});
  CHECK(bench.sent<TransferReply>() ==
        TransferReply{first + 1, Verdict::commit, {{n3, "a1", 101}}});
}

TEST_CASE(
    "three-phase commit ends when all were down: with a record it commits, without it aborts") {
  Bench<BankProtocol, ThreePhaseCoordinator> bench({.config = {.coordinator = n1}});
  bench.start({Committing{first, c1, {n2, n3}, {}}});
  bench.deliver(n2, StateReply{first, State::was_down});
  CHECK(bench.effects.empty());
  bench.deliver(n3, StateReply{first, State::was_down});
  CHECK(bench.sent<Decision>(n2) == Decision{first, Verdict::commit});
  bench.deliver(n2, Inquiry{first + 1});
  CHECK(bench.sent<Decision>(n2) == Decision{first + 1, Verdict::abort});
}

}  // namespace dsys::transactions

// The judges themselves, on hand-made events: each must say no when it should, and only then.
#include "problems/transactions/harness/parts.hpp"

#include "tests/support/checker_fixture.hpp"
#include "tests/support/names.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <string_view>

namespace dsys::transactions {
namespace {

class BankCourt : public Court<BankProtocol> {
 public:
  explicit BankCourt(std::string_view id) : Court(properties(), id) {}
};

const VoteReply yes{.transaction = 1, .vote = Vote::yes, .balances = {{n2, "a1", 90}}};
const TransferRequest request{1, {{n2, "a1", -10}, {n3, "a1", 10}}};
const Prepare ten{.transaction = 1, .participants = {n2, n3}, .changes = {{n2, "a1", -10}}};

// A coordinator that has asked n2 and n3 for their votes.
BankCourt asked_for_votes(std::string_view id) {
  BankCourt court(id);
  for (const NodeId node : {n1, n2, n3}) court.happens(EventKind::start, node);
  court.now = 10ms;
  court.sends(n1, c1, BeginReply{1, 1});
  court.gets(n1, c1, request);
  court.sends(n1, n2, ten);
  return court;
}

StepRequest step(std::uint32_t number, Action action = Action::execute) {
  return {1, number, action, request.changes.at(number)};
}
StepReply answer(std::uint32_t number) {
  return {1, number, Action::execute, Result::done, 90};
}

// An orchestrator that has asked n2 for the first step.
BankCourt asked_for_step(std::string_view id) {
  BankCourt court(id);
  court.happens(EventKind::start, n1);
  court.now = 10ms;
  court.sends(n1, c1, BeginReply{1, 1});
  court.gets(n1, c1, request);
  court.gets(n2, n1, step(0));
  court.sends(n1, n2, step(0));
  return court;
}

}  // namespace

TEST_CASE("TX-S1 sees two ends of one transaction, and forgives a no that a crash has forgotten") {
  BankCourt court("TX-S1");
  CHECK_FALSE(court.emits(n2, Finished{1, Verdict::commit}));
  CHECK(court.emits(n3, Finished{1, Verdict::abort}));
  BankCourt forgotten("TX-S1");
  CHECK_FALSE(forgotten.emits(n2, Finished{1, Verdict::abort}));
  CHECK_FALSE(forgotten.happens(EventKind::crash, n2));
  CHECK_FALSE(forgotten.emits(n3, Finished{1, Verdict::commit}));
}

TEST_CASE("TX-S12 sees an answer that all participants contradict, before or after it") {
  BankCourt before("TX-S12");
  before.gets(n1, c1, request);
  CHECK_FALSE(before.emits(n2, Finished{1, Verdict::abort}));
  CHECK_FALSE(before.emits(n3, Finished{1, Verdict::abort}));
  CHECK(before.emits(c1, Answered{1, 1, Verdict::commit, {}}));
  BankCourt after("TX-S12");
  after.gets(n1, c1, request);
  CHECK_FALSE(after.emits(c1, Answered{1, 1, Verdict::abort, {}}));
  CHECK_FALSE(after.emits(n2, Finished{1, Verdict::commit}));
  CHECK(after.emits(n3, Finished{1, Verdict::commit}));
}

TEST_CASE("TX-S2 sees an abort while a commit is not acknowledged, and a yes after a no") {
  BankCourt court("TX-S2");
  CHECK_FALSE(court.sends(n1, n2, Decision{1, Verdict::commit}));
  CHECK(court.sends(n1, n3, Decision{1, Verdict::abort}));
  BankCourt acknowledged("TX-S2");
  CHECK_FALSE(acknowledged.sends(n1, n2, Decision{1, Verdict::commit}));
  CHECK_FALSE(acknowledged.gets(n1, n2, Acknowledgement{1}));
  CHECK_FALSE(acknowledged.sends(n1, n2, Decision{1, Verdict::abort}));
  BankCourt votes("TX-S2");
  CHECK_FALSE(votes.sends(n2, n1, VoteReply{.transaction = 1}));
  CHECK(votes.sends(n2, n1, yes));
}

TEST_CASE("TX-S4 sees a no without a reason, and allows one for money or a lock") {
  BankCourt court("TX-S4");
  court.gets(n2, n1, ten);
  CHECK(court.sends(n2, n1, VoteReply{.transaction = 1}));
  BankCourt poor("TX-S4");
  poor.gets(n2, n1, Prepare{1, {n2}, {{n2, "a1", -101}}});
  CHECK_FALSE(poor.sends(n2, n1, VoteReply{.transaction = 1}));
  BankCourt locked("TX-S4");
  locked.gets(n2, n1, ten);
  CHECK_FALSE(locked.sends(n2, n1, yes));
  locked.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 0}}});
  CHECK_FALSE(locked.sends(n2, n1, VoteReply{.transaction = 2}));
}

TEST_CASE("TX-S8 and TX-S9 see a promised account used again, and a balance that does not add up") {
  BankCourt locks("TX-S8");
  locks.gets(n2, n1, ten);
  CHECK_FALSE(locks.sends(n2, n1, yes));
  locks.happens(EventKind::crash, n2);
  locks.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 5}}});
  CHECK(locks.sends(n2, n1, VoteReply{2, Vote::yes, {}}));
  BankCourt sums("TX-S9");
  sums.gets(n2, n1, ten);
  CHECK_FALSE(sums.sends(n2, n1, yes));
  sums.emits(n2, Finished{1, Verdict::commit});
  sums.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 0}}});
  CHECK(sums.sends(n2, n1, VoteReply{2, Vote::yes, {{n2, "a1", 100}}}));
}

TEST_CASE("TX-S10 sees an abort that another relies on and that no disk has") {
  BankCourt court("TX-S10");
  CHECK(court.sends(n2, n3, StandingReply{1, Standing::aborted}));
  BankCourt told("TX-S10");
  told.gets(n2, n1, Decision{1, Verdict::abort});
  CHECK_FALSE(told.sends(n2, n3, StandingReply{1, Standing::aborted}));
}

TEST_CASE("TX-S11 to TX-S13 see other changes, other answers and old numbers") {
  BankCourt changes("TX-S11");
  changes.gets(n1, c1, TransferRequest{1, {{n2, "a1", -10}, {n3, "a1", 10}}});
  CHECK_FALSE(changes.sends(n1, n2, ten));
  CHECK(changes.sends(n1, n3, Prepare{1, {n2, n3}, {{n3, "a1", 11}}}));
  BankCourt answers("TX-S12");
  CHECK_FALSE(answers.emits(n1, Decided{1, Verdict::abort}));
  CHECK(answers.emits(c1, Answered{1, 1, Verdict::commit, {}}));
  BankCourt numbers("TX-S13");
  CHECK_FALSE(numbers.sends(n1, c1, BeginReply{1, 7}));
  CHECK_FALSE(numbers.sends(n1, c1, BeginReply{1, 7}));
  CHECK(numbers.sends(n1, c1, BeginReply{2, 7}));
}

TEST_CASE("TX-L2 sees a verdict told to one who has acknowledged it, unless it asks") {
  BankCourt court("TX-L2");
  court.gets(n1, n2, Acknowledgement{1});
  court.gets(n1, n2, Inquiry{1});
  CHECK_FALSE(court.sends(n1, n2, Decision{1, Verdict::commit}));
  court.gets(n1, n2, Acknowledgement{1});
  CHECK(court.sends(n1, n2, Decision{1, Verdict::commit}));
}

TEST_CASE("TX-L2 sees who is told to commit again and again, and never acknowledges it") {
  BankCourt court("TX-L2");
  for (int i = 0; i < 3; ++i) CHECK_FALSE(court.gets(n2, n1, Decision{1, Verdict::commit}));
  CHECK(court.gets(n2, n1, Decision{1, Verdict::commit}));
}

TEST_CASE("a promise ends with the Outcome that a crash leaves, though Finished never came") {
  const auto is_still_promised = [](bool is_synced, EventKind crash) {
    BankCourt court("TX-S8");
    court.gets(n2, n1, ten);
    court.sends(n2, n1, yes);
    court.writes(n2, Outcome{1, Verdict::commit});
    if (is_synced) court.happens(EventKind::sync, n2);
    court.happens(crash, n2);
    court.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 5}}});
    return court.sends(n2, n1, VoteReply{2, Vote::yes, {}});
  };
  CHECK_FALSE(is_still_promised(true, EventKind::power_loss));
  CHECK_FALSE(is_still_promised(false, EventKind::crash));
  CHECK(is_still_promised(false, EventKind::power_loss));
}

TEST_CASE("a yes that is said again after the commit promises nothing") {
  BankCourt court("TX-S8");
  court.gets(n2, n1, ten);
  court.sends(n2, n1, yes);
  court.emits(n2, Finished{1, Verdict::commit});
  court.sends(n2, n1, yes);
  court.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 5}}});
  CHECK_FALSE(court.sends(n2, n1, VoteReply{2, Vote::yes, {}}));
}

TEST_CASE("TX-S2 lets a crash take back the way of a saga until a message has followed it") {
  for (const bool is_spoken : {false, true}) {
    BankCourt court = asked_for_step("TX-S2");
    court.emits(n1, Decided{1, Verdict::abort});
    if (is_spoken) court.sends(n1, n2, step(0, Action::compensate));
    court.happens(EventKind::power_loss, n1);
    CHECK(court.emits(n1, Decided{1, Verdict::commit}) == is_spoken);
  }
}

TEST_CASE("TX-S4 allows a no after the abort, and none after a yes") {
  BankCourt late("TX-S4");
  late.gets(n2, n1, Decision{1, Verdict::abort});
  late.gets(n2, n1, ten);
  CHECK_FALSE(late.sends(n2, n1, VoteReply{.transaction = 1}));
  BankCourt twice("TX-S4");
  twice.gets(n2, n1, ten);
  twice.sends(n2, n1, yes);
  CHECK(twice.sends(n2, n1, VoteReply{.transaction = 1}));
}

TEST_CASE("TX-S4 sees a lock that comes back with a restart though the disk has its end") {
  for (const EventKind crash : {EventKind::crash, EventKind::power_loss}) {
    BankCourt court("TX-S4");
    court.gets(n2, n1, ten);
    court.sends(n2, n1, yes);
    court.writes(n2, Outcome{1, Verdict::abort});
    court.emits(n2, Finished{1, Verdict::abort});
    court.happens(crash, n2);
    court.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 5}}});
    CHECK(court.sends(n2, n1, VoteReply{.transaction = 2}) == (crash == EventKind::crash));
  }
}

TEST_CASE("TX-S4 allows an abort for one in doubt, and of a number from before a crash") {
  BankCourt inquired = asked_for_votes("TX-S4");
  inquired.now = 115ms;
  inquired.gets(n1, n2, Inquiry{1});
  CHECK_FALSE(inquired.emits(n1, Decided{1, Verdict::abort}));
  BankCourt unknown("TX-S4");
  unknown.sends(n1, c1, BeginReply{1, 1});
  unknown.happens(EventKind::crash, n1);
  unknown.now = 1s;
  unknown.gets(n1, c1, request);
  CHECK_FALSE(unknown.emits(n1, Decided{1, Verdict::abort}));
  CHECK(asked_for_votes("TX-S4").emits(c1, Answered{1, 1, Verdict::abort, {}}));
}

TEST_CASE("TX-S4 gives each step of a saga its own time") {
  for (const Time time : {210ms, 360ms}) {
    BankCourt court = asked_for_step("TX-S4");
    court.now = 160ms;
    court.gets(n1, n2, answer(0));
    court.sends(n1, n3, step(1));
    court.now = time;
    CHECK(court.emits(n1, Decided{1, Verdict::abort}) == (time == 210ms));
  }
}

TEST_CASE("TX-S12 sees a saga that is answered before its last step") {
  BankCourt court = asked_for_step("TX-S12");
  court.gets(n1, n2, answer(0));
  court.emits(n1, Decided{1, Verdict::commit});
  CHECK(court.emits(c1, Answered{1, 1, Verdict::commit, {{n2, "a1", 90}}}));
}

TEST_CASE("TX-S13 sees a second number for one call, unless a crash lies between") {
  BankCourt court("TX-S13");
  CHECK_FALSE(court.sends(n1, c1, BeginReply{1, 7}));
  court.happens(EventKind::crash, n1);
  CHECK_FALSE(court.sends(n1, c1, BeginReply{1, 8}));
  CHECK(court.sends(n1, c1, BeginReply{1, 9}));
}

TEST_CASE("TX-S15 sees a promise behind the end of its transaction") {
  BankCourt court("TX-S15");
  CHECK_FALSE(court.writes(n2, Prepared{1, {n2}, {}}));
  court.writes(n2, Outcome{1, Verdict::abort});
  court.happens(EventKind::crash, n2);
  CHECK(court.writes(n2, Prepared{1, {n2}, {}}));
}

TEST_CASE("TX-L3 counts on what a participant's disk knows, also after its restart") {
  for (const EventKind crash : {EventKind::crash, EventKind::power_loss}) {
    BankCourt court = asked_for_votes("TX-L3");
    court.sends(n2, n1, yes);
    court.writes(n3, Outcome{1, Verdict::abort});
    court.emits(n3, Finished{1, Verdict::abort});
    court.happens(crash, n3);
    court.happens(EventKind::restart, n3);
    CHECK(court.ends(1s) == (crash == EventKind::crash));
  }
}

TEST_CASE("TX-L4 counts the time for a vote from when the accounts are free") {
  BankCourt court = asked_for_votes("TX-L4");
  court.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 5}}});
  court.sends(n2, n1, VoteReply{2, Vote::yes, {}});
  court.gets(n2, n1, ten);
  court.now = 1s;
  CHECK_FALSE(court.emits(n2, Finished{2, Verdict::abort}));
  CHECK_FALSE(court.ends(1100ms));
  CHECK(court.ends(1200ms));
}

TEST_CASE("TX-L5 sees who waits on behind a no, or behind the time for votes") {
  BankCourt court = asked_for_votes("TX-L5");
  CHECK_FALSE(court.ends(400ms));
  CHECK(court.ends(500ms));
  court.gets(n1, n2, VoteReply{.transaction = 1});
  CHECK(court.ends(200ms));
  court.emits(n1, Decided{1, Verdict::abort});
  CHECK_FALSE(court.ends(500ms));
}

TEST_CASE("TX-L6 wants the client told, and who has voted yes, however late") {
  BankCourt court = asked_for_votes("TX-L6");
  court.emits(n1, Decided{1, Verdict::abort});
  CHECK(court.ends(300ms));
  court.sends(n1, c1, TransferReply{.transaction = 1});
  CHECK_FALSE(court.ends(300ms));
  court.gets(n1, n2, yes);
  CHECK(court.ends(300ms));
  court.sends(n1, n2, Decision{1, Verdict::abort});
  CHECK_FALSE(court.ends(300ms));
}

TEST_CASE("TX-L7 wants a commit told while the coordinator is up, until it is acknowledged") {
  BankCourt court = asked_for_votes("TX-L7");
  court.writes(n1, Committing{1, c1, {n2}, {}});
  court.happens(EventKind::sync, n1);
  court.happens(EventKind::crash, n1);
  court.now = 1s;
  CHECK_FALSE(court.happens(EventKind::restart, n1));
  CHECK(court.ends(1300ms));
  court.gets(n1, n2, Acknowledgement{1});
  CHECK_FALSE(court.ends(1300ms));
}

TEST_CASE("SG-S3 and SG-S6 see a step that does not wait, and a way back behind a payment") {
  CHECK(asked_for_step("SG-S3").sends(n1, n3, step(1)));
  CHECK(asked_for_step("SG-S6").sends(n1, n3, step(1)));
  BankCourt court = asked_for_step("SG-S6");
  court.gets(n1, n2, answer(0));
  CHECK_FALSE(court.sends(n1, n3, step(1)));
  CHECK(court.sends(n1, n3, step(1, Action::compensate)));
}

TEST_CASE("SG-L1 wants a step asked for again before it is given up, and the next one asked for") {
  for (const bool is_repeated : {false, true}) {
    BankCourt court = asked_for_step("SG-L1");
    court.now = 110ms;
    if (is_repeated) court.sends(n1, n2, step(0));
    court.now = 210ms;
    CHECK(court.emits(n1, Decided{1, Verdict::abort}) != is_repeated);
  }
  BankCourt court = asked_for_step("SG-L1");
  court.gets(n1, n2, answer(0));
  CHECK_FALSE(court.ends(200ms));
  CHECK(court.ends(300ms));
}

}  // namespace dsys::transactions

// The judges themselves, on hand-made events: each must say no when it should, and only then.
#include "problems/transactions/harness/parts.hpp"

#include "tests/support/checker_fixture.hpp"
#include "tests/support/names.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <string_view>

namespace dsys::transactions {
namespace {

class BankCheckerFixture : public CheckerFixture<BankProtocol> {
 public:
  explicit BankCheckerFixture(std::string_view id) : CheckerFixture(properties(), id) {}
};

const VoteReply yes{.transaction = 1, .vote = Vote::yes, .balances = {{n2, "a1", 90}}};
const TransferRequest request{1, {{n2, "a1", -10}, {n3, "a1", 10}}};
const Prepare ten{.transaction = 1, .participants = {n2, n3}, .changes = {{n2, "a1", -10}}};

// A coordinator that has asked n2 and n3 for their votes.
BankCheckerFixture asked_for_votes(std::string_view id) {
  BankCheckerFixture fixture(id);
  for (const NodeId node : {n1, n2, n3}) fixture.happens(EventKind::start, node);
  fixture.now = 10ms;
  fixture.sends(n1, c1, BeginReply{1, 1});
  fixture.gets(n1, c1, request);
  fixture.sends(n1, n2, ten);
  return fixture;
}

StepRequest step(std::uint32_t number, Action action = Action::execute) {
  return {1, number, action, request.changes.at(number)};
}
StepReply answer(std::uint32_t number) {
  return {1, number, Action::execute, Result::done, 90};
}

// An orchestrator that has asked n2 for the first step.
BankCheckerFixture asked_for_step(std::string_view id) {
  BankCheckerFixture fixture(id);
  fixture.happens(EventKind::start, n1);
  fixture.now = 10ms;
  fixture.sends(n1, c1, BeginReply{1, 1});
  fixture.gets(n1, c1, request);
  fixture.gets(n2, n1, step(0));
  fixture.sends(n1, n2, step(0));
  return fixture;
}

}  // namespace

TEST_CASE("TX-S1 sees two ends of one transaction, and forgives a no that a crash has forgotten") {
  BankCheckerFixture fixture("TX-S1");
  CHECK_FALSE(fixture.emits(n2, Finished{1, Verdict::commit}));
  CHECK(fixture.emits(n3, Finished{1, Verdict::abort}));
  BankCheckerFixture forgotten("TX-S1");
  CHECK_FALSE(forgotten.emits(n2, Finished{1, Verdict::abort}));
  CHECK_FALSE(forgotten.happens(EventKind::crash, n2));
  CHECK_FALSE(forgotten.emits(n3, Finished{1, Verdict::commit}));
}

TEST_CASE("TX-S12 sees an answer that all participants contradict, before or after it") {
  BankCheckerFixture before("TX-S12");
  before.gets(n1, c1, request);
  CHECK_FALSE(before.emits(n2, Finished{1, Verdict::abort}));
  CHECK_FALSE(before.emits(n3, Finished{1, Verdict::abort}));
  CHECK(before.emits(c1, Answered{1, 1, Verdict::commit, {}}));
  BankCheckerFixture after("TX-S12");
  after.gets(n1, c1, request);
  CHECK_FALSE(after.emits(c1, Answered{1, 1, Verdict::abort, {}}));
  CHECK_FALSE(after.emits(n2, Finished{1, Verdict::commit}));
  CHECK(after.emits(n3, Finished{1, Verdict::commit}));
}

TEST_CASE("TX-S2 sees an abort while a commit is not acknowledged, and a yes after a no") {
  BankCheckerFixture fixture("TX-S2");
  CHECK_FALSE(fixture.sends(n1, n2, Decision{1, Verdict::commit}));
  CHECK(fixture.sends(n1, n3, Decision{1, Verdict::abort}));
  BankCheckerFixture acknowledged("TX-S2");
  CHECK_FALSE(acknowledged.sends(n1, n2, Decision{1, Verdict::commit}));
  CHECK_FALSE(acknowledged.gets(n1, n2, Acknowledgement{1}));
  CHECK_FALSE(acknowledged.sends(n1, n2, Decision{1, Verdict::abort}));
  BankCheckerFixture votes("TX-S2");
  CHECK_FALSE(votes.sends(n2, n1, VoteReply{.transaction = 1}));
  CHECK(votes.sends(n2, n1, yes));
}

TEST_CASE("TX-S4 sees a no without a reason, and allows one for money or a lock") {
  BankCheckerFixture fixture("TX-S4");
  fixture.gets(n2, n1, ten);
  CHECK(fixture.sends(n2, n1, VoteReply{.transaction = 1}));
  BankCheckerFixture poor("TX-S4");
  poor.gets(n2, n1, Prepare{1, {n2}, {{n2, "a1", -101}}});
  CHECK_FALSE(poor.sends(n2, n1, VoteReply{.transaction = 1}));
  BankCheckerFixture locked("TX-S4");
  locked.gets(n2, n1, ten);
  CHECK_FALSE(locked.sends(n2, n1, yes));
  locked.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 0}}});
  CHECK_FALSE(locked.sends(n2, n1, VoteReply{.transaction = 2}));
}

TEST_CASE("TX-S8 and TX-S9 see a promised account used again, and a balance that does not add up") {
  BankCheckerFixture locks("TX-S8");
  locks.gets(n2, n1, ten);
  CHECK_FALSE(locks.sends(n2, n1, yes));
  locks.happens(EventKind::crash, n2);
  locks.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 5}}});
  CHECK(locks.sends(n2, n1, VoteReply{2, Vote::yes, {}}));
  BankCheckerFixture sums("TX-S9");
  sums.gets(n2, n1, ten);
  CHECK_FALSE(sums.sends(n2, n1, yes));
  sums.emits(n2, Finished{1, Verdict::commit});
  sums.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 0}}});
  CHECK(sums.sends(n2, n1, VoteReply{2, Vote::yes, {{n2, "a1", 100}}}));
}

TEST_CASE("TX-S10 sees an abort that another relies on and that no disk has") {
  BankCheckerFixture fixture("TX-S10");
  CHECK(fixture.sends(n2, n3, StandingReply{1, Standing::aborted}));
  BankCheckerFixture told("TX-S10");
  told.gets(n2, n1, Decision{1, Verdict::abort});
  CHECK_FALSE(told.sends(n2, n3, StandingReply{1, Standing::aborted}));
}

TEST_CASE("TX-S11 to TX-S13 see other changes, other answers and old numbers") {
  BankCheckerFixture changes("TX-S11");
  changes.gets(n1, c1, TransferRequest{1, {{n2, "a1", -10}, {n3, "a1", 10}}});
  CHECK_FALSE(changes.sends(n1, n2, ten));
  CHECK(changes.sends(n1, n3, Prepare{1, {n2, n3}, {{n3, "a1", 11}}}));
  BankCheckerFixture answers("TX-S12");
  CHECK_FALSE(answers.emits(n1, Decided{1, Verdict::abort}));
  CHECK(answers.emits(c1, Answered{1, 1, Verdict::commit, {}}));
  BankCheckerFixture numbers("TX-S13");
  CHECK_FALSE(numbers.sends(n1, c1, BeginReply{1, 7}));
  CHECK_FALSE(numbers.sends(n1, c1, BeginReply{1, 7}));
  CHECK(numbers.sends(n1, c1, BeginReply{2, 7}));
}

TEST_CASE("TX-L2 sees a verdict told to one who has acknowledged it, unless it asks") {
  BankCheckerFixture fixture("TX-L2");
  fixture.gets(n1, n2, Acknowledgement{1});
  fixture.gets(n1, n2, Inquiry{1});
  CHECK_FALSE(fixture.sends(n1, n2, Decision{1, Verdict::commit}));
  fixture.gets(n1, n2, Acknowledgement{1});
  CHECK(fixture.sends(n1, n2, Decision{1, Verdict::commit}));
}

TEST_CASE("TX-L2 sees who is told to commit again and again, and never acknowledges it") {
  BankCheckerFixture fixture("TX-L2");
  for (int i = 0; i < 3; ++i) CHECK_FALSE(fixture.gets(n2, n1, Decision{1, Verdict::commit}));
  CHECK(fixture.gets(n2, n1, Decision{1, Verdict::commit}));
}

TEST_CASE("a promise ends with the Outcome that a crash leaves, though Finished never came") {
  const auto is_still_promised = [](bool is_synced, EventKind crash) {
    BankCheckerFixture fixture("TX-S8");
    fixture.gets(n2, n1, ten);
    fixture.sends(n2, n1, yes);
    fixture.writes(n2, Outcome{1, Verdict::commit});
    if (is_synced) fixture.happens(EventKind::sync, n2);
    fixture.happens(crash, n2);
    fixture.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 5}}});
    return fixture.sends(n2, n1, VoteReply{2, Vote::yes, {}});
  };
  CHECK_FALSE(is_still_promised(true, EventKind::power_loss));
  CHECK_FALSE(is_still_promised(false, EventKind::crash));
  CHECK(is_still_promised(false, EventKind::power_loss));
}

TEST_CASE("a yes that is said again after the commit promises nothing") {
  BankCheckerFixture fixture("TX-S8");
  fixture.gets(n2, n1, ten);
  fixture.sends(n2, n1, yes);
  fixture.emits(n2, Finished{1, Verdict::commit});
  fixture.sends(n2, n1, yes);
  fixture.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 5}}});
  CHECK_FALSE(fixture.sends(n2, n1, VoteReply{2, Vote::yes, {}}));
}

TEST_CASE("TX-S2 lets a crash take back the way of a saga until a message has followed it") {
  for (const bool is_spoken : {false, true}) {
    BankCheckerFixture fixture = asked_for_step("TX-S2");
    fixture.emits(n1, Decided{1, Verdict::abort});
    if (is_spoken) fixture.sends(n1, n2, step(0, Action::compensate));
    fixture.happens(EventKind::power_loss, n1);
    CHECK(fixture.emits(n1, Decided{1, Verdict::commit}) == is_spoken);
  }
}

TEST_CASE("TX-S4 allows a no after the abort, and none after a yes") {
  BankCheckerFixture late("TX-S4");
  late.gets(n2, n1, Decision{1, Verdict::abort});
  late.gets(n2, n1, ten);
  CHECK_FALSE(late.sends(n2, n1, VoteReply{.transaction = 1}));
  BankCheckerFixture twice("TX-S4");
  twice.gets(n2, n1, ten);
  twice.sends(n2, n1, yes);
  CHECK(twice.sends(n2, n1, VoteReply{.transaction = 1}));
}

TEST_CASE("TX-S4 sees a lock that comes back with a restart though the disk has its end") {
  for (const EventKind crash : {EventKind::crash, EventKind::power_loss}) {
    BankCheckerFixture fixture("TX-S4");
    fixture.gets(n2, n1, ten);
    fixture.sends(n2, n1, yes);
    fixture.writes(n2, Outcome{1, Verdict::abort});
    fixture.emits(n2, Finished{1, Verdict::abort});
    fixture.happens(crash, n2);
    fixture.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 5}}});
    CHECK(fixture.sends(n2, n1, VoteReply{.transaction = 2}) == (crash == EventKind::crash));
  }
}

TEST_CASE("TX-S4 allows an abort for one in doubt, and of a number from before a crash") {
  BankCheckerFixture inquired = asked_for_votes("TX-S4");
  inquired.now = 115ms;
  inquired.gets(n1, n2, Inquiry{1});
  CHECK_FALSE(inquired.emits(n1, Decided{1, Verdict::abort}));
  BankCheckerFixture unknown("TX-S4");
  unknown.sends(n1, c1, BeginReply{1, 1});
  unknown.happens(EventKind::crash, n1);
  unknown.now = 1s;
  unknown.gets(n1, c1, request);
  CHECK_FALSE(unknown.emits(n1, Decided{1, Verdict::abort}));
  CHECK(asked_for_votes("TX-S4").emits(c1, Answered{1, 1, Verdict::abort, {}}));
}

TEST_CASE("TX-S4 gives each step of a saga its own time") {
  for (const Time time : {210ms, 360ms}) {
    BankCheckerFixture fixture = asked_for_step("TX-S4");
    fixture.now = 160ms;
    fixture.gets(n1, n2, answer(0));
    fixture.sends(n1, n3, step(1));
    fixture.now = time;
    CHECK(fixture.emits(n1, Decided{1, Verdict::abort}) == (time == 210ms));
  }
}

TEST_CASE("TX-S12 sees a saga that is answered before its last step") {
  BankCheckerFixture fixture = asked_for_step("TX-S12");
  fixture.gets(n1, n2, answer(0));
  fixture.emits(n1, Decided{1, Verdict::commit});
  CHECK(fixture.emits(c1, Answered{1, 1, Verdict::commit, {{n2, "a1", 90}}}));
}

TEST_CASE("TX-S13 sees a second number for one call, unless a crash lies between") {
  BankCheckerFixture fixture("TX-S13");
  CHECK_FALSE(fixture.sends(n1, c1, BeginReply{1, 7}));
  fixture.happens(EventKind::crash, n1);
  CHECK_FALSE(fixture.sends(n1, c1, BeginReply{1, 8}));
  CHECK(fixture.sends(n1, c1, BeginReply{1, 9}));
}

TEST_CASE("TX-S15 sees a promise behind the end of its transaction") {
  BankCheckerFixture fixture("TX-S15");
  CHECK_FALSE(fixture.writes(n2, Prepared{1, {n2}, {}}));
  fixture.writes(n2, Outcome{1, Verdict::abort});
  fixture.happens(EventKind::crash, n2);
  CHECK(fixture.writes(n2, Prepared{1, {n2}, {}}));
}

TEST_CASE("TX-L3 counts on what a participant's disk knows, also after its restart") {
  for (const EventKind crash : {EventKind::crash, EventKind::power_loss}) {
    BankCheckerFixture fixture = asked_for_votes("TX-L3");
    fixture.sends(n2, n1, yes);
    fixture.writes(n3, Outcome{1, Verdict::abort});
    fixture.emits(n3, Finished{1, Verdict::abort});
    fixture.happens(crash, n3);
    fixture.happens(EventKind::restart, n3);
    CHECK(fixture.ends(1s) == (crash == EventKind::crash));
  }
}

TEST_CASE("TX-L4 counts the time for a vote from when the accounts are free") {
  BankCheckerFixture fixture = asked_for_votes("TX-L4");
  fixture.gets(n2, n1, Prepare{2, {n2}, {{n2, "a1", 5}}});
  fixture.sends(n2, n1, VoteReply{2, Vote::yes, {}});
  fixture.gets(n2, n1, ten);
  fixture.now = 1s;
  CHECK_FALSE(fixture.emits(n2, Finished{2, Verdict::abort}));
  CHECK_FALSE(fixture.ends(1100ms));
  CHECK(fixture.ends(1200ms));
}

TEST_CASE("TX-L5 sees who waits on behind a no, or behind the time for votes") {
  BankCheckerFixture fixture = asked_for_votes("TX-L5");
  CHECK_FALSE(fixture.ends(400ms));
  CHECK(fixture.ends(500ms));
  fixture.gets(n1, n2, VoteReply{.transaction = 1});
  CHECK(fixture.ends(200ms));
  fixture.emits(n1, Decided{1, Verdict::abort});
  CHECK_FALSE(fixture.ends(500ms));
}

TEST_CASE("TX-L6 wants the client told, and who has voted yes, however late") {
  BankCheckerFixture fixture = asked_for_votes("TX-L6");
  fixture.emits(n1, Decided{1, Verdict::abort});
  CHECK(fixture.ends(300ms));
  fixture.sends(n1, c1, TransferReply{.transaction = 1});
  CHECK_FALSE(fixture.ends(300ms));
  fixture.gets(n1, n2, yes);
  CHECK(fixture.ends(300ms));
  fixture.sends(n1, n2, Decision{1, Verdict::abort});
  CHECK_FALSE(fixture.ends(300ms));
}

TEST_CASE("TX-L7 wants a commit told while the coordinator is up, until it is acknowledged") {
  BankCheckerFixture fixture = asked_for_votes("TX-L7");
  fixture.writes(n1, Committing{1, c1, {n2}, {}});
  fixture.happens(EventKind::sync, n1);
  fixture.happens(EventKind::crash, n1);
  fixture.now = 1s;
  CHECK_FALSE(fixture.happens(EventKind::restart, n1));
  CHECK(fixture.ends(1300ms));
  fixture.gets(n1, n2, Acknowledgement{1});
  CHECK_FALSE(fixture.ends(1300ms));
}

TEST_CASE("SG-S3 and SG-S6 see a step that does not wait, and a way back behind a payment") {
  CHECK(asked_for_step("SG-S3").sends(n1, n3, step(1)));
  CHECK(asked_for_step("SG-S6").sends(n1, n3, step(1)));
  BankCheckerFixture fixture = asked_for_step("SG-S6");
  fixture.gets(n1, n2, answer(0));
  CHECK_FALSE(fixture.sends(n1, n3, step(1)));
  CHECK(fixture.sends(n1, n3, step(1, Action::compensate)));
}

TEST_CASE("SG-L1 wants a step asked for again before it is given up, and the next one asked for") {
  for (const bool is_repeated : {false, true}) {
    BankCheckerFixture fixture = asked_for_step("SG-L1");
    fixture.now = 110ms;
    if (is_repeated) fixture.sends(n1, n2, step(0));
    fixture.now = 210ms;
    CHECK(fixture.emits(n1, Decided{1, Verdict::abort}) != is_repeated);
  }
  BankCheckerFixture fixture = asked_for_step("SG-L1");
  fixture.gets(n1, n2, answer(0));
  CHECK_FALSE(fixture.ends(200ms));
  CHECK(fixture.ends(300ms));
}

}  // namespace dsys::transactions

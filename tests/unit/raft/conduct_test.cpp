// The judges that tell a program's server from a puppet, on hand-made events: n1 is the program.
#include "problems/raft/harness/parts.hpp"

#include "tests/support/names.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace dsys::raft {
namespace {

using AnyMessage = RaftProtocol::Message;

// Each event is true if the property breaks at it.
class Hearing {
 public:
  explicit Hearing(std::string_view id) {
    for (const properties::Property& one : properties()) {
      if (one.text.id == id) checker_ = std::make_unique<properties::Checker>(one);
    }
    for (const NodeId server : {n1, n2, n3}) (void)sees({.kind = EventKind::start, .node = server});
  }

  bool sends(NodeId to, const AnyMessage& message, NodeId from = n1) {
    return sees(
        {.kind = EventKind::send, .node = from, .peer = to, .message = message.shared().get()});
  }
  bool gets(NodeId from, const AnyMessage& message) {
    return sees(
        {.kind = EventKind::deliver, .node = n1, .peer = from, .message = message.shared().get()});
  }
  bool emits(const RaftProtocol::Output& output, NodeId node = n1) {
    return sees({.kind = EventKind::emit, .node = node, .output = output.shared().get()});
  }
  bool writes(const RaftProtocol::Record& record) {
    return sees({.kind = EventKind::write, .node = n1, .record = record.shared().get()});
  }
  bool times_out() {
    const RaftProtocol::Timer timeout = ElectionTimeout{};
    return sees({.kind = EventKind::timer, .node = n1, .timer = timeout.shared().get()});
  }
  bool happens(EventKind kind, std::string_view text = {}) {
    return sees({.kind = kind, .node = n1, .text = text});
  }
  bool ends(Time time) { return checker_->finish({.time = time}).has_value(); }

  void follows_with(const AppendEntries& append) {
    (void)gets(n2, append);
    (void)sends(n2,
                AppendEntriesReply{.term = append.term,
                                   .success = true,
                                   .match_index = append.prev_log_index + append.entries.size()});
  }

  Time now{};

 private:
  bool sees(Event event) {
    event.time = now;
    return checker_->observe(event).has_value();
  }

  std::unique_ptr<properties::Checker> checker_;
};

Command put_of(std::uint64_t serial, std::int64_t value) {
  return {c1, serial, Operation::put, "x", value};
}

AppendEntries two_entries() {
  return {.term = 1, .entries = {{.term = 1, .command = {}}, {.term = 1, .command = {}}}};
}

}  // namespace

TEST_CASE("RF-S11 sees a term won twice, and appends in a term that was not won") {
  Hearing fixture("RF-S11");
  fixture.gets(n2, RequestVoteReply{1, true});
  CHECK_FALSE(fixture.sends(n2, AppendEntries{.term = 1}));
  CHECK_FALSE(fixture.emits(BecameLeader{1}));
  CHECK(fixture.emits(BecameLeader{1}));
  CHECK(fixture.sends(n2, AppendEntries{.term = 2}));
  CHECK_FALSE(fixture.sends(n1, AppendEntries{.term = 3}, n3));  // a puppet
}

TEST_CASE("RF-S12 sees a candidate that says less of its log than it has, or more") {
  Hearing fixture("RF-S12");
  fixture.follows_with(two_entries());
  CHECK_FALSE(fixture.sends(n2, RequestVote{2, 2, 1}));
  CHECK(fixture.sends(n2, RequestVote{2, 1, 1}));
  CHECK(fixture.sends(n2, PreVote{2, 3, 1}));
}

TEST_CASE("RF-S12 allows for a crash between a deletion and its answer") {
  Hearing fixture("RF-S12");
  fixture.follows_with(two_entries());
  fixture.gets(n3, AppendEntries{.term = 2, .entries = {{.term = 2, .command = {}}}});
  fixture.happens(EventKind::crash);
  CHECK_FALSE(fixture.sends(n2, RequestVote{.term = 3}));
}

TEST_CASE("RF-S14 sees a heartbeat confirmed whose entry no sync has covered") {
  Hearing fixture("RF-S14");
  fixture.writes(HardState{1, {}});
  fixture.happens(EventKind::sync);
  fixture.writes(AppendEntry{1, {.term = 1, .command = {}}});
  fixture.happens(EventKind::crash);
  fixture.gets(n2, AppendEntries{.term = 1, .prev_log_index = 1, .prev_log_term = 1});
  CHECK(fixture.sends(n2, AppendEntriesReply{.term = 1, .success = true, .match_index = 1}));
}

TEST_CASE("RF-S15 takes a vote that was carried into a later term for no reason to refuse") {
  for (const bool is_carried : {true, false}) {
    Hearing fixture("RF-S15");
    if (is_carried) fixture.gets(n2, AppendEntriesReply{.term = 5});
    fixture.writes(HardState{5, n1});
    fixture.gets(n3, RequestVote{.term = 5});
    CHECK(fixture.sends(n3, RequestVoteReply{5, false}) == is_carried);
  }
}

TEST_CASE("RF-S17 wants an answer that left after the read came, also where rounds are not used") {
  for (const bool is_fresh : {true, false}) {
    Hearing fixture("RF-S17");
    const AnyMessage before = AppendEntriesReply{.term = 1, .success = true};
    const AnyMessage after = AppendEntriesReply{.term = 1, .success = true};
    fixture.emits(BecameLeader{1});
    fixture.emits(Applied{1, 1, put_of(1, 7), 7});
    fixture.sends(n1, before, n2);
    fixture.gets(c2, ClientRequest{{c2, 1, Operation::get, "x", 0}});
    fixture.sends(n1, after, n2);
    fixture.gets(n2, is_fresh ? after : before);
    CHECK(fixture.sends(c2, ClientReply{.serial = 1, .value = 7}) == !is_fresh);
  }
}

TEST_CASE("RF-S17 sees a read answered with what the leader had before it knew all") {
  Hearing fixture("RF-S17");
  const AnyMessage confirmation = AppendEntriesReply{.term = 2, .success = true};
  fixture.emits(Applied{1, 1, put_of(1, 7), 7});
  fixture.emits(BecameLeader{2});
  fixture.gets(c2, ClientRequest{{c2, 1, Operation::get, "x", 0}});
  fixture.sends(n1, confirmation, n2);
  fixture.gets(n2, confirmation);
  fixture.emits(Applied{2, 1, put_of(2, 8), 8});
  fixture.emits(Applied{.index = 3, .term = 2});
  CHECK_FALSE(fixture.sends(c2, ClientReply{.serial = 1, .value = 8}));
  CHECK(fixture.sends(c2, ClientReply{.serial = 1, .value = 7}));
}

TEST_CASE("RF-S19 lets a follower answer two appends after both have come") {
  Hearing fixture("RF-S19");
  fixture.gets(n2, two_entries());
  fixture.gets(n2, AppendEntries{.term = 1});
  CHECK_FALSE(fixture.sends(n2, AppendEntriesReply{.term = 1, .success = true, .match_index = 2}));
  CHECK_FALSE(fixture.sends(n2, AppendEntriesReply{.term = 1, .success = true}));
  fixture.gets(n2, AppendEntries{.term = 1});
  CHECK(fixture.sends(n2, AppendEntriesReply{.term = 1, .success = true, .match_index = 2}));
}

TEST_CASE("RF-S20 lets a leader send its first entry before it says that it leads") {
  Hearing fixture("RF-S20");
  fixture.sends(n2, two_entries());
  fixture.emits(BecameLeader{1});
  fixture.gets(n2, AppendEntriesReply{.term = 1, .success = true, .match_index = 2});
  CHECK_FALSE(fixture.emits(Applied{.index = 1, .term = 1}));
}

TEST_CASE("RF-L4 sees a leader give up after a TimeoutNow of which nothing came") {
  Hearing fixture("RF-L4");
  fixture.emits(BecameLeader{1});
  for (fixture.now = 0ms; fixture.now < 1500ms; fixture.now += 50ms) {
    fixture.sends(n2, AppendEntries{.term = 1});
    fixture.gets(n2, AppendEntriesReply{.term = 1, .success = true});
  }
  fixture.sends(n2, TimeoutNow{1});
  fixture.sends(n2, PreVote{.term = 2});
  CHECK(fixture.emits(BecameLeader{2}));
}

TEST_CASE("RF-L4 excuses a server that stands only while its clock outruns the heartbeats") {
  for (const std::string_view speed : {"100%", "200%", "500%"}) {
    Hearing fixture("RF-L4");
    fixture.happens(EventKind::fault, "the clock of n2 now runs at 500%");
    fixture.happens(EventKind::fault, "the clock of n2 now runs at " + std::string(speed));
    fixture.emits(BecameLeader{1});
    for (fixture.now = 0ms; fixture.now < 1500ms; fixture.now += 50ms) {
      fixture.sends(n1, AppendEntriesReply{.term = 1, .success = true}, n2);
    }
    fixture.sends(n3, RequestVote{.term = 2}, n2);
    CHECK(fixture.emits(BecameLeader{2}, n2) == (speed != "500%"));
  }
}

TEST_CASE("RF-L7 sees who asks right after its leader spoke, unless told to or its clock is off") {
  for (const std::string_view excuse : {"", "told", "clock"}) {
    Hearing fixture("RF-L7");
    fixture.gets(n2, AppendEntries{.term = 1});
    if (excuse == "told") fixture.gets(n2, TimeoutNow{1});
    if (excuse == "clock") fixture.happens(EventKind::fault, "the clock of n1 now runs at 500%");
    fixture.now = 50ms;
    CHECK(fixture.sends(n2, RequestVote{.term = 2}) == excuse.empty());
  }
}

TEST_CASE("RF-L7 lets a vote put off an election, and not a refusal") {
  for (const bool granted : {true, false}) {
    Hearing fixture("RF-L7");
    fixture.now = 500ms;
    fixture.sends(n2, RequestVoteReply{1, granted});
    CHECK(fixture.ends(1s) == !granted);
  }
}

TEST_CASE("RF-L7 sees a timeout that is too long, and one that is drawn only once") {
  Hearing slow("RF-L7");
  slow.now = 400ms;
  slow.times_out();
  CHECK(slow.sends(n2, PreVote{.term = 1}));

  Hearing same("RF-L7");
  for (Term term = 1; term <= 10; ++term) {
    same.now += 200ms;
    CHECK(same.sends(n2, RequestVote{.term = term}) == (term == 10));
  }
}

TEST_CASE("RF-L8 sees an append of an earlier term that gets no answer") {
  for (const bool answers : {true, false}) {
    Hearing fixture("RF-L8");
    fixture.sends(n2, RequestVote{.term = 2});
    fixture.gets(n3, AppendEntries{.term = 1});
    if (answers) fixture.sends(n3, AppendEntriesReply{.term = 2});
    CHECK(fixture.ends(1s) == !answers);
  }
}

TEST_CASE("RF-L9 sees a follower that is silent or names the wrong server, and a silent leader") {
  Hearing follower("RF-L9");
  follower.emits(Invoked{put_of(1, 7)}, c1);
  follower.gets(n2, AppendEntries{.term = 1});
  follower.gets(c1, ClientRequest{put_of(1, 7)});
  CHECK(follower.ends(1s));
  CHECK_FALSE(follower.sends(c1, ClientReply{1, Status::not_leader, {}, n2}));
  CHECK_FALSE(follower.sends(c1, ClientReply{1, Status::not_leader, {}, {}}));
  CHECK(follower.sends(c1, ClientReply{1, Status::not_leader, {}, n3}));
  CHECK(follower.sends(c1, ClientReply{1, Status::not_leader, {}, n1}));
  CHECK_FALSE(follower.ends(1s));

  Hearing leader("RF-L9");
  leader.emits(Invoked{put_of(1, 7)}, c1);
  leader.emits(BecameLeader{2});
  leader.emits(Applied{1, 2, put_of(1, 7), 7});
  CHECK(leader.ends(1s));
}

TEST_CASE("RF-L9 does not accuse a leader that is silent about an entry of an earlier term") {
  Hearing fixture("RF-L9");
  fixture.emits(Invoked{put_of(1, 7)}, c1);
  fixture.emits(BecameLeader{2});
  fixture.emits(Applied{1, 1, put_of(1, 7), 7});
  CHECK_FALSE(fixture.ends(1s));
}

TEST_CASE("RF-L10 wants a majority for this question before each election") {
  Hearing fixture("RF-L10");
  fixture.sends(n2, PreVote{.term = 1});
  fixture.gets(n2, PreVoteReply{0, 1, true});
  CHECK_FALSE(fixture.sends(n2, RequestVote{.term = 1}));
  CHECK(fixture.sends(n2, RequestVote{.term = 2}));
  fixture.sends(n2, PreVote{.term = 3});
  fixture.gets(n3, PreVoteReply{0, 1, true});
  CHECK(fixture.sends(n2, RequestVote{.term = 3}));
}

TEST_CASE("RF-L10 sees pre-votes granted and refused wrongly, and a term taken from one") {
  Hearing fixture("RF-L10");
  fixture.follows_with(two_entries());
  fixture.gets(n3, PreVote{2, 2, 1});
  CHECK(fixture.sends(n3, PreVoteReply{1, 2, true}));
  CHECK_FALSE(fixture.sends(n3, PreVoteReply{1, 2, false}));
  fixture.now = 1s;
  CHECK_FALSE(fixture.sends(n3, PreVoteReply{1, 2, true}));
  CHECK(fixture.sends(n3, PreVoteReply{1, 2, false}));
  CHECK(fixture.sends(n3, PreVoteReply{2, 2, true}));
  fixture.gets(n3, PreVote{2, 1, 1});
  CHECK(fixture.sends(n3, PreVoteReply{1, 2, true}));
}

TEST_CASE("RF-L11 sees a TimeoutNow too early, after a new command, and in a later leadership") {
  Hearing fixture("RF-L11");
  fixture.emits(BecameLeader{1});
  fixture.sends(n2, two_entries());
  fixture.gets(node_id('o', 1), TransferLeadership{n2});
  CHECK(fixture.sends(n2, TimeoutNow{1}));
  fixture.gets(n2, AppendEntriesReply{.term = 1, .success = true, .match_index = 2});
  CHECK_FALSE(fixture.sends(n2, TimeoutNow{1}));
  fixture.sends(n2, AppendEntries{1, 2, 1, {{1, put_of(1, 7)}}});
  fixture.gets(n2, AppendEntriesReply{.term = 1, .success = true, .match_index = 3});
  CHECK(fixture.sends(n2, TimeoutNow{1}));
  fixture.emits(BecameLeader{3});
  CHECK(fixture.sends(n2, TimeoutNow{3}));
}

}  // namespace dsys::raft

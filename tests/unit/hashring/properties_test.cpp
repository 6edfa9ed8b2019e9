// The judges themselves, on hand-made events: each must say no when it should, and only then.
#include "problems/hashring/harness/parts.hpp"
#include "tests/support/checker_fixture.hpp"
#include "tests/support/names.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::hashring {
namespace {

// A is a member of n1's ring, with one point.
class RingCheckerFixture : public CheckerFixture<RingProtocol> {
 public:
  explicit RingCheckerFixture(std::string_view id) : CheckerFixture(properties(), id) {
    emits(c1, Given{n1, {.virtual_nodes = 1, .pins = {{"low", 5}, {"also-low", 5}}}});
    answers(AddNode{.name = "A", .version = 1}, MembershipReply{.version = 1});
  }

  // True if the property breaks.
  template <typename Question, typename Answer>
  bool answers(Question question, Answer answer) {
    question.request = answer.request = ++request_;
    gets(n1, c1, question);
    return sends(n1, c1, answer);
  }
  bool puts(const std::vector<std::string>& texts, const std::vector<std::uint64_t>& positions) {
    return answers(Positions{.keys = {.list = texts}}, PositionsReply{.positions = positions});
  }
  bool shows(const std::vector<PlacedPoint>& points) {
    return answers(Points{}, PointsReply{.points = points});
  }
  void gets_part_of_b() {
    answers(JoinPart{.name = "B", .count = 1}, MembershipReply{.version = 1});
  }

 private:
  RequestNumber request_ = 0;
};

}  // namespace

TEST_CASE("HR-S2 goes by points that were shown while a join in parts is under way") {
  RingCheckerFixture fixture("HR-S2");
  const Owners question{.keys = {.list = {"low"}}};
  fixture.gets_part_of_b();
  fixture.shows({{10, "A"}});
  CHECK_FALSE(fixture.answers(question, OwnersReply{.owners = {"A"}}));
  CHECK(fixture.answers(question, OwnersReply{.owners = {"B"}}));
}

TEST_CASE("HR-S7 gives no copy to half a join") {
  RingCheckerFixture fixture("HR-S7");
  const Replicas question{.keys = {.list = {"low"}}, .count = 2};
  fixture.gets_part_of_b();
  CHECK_FALSE(fixture.answers(question, ReplicasReply{.nodes = {{"A"}}}));
  CHECK(fixture.answers(question, ReplicasReply{.nodes = {std::vector<std::string>{"A", "B"}}}));
}

TEST_CASE("HR-S11 wants a point where the node puts its label") {
  for (const std::uint64_t position : {10U, 11U}) {
    RingCheckerFixture fixture("HR-S11");
    fixture.puts({"A#0"}, {10});
    CHECK(fixture.shows({{position, "A"}}) == (position != 10));
  }
}

TEST_CASE("HR-S11 lets parts outlast their join") {
  RingCheckerFixture fixture("HR-S11");
  fixture.gets_part_of_b();
  fixture.answers(CompleteJoin{.name = "B", .version = 2}, MembershipReply{.version = 2});
  fixture.answers(RemoveNode{.name = "B", .version = 3}, MembershipReply{.version = 3});
  fixture.answers(CompleteJoin{.name = "B", .version = 4}, MembershipReply{.version = 4});
  CHECK_FALSE(fixture.shows({{10, "A"}, {20, "B"}}));
  fixture.answers(CompleteJoin{.name = "C", .version = 5}, MembershipReply{.version = 4});
  CHECK(fixture.shows({{10, "A"}, {30, "C"}}));
}

TEST_CASE("HR-Q1 wants different texts apart, unless pins put them together") {
  RingCheckerFixture fixture("HR-Q1");
  CHECK_FALSE(fixture.puts({"ab", "ba", "ab", "low", "also-low"}, {1, 2, 1, 5, 5}));
  CHECK(fixture.puts({"ab", "ba"}, {1, 1}));
  CHECK(fixture.puts({"low", "lower"}, {5, 5}));
}

}  // namespace dsys::hashring

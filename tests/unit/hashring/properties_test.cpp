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
class RingCourt : public Court<RingProtocol> {
 public:
  explicit RingCourt(std::string_view id) : Court(properties(), id) {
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
  RingCourt court("HR-S2");
  const Owners question{.keys = {.list = {"low"}}};
  court.gets_part_of_b();
  court.shows({{10, "A"}});
  CHECK_FALSE(court.answers(question, OwnersReply{.owners = {"A"}}));
  CHECK(court.answers(question, OwnersReply{.owners = {"B"}}));
}

TEST_CASE("HR-S7 gives no copy to half a join") {
  RingCourt court("HR-S7");
  const Replicas question{.keys = {.list = {"low"}}, .count = 2};
  court.gets_part_of_b();
  CHECK_FALSE(court.answers(question, ReplicasReply{.nodes = {{"A"}}}));
  CHECK(court.answers(question, ReplicasReply{.nodes = {std::vector<std::string>{"A", "B"}}}));
}

TEST_CASE("HR-S11 wants a point where the node puts its label") {
  for (const std::uint64_t position : {10U, 11U}) {
    RingCourt court("HR-S11");
    court.puts({"A#0"}, {10});
    CHECK(court.shows({{position, "A"}}) == (position != 10));
  }
}

TEST_CASE("HR-S11 lets parts outlast their join") {
  RingCourt court("HR-S11");
  court.gets_part_of_b();
  court.answers(CompleteJoin{.name = "B", .version = 2}, MembershipReply{.version = 2});
  court.answers(RemoveNode{.name = "B", .version = 3}, MembershipReply{.version = 3});
  court.answers(CompleteJoin{.name = "B", .version = 4}, MembershipReply{.version = 4});
  CHECK_FALSE(court.shows({{10, "A"}, {20, "B"}}));
  court.answers(CompleteJoin{.name = "C", .version = 5}, MembershipReply{.version = 4});
  CHECK(court.shows({{10, "A"}, {30, "C"}}));
}

TEST_CASE("HR-Q1 wants different texts apart, unless pins put them together") {
  RingCourt court("HR-Q1");
  CHECK_FALSE(court.puts({"ab", "ba", "ab", "low", "also-low"}, {1, 2, 1, 5, 5}));
  CHECK(court.puts({"ab", "ba"}, {1, 1}));
  CHECK(court.puts({"low", "lower"}, {5, 5}));
}

}  // namespace dsys::hashring

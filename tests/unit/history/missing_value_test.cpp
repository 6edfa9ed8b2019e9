// Which few operations show that a value cannot be there, and how a run tells of them.
#include "common/history/linearizability/unexplained_answer.hpp"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::history {
namespace {

NamedWitness deed_of(std::string name, Relevance relevance, Timestamp from,
                     std::optional<Timestamp> to) {
  constexpr Timestamp millisecond = 1'000'000;
  if (to) *to *= millisecond;
  return {{relevance, from * millisecond, to}, std::move(name)};
}

std::string told_after(std::vector<NamedWitness> others, bool is_there_at_first = false) {
  return UnexplainedAnswer{
      deed_of("R", Relevance::none, 50, 60), "1", "x", "1", is_there_at_first, std::move(others)}
      .text();
}

}  // namespace

TEST_CASE("an old value is told with the last that gave it and the first that came after") {
  CHECK(told_after({deed_of("A", Relevance::gives, 1, 2), deed_of("B", Relevance::differs, 3, 4),
                    deed_of("C", Relevance::gives, 5, 6), deed_of("D", Relevance::differs, 7, 8),
                    deed_of("E", Relevance::differs, 9, 10)}) ==
        "R (50 to 60ms) gave 1. It needs x to hold 1, as after C (5 to 6ms). But D (7 to 8ms) came "
        "between the two.");
  CHECK(told_after({deed_of("B", Relevance::differs, 3, 4)}, true)
            .ends_with("as at the start. But B (3 to 4ms) was over before it began."));
}

TEST_CASE("a write without an answer is dated by who saw it, unless another gives the same") {
  std::vector<NamedWitness> others{deed_of("A", Relevance::gives, 1, {}),
                                   deed_of("B", Relevance::sees, 3, 4),
                                   deed_of("C", Relevance::differs, 5, 6)};
  CHECK(told_after(others).ends_with(
      "as after B (3 to 4ms). But C (5 to 6ms) came between the two."));
  CHECK(told_after(others, true).find("But") == std::string::npos);
}

TEST_CASE("what overlaps the giver or the need is not said to have come between them") {
  CHECK(told_after({deed_of("A", Relevance::gives, 1, 5), deed_of("B", Relevance::differs, 4, 9),
                    deed_of("C", Relevance::differs, 40, 55)})
            .ends_with("makes an earlier answer wrong. The last on x: A (1 to 5ms), B (4 to 9ms), "
                       "C (40 to 55ms)."));
}

TEST_CASE("a value that nobody gave is told so") {
  CHECK(told_after({}).ends_with("but nothing that began in time gave it that value."));
}

}  // namespace dsys::history

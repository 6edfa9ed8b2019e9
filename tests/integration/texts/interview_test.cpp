// What an interview.txt must be, how long a reading may be, and a candidate at the keyboard.
#include "apps/dsys/problems.hpp"
#include "common/core/error.hpp"
#include "common/study/interview/candidate.hpp"
#include "common/study/interview/guide.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <sstream>
#include <string>
#include <string_view>

namespace dsys {
namespace {

const problem::Problem& the_cache() {
  const auto all = all_problems();
  return std::find_if(all.begin(), all.end(),
                      [](const cli::PlannedProblem& one) { return one.name == "cache"; })
      ->problem();
}

const std::string smallest_guide = R"(# a comment
design a cache
== Ask first, 4 minutes
? What do you
  want to know?
1 How large? Very. Why? Because.
2 How fast? Very: `dsys cache break mod-n`.
3 How dear? Very.
yes "It is large." No doubt.
== Numbers, 4 minutes
? How many?
1 Of what? Rows.
== Interface, 3 minutes
? Which calls?
1 To read? get.
== Picture, 7 minutes
? Draw it.
1 Boxes? Three.
== The hard part, 7 minutes
? A race?
1 Between whom? Two.
== A trace, 3 minutes
? Where?
trace stale-set
1 Why? A late fill.
== Failures, 3 minutes
? It dies.
1 And then? Misses.
== Follow-ups, 4 minutes, 2 questions
? Redis?
1 Why so? Lists.
? Regions?
2 How many? Two.
)";

std::string guide_complaint(std::string_view before, std::string_view after) {
  std::string text = smallest_guide;
  REQUIRE(text.find(before) != std::string::npos);
  text.replace(text.find(before), before.size(), after);
  try {
    check_guide(interview::read_guide("file", text), the_cache());
  } catch (const UsageError& error) {
    return error.what();
  }
  return "";
}

// A pipe in the place of a keyboard, into which that has been typed.
class TypedAhead {
 public:
  explicit TypedAhead(std::string_view text) {
    REQUIRE(pipe(ends_.data()) == 0);
    REQUIRE(write(ends_[1], text.data(), text.size()) == static_cast<ssize_t>(text.size()));
    (void)close(ends_[1]);
  }
  TypedAhead(const TypedAhead&) = delete;
  TypedAhead& operator=(const TypedAhead&) = delete;
  ~TypedAhead() { (void)close(ends_[0]); }

  int file() const { return ends_[0]; }

 private:
  std::array<int, 2> ends_{};
};

TEST_CASE("guide: lines go on behind two blanks, and a point's question ends at its first mark") {
  const interview::Guide guide = interview::read_guide("file", smallest_guide);
  const interview::Question& first = guide.parts.at(0).questions.at(0);
  CHECK(guide.subject == "design a cache");
  CHECK(first.text == "What do you want to know?");
  CHECK(first.points.at(0).question == "How large?");
  CHECK(first.points.at(0).answer == "Very. Why? Because.");
  CHECK(first.points.at(2).level == interview::Level::staff);
  CHECK(first.opinions.at(0).claim == "It is large.");
  CHECK(first.opinions.at(0).is_right);
  CHECK(guide_complaint("#", "#").empty());
}

TEST_CASE("guide: each rule that is broken is named with its line") {
  std::string ten_points;
  for (int i = 0; i < 10; ++i) ten_points += "\n1 Of what? Rows.";
  const auto refused = [](std::string_view before, std::string_view after, std::string_view said) {
    const std::string complaint = guide_complaint(before, after);
    CAPTURE(complaint);
    CHECK(complaint.starts_with(said));
  };
  refused("design a", "make a", "file:2: the subject comes first");
  refused("Numbers, 4", "Numbers, 5", "file:10: the next part must be `== Numbers, 4 minutes`");
  refused("== Follow-ups, 4 minutes, 2 questions", "#", "file:33: `== Follow-ups");
  refused("? Regions?", "#", "file:29: it has too few questions");
  refused("? How many?", "#", "file:12: it belongs to no question");
  refused("1 Of what?", "4 Of what?", "file:12: '4' cannot begin a line");
  refused("Of what? Rows.", "Of what?", "file:12: a point must be");
  refused("1 Of what?", "3 Of what?", "file:11: it must have 1 to 9 points");
  refused("\n1 Of what? Rows.", ten_points, "file:11: it must have 1 to 9 points");
  refused("Of what", std::string(110, 'x'), "file:12: its question has 111 characters");
  refused("Rows.", std::string(251, 'x'), "file:12: its answer has 251 characters");
  refused("\"It is large.\"", "It is large.", "file:9: an opinion must be");
  refused("No doubt.", "Yes, it is.", "file:9: its reply must not begin");
  refused("3 How dear? Very.", "#", "file:9: an opinion needs");
  refused("yes \"", "no \"", "file: 0 of its 1 opinions are `yes`");
  refused("mod-n", "mod-m", "file:7: `dsys cache break mod-m` does not exist");
  refused("cache break", "raft break", "file:7: `dsys raft break mod-n` does not exist");
  refused("break mod-n", "simulate --nope", "file:7: `dsys cache simulate --nope` does not");
  refused("mod-n`", "mod-n", "file:7: a ` is not closed");
  refused("trace stale-set", "trace nope", "file:23: its trace 'nope' must be a flaw");
  refused("stale-set", "stale-set 7", "file:24: a trace must be");
  refused("stale-set", "stale-set or 30", "file:23: behind `or` must stand a step");
  refused("trace stale-set", "#", "file:23: each question of A trace has");
}

TEST_CASE("guide: a problem without one says so") {
  problem::Problem bare = the_cache();
  bare.files = {};
  CHECK_THROWS_WITH_AS(interview::guide_of(bare), doctest::Contains("cache has no interview yet"),
                       UsageError);
}

TEST_CASE("each reading has at most 4,000 words") {
  for (const cli::PlannedProblem& planned : all_problems()) {
    if (planned.problem == nullptr) continue;
    CAPTURE(planned.name);
    std::istringstream reading{std::string(planned.problem().reading)};
    CHECK(std::distance(std::istream_iterator<std::string>(reading), {}) <= 4000);
  }
}

TEST_CASE("keyboard: notes end with an empty line, ? passes, and the end of the input is a q") {
  const TypedAhead typed("one\n two \a\n\n 13 \r\n?\nhalf\n");
  const auto candidate = interview::candidate_at(typed.file(), {});
  const interview::Request request{.prompt = ">", .time = interview::Seconds(3600)};
  CHECK(candidate->speak(request).notes == "one\ntwo \\x07\n");
  CHECK(candidate->reply(request) == "13");
  CHECK(candidate->speak(request).passes);
  const interview::Speech last = candidate->speak(request);
  CHECK(last.ends);
  CHECK(last.notes == "half\n");
  CHECK(candidate->reply(request) == "q");
}

}  // namespace
}  // namespace dsys

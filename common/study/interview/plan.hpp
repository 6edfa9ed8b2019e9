// What to do on the evenings that are left. It goes in rounds, so that few evenings meet every
// problem once and many go deep: first the two-minute answer, a flaw and a part of an interview;
// then the reading and the quiz; then building. What is new goes before what is repeated, and
// spare minutes go to short quizzes. The last evening ends with a whole interview: about the
// weakest problem, else about one that the plan has prepared.
#pragma once

#include "common/study/interview/guide.hpp"
#include "common/study/progress.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace dsys::interview {

constexpr unsigned evening_minutes_min = 60;  // the longest task

struct Task {
  std::string_view kind;     // "read", "break", "quiz", "say", "build"
  std::string_view problem;  // empty: of all
  std::string command;
  unsigned minutes = 0;
};

struct Evening {
  std::vector<Task> tasks;

  unsigned minutes() const;
};

struct Plan {
  std::vector<Evening> evenings;
  std::vector<std::string_view> left_out{};  // new problems for which the first round has no room
};

struct TimeLeft {
  unsigned evenings = 1;
  unsigned minutes = 90;  // of each
};

// The problems in the order in which they are to be taken. What is done is not planned again.
Plan plan_for(const std::vector<const Problem*>& problems, const study::Progress& progress,
              TimeLeft time);

}  // namespace dsys::interview

// What the interviewer says in the end: the score, how it sounded, and three things to do next.
#pragma once

#include "common/study/interview/record.hpp"
#include "common/study/interview/voice.hpp"
#include "common/study/progress.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::interview {

// Only of a whole interview; none also where the basis is not safe, or a part is nearly empty.
std::optional<Level> sounds_like(const Record& record);

// A sentence on the level, and those on habits.
std::vector<std::string> remarks_on(const Record& record);

struct Advice {
  std::string_view verb;  // "See it", "Build it", "Read it", "Say it"
  std::string command;
  std::string reason;
};

// Three; none if no part was played to its end.
std::vector<Advice> advice_on(const Record& record, const study::ProblemProgress& progress);

void give_feedback(const Record& record, const study::ProblemProgress& progress,
                   const Voice& voice);

}  // namespace dsys::interview

// The interviewer: asks, listens, asks for what was left out, and writes it down.
#pragma once

#include "common/study/interview/candidate.hpp"
#include "common/study/interview/guide.hpp"
#include "common/study/interview/record.hpp"
#include "common/study/interview/voice.hpp"
#include "common/study/progress.hpp"

#include <functional>

namespace dsys::interview {

struct InterviewSettings {
  Level level = Level::senior;
  const PartForm* only = nullptr;  // null: all parts
  study::PartResults earlier{};    // a part that has been played goes on with its next question
  std::function<void(const Record& so_far)> after_part{};
};

// Until its end, or until the candidate ends it. The record points into the guide.
Record hold_interview(const Problem& problem, const Guide& guide, const InterviewSettings& setting,
                      Candidate& candidate, const Voice& voice);

}  // namespace dsys::interview

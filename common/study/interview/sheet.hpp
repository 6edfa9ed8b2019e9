// An interview on paper: the guide for whoever plays the interviewer, and the notes of one that was
// held.
#pragma once

#include "common/study/interview/guide.hpp"
#include "common/study/interview/record.hpp"
#include "common/study/interview/voice.hpp"

#include <string_view>

namespace dsys::interview {

// Every question of all parts, or of `only` one, with the points up to that level.
void print_sheet(const Problem& problem, const Guide& guide, const PartForm* only, Level level,
                 const Voice& voice);

// Each question with what was typed, and each point with its answer and whether it was heard.
void print_notes(const Problem& problem, const Record& record, const Voice& voice);

// Whether print_notes has written into this text.
bool has_notes(std::string_view text);

}  // namespace dsys::interview

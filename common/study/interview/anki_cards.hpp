// Flash cards, as the text file that Anki 2.1.54 and later imports: header lines, then a note a
// line with front, back, deck and tags between tabs, in HTML. Anki knows a note again by its front,
// so a second import keeps what has been learned.
#pragma once

#include "common/study/interview/guide.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace dsys::interview {

struct FlashCard {
  std::string_view problem;
  std::string_view tag;  // "quiz", "follow-up"
  std::string front;     // both in HTML
  std::string back;
};

// The questions of its quiz, and the follow-ups of its reading and its interview.
std::vector<FlashCard> cards_of(const Problem& problem);

std::string anki_text(const std::vector<FlashCard>& cards);

}  // namespace dsys::interview

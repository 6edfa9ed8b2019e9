// Messages, outputs, timers and records in sentences: "gets version 1 of k1 from a1" for a Fill.
// They follow from the event alone, so they fit a flaw and a learner's program too.
#pragma once

#include "common/formats/statements.hpp"
#include "common/narration/event_pattern.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {

class Phrases {
 public:
  // The lines `phrase EVENT: SENTENCE` among these. Throws UsageError that names a wrong one.
  Phrases(const std::vector<Statement>& lines, const ProtocolTypes& protocol);

  // The text of a note or a fault; else the first phrase that fits, if any does.
  std::optional<std::string> sentence_of(const trace::Entry& entry) const;

  // A note of the same moment and node. Without a phrase it has the type and the fields.
  trace::Entry as_note(const trace::Entry& entry) const;

 private:
  struct Phrase {
    Pattern event;
    std::string_view sentence;
  };

  std::vector<Phrase> phrases_;
};

// Takes the text before the next {hole} off a sentence, then the hole; empty if none is left.
// Throws UsageError if it is not closed.
std::string_view take_before_hole(std::string_view& sentence);
std::string_view take_hole(std::string_view& sentence);

// "9 loads" or "1 load", of the nouns "load" or "reply|replies"; without any, the number alone.
std::string with_noun(const std::string& number, std::string_view nouns);

}  // namespace dsys::narration

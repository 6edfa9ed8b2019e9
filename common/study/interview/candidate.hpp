// Who answers the interviewer: a person at the keyboard, or a script. Both leave the same on the
// screen.
#pragma once

#include "common/study/interview/voice.hpp"
#include "common/study/interview_rules.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace dsys::interview {

// What is asked for, by the word with which a script answers it. `say` and `add` are spoken.
enum class Cue : std::uint8_t { say, add, opinion, step, said, wrong, had };

constexpr std::string_view word_to_end = "q";
constexpr std::string_view word_to_pass = "?";  // "I do not know"

constexpr bool asks_to_end(std::string_view line) {
  return line == word_to_end || line == "Q" || line == "quit" || line == "exit";
}

constexpr std::string_view time_is_over = "Your time for this is over: one last sentence.";
constexpr std::string_view interruption = "Let me stop you there.";

struct Speech {
  std::string notes;  // as typed, a line each; nothing judges them
  Seconds time{};     // no more than the interviewer's patience
  bool passes = false;
  bool ends = false;
};

struct Request {
  const PartForm* part = nullptr;
  Cue cue = Cue::say;
  std::string prompt;
  Seconds time{};        // to speak
  std::size_t most = 0;  // the highest number that can be ticked
};

class Candidate {
 public:
  Candidate() = default;
  Candidate(const Candidate&) = delete;
  Candidate& operator=(const Candidate&) = delete;
  virtual ~Candidate() = default;

  // While the clock runs.
  virtual Speech speak(const Request& request) = 0;
  // One line, without blanks around it; the clock stands still.
  virtual std::string reply(const Request& request) = 0;
};

// Reads lines from the open file. Its end, and Ctrl-C, are a `q`.
std::unique_ptr<Candidate> candidate_at(int keyboard, Voice voice);

// common/study/interview/README.md has the form of a script. Throws UsageError that names its wrong
// line.
std::unique_ptr<Candidate> candidate_of_script(std::string_view name, std::string_view text,
                                               Voice voice);

}  // namespace dsys::interview

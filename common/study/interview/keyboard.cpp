// A person at a terminal, and the real clock.
#include "common/core/text.hpp"
#include "common/formats/statements.hpp"
#include "common/os/signals.hpp"
#include "common/study/interview/candidate.hpp"
#include "common/study/quiz.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace dsys::interview {
namespace {

// A terminal that reads lines does not move its cursor, and hands such keys on: ESC [ D.
std::string without_cursor_keys(std::string text) {
  for (std::size_t at = 0; (at = text.find('\033', at)) != std::string::npos;) {
    const bool has_more = text[at + 1] == '[' || text[at + 1] == 'O';
    const std::size_t last = has_more ? text.find_first_not_of("0123456789;", at + 2) : at;
    text.erase(at, std::min(last, text.size()) - at + 1);
  }
  return text;
}

class Keyboard : public Candidate {
 public:
  Keyboard(int file, Voice voice) : file_(file), voice_(voice) {}

  // After the interruption it still waits for one Enter: neither what is half typed nor the Enter
  // that was to end the speech may answer the next prompt.
  Speech speak(const Request& request) override {
    const Clock::time_point begin = Clock::now();
    const Seconds patience = patience_for(request.time);
    std::optional<Clock::time_point> deadline = begin + request.time;
    bool is_warned = false;
    Speech speech;
    for (voice_.prompt(request.prompt);; voice_.prompt(">")) {
      const std::optional<std::string> line = next_line(deadline);
      const bool is_interrupted = !deadline;
      if (line && (!goes_on_after(*line, speech) || is_interrupted)) break;
      if (line) continue;
      voice_.ring();
      voice_.line();
      if (std::exchange(is_warned, true)) {
        voice_.say(std::string(interruption) + " Press Enter.", Style::fault);
        deadline.reset();
      } else {
        voice_.say(time_is_over, Style::fault);
        deadline = begin + patience;
      }
    }
    speech.time = std::min(std::chrono::round<Seconds>(Clock::now() - begin), patience);
    return speech;
  }

  std::string reply(const Request& request) override {
    voice_.prompt(request.prompt);
    return next_line(std::nullopt).value_or("");
  }

 private:
  using Clock = std::chrono::steady_clock;

  static bool goes_on_after(const std::string& line, Speech& speech) {
    speech.ends = asks_to_end(line);
    speech.passes = study::says_unknown(line) && speech.notes.empty();
    if (line.empty() || speech.ends || speech.passes || line == word_to_pass) return false;
    speech.notes += line + '\n';
    return true;
  }

  static int milliseconds_until(std::optional<Clock::time_point> deadline) {
    if (!deadline) return -1;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(*deadline - Clock::now());
    return std::max(0, static_cast<int>(left.count()));
  }

  // None: the deadline has come first.
  std::optional<std::string> next_line(std::optional<Clock::time_point> deadline) {
    const ScopedSignalInterrupt interrupt(SIGINT);
    for (char letter = 0; letter != '\n';) {
      pollfd waited{.fd = file_, .events = POLLIN, .revents = 0};
      const int ready = poll(&waited, 1, milliseconds_until(deadline));
      if (ready == 0) return std::nullopt;
      if (ready < 0 || read(file_, &letter, 1) != 1) {
        voice_.line();
        return std::string(word_to_end);
      }
      if (letter != '\r') typed_ += letter;
    }
    const std::string whole = without_cursor_keys(std::exchange(typed_, {}));
    std::string_view rest = whole;
    return printable(take_until(rest, '\n'));
  }

  int file_;
  Voice voice_;
  std::string typed_;  // of a line that has no end yet
};

}  // namespace

std::unique_ptr<Candidate> candidate_at(int keyboard, Voice voice) {
  return std::make_unique<Keyboard>(keyboard, voice);
}

}  // namespace dsys::interview

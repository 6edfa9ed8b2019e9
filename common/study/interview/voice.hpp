// How the interviewer's words come onto the screen: indented, broken to the width, and with each
// command on one line.
#pragma once

#include "common/study/interview_rules.hpp"
#include "common/terminal/terminal.hpp"

#include <cstddef>
#include <string>
#include <string_view>

namespace dsys::interview {

using terminal::Style;

class Voice {
 public:
  Voice() = default;  // that nobody hears
  explicit Voice(terminal::Terminal& terminal) : terminal_(&terminal) {}

  std::string styled(Style style, std::string_view text) const;

  void line(std::string_view text = {}) const;
  void say(std::string_view text, Style style = Style::plain) const;
  // The label stands before the first line; later ones are indented as far.
  void item(std::string_view label, std::string_view text, Style style = Style::plain) const;
  void numbered(std::size_t number, std::string_view text) const;
  // Behind its label, or below it where the screen is narrow.
  void command(std::string_view label, std::string_view words) const;
  // After an empty line: "-- Numbers ------- 4 minutes --".
  void head(std::string_view title, std::string_view remark = {}) const;
  // What is typed stands behind it.
  void prompt(std::string_view text) const;
  void ring() const;

 private:
  std::size_t width() const;

  terminal::Terminal* terminal_ = nullptr;
};

// "5:30"
std::string clock_text(Seconds time);

}  // namespace dsys::interview

// A text of statements, one a line, as scenarios.txt and grading.txt are. A statement goes on in
// the next line behind a \ and while a [ is open. # begins a comment; indentation means nothing.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys {

struct Statement {
  std::string_view file;
  std::size_t line = 0;      // in which it begins
  std::string_view written;  // as it stands in the file
  std::string_view text;     // in one line, without comments
  std::string_view word;     // the first of that
  std::string_view rest;

  // Throws UsageError that begins with file and line.
  [[noreturn]] void refuse(std::string_view complaint) const;
  // Puts file and line in front of a UsageError that the work throws.
  void blamed_for(const std::function<void()>& work) const;
};

// They point into the text, and into the file's name.
std::vector<Statement> statements_of(std::string_view file, std::string_view text);

// A copy that stays as long as the program runs, as the texts inside it do.
std::string_view kept_for_ever(std::string text);

// Takes what stands before the separator off the text, and the blanks around it.
std::string_view take_until(std::string_view& text, char separator);
std::vector<std::string_view> pieces_between(std::string_view text, char separator);

}  // namespace dsys

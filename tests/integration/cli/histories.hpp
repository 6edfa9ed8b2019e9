// Histories in short, and what `dsys history check` says of them.
#pragma once

#include "tests/support/program.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <initializer_list>
#include <sstream>
#include <string>

namespace dsys::history_tests {

// The lines of a history, in short: "0 invoke write x 3" is process, type, f, key and value; - is
// none. The value is JSON.
inline std::string history(const std::string& lines) {
  std::string text;
  std::size_t start = 0;
  while (start < lines.size()) {
    const std::size_t end = std::min(lines.find(';', start), lines.size());
    std::array<std::string, 5> words;
    std::size_t at = lines.find_first_not_of(' ', start);
    if (at == std::string::npos) break;
    for (std::string& word : words) {
      const std::size_t stop = std::min(lines.find(' ', at), end);
      word = at < end ? lines.substr(at, stop - at) : "-";
      at = stop + 1;
    }
    text += fmt::format(R"({{"process":{},"type":"{}","f":"{}")", words[0], words[1], words[2]);
    if (words[3] != "-") text += fmt::format(R"(,"key":"{}")", words[3]);
    if (words[4] != "-") text += fmt::format(R"(,"value":{})", words[4]);
    text += "}\n";
    start = end + 1;
  }
  return text;
}

inline ProgramResult checked(const std::string& model, const std::string& text,
                             const std::string& options = "") {
  return run_shell("cat >h.jsonl <<'END'\n" + text + "\nEND\ndsys history check h.jsonl --model " +
                   model + " " + options);
}

// Without the breaks of lines that the width of the terminal makes.
inline std::string joined(const std::string& text) {
  std::string words;
  std::istringstream in(text);
  for (std::string word; in >> word;) words += (words.empty() ? "" : " ") + word;
  return words;
}

inline void check_wrong(const std::string& model, const std::string& lines,
                        const std::string& part) {
  CAPTURE(lines);
  const ProgramResult ran = checked(model, history(lines));
  CAPTURE(ran.out);
  CHECK(ran.status == 1);
  CHECK(has(ran.out, "NOT right (model " + model + "): 1 fault"));
  CHECK(has(joined(ran.out), part));
}

inline void check_right(const std::string& model, const std::string& lines,
                        const std::string& part) {
  CAPTURE(lines);
  const ProgramResult ran = checked(model, history(lines));
  CHECK(ran.status == 0);
  CHECK(has(ran.out, "Nothing is wrong (model " + model + ")"));
  CHECK(has(joined(ran.out), part));
}

inline void check_said(const ProgramResult& ran, int status,
                       std::initializer_list<const char*> parts) {
  CAPTURE(ran.out);
  CAPTURE(ran.err);
  CHECK(ran.status == status);
  for (const std::string part : parts) CHECK_MESSAGE(has(joined(ran.out), part), part);
}

}  // namespace dsys::history_tests

// What somebody may have meant by a word that is no name.
#pragma once

#include <iterator>
#include <string>
#include <string_view>
#include <vector>

namespace dsys {

// The name that is nearest to the word, if one is near: a few letters wrong, missing, too many or
// in the other order, with a hyphen or without, or only a part of it, as what stands behind a dot.
// Empty: none is.
std::string_view nearest_name(std::string_view word, const std::vector<std::string_view>& names);

// The end of a complaint about such a word: "did you mean figure-8?", else "one of " and all names.
std::string right_name(std::string_view word, const std::vector<std::string_view>& names);

// Refuses a word that an option does not take, with all that it does: UsageError.
[[noreturn]] void refuse_choice(std::string_view option, std::string_view word,
                                const std::vector<std::string_view>& choices);

// The names for all of these, from a table: names_of(problem.flaws, &Flaw::id).
template <typename Rows, typename Row>
std::vector<std::string_view> names_of(const Rows& rows, std::string_view Row::*name) {
  std::vector<std::string_view> names;
  names.reserve(std::size(rows));
  for (const Row& row : rows) names.push_back(row.*name);
  return names;
}

// The row of a table that an option names; a word that names none is refused.
template <typename Rows, typename Row>
const Row& chosen_row(std::string_view option, std::string_view word, const Rows& rows,
                      std::string_view Row::*name) {
  for (const Row& row : rows) {
    if (row.*name == word) return row;
  }
  refuse_choice(option, word, names_of(rows, name));
}

}  // namespace dsys

// The keys and values of a history as small numbers.
#pragma once

#include "common/formats/json_view.hpp"
#include "common/history/linearizability/models.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::history {

// Values and keys as small numbers; null is 0.
class Names {
 public:
  Names() { number_of("null"); }
  Names(const Names&) = delete;  // the numbers are by the texts where they stand
  Names& operator=(const Names&) = delete;
  Names(Names&&) = default;
  Names& operator=(Names&&) = default;
  ~Names() = default;

  std::uint32_t number_of(std::string_view text) {
    if (const auto small = small_number(text)) {
      if (*small >= of_small_.size()) of_small_.resize(*small + 1, 0);
      std::uint32_t& number = of_small_[*small];
      if (number == 0) number = add(text);
      return number;
    }
    const auto found = numbers_.find(text);
    if (found != numbers_.end()) return found->second;
    const std::uint32_t number = add(text);
    numbers_.emplace(texts_.back(), number);
    return number;
  }
  std::uint32_t number_of(const JsonView& view) { return number_of(view.text(room_)); }
  const std::string& text(std::uint32_t number) const { return texts_[number]; }
  const std::string& text(Value value) const { return text(static_cast<std::uint32_t>(value)); }

  // By number; those of strings without their quotes. Valid until the next is added.
  std::vector<std::string_view> texts() const {
    std::vector<std::string_view> all;
    all.reserve(texts_.size());
    for (const std::string& one : texts_) all.push_back(without_quotes(one));
    return all;
  }
  static std::string_view without_quotes(std::string_view text) {
    const bool is_quoted = text.size() > 1 && text.front() == '"' && text.back() == '"';
    return is_quoted ? text.substr(1, text.size() - 2) : text;
  }

 private:
  // Most histories are made of small whole numbers, which need no search.
  static std::optional<std::size_t> small_number(std::string_view text) {
    if (text.empty() || text.size() > 6 || (text[0] == '0' && text.size() > 1)) return std::nullopt;
    std::size_t number = 0;
    const char* const end = text.data() + text.size();
    const bool is_whole = std::from_chars(text.data(), end, number).ptr == end;
    return is_whole ? std::optional(number) : std::nullopt;
  }

  std::uint32_t add(std::string_view text) {
    texts_.emplace_back(text);
    return static_cast<std::uint32_t>(texts_.size() - 1);
  }

  std::deque<std::string> texts_;        // stay where they are
  std::vector<std::uint32_t> of_small_;  // by the small number; 0 where it is not known
  boost::unordered_flat_map<std::string_view, std::uint32_t> numbers_;
  std::string room_;
};

// What is known of some of the names, in the order in which they were first asked for.
template <typename Known>
class ByName {
 public:
  // Valid until another name is asked for.
  Known& operator[](std::uint32_t name) {
    const auto [place, is_new] = places_.try_emplace(name, static_cast<std::uint32_t>(all_.size()));
    if (is_new) all_.emplace_back(name, Known{});
    return all_[place->second].second;
  }
  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }

 private:
  boost::unordered_flat_map<std::uint32_t, std::uint32_t> places_;
  std::vector<std::pair<std::uint32_t, Known>> all_;
};

}  // namespace dsys::history

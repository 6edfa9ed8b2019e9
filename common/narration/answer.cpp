#include "common/narration/answer.hpp"

#include "common/core/error.hpp"
#include "common/core/ordered.hpp"
#include "common/formats/statements.hpp"
#include "common/narration/phrases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <tuple>
#include <utility>

namespace dsys::narration {
namespace {

constexpr std::array<std::string_view, 3> kinds_of_events{"count", "gap", "span"};
constexpr std::array<std::string_view, 9> kinds_of_values{
    "first", "last", "most", "least", "sum", "mean", "distinct", "all", "each"};

constexpr std::array<std::string_view, 5> kinds_of_one_value{"first", "last", "most", "least",
                                                             "mean"};

template <typename Kinds>
bool is_one_of(std::string_view kind, const Kinds& kinds) {
  return std::find(kinds.begin(), kinds.end(), kind) != kinds.end();
}

// Takes what stands behind the word off the text.
std::string_view take_behind(std::string_view& text, std::string_view word) {
  const std::size_t place = text.rfind(word);
  if (place == std::string_view::npos) return {};
  const std::string_view behind = text.substr(place + word.size());
  text = text.substr(0, place);
  return behind;
}

// Behind the blank with which the next begins.
std::size_t end_of_sentence(std::string_view words) {
  const std::size_t stop = std::min(words.find(". "), words.find(".) "));
  return stop == std::string_view::npos ? stop : words.find(' ', stop) + 1;
}

// To a millisecond, or to a microsecond if it is short.
std::string rounded(Duration time) {
  return to_string(time - time % (time < 10ms ? Duration{1us} : Duration{1ms}));
}

}  // namespace

Answer::Answer(std::string_view sentence, const ProtocolTypes& protocol) {
  for (end_ = take_before_hole(sentence); !sentence.empty(); end_ = take_before_hole(sentence)) {
    Hole hole{.before = end_, .nouns = take_hole(sentence)};
    std::string_view words = take_until(hole.nouns, '|');
    hole.kind = take_until(words, ' ');
    if (is_one_of(hole.kind, kinds_of_values)) {
      hole.what = take_until(words, ' ');
    } else if (!is_one_of(hole.kind, kinds_of_events)) {
      throw UsageError(fmt::format(
          "{}: must be {{count EVENT}}, gap or span; or {{first WHAT EVENT}}, last, most, least, "
          "sum, mean, distinct, all or each",
          in_quotes(hole.kind)));
    }
    hole.variant = take_behind(words, " with:");
    if (hole.kind == "span") hole.ends = patterns_in(take_behind(words, " until "), protocol);
    hole.events = patterns_in(words, protocol);
    if (hole.events.empty() || (hole.kind == "span" && hole.ends.empty())) {
      throw UsageError(fmt::format("{}: an event is missing, as in {}", hole.kind,
                                   "{count sends Vote} or {span world crashes until emits Led}"));
    }
    for (const Pattern& one : hole.events) {
      if (!hole.what.empty()) one.check_has(hole.what);
    }
    holes_.push_back(std::move(hole));
  }
}

Set<std::string_view> Answer::variants() const {
  Set<std::string_view> names;
  for (const Hole& hole : holes_) {
    if (!hole.variant.empty()) names.insert(hole.variant);
  }
  return names;
}

void Answer::see(const Event& event, std::string_view variant) {
  const auto may_mean = [&](const Pattern& one) { return one.may_mean(event); };
  const bool is_of_interest = std::any_of(holes_.begin(), holes_.end(), [&](const Hole& hole) {
    return std::any_of(hole.events.begin(), hole.events.end(), may_mean) ||
           std::any_of(hole.ends.begin(), hole.ends.end(), may_mean);
  });
  if (is_of_interest) see(trace::entry_of(event), variant);
}

void Answer::see(const trace::Entry& entry, std::string_view variant) {
  for (Hole& hole : holes_) {
    if (hole.variant == variant) hole.see(entry);
  }
}

void Answer::Hole::see(const trace::Entry& entry) {
  if (since && !longest && any_means(ends, entry)) longest = entry.time - *since;
  const auto event = std::find_if(events.begin(), events.end(),
                                  [&](const Pattern& one) { return one.means(entry); });
  if (event == events.end()) return;
  ++count;
  if (kind == "gap" && since) longest = std::max(longest.value_or(0ms), entry.time - *since);
  if (kind == "gap" || !since) since = entry.time;
  if (!what.empty()) take(event->told(what, entry));
}

void Answer::Hole::take(const std::string& value) {
  const long long amount = amount_of(value).value_or(0);
  const long long so_far = amount_of(picked.value_or("")).value_or(0);
  sum += amount;
  if (kind == "distinct" || kind == "all" || kind == "each") ++tally[value];
  const bool is_picked = !picked || kind == "last" || (kind == "most" && amount > so_far) ||
                         (kind == "least" && amount < so_far);
  if (is_picked) picked = value;
}

// n2 before n10.
std::string Answer::Hole::listed() const {
  constexpr std::size_t listed_max = 10;
  std::vector<std::pair<std::string, std::uint64_t>> rows;
  for (const auto& entry : tally) rows.emplace_back(entry.first, entry.second);
  std::sort(rows.begin(), rows.end(), [](const auto& left, const auto& right) {
    return std::tuple(left.first.size(), left.first) < std::tuple(right.first.size(), right.first);
  });
  std::string words;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (i == listed_max) return fmt::format("{} and {} more", words, rows.size() - i);
    if (i > 0) words += kind == "all" && i + 1 == rows.size() ? " and " : ", ";
    words += rows[i].first;
    if (kind == "each") words += fmt::format(": {}", rows[i].second);
  }
  return words;
}

// A count or a list of nothing is an answer.
bool Answer::Hole::lacks_event() const {
  if (kind == "gap" || kind == "span") return !longest;
  return !picked && is_one_of(kind, kinds_of_one_value);
}

std::string Answer::Hole::text() const {
  if (kind == "count") return std::to_string(count);
  if (kind == "distinct") return std::to_string(tally.size());
  if (kind == "gap" || kind == "span") return longest ? rounded(*longest) : "none";
  if (!picked) return kind == "sum" ? "0" : "none";
  if (kind == "all" || kind == "each") return listed();
  if (kind != "sum" && kind != "mean") return *picked;
  const long long parts = kind == "sum" ? 1 : static_cast<long long>(count);
  const long long amount = (sum + parts / 2) / parts;
  return picked->ends_with('s') ? rounded(Duration{amount}) : std::to_string(amount);
}

std::string Answer::text() const {
  std::string text;
  for (const Hole& hole : holes_) {
    text.append(hole.before).append(with_noun(hole.text(), hole.nouns));
  }
  return text.append(end_);
}

std::string Answer::text_of_run(std::string_view played) const {
  std::string text;
  std::string sentence;
  bool is_told = true;
  bool is_whole = true;
  const auto add_words = [&](std::string_view words) {
    for (std::size_t end = 0; (end = end_of_sentence(words)) != std::string_view::npos;) {
      if (is_told) text.append(sentence).append(words.substr(0, end));
      words.remove_prefix(end);
      sentence.clear();
      is_told = true;
    }
    sentence += words;
  };
  for (const Hole& hole : holes_) {
    add_words(hole.before);
    sentence += with_noun(hole.text(), hole.nouns);
    is_whole = is_whole && !(hole.lacks_event() && hole.variant.empty());
    const bool compares_in_vain = !hole.variant.empty() && (!is_whole || hole.variant == played);
    is_told = is_told && !hole.lacks_event() && !compares_in_vain;
  }
  add_words(end_);
  if (is_told) text += sentence;
  text.erase(text.find_last_not_of(' ') + 1);
  if (is_whole) return text;
  return text.empty() ? "What was to be watched did not happen in this run."
                      : text + " The rest of what was to be watched did not happen in this run.";
}

}  // namespace dsys::narration

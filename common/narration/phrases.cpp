#include "common/narration/phrases.hpp"

#include "common/core/error.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <utility>

namespace dsys::narration {
namespace {

// Of an event that has no phrase.
std::string bare_sentence(const trace::Entry& entry) {
  const std::string content = trace::content_of(entry);
  switch (entry.kind) {
    case EventKind::send:
      return fmt::format("sends to {}: {}", entry.peer, content);
    case EventKind::deliver:
      return fmt::format("receives from {}: {}", entry.peer, content);
    case EventKind::lose:
      return fmt::format("does not get from {}: {}", entry.peer, content);
    default:
      return fmt::format("{}{}{}", to_string(entry.kind), content.empty() ? "" : ": ", content);
  }
}

}  // namespace

std::string_view take_before_hole(std::string_view& sentence) {
  const std::string_view before = sentence.substr(0, sentence.find('{'));
  sentence.remove_prefix(before.size());
  return before;
}

std::string_view take_hole(std::string_view& sentence) {
  if (sentence.empty()) return {};
  const std::size_t close = sentence.find('}');
  if (close == std::string_view::npos || close == 1) {
    throw UsageError(fmt::format("{}: must be words between {{ and }}", in_quotes(sentence)));
  }
  const std::string_view hole = sentence.substr(1, close - 1);
  sentence.remove_prefix(close + 1);
  return hole;
}

std::string with_noun(const std::string& number, std::string_view nouns) {
  if (nouns.empty()) return number;
  const std::string_view one = take_until(nouns, '|');
  if (number == "1") return fmt::format("1 {}", one);
  return nouns.empty() ? fmt::format("{} {}s", number, one) : fmt::format("{} {}", number, nouns);
}

Phrases::Phrases(const std::vector<Statement>& lines, const ProtocolTypes& protocol) {
  for (const Statement& line : lines) {
    if (line.word != "phrase") continue;
    line.blamed_for([&] {
      std::string_view sentence = line.rest;
      Pattern event(take_until(sentence, ':'), protocol);
      if (sentence.empty()) throw UsageError("the form is `phrase EVENT: SENTENCE`");
      for (std::string_view rest = sentence; !rest.empty();) {
        take_before_hole(rest);
        std::string_view hole = take_hole(rest);
        if (!hole.empty()) event.check_has(take_until(hole, '|'));
      }
      phrases_.push_back({std::move(event), sentence});
    });
  }
}

std::optional<std::string> Phrases::sentence_of(const trace::Entry& entry) const {
  if (trace::belongs_to(trace::Detail::story, entry.kind)) return entry.fields;
  const auto phrase = std::find_if(phrases_.begin(), phrases_.end(),
                                   [&](const Phrase& one) { return one.event.means(entry); });
  if (phrase == phrases_.end()) return std::nullopt;
  std::string sentence;
  for (std::string_view rest = phrase->sentence; !rest.empty();) {
    sentence += take_before_hole(rest);
    std::string_view hole = take_hole(rest);
    if (hole.empty()) continue;
    const std::string value = phrase->event.told(take_until(hole, '|'), entry);
    sentence += with_noun(value, hole);
  }
  return sentence;
}

trace::Entry Phrases::as_note(const trace::Entry& entry) const {
  if (entry.kind == EventKind::fault) return entry;
  std::optional<std::string> sentence = sentence_of(entry);
  return {.number = entry.number,
          .time = entry.time,
          .kind = EventKind::note,
          .node = entry.node,
          .fields = sentence ? *std::move(sentence) : bare_sentence(entry)};
}

}  // namespace dsys::narration

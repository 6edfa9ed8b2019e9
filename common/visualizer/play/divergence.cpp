#include "common/visualizer/play/divergence.hpp"

#include "common/formats/statements.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::visualizer {
namespace {

struct Action {
  std::size_t frame = 0;
  NodeId node{};
  std::string text;
  std::string untold{};  // is compared too, but too long to read

  bool operator==(const Action& other) const {
    return node == other.node && text == other.text && untold == other.untold;
  }
};
using Actions = std::vector<Action>;

// What a recording has of one move.
struct Take {
  const Recording& recording;
  Time time;

  Actions of_kinds(const std::vector<EventKind>& kinds) const {
    Actions actions;
    for (std::size_t i = 0; i < recording.frames.size(); ++i) {
      const trace::Entry& entry = recording.frames[i].entry;
      if (entry.time != time || std::count(kinds.begin(), kinds.end(), entry.kind) == 0) continue;
      actions.push_back({i, entry.node, recording.frames[i].sentence});
    }
    return actions;
  }

  Actions changes() const {
    constexpr std::size_t text_max = 40;
    Actions actions;
    for (const Change& one : recording.changes) {
      const trace::Entry& entry = recording.frames[one.frame].entry;
      if (entry.time != time) continue;
      actions.push_back({one.frame, entry.node,
                         one.text.size() > text_max
                             ? "changes its field " + one.name
                             : fmt::format("sets {} to {}", one.name, one.text),
                         one.text});
    }
    return actions;
  }

  // Each with the fields that the other's message of the same type and way does not have.
  Actions messages(const Take& other) const {
    Actions actions = of_kinds({EventKind::send});
    const Actions others = other.of_kinds({EventKind::send});
    for (Action& action : actions) {
      const trace::Entry& sent = recording.frames[action.frame].entry;
      std::optional<std::string> fewest;
      for (const Action& one : others) {
        const trace::Entry& twin = other.recording.frames[one.frame].entry;
        if (twin.node != sent.node || twin.peer != sent.peer || twin.type != sent.type) continue;
        std::string own = words_not_in(sent.fields, twin.fields);
        if (!fewest || own.size() < fewest->size()) fewest = std::move(own);
      }
      const std::string fields = fewest.value_or("");
      action.text = fmt::format("sends {} to {}{}{}", sent.type, sent.peer,
                                fields.empty() ? "" : " with", fields);
    }
    return actions;
  }

  static std::string words_not_in(std::string_view text, std::string_view other) {
    const std::vector<std::string_view> known = pieces_between(other, ' ');
    std::string words;
    for (std::string_view word : pieces_between(text, ' ')) {
      if (std::count(known.begin(), known.end(), word) > 0) continue;
      word = word.substr(0, word.find_last_not_of(")],") + 1);
      word.remove_prefix(word.find_last_of('(') + 1);
      const std::string bare = fmt::format(" {}", word);
      if (words.find(bare) == std::string::npos) words += bare;
    }
    return words;
  }
};

Actions without(Actions actions, const Actions& others) {
  for (const Action& one : others) {
    const auto same = std::find(actions.begin(), actions.end(), one);
    if (same != actions.end()) actions.erase(same);
  }
  return actions;
}

// The frame at which the node of a deed that is missing would have done it.
std::size_t frame_for(const Take& take, const Action& missing) {
  const std::vector<Frame>& frames = take.recording.frames;
  std::size_t place = 0;
  for (std::size_t i = 0; i < frames.size() && frames[i].entry.time <= take.time; ++i) {
    const bool may_be = i <= missing.frame || frames[place].entry.time < take.time;
    if (may_be && frames[i].entry.node == missing.node) place = frames[i].turn;
  }
  return place;
}

std::optional<Divergence> difference(const Take& take, const Actions& own,
                                     const Actions& reference) {
  if (own == reference) return std::nullopt;
  const Actions extra = without(own, reference);
  const Actions missing = without(reference, own);
  if (extra.empty() && missing.empty()) {
    const auto [first, theirs] = std::mismatch(own.begin(), own.end(), reference.begin());
    return Divergence{first->frame, fmt::format("{} {}; before that, the reference {}", first->node,
                                                first->text, theirs->text)};
  }
  if (extra.empty()) {
    return Divergence{
        frame_for(take, missing[0]),
        fmt::format("{} leaves something out; the reference {}", missing[0].node, missing[0].text)};
  }
  const Action& action = extra[0];
  const auto instead = std::find_if(missing.begin(), missing.end(),
                                    [&](const Action& one) { return one.node == action.node; });
  const std::string other = instead == missing.end()       ? "would not"
                            : instead->text == action.text ? "does so in another way"
                                                           : "instead " + instead->text;
  return Divergence{action.frame,
                    fmt::format("{} {}; the reference {}", action.node, action.text, other)};
}

}  // namespace

// What is easiest to understand is compared first.
std::optional<Divergence> divergence_in(const Recording& own, const Recording& reference,
                                        std::size_t move, Compared compared) {
  const Take ours{own, 1ms * static_cast<long>(move)};
  const Take theirs{reference, ours.time};
  const auto among = [&](const std::vector<EventKind>& kinds) {
    return difference(ours, ours.of_kinds(kinds), theirs.of_kinds(kinds));
  };
  const std::vector actions{EventKind::send, EventKind::write, EventKind::sync, EventKind::emit};
  if (compared == Compared::actions) return among(actions);
  std::optional<Divergence> found;
  if (compared == Compared::everything) {
    found = among({EventKind::note, EventKind::send, EventKind::emit});
    if (!found) found = among(actions);
  }
  if (!found) found = difference(ours, ours.messages(theirs), theirs.messages(ours));
  if (found || compared == Compared::messages) return found;
  found = among({EventKind::set_timer, EventKind::cancel_timer});
  return found ? found : difference(ours, ours.changes(), theirs.changes());
}

}  // namespace dsys::visualizer

#include "common/visualizer/play/play.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <string_view>
#include <tuple>
#include <utility>

namespace dsys::visualizer {
namespace {

using model_checker::StepKind;

// Messages first, then timers, then what goes wrong; what strikes within a handler goes wrong too.
auto rank_of(const problem::Move& move) {
  const model_checker::PathStep& step = move.step;
  const bool is_plain = step.kind == StepKind::deliver || step.kind == StepKind::fire ||
                        step.kind == StepKind::restart;
  return std::tuple(step.variant != 0, !is_plain, step.kind, step.node, step.from, move.json);
}

std::vector<std::string> fields_in(const model_checker::PathStep& step) {
  const AnyValue* const value = step.message != nullptr ? step.message : step.timer;
  std::vector<std::string> words;
  std::istringstream text(value == nullptr ? "" : fields_text(value->value()));
  for (std::string word; text >> word;) words.push_back(word);
  return words;
}

// Choices with the same sentence get the fields in which they differ.
void tell_apart(std::vector<Choice>& choices) {
  std::map<std::string, std::vector<Choice*>> alike;
  for (Choice& one : choices) alike[one.sentence].push_back(&one);
  for (const auto& [sentence, twins] : alike) {
    std::map<std::string, std::size_t> counts;
    for (const Choice* one : twins) {
      const std::vector<std::string> words = fields_in(one->move.step);
      for (const std::string& word : std::set(words.begin(), words.end())) ++counts[word];
    }
    const std::size_t all = twins.size();
    for (Choice* one : twins) {
      std::vector<std::string> own = fields_in(one->move.step);
      std::erase_if(own, [&](const std::string& word) { return counts[word] == all; });
      own.resize(std::min<std::size_t>(own.size(), 3));
      if (!own.empty()) one->sentence += fmt::format(" ({})", fmt::join(own, " "));
    }
  }
}

std::string plain_sentence(const narration::Phrases& phrases, const model_checker::PathStep& step) {
  const bool is_timer = step.kind == StepKind::fire;
  switch (step.kind) {
    case StepKind::deliver:
    case StepKind::fire:
      return fmt::format(
          "{} {}", step.node,
          sentence_of(phrases,
                      trace::entry_of({.kind = is_timer ? EventKind::timer : EventKind::deliver,
                                       .node = step.node,
                                       .peer = step.from,
                                       .message = step.message,
                                       .timer = step.timer})));
    case StepKind::duplicate:
      return fmt::format("{} gets the {} of {}, and a copy stays under way", step.node,
                         step.message->type_name(), step.from);
    case StepKind::lose:
      return fmt::format("the {} from {} to {} is lost", step.message->type_name(), step.from,
                         step.node);
    case StepKind::crash:
      return fmt::format("{} crashes", step.node);
    case StepKind::power_loss:
      return fmt::format("{} loses power", step.node);
    case StepKind::restart:
      return fmt::format("{} restarts", step.node);
    case StepKind::wait:
      return fmt::format("a long time passes for {}", step.node);
  }
  return {};
}

std::string at_move(std::size_t move) {
  return move == 0 ? "in the opening" : fmt::format("at move {}", move);
}

}  // namespace

PlaySession::PlaySession(const problem::Problem& problem, const problem::ExploreRequest& players,
                         std::string name, std::vector<std::string> shortest)
    : problem_(problem),
      players_(players),
      name_(std::move(name)),
      shortest_(std::move(shortest)),
      recorded_(problem, players) {
  look();
}

std::vector<std::string> PlaySession::steps() const {
  std::vector<std::string> steps;
  steps.reserve(schedule_.size());
  for (const problem::Move& one : schedule_) steps.push_back(one.json);
  return steps;
}

void PlaySession::choose(std::size_t number) {
  schedule_.push_back(choices_.at(number - 1).move);
  chosen_.push_back(number);
  look();
}

void PlaySession::take_back() {
  schedule_.pop_back();
  chosen_.pop_back();
  look();
}

// A message to a node that is down is lost at no cost.
bool PlaySession::is_within_bounds(const problem::Moves& schedule) {
  model_checker::FaultBounds used;
  std::map<std::string, unsigned> timers;
  for (const problem::Move& one : schedule) {
    if (one.step.kind == StepKind::duplicate) ++used.duplicates;
    if (one.step.kind == StepKind::wait) ++used.waits;
  }
  const problem::Path path = recorded_.game().told(schedule);
  for (const trace::Entry& one : path.entries) {
    if (one.time == 0ms) continue;  // the opening
    if (one.kind == EventKind::crash) ++used.crashes;
    if (one.kind == EventKind::power_loss) ++used.power_losses;
    if (one.kind == EventKind::lose && !one.fields.ends_with("is down)")) ++used.losses;
    if (one.kind == EventKind::timer) ++timers[one.type];
  }
  const model_checker::Exploration& search = *find_exploration(problem_, players_.exploration);
  const model_checker::FaultBounds& most = search.faults;
  return used.crashes <= most.crashes && used.power_losses <= most.power_losses &&
         used.losses <= most.losses && used.duplicates <= most.duplicates &&
         used.waits <= most.waits &&
         std::all_of(search.timers.begin(), search.timers.end(),
                     [&](const model_checker::TimerBound& one) {
                       return timers[std::string(one.type)] <= one.most;
                     });
}

void PlaySession::look() {
  recording_ = recorded_.recording_of(schedule_, name_);
  choices_.clear();
  mistake_.reset();
  if (recording_.is_broken) return find_mistake();
  problem::Moves moves = recorded_.game().moves_behind(schedule_);
  std::sort(moves.begin(), moves.end(),
            [](const auto& one, const auto& other) { return rank_of(one) < rank_of(other); });
  for (const problem::Move& one : moves) {
    problem::Moves schedule = schedule_;
    schedule.push_back(one);
    const bool is_free = one.step.kind == StepKind::deliver && one.step.variant == 0;
    if (is_free || is_within_bounds(schedule)) choices_.push_back({one, sentence_for(one)});
  }
  tell_apart(choices_);
}

// Which of its ways an event goes is seen only by trying it.
std::string PlaySession::sentence_for(const problem::Move& move) {
  std::string sentence = plain_sentence(recorded_.phrases(), move.step);
  if (move.step.variant == 0) return sentence;
  problem::Moves schedule = schedule_;
  schedule.push_back(move);
  std::size_t syncs = 0;
  const problem::Path path = recorded_.game().told(schedule);
  for (const trace::Entry& one : path.entries) {
    if (one.time != 1ms * static_cast<long>(schedule.size())) continue;
    if (one.kind == EventKind::sync) ++syncs;
    if (one.kind != EventKind::crash && one.kind != EventKind::power_loss) continue;
    return fmt::format("{}, and {} before {}", sentence,
                       one.kind == EventKind::crash ? "crashes" : "loses power",
                       syncs == 0 ? "it syncs" : fmt::format("its sync {}", syncs + 1));
  }
  return fmt::format("{}, and chance falls otherwise ({})", sentence, move.step.variant);
}

// As far as the other game can go it.
problem::Moves PlaySession::way_in(RecordedGame& other) const {
  problem::Moves schedule;
  for (const problem::Move& one : schedule_) {
    if (!other.game().extend(schedule, one.json)) break;
  }
  return schedule;
}

void PlaySession::find_mistake() {
  if (!players_.variant) return;
  RecordedGame reference(problem_, {.exploration = players_.exploration});
  const problem::Moves schedule = way_in(reference);
  const Recording theirs = reference.recording_of(schedule, {});
  for (std::size_t tried = 1; tried <= schedule.size() + 1 && !mistake_; ++tried) {
    const std::size_t move = tried > schedule.size() ? 0 : tried;  // the opening comes last
    const auto divergence = divergence_in(recording_, theirs, move, Compared::everything);
    if (!divergence) continue;
    mistake_ = {divergence->frame, Tone::mistake,
                fmt::format("The mistake shows {}: {}.", at_move(move), divergence->sentence)};
  }
}

// The reference has `taken` moves, and cannot take the next. If that is of a message, it has not
// sent it; else the last difference before it is told.
std::string PlaySession::where_reference_left(const Recording& reference, std::size_t taken) const {
  std::optional<Divergence> divergence;
  std::size_t move = 0;
  for (const Frame& one : recording_.frames) {
    if (one.entry.time != 1ms * static_cast<long>(taken + 1) || !one.sending || divergence)
      continue;
    move = static_cast<std::size_t>(recording_.frames[*one.sending].entry.time / 1ms);
    if (move <= taken) divergence = divergence_in(recording_, reference, move, Compared::messages);
  }
  for (std::size_t earlier = taken + 1; !divergence && earlier > 0;) {
    move = --earlier;
    divergence = divergence_in(recording_, reference, move,
                               players_.program ? Compared::actions : Compared::everything);
  }
  const std::string how =
      divergence ? fmt::format(" {}: {}", at_move(move), divergence->sentence) : "";
  return fmt::format(
      "The reference has gone another way{}. So your move {} cannot happen to it, and from there "
      "on the two cannot be compared.",
      how, taken + 1);
}

// Of the flaw from the reference, which is played; without a flaw, of the reference from whoever
// is.
std::vector<std::string> PlaySession::divergences_from(const properties::Flaw* flaw) {
  problem::ExploreRequest request{.exploration = players_.exploration};
  if (flaw != nullptr) request.variant = flaw->id;
  RecordedGame other(problem_, request);
  const problem::Moves others_way = way_in(other);
  if (others_way.size() < schedule_.size()) {
    if (flaw != nullptr) return {};
    return {where_reference_left(other.recording_of(others_way, {}), others_way.size())};
  }
  std::vector<std::string> divergences;
  for (std::size_t i = 0; i < choices_.size(); ++i) {
    problem::Moves own = schedule_;
    problem::Moves theirs = others_way;
    own.push_back(choices_[i].move);
    if (own.back().step.variant != 0 || !other.game().extend(theirs, own.back().json)) continue;
    const auto divergence =
        divergence_in(recorded_.recording_of(own, {}), other.recording_of(theirs, {}), own.size(),
                      players_.program ? Compared::actions : Compared::everything);
    if (!divergence) continue;
    if (flaw != nullptr)
      return {fmt::format("At choice {}, the flaw {}: {}", i + 1, flaw->id, flaw->story)};
    divergences.push_back(fmt::format("At choice {}, {}.", i + 1, divergence->sentence));
  }
  return divergences;
}

std::vector<std::string> PlaySession::fears() {
  std::vector<std::string> fears;
  for (const std::string_view id : find_exploration(problem_, players_.exploration)->properties) {
    const properties::PropertyText& text = *find_property(problem_, id);
    fears.push_back(fmt::format("The reference guards {} {}: {}", id, text.name, text.sentence));
  }
  const std::size_t guarded = fears.size();
  const auto add = [&](const properties::Flaw* flaw) {
    for (std::string& one : divergences_from(flaw)) fears.push_back(std::move(one));
  };
  const bool is_reference = !players_.variant && !players_.program;
  if (!is_reference) add(nullptr);
  for (const properties::Flaw& flaw : problem_.flaws) {
    if (is_reference && flaw.exploration == players_.exploration) add(&flaw);
  }
  if (fears.size() > guarded) {
    if (players_.program) {
      fears.emplace_back("A difference need not be a mistake: a right program may do otherwise.");
    }
  } else if (is_reference) {
    fears.emplace_back(
        "No flaw of this search is seen to part from the reference at the next move.");
  } else {
    fears.emplace_back(
        players_.program ? "At the next move, nothing that your nodes send, write or report "
                           "reads otherwise than the reference's. What they hold is not compared."
                         : "These nodes are not seen to part from the reference at the next move.");
  }
  return fears;
}

// The first of the shortest way's steps that `way` lacks, if all of them together still break it.
std::optional<std::string> PlaySession::way_on_from(problem::Moves schedule) {
  std::vector<std::string> rest = shortest_;
  for (const problem::Move& one : schedule) {
    const auto taken = std::find(rest.begin(), rest.end(), one.json);
    if (taken != rest.end()) rest.erase(taken);
  }
  for (const std::string& step : rest) {
    if (!recorded_.game().extend(schedule, step)) return std::nullopt;
  }
  if (rest.empty() || !recorded_.game().told(schedule).broken || !is_within_bounds(schedule))
    return std::nullopt;
  return rest[0];
}

std::string PlaySession::hint() {
  if (shortest_.empty()) return "There is a hint only where a flaw is to be broken: --break FLAW.";
  if (recording_.is_broken) return "It is broken already.";
  if (const auto step = way_on_from(schedule_)) {
    const auto next = std::find_if(choices_.begin(), choices_.end(),
                                   [&](const Choice& one) { return one.move.json == *step; });
    return fmt::format("Try {}: {}.", next - choices_.begin() + 1, next->sentence);
  }
  problem::Moves schedule = schedule_;
  while (!schedule.empty() && !way_on_from(schedule)) schedule.pop_back();
  return fmt::format("The way that dsys knows does not lead through here: take back {}.",
                     schedule_.size() - schedule.size());
}

}  // namespace dsys::visualizer

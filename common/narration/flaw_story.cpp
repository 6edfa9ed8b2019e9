#include "common/narration/flaw_story.hpp"

#include "common/narration/answer.hpp"
#include "common/narration/stories_file.hpp"
#include "common/narration/watch.hpp"
#include "common/problem/scenario_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <span>
#include <string_view>
#include <utility>

namespace dsys::narration {
namespace {

using Entries = std::span<const trace::Entry>;

// --- The two runs ---

void play_search(const problem::Problem& problem, const StorySpec& spec, unsigned jobs,
                 FlawStory& story) {
  const std::string name(spec.flaw->exploration);
  story.search = find_exploration(problem, name);
  story.explored = problem.explore(
      {.exploration = name, .variant = std::string(spec.flaw->id), .limits = {.jobs = jobs}});
  const problem::Path& path = story.explored.path;
  problem::Path reference = problem.retrace({.exploration = name, .leaves_out = true}, path.steps);
  story.entries = path.entries;
  story.reference_entries = std::move(reference.entries);
  story.verdict = path.broken.value_or(properties::Verdict{});
  story.reference_holds = !reference.broken && !reference.failure;
}

void play_scenario(problem::Problem problem, const StoriesFile& stories, const StorySpec& spec,
                   FlawStory& story) {
  const properties::Exposure& first = spec.flaw->exposures.front();
  problem.scenarios.insert(problem.scenarios.begin(), stories.scenarios.begin(),
                           stories.scenarios.end());
  spec.head.blamed_for([&] {
    story.scenario =
        scenario_named(problem, spec.scenario.empty() ? first.scenario : spec.scenario);
  });
  story.seed = spec.scenario.empty() ? first.seed : spec.seed;
  problem::RunRequest request{
      .scenario = std::string(story.scenario->name),
      .properties = {spec.property.empty() ? first.property : spec.property},
      .options = {.seed = story.seed},
      .record = trace::Detail::all};
  problem::RunOutput reference = problem.run(request);
  request.variant = spec.flaw->id;
  problem::RunOutput flawed = problem.run(request);
  story.entries = std::move(flawed.entries);
  story.reference_entries = std::move(reference.entries);
  story.verdict = flawed.result.verdicts[0];
  story.reference_holds = reference.result.is_fine();
}

// --- What is told of them ---

std::size_t place_among(Entries entries, const EventSelector& selector, std::string_view word,
                        const StorySpec& spec) {
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (any_means(selector.events, entries[i])) places.push_back(i);
  }
  if (places.empty() || places.size() < selector.count) {
    spec.head.refuse(fmt::format("what its `{}` names happens {} times", word, places.size()));
  }
  return selector.count == 0 ? places.back() : places[selector.count - 1];
}

// Up to the event that breaks the property, and the notes with which its node goes on at once.
Entries up_to_break(const FlawStory& story) {
  const Entries all = story.entries;
  if (story.verdict.event == 0) return all;
  std::size_t end = std::min<std::size_t>(story.verdict.event, all.size());
  while (end < all.size() && all[end].kind == EventKind::note &&
         all[end].node == all[end - 1].node && all[end].time == all[end - 1].time) {
    ++end;
  }
  return all.first(end);
}

Entries told_part(const StorySpec& spec, const FlawStory& story) {
  Entries part = up_to_break(story);
  if (spec.until) {
    part = Entries(story.entries).first(place_among(story.entries, *spec.until, "until", spec) + 1);
  }
  if (spec.from) return part.subspan(place_among(part, *spec.from, "from", spec));
  // The opening of a search has no steps.
  while (story.search != nullptr && !part.empty() && part[0].time == 0ms) part = part.subspan(1);
  return part;
}

// k1 is not in k12.
bool has_words(std::string_view sentence, std::string_view words) {
  const auto is_inside = [&](std::size_t place) {
    return place < sentence.size() &&
           std::isalnum(static_cast<unsigned char>(sentence[place])) != 0;
  };
  for (std::size_t at = sentence.find(words); at != std::string_view::npos;
       at = sentence.find(words, at + 1)) {
    if (!is_inside(at - 1) && !is_inside(at + words.size())) return true;
  }
  return false;
}

bool belongs_to_spec(const trace::Entry& entry, const StoryStep& step, const StorySpec& spec) {
  if (any_means(spec.hidden, entry)) return false;
  if (entry.kind == EventKind::fault) return true;
  if (spec.shown.empty() ? step.is_bare : !any_means(spec.shown, entry)) return false;
  return spec.about.empty() ||
         std::any_of(spec.about.begin(), spec.about.end(),
                     [&](std::string_view words) { return has_words(step.note.fields, words); });
}

void choose_steps(const Phrases& phrases, const StorySpec& spec, FlawStory& story) {
  const Entries part = told_part(spec, story);
  const std::size_t mistake = place_among(part, spec.mistake, "mistake", spec);
  bool may_repeat = false;  // the mistake stands alone
  for (std::size_t i = 0; i < part.size(); ++i) {
    StoryStep step{.note = phrases.as_note(part[i]), .is_bare = !phrases.sentence_of(part[i])};
    if (i != mistake && !belongs_to_spec(part[i], step, spec)) continue;
    if (i != mistake && may_repeat && story.steps.back().note.node == step.note.node &&
        story.steps.back().note.fields == step.note.fields) {
      ++story.steps.back().repeats;
      continue;
    }
    if (i == mistake) story.mistake = story.steps.size();
    may_repeat = i != mistake;
    story.steps.push_back(std::move(step));
  }
}

std::string filled_from(Entries run, std::string_view sentence, const ProtocolTypes& protocol) {
  Answer answer(sentence, protocol);
  for (const trace::Entry& entry : run) answer.see(entry);
  return answer.text();
}

}  // namespace

std::string StoryStep::text() const {
  return repeats == 0 ? note.fields : fmt::format("{} ({} times)", note.fields, repeats + 1);
}

std::optional<FlawStory> story_of(const problem::Problem& problem, const properties::Flaw& flaw,
                                  unsigned jobs) {
  const StoriesFile stories = stories_of(problem);
  const auto spec = std::find_if(stories.specs.begin(), stories.specs.end(),
                                 [&](const StorySpec& one) { return one.flaw->id == flaw.id; });
  if (spec == stories.specs.end()) return std::nullopt;
  FlawStory story;
  if (spec->scenario.empty() && !flaw.exploration.empty()) {
    play_search(problem, *spec, jobs, story);
  } else {
    play_scenario(problem, stories, *spec, story);
  }
  choose_steps(stories.phrases, *spec, story);
  const ProtocolTypes& protocol = *problem.all_types;
  story.before = filled_from(story.entries, spec->before, protocol);
  story.wrong = filled_from(story.entries, spec->wrong, protocol);
  story.after = filled_from(story.entries, spec->after, protocol);
  story.reference = filled_from(story.reference_entries, spec->reference, protocol);
  return story;
}

void check_stories(const problem::Problem& problem) {
  for (const simulator::Scenario& one : stories_of(problem).scenarios) check_written(problem, one);
  for (const simulator::Scenario& one : problem.scenarios) (void)Watch(problem, one);
}

}  // namespace dsys::narration

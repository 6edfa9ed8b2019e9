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

void play_search(const problem::Problem& problem, const Plot& plot, unsigned jobs,
                 FlawStory& story) {
  const std::string name(plot.flaw->exploration);
  story.search = find_exploration(problem, name);
  story.explored = problem.explore(
      {.exploration = name, .variant = std::string(plot.flaw->id), .limits = {.jobs = jobs}});
  const problem::Path& path = story.explored.path;
  problem::Path reference = problem.retrace({.exploration = name, .leaves_out = true}, path.steps);
  story.entries = path.entries;
  story.reference_entries = std::move(reference.entries);
  story.verdict = path.broken.value_or(properties::Verdict{});
  story.reference_holds = !reference.broken && !reference.failure;
}

void play_scenario(problem::Problem problem, const Book& book, const Plot& plot, FlawStory& story) {
  const properties::Exposure& first = plot.flaw->exposures.front();
  problem.scenarios.insert(problem.scenarios.begin(), book.scenarios.begin(), book.scenarios.end());
  plot.head.blamed_for([&] {
    story.scenario =
        scenario_named(problem, plot.scenario.empty() ? first.scenario : plot.scenario);
  });
  story.seed = plot.scenario.empty() ? first.seed : plot.seed;
  problem::RunRequest request{
      .scenario = std::string(story.scenario->name),
      .properties = {plot.property.empty() ? first.property : plot.property},
      .options = {.seed = story.seed},
      .record = trace::Detail::all};
  problem::Recording reference = problem.run(request);
  request.variant = plot.flaw->id;
  problem::Recording flawed = problem.run(request);
  story.entries = std::move(flawed.entries);
  story.reference_entries = std::move(reference.entries);
  story.verdict = flawed.result.verdicts[0];
  story.reference_holds = reference.result.is_fine();
}

// --- What is told of them ---

std::size_t place_among(Entries entries, const Moment& moment, std::string_view word,
                        const Plot& plot) {
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (any_means(moment.events, entries[i])) places.push_back(i);
  }
  if (places.empty() || places.size() < moment.count) {
    plot.head.refuse(fmt::format("what its `{}` names happens {} times", word, places.size()));
  }
  return moment.count == 0 ? places.back() : places[moment.count - 1];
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

Entries told_part(const Plot& plot, const FlawStory& story) {
  Entries part = up_to_break(story);
  if (plot.until) {
    part = Entries(story.entries).first(place_among(story.entries, *plot.until, "until", plot) + 1);
  }
  if (plot.from) return part.subspan(place_among(part, *plot.from, "from", plot));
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

bool belongs_to_plot(const trace::Entry& entry, const Step& step, const Plot& plot) {
  if (any_means(plot.hidden, entry)) return false;
  if (entry.kind == EventKind::fault) return true;
  if (plot.shown.empty() ? step.is_bare : !any_means(plot.shown, entry)) return false;
  return plot.about.empty() ||
         std::any_of(plot.about.begin(), plot.about.end(),
                     [&](std::string_view words) { return has_words(step.note.fields, words); });
}

void choose_steps(const Phrases& phrases, const Plot& plot, FlawStory& story) {
  const Entries part = told_part(plot, story);
  const std::size_t mistake = place_among(part, plot.mistake, "mistake", plot);
  bool may_repeat = false;  // the mistake stands alone
  for (std::size_t i = 0; i < part.size(); ++i) {
    Step step{.note = phrases.as_note(part[i]), .is_bare = !phrases.sentence_of(part[i])};
    if (i != mistake && !belongs_to_plot(part[i], step, plot)) continue;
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

std::string Step::text() const {
  return repeats == 0 ? note.fields : fmt::format("{} ({} times)", note.fields, repeats + 1);
}

std::optional<FlawStory> story_of(const problem::Problem& problem, const properties::Flaw& flaw,
                                  unsigned jobs) {
  const Book book = book_of(problem);
  const auto plot = std::find_if(book.plots.begin(), book.plots.end(),
                                 [&](const Plot& one) { return one.flaw->id == flaw.id; });
  if (plot == book.plots.end()) return std::nullopt;
  FlawStory story;
  if (plot->scenario.empty() && !flaw.exploration.empty()) {
    play_search(problem, *plot, jobs, story);
  } else {
    play_scenario(problem, book, *plot, story);
  }
  choose_steps(book.phrases, *plot, story);
  const ProtocolTypes& protocol = *problem.all_types;
  story.before = filled_from(story.entries, plot->before, protocol);
  story.wrong = filled_from(story.entries, plot->wrong, protocol);
  story.after = filled_from(story.entries, plot->after, protocol);
  story.reference = filled_from(story.reference_entries, plot->reference, protocol);
  return story;
}

void check_stories(const problem::Problem& problem) {
  for (const simulator::Scenario& one : book_of(problem).scenarios) check_written(problem, one);
  for (const simulator::Scenario& one : problem.scenarios) (void)Watch(problem, one);
}

}  // namespace dsys::narration

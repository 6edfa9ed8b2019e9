#include "common/visualizer/record_run.hpp"

#include "common/core/ordered.hpp"
#include "common/core/text.hpp"
#include "common/narration/stories_file.hpp"
#include "common/narration/watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

namespace dsys::visualizer {
namespace {

constexpr std::string_view reference_name = "the reference";

// --- What is said twice ---

// Its numbers, and the first four letters of its longer words.
Set<std::string> stems_in(const std::string& sentence) {
  constexpr std::size_t stem_size = 4;
  Set<std::string> stems;
  std::string word;
  for (const char letter : sentence + " ") {
    if (std::isalnum(static_cast<unsigned char>(letter)) != 0) {
      word += letter;
      continue;
    }
    if (std::any_of(word.begin(), word.end(), is_digit)) {
      stems.insert(word);
    } else if (word.size() >= stem_size) {
      stems.insert(word.substr(0, stem_size));
    }
    word.clear();
  }
  return stems;
}

// "leads term 4" adds nothing to "becomes leader of term 4 with the votes of n2, n3".
bool is_new_output(const Recording& recording, std::size_t place) {
  constexpr std::size_t reach = 8;
  const Frame& output = recording.frames[place];
  if (output.entry.kind != EventKind::emit) return false;
  const Set<std::string> own = stems_in(output.sentence);
  const std::size_t end = std::min(place + reach, recording.frames.size());
  for (std::size_t i = place - std::min(place, reach); i < end && !own.empty(); ++i) {
    const Frame& one = recording.frames[i];
    if (one.entry.kind != EventKind::note || one.turn != output.turn || !one.is_told) continue;
    const Set<std::string> said = stems_in(one.sentence);
    if (std::includes(said.begin(), said.end(), own.begin(), own.end())) return false;
  }
  return true;
}

// --- What breaks ---

// A last frame for what no event shows.
std::size_t add_ending(Recording& recording, Time time, std::string sentence) {
  const std::size_t place = recording.frames.size();
  recording.frames.push_back(
      {.entry = {.number = place + 1, .time = time, .kind = EventKind::fault},
       .sentence = std::move(sentence),
       .turn = place,
       .is_told = true});
  return place;
}

// What could have caused the frame: all before it at its node, and so on through the messages that
// came there. Faults always count. The story gets the last messages and outputs among them.
void mark_causes(Recording& recording, std::size_t last, NodeId node) {
  constexpr std::size_t close_up_max = 8;
  std::size_t close_up = 0;
  Map<NodeId, std::size_t> until;
  until[node] = last;
  for (std::size_t i = recording.frames.size(); i-- > 0;) {
    Frame& frame = recording.frames[i];
    const trace::Entry& entry = frame.entry;
    const auto known = until.find(entry.node);
    const bool is_cause = known != until.end() && i <= known->second;
    frame.matters = is_cause || (entry.kind == EventKind::fault && i <= last);
    if (!is_cause) continue;
    if (entry.kind == EventKind::deliver && frame.sending) {
      until[entry.peer] = std::max(until[entry.peer], *frame.sending);
    }
    if (close_up == close_up_max) continue;
    if (entry.kind != EventKind::deliver && !is_new_output(recording, i)) continue;
    frame.is_told = true;
    ++close_up;
  }
}

void mark_break(Recording& recording, std::size_t frame, std::string text) {
  recording.frames[frame].is_told = true;
  if (!std::exchange(recording.is_broken, true)) {
    recording.focus = frame;
    recording.point = text;
  }
  recording.remarks.push_back({frame, Tone::broken, std::move(text)});
}

void mark_verdict(Recording& recording, const properties::Verdict& verdict, Time end) {
  const bool has_frame = verdict.event != 0 && verdict.event <= recording.frames.size();
  const std::size_t frame =
      has_frame ? verdict.event - 1
                : add_ending(recording, end, verdict.event == 0 ? "the run ends" : "later");
  if (has_frame && !recording.is_broken)
    mark_causes(recording, frame, recording.frames[frame].entry.node);
  mark_break(
      recording, frame,
      fmt::format("{} {} is broken: {}", verdict.text.id, verdict.text.name, verdict.reason));
}

void mark_failure(Recording& recording, const properties::RunFailure& failure) {
  const Time time = recording.frames.empty() ? Time{} : recording.frames.back().entry.time;
  const std::size_t frame =
      add_ending(recording, time, fmt::format("{} cannot go on", failure.node));
  if (!recording.is_broken) mark_causes(recording, frame, failure.node);
  mark_break(recording, frame, fmt::format("{} {}", failure.node, failure.what));
  recording.failure = failure;
  std::string words = printable(failure.last_words);
  words.erase(words.find_last_not_of('\n') + 1);
  if (!words.empty()) recording.remarks.push_back({frame, Tone::plain, "Its last words: " + words});
}

void mark_result(Recording& recording, properties::RunResult result) {
  // 0, the end of the run, comes last.
  std::stable_sort(
      result.verdicts.begin(), result.verdicts.end(),
      [](const auto& one, const auto& other) { return one.event - 1 < other.event - 1; });
  for (const properties::Verdict& one : result.verdicts) {
    if (one.is_broken()) mark_verdict(recording, one, result.run_end.time);
  }
  if (result.failure) mark_failure(recording, *result.failure);
  if (result.run_end.exhausted) {
    mark_break(recording, add_ending(recording, result.run_end.time, "the run is ended"),
               "It would have gone on with ever more events.");
  }
  if (!recording.is_broken) recording.point = "No guarantee is broken.";
}

// --- Runs ---

// A program need not say anything: then its outputs are the story, or else all that comes to it.
void tell_of_silent_nodes(Recording& recording) {
  for (const EventKind kind : {EventKind::emit, EventKind::deliver, EventKind::start}) {
    const bool is_silent =
        std::none_of(recording.frames.begin(), recording.frames.end(),
                     [](const auto& one) { return one.is_told && is_under_test(one.entry.node); });
    if (!is_silent) return;
    for (Frame& one : recording.frames) {
      if (one.entry.kind == kind && is_under_test(one.entry.node)) one.is_told = true;
    }
  }
}

class Watching final : public Observer {
 public:
  Watching(RunRecorder& recorder, narration::Watch& watch) : recorder_(recorder), watch_(watch) {}
  void observe(const Event& event) override {
    recorder_.observe(event);
    recorder_.tell_last(watch_.see(event).has_value());
  }

 private:
  RunRecorder& recorder_;
  narration::Watch& watch_;
};

Recording recording_of_run(const problem::Problem& problem, simulator::Scenario scenario,
                           problem::RunRequest request, std::string_view name) {
  RunRecorder recorder(narration::phrases_of(problem));
  narration::Watch watch(problem, scenario);
  Watching watching(recorder, watch);
  scenario.topology = recorder.watching(std::move(scenario.topology));
  request.scenario = scenario.name;
  request.observer = &watching;
  problem::Problem watched = problem;
  watched.scenarios = {std::move(scenario)};
  properties::RunResult result = watched.run(request).result;
  Recording recording = recorder.take();
  recording.name = name;
  tell_of_silent_nodes(recording);
  mark_result(recording, std::move(result));
  if (recording.frames.empty()) add_ending(recording, {}, "nobody takes part");
  // A scenario's answer is of the run as it is written.
  const properties::RunOptions& run = request.options;
  const bool is_as_written = !run.script && run.faults.empty() && run.absent.empty();
  if (is_as_written && request.properties.empty() && !run.stop_when_broken &&
      !recording.is_broken) {
    recording.point = watch.answer(request) + " " + recording.point;
    recording.point.erase(0, recording.point.find_first_not_of(' '));
  }
  return recording;
}

problem::RunRequest by_reference(problem::RunRequest request) {
  request.variant.reset();
  request.program = nullptr;
  return request;
}

// The reference's recording opens where it first differs.
void mark_divergence(const Recording& other, Recording& reference) {
  const auto [own, theirs] = std::mismatch(
      reference.frames.begin(), reference.frames.end(), other.frames.begin(), other.frames.end(),
      [](const Frame& left, const Frame& right) { return left.entry == right.entry; });
  if (own == reference.frames.end() || theirs == other.frames.end()) return;
  const auto frame = static_cast<std::size_t>(own - reference.frames.begin());
  own->is_told = true;
  reference.remarks.push_back({frame, Tone::plain, "Here the two runs part."});
  if (!reference.is_broken) reference.focus = frame;
}

// --- Ways ---

problem::Problem watched_by(RunRecorder& recorder, problem::Problem problem) {
  for (model_checker::Exploration& one : problem.explorations) {
    one.topology = recorder.watching(std::move(one.topology));
  }
  return problem;
}

Recording recording_of_path(const problem::Problem& problem, const problem::ExploreRequest& request,
                            const std::vector<std::string>& steps, const std::string& name) {
  try {
    RecordedGame recorded(problem, request);
    problem::Moves schedule;
    for (const std::string& step : steps) (void)recorded.game().extend(schedule, step);
    Recording recording = recorded.recording_of(schedule, name);
    if (schedule.size() < steps.size() && !recording.is_broken) {
      recording.point +=
          fmt::format(" Of the {} moves, it can take {}.", steps.size(), schedule.size());
    }
    return recording;
  } catch (const NodeFailure& error) {
    Recording recording{.name = name, .has_clock = false};
    mark_failure(recording, properties::failure_of(error));
    return recording;
  }
}

// --- Flaws ---

void tell_nothing(Recording& recording) {
  for (Frame& one : recording.frames) one.is_told = one.matters = false;
}

// What called its handler matters too.
void tell(Recording& recording, std::size_t place) {
  Frame& frame = recording.frames[place];
  frame.is_told = frame.matters = recording.frames[frame.turn].matters = true;
}

void tell_flaw(const narration::FlawStory& told, Recording& recording) {
  tell_nothing(recording);
  for (const Remark& one : recording.remarks) tell(recording, one.frame);
  for (const narration::StoryStep& step : told.steps) {
    if (step.note.number > recording.frames.size()) return;
    Frame& frame = recording.frames[step.note.number - 1];
    tell(recording, step.note.number - 1);
    if (!step.is_bare) frame.sentence = step.text();
    if (&step != &told.steps[told.mistake]) continue;
    recording.focus = step.note.number - 1;
    recording.remarks.insert(recording.remarks.begin(),
                             {recording.focus, Tone::mistake, "The mistake: " + told.wrong});
  }
  if (!told.after.empty()) recording.point += ". " + told.after;
}

// The steps of the flaw's story that the reference takes too, and from the mistake on what only it
// says.
void tell_reference(const narration::FlawStory& told, const Recording& flawed,
                    Recording& recording) {
  constexpr std::size_t own_words_max = 6;
  std::multiset<std::pair<NodeId, std::string>> steps;
  Set<NodeId> nodes;
  for (const narration::StoryStep& one : told.steps) {
    if (one.note.number > flawed.frames.size()) break;
    nodes.insert(one.note.node);
    steps.emplace(one.note.node,
                  one.is_bare ? flawed.frames[one.note.number - 1].sentence : one.note.fields);
  }
  Set<std::tuple<Time, NodeId, std::string>> said;
  for (const Frame& one : flawed.frames)
    said.insert({one.entry.time, one.entry.node, one.entry.fields});
  const Time mistake = told.steps[told.mistake].note.time;
  std::size_t own_words = 0;
  for (Frame& one : recording.frames) {
    const trace::Entry& entry = one.entry;
    const bool is_own = one.is_told && entry.time >= mistake && nodes.contains(entry.node) &&
                        !said.contains({entry.time, entry.node, entry.fields});
    const auto step = steps.find({entry.node, one.sentence});
    const bool is_shared = step != steps.end() && entry.time >= told.steps[0].note.time;
    if (is_shared) steps.erase(step);
    one.is_told = one.matters = is_shared || (is_own && ++own_words <= own_words_max);
  }
  for (const Remark& one : recording.remarks) tell(recording, one.frame);
  recording.point = "The reference " + told.reference;
}

}  // namespace

RecordedGame::RecordedGame(const problem::Problem& problem, const problem::ExploreRequest& request)
    : recorder_(narration::phrases_of(problem)), game_(watched_by(recorder_, problem), request) {}

Recording RecordedGame::recording_of(const problem::Moves& schedule, const std::string& name) {
  const problem::Path path = game_.told(schedule, &recorder_);
  Recording recording = recorder_.take();
  recording.name = name;
  recording.has_clock = false;
  const auto is_told = [](const Frame& one) { return one.is_told; };
  const bool is_prefix_told =
      std::any_of(recording.frames.begin(), recording.frames.end(),
                  [](const Frame& one) { return one.is_told && one.entry.time == 0ms; });
  for (std::size_t i = 0; i < recording.frames.size(); ++i) {
    Frame& one = recording.frames[i];
    if (one.entry.time == 0ms && is_prefix_told) continue;
    const EventKind kind = one.entry.kind;
    const bool is_step =
        kind == EventKind::deliver || kind == EventKind::timer || kind == EventKind::lose;
    if (is_step || is_new_output(recording, i)) one.is_told = true;
  }
  if (std::none_of(recording.frames.begin(), recording.frames.end(), is_told))
    tell_of_silent_nodes(recording);
  recording.focus = recording.frames.empty() ? 0 : recording.frames.size() - 1;
  properties::RunResult result{.failure = path.failure};
  if (path.broken) result.verdicts.push_back(*path.broken);
  mark_result(recording, std::move(result));
  if (!recording.is_broken)
    recording.point = "What the nodes have shown so far breaks no guarantee.";
  return recording;
}

std::vector<Recording> recordings_of_run(const problem::Problem& problem,
                                         const problem::RunRequest& request,
                                         const std::string& name) {
  const simulator::Scenario& scenario = scenario_named(problem, request.scenario);
  std::vector<Recording> recordings{recording_of_run(problem, scenario, request, name)};
  if (!request.variant && !request.program) return recordings;
  recordings.push_back(recording_of_run(problem, scenario, by_reference(request), reference_name));
  if (!request.program)
    mark_divergence(recordings[0], recordings[1]);  // a program draws its own chance
  return recordings;
}

std::vector<Recording> recordings_of_path(const problem::Problem& problem,
                                          const problem::ExploreRequest& request,
                                          const std::vector<std::string>& steps,
                                          const std::string& name) {
  std::vector<Recording> recordings{recording_of_path(problem, request, steps, name)};
  if (!request.variant && !request.program) return recordings;
  recordings.push_back(
      recording_of_path(problem, {.exploration = request.exploration, .prefix = request.prefix},
                        steps, std::string(reference_name)));
  if (!request.program) mark_divergence(recordings[0], recordings[1]);
  return recordings;
}

RunView view_of_flaw(const problem::Problem& problem, const properties::Flaw& flaw,
                     const narration::FlawStory& told) {
  const std::string id(flaw.id);
  RunView view{.title = id,
               .caption = fmt::format(
                   "The flaw: {}",
                   flaw.story.substr(0, std::min(flaw.story.find(". "), flaw.story.size()) + 1)),
               .premise = told.before,
               .about = fmt::format("The flaw: {}{}{}", flaw.story, told.before.empty() ? "" : " ",
                                    told.before),
               .command = fmt::format("dsys {} break {}", problem.name, flaw.name())};
  if (told.search != nullptr) {
    view.recordings =
        recordings_of_path(problem, {.exploration = std::string(told.search->name), .variant = id},
                           told.explored.path.steps, "the flaw");
  } else {
    const problem::RunRequest request{
        .variant = id, .properties = {told.verdict.text.id}, .options = {.seed = told.seed}};
    view.recordings = {
        recording_of_run(problem, *told.scenario, request, "the flaw"),
        recording_of_run(problem, *told.scenario, by_reference(request), reference_name)};
    mark_divergence(view.recordings[0], view.recordings[1]);
  }
  tell_reference(told, view.recordings[0], view.recordings[1]);
  tell_flaw(told, view.recordings[0]);
  return view;
}

}  // namespace dsys::visualizer

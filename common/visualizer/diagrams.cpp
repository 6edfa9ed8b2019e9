#include "common/visualizer/diagrams.hpp"

#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/numbers.hpp"
#include "common/core/text.hpp"
#include "common/narration/output_form.hpp"
#include "common/narration/run_report.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/output_file.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/export.hpp"
#include "common/visualizer/record_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace dsys::visualizer {
namespace {

// One end of what is drawn: a time, or a step as the page counts them. Neither: it is open.
struct Edge {
  std::optional<Time> time{};
  std::size_t step = 0;
};

Edge edge_of(std::string_view option, const std::string& word) {
  if (word.empty()) return {};
  if (std::all_of(word.begin(), word.end(), is_digit)) {
    return {.step = parse_integer(option, word, 1, visualizer::frames_max)};
  }
  const std::optional<Time> time = parse_duration(word);
  if (time && *time >= 0ns) return {.time = time};
  throw UsageError(
      fmt::format("{} {}: must be a time such as 300ms, or a step of the page such as 12", option,
                  in_quotes(word)));
}

// A time means its whole millisecond, as which it is shown.
visualizer::FrameRange cut_of(const DiagramOptions& diagrams,
                              const visualizer::Recording& recording) {
  const Edge from = edge_of("--from", diagrams.from);
  const Edge to = edge_of("--to", diagrams.to);
  if (!recording.has_clock && (from.time || to.time)) {
    throw UsageError(
        "--from and --to: this way through a search has no clock; name steps, such as 3");
  }
  const std::vector<std::size_t> rows = visualizer::rows_of(recording, diagrams.detail);
  visualizer::FrameRange cut{.first = recording.frames.size(), .end = 0};
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const Time time = recording.frames[rows[i]].entry.time;
    const bool is_early = i + 1 < from.step || (from.time && time < *from.time);
    const bool is_late = (to.step != 0 && i >= to.step) || (to.time && time / 1ms > *to.time / 1ms);
    if (is_early || is_late) continue;
    cut = {.first = std::min(cut.first, rows[i]), .end = rows[i] + 1};
  }
  if (cut.end == 0 && !rows.empty()) {
    const auto when = [&](std::size_t frame) {
      return when_text(recording, recording.frames[frame]);
    };
    throw UsageError(fmt::format(
        "--from and --to: nothing lies between them; there are the steps 1 to {}{}", rows.size(),
        recording.has_clock ? fmt::format(", from {} to {}", when(rows.front()), when(rows.back()))
                            : ""));
  }
  return {.first = diagrams.from.empty() ? 0 : cut.first,
          .end = diagrams.to.empty() ? SIZE_MAX : cut.end};
}

}  // namespace

void DiagramOptions::settle(bool json, narration::TraceForm form) {
  terminal::check_file_name("--html", html, "run.html");
  terminal::check_file_name("--svg", svg, "run.svg");
  is_beside_json = json || form == narration::TraceForm::json;
  if (form == narration::TraceForm::messages || form == narration::TraceForm::all)
    detail = narration::detail_of(form);
  if (mermaid && shiviz) throw UsageError("--mermaid and --shiviz: each is printed; give one");
  if (are_printed() && is_beside_json) {
    throw UsageError(fmt::format("--{}: is printed, as JSON and metrics are; give one", option()));
  }
  if ((!from.empty() || !to.empty()) && !are_printed() && svg.empty()) {
    throw UsageError(
        "--from and --to: choose a part for --svg, --mermaid or --shiviz; add one of these");
  }
  (void)edge_of("--from", from);
  (void)edge_of("--to", to);
  terminal::check_files_differ({{"--html", html}, {"--svg", svg}});
  for (const std::string_view ending : {".png", ".jpg", ".jpeg", ".gif", ".pdf"}) {
    if (!svg.ends_with(ending)) continue;
    throw UsageError(fmt::format("--svg {}: the picture is an SVG; give a name such as run.svg",
                                 in_quotes(svg)));
  }
  if (!html.empty()) (void)terminal::Terminal("--html", html);
  if (!svg.empty()) (void)terminal::Terminal("--svg", svg);
}

std::string_view DiagramOptions::option() const {
  if (are_printed()) return mermaid ? "mermaid" : "shiviz";
  return html.empty() ? "svg" : "html";
}

void DiagramOptions::draw(const visualizer::Page& page, terminal::Terminal& terminal) const {
  if (!are_wanted()) return;
  if (!html.empty()) terminal::write_report("--html", html, visualizer::html_of(page));
  // A file of an earlier day is not left to pass for today's.
  const visualizer::Recording nothing{
      .frames = {
          {.entry = {.kind = EventKind::fault}, .sentence = page.if_empty, .is_told = true}}};
  visualizer::Diagram diagram{.title = page.title, .recording = &nothing, .detail = detail};
  if (!page.views.empty()) {
    const visualizer::RunView& first = page.views[0];
    diagram.title = first.caption.empty() ? first.title : first.caption;
    diagram.premise = first.premise;
    diagram.recording = &first.recordings.front();
    diagram.cut = cut_of(*this, *diagram.recording);
  }
  if (!svg.empty()) terminal::write_report("--svg", svg, visualizer::svg_of(diagram));
  if (mermaid) terminal.part(visualizer::mermaid_of(diagram) + '\n');
  if (shiviz) terminal.part(visualizer::shiviz_of(diagram) + '\n');
  if (are_printed() || is_beside_json) return;
  const std::size_t runs = page.views.size();
  if (!html.empty()) {
    terminal.line(fmt::format("The page{}, for any browser: {}",
                              runs > 1 ? fmt::format(" of {} runs", runs) : "", printable(html)));
  }
  if (!svg.empty()) {
    terminal.line(
        fmt::format("The picture{}: {}", runs > 1 ? " of the first" : "", printable(svg)));
  }
}

int DiagramOptions::draw(const problem::Problem& problem, visualizer::RunView view,
                         terminal::Terminal& terminal) const {
  visualizer::Page page{.title = fmt::format("dsys {}: {}", problem.name, view.title)};
  page.views.push_back(std::move(view));
  draw(page, terminal);
  const visualizer::Recording& recording = page.views[0].recordings[0];
  if (!are_printed() && !is_beside_json) terminal.paragraph(printable(recording.point));
  return recording.is_broken ? exit_violation : exit_fine;
}

ReportOutput::ReportOutput(const DiagramOptions& diagrams, terminal::Terminal& terminal)
    : terminal_(terminal) {
  if (diagrams.are_printed()) nowhere_.emplace(fmt::format("--{}", diagrams.option()), "/dev/null");
}

std::string tab_name(const problem::ImplementationChoice& choice) {
  if (choice.program) return "your program";
  return choice.flaw != nullptr ? "the flaw" : choice.text();
}

visualizer::RunView view_of_run(const problem::Problem& problem,
                                const problem::ImplementationChoice& choice,
                                const narration::RunSpec& options,
                                const std::vector<std::string_view>& properties) {
  const simulator::Scenario& scenario = scenario_named(problem, options.scenario);
  problem::check_nodes(scenario, options.run.nodes);
  problem::RunRequest request{
      .scenario = options.scenario, .properties = properties, .options = options.run};
  choice.play_in(request);
  return {.title = fmt::format("{}: {}", problem.title, scenario.title),
          .about = fmt::format("Scenario {}, seed {}, {}.{}{}", scenario.name, options.run.seed,
                               choice.text(),
                               scenario.look_for.empty() ? "" : " Watch: ", scenario.look_for),
          .command = "dsys " + narration::command_words(problem, options),
          .recordings = visualizer::recordings_of_run(problem, request, tab_name(choice))};
}

visualizer::RunView view_of_path(const problem::Problem& problem,
                                 const problem::ImplementationChoice& choice,
                                 problem::ExploreRequest request,
                                 const std::vector<std::string>& steps) {
  const model_checker::Exploration& exploration = *find_exploration(problem, request.exploration);
  choice.play_in(request);
  return {.title = fmt::format("{}: search {}", problem.title, exploration.name),
          .about = fmt::format("With {}: {}. The numbers on the left count the moves of the "
                               "search; rows without one are its opening.",
                               choice.text(), exploration.title),
          .command = fmt::format("dsys {} check --explore {} --impl {}", problem.name,
                                 exploration.name, shell_quote(choice.word())),
          .recordings = visualizer::recordings_of_path(problem, request, steps, tab_name(choice))};
}

}  // namespace dsys::visualizer

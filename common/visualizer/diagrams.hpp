// Draws runs in the formats of --html, --svg, --mermaid, and --shiviz.
#pragma once

#include "common/narration/output_form.hpp"
#include "common/narration/run_report.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"
#include "common/visualizer/recording.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::visualizer {

// As they are asked for.
struct DiagramOptions {
  std::string html;  // files; empty: none
  std::string svg;
  bool mermaid = false;  // printed, in place of all else
  bool shiviz = false;
  std::string from;
  std::string to;
  trace::Detail detail = trace::Detail::story;  // of all but the page, which has each
  bool is_beside_json = false;                  // then nothing is said of them

  // Before the work. Throws UsageError for what does not go together, or cannot be written.
  void settle(bool json, narration::TraceForm form = narration::TraceForm::story);

  bool are_printed() const { return mermaid || shiviz; }
  bool are_wanted() const { return are_printed() || !html.empty() || !svg.empty(); }

  std::string_view option() const;  // one that was given, without its dashes

  // The page has all sights, the other forms the first run of the first.
  void draw(const visualizer::Page& page, terminal::Terminal& terminal) const;

  // The same of a subcommand's one run. Gives the exit status of its run.
  int draw(const problem::Problem& problem, visualizer::RunView view,
           terminal::Terminal& terminal) const;
};

// Where a subcommand's own words go: nowhere, if a diagram is printed in their place.
class ReportOutput {
 public:
  ReportOutput(const DiagramOptions& diagrams, terminal::Terminal& terminal);
  terminal::Terminal& terminal() { return nowhere_ ? *nowhere_ : terminal_; }

 private:
  terminal::Terminal& terminal_;
  std::optional<terminal::Terminal> nowhere_;
};

// "the flaw", "your program": short enough for a tab.
std::string tab_name(const problem::ImplementationChoice& choice);

// Judged by these properties; none: by those of its scenario.
visualizer::RunView view_of_run(const problem::Problem& problem,
                                const problem::ImplementationChoice& choice,
                                const narration::RunSpec& options,
                                const std::vector<std::string_view>& properties = {});
visualizer::RunView view_of_path(const problem::Problem& problem,
                                 const problem::ImplementationChoice& choice,
                                 problem::ExploreRequest request,
                                 const std::vector<std::string>& steps);

}  // namespace dsys::visualizer

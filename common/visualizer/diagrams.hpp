// --html, --svg, --mermaid and --shiviz: alike in each verb that has a run to show.
#pragma once

#include "apps/dsys/parsing.hpp"
#include "apps/dsys/verbs.hpp"
#include "common/visualizer/recording.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {

// As they are asked for.
struct Pictures {
  std::string html;  // files; empty: none
  std::string svg;
  bool mermaid = false;  // printed, in place of all else
  bool shiviz = false;
  std::string from;
  std::string to;
  trace::Detail detail = trace::Detail::story;  // of all but the page, which has each
  bool is_beside_json = false;                  // then nothing is said of them

  void add_to(CLI::App& app);

  // Before the work. Throws UsageError for what does not go together, or cannot be written.
  void settle(bool json, TraceForm form = TraceForm::story);

  bool are_printed() const { return mermaid || shiviz; }
  bool are_wanted() const { return are_printed() || !html.empty() || !svg.empty(); }

  std::string_view option() const;  // one that was given, without its dashes

  // The page has all sights, the other forms the first run of the first.
  void draw(const page::Album& album, Terminal& terminal) const;

  // The same of a verb's one sight. Gives the exit status of its run.
  int draw(const Problem& problem, page::Sight sight, Terminal& terminal) const;
};

// Where a verb's own words go: nowhere, if a diagram is printed in their place.
class Report {
 public:
  Report(const Pictures& pictures, Terminal& terminal);
  Terminal& terminal() { return nowhere_ ? *nowhere_ : terminal_; }

 private:
  Terminal& terminal_;
  std::optional<Terminal> nowhere_;
};

// Throws UsageError if what follows the option is another option, or `-`.
void check_file_name(std::string_view option, const std::string& name, std::string_view example);

// "the flaw", "your program": short enough for a tab.
std::string tab_name(const Cast& cast);

// Judged by these properties; none: by those of its scenario.
page::Sight sight_of_run(const Problem& problem, const Cast& cast, const DemoOptions& options,
                         const std::vector<std::string_view>& properties = {});
page::Sight sight_of_way(const Problem& problem, const Cast& cast, ExploreRequest request,
                         const std::vector<std::string>& steps);

// `check`, with a sight of each thing that it has found.
int check_and_draw(const Problem& problem, const CheckOptions& options, const Pictures& pictures,
                   Terminal& terminal);

// What `break` shows of the flaw that is named.
page::Sight sight_of_break(const Problem& problem, const BreakOptions& options);

}  // namespace dsys::cli

// `dsys manual`: writes the man pages. dsys.1 lists the problems and the top-level subcommands;
// dsys-PROBLEM.1 lists the subcommands, scenarios, and flaws of one problem.
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "apps/dsys/planned_problem.hpp"
#include "apps/dsys/usage.hpp"
#include "apps/dsys/version.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/os/atomic_file.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <cctype>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

namespace dsys::cli {
namespace {

// One line of text that no formatter takes for a request, and whose signs can be pasted into a
// shell. What stands in backticks is bold.
std::string roff_of(std::string_view text) {
  std::string line = text.starts_with('.') ? R"(\&)" : "";
  bool is_bold = false;
  for (const char letter : text) {
    switch (letter) {
      case '\\':
        line += R"(\e)";
        break;
      case '-':
        line += R"(\-)";
        break;
      case '\'':
        line += R"(\(aq)";
        break;
      case '"':
        line += R"(\(dq)";
        break;
      case '~':
        line += R"(\(ti)";
        break;
      case '`':
        line += std::exchange(is_bold, !is_bold) ? R"(\fR)" : R"(\fB)";
        break;
      default:
        line += letter == '\n' ? ' ' : letter;
    }
  }
  return is_bold ? line + R"(\fR)" : line;
}

class ManPage {
 public:
  ManPage(std::string name, std::string_view subject, std::string_view version)
      : name_(std::move(name)) {
    std::string title = name_;
    for (char& letter : title) letter = static_cast<char>(std::toupper(letter));
    text_ = fmt::format(".TH {} 1 \"\" \"dsys {}\" \"dsys manual\"\n.nh\n.ad l\n", title,
                        version.substr(0, version.find(' ')));
    head("NAME");
    text_ += roff_of(fmt::format("{} - {}", name_, subject)) + '\n';
  }

  void head(std::string_view args) { request(".SH", args); }
  void small_head(std::string_view args) { request(".SS", args); }

  void paragraph(std::string_view args) {
    begin_block();
    text_ += roff_of(args) + '\n';
  }

  void entry(std::string_view label, std::string_view args) {
    text_ += fmt::format(".TP\n{}\n{}\n", roff_of(label), roff_of(args));
    is_under_head_ = false;
  }

  // With the ends of lines that it has.
  void lines(const std::string& args) {
    begin_block();
    text_ += ".nf\n";
    std::istringstream all(args);
    for (std::string line; std::getline(all, line);) text_ += roff_of(line) + '\n';
    text_ += ".fi\n";
  }

  void write_into(const std::string& folder) const {
    const std::string path = fmt::format("{}/{}.1", folder, name_);
    if (write_atomically(path, text_)) return;
    throw UsageError(fmt::format("{}: cannot be written ({}); name a folder of yours",
                                 in_quotes(path), std::strerror(errno)));
  }

 private:
  void request(std::string_view macro, std::string_view args) {
    text_ += fmt::format("{} \"{}\"\n", macro, roff_of(args));
    is_under_head_ = true;
  }
  void begin_block() {
    if (!std::exchange(is_under_head_, false)) text_ += ".PP\n";
  }

  std::string name_;
  std::string text_;
  bool is_under_head_ = false;
};

std::string synopsis_of(const Usage& usage) {
  std::string line = usage.command;
  bool has_options = false;
  for (const OptionUsage& option : usage.options) {
    const std::string value = option.value + (option.is_repeatable ? "..." : "");
    if (option.name.empty()) {
      line += option.is_required ? " " + value : " [" + value + "]";
    } else if (option.is_required) {
      line += fmt::format(" {} {}", option.name, value);
    } else {
      has_options = true;
    }
  }
  return has_options ? line + " [OPTIONS]" : line;
}

// The command at this path, or all that it leads to.
void add_commands(const Commands& commands, const Args& path, ManPage& page) {
  const std::optional<Usage> usage = path.empty() ? std::nullopt : commands.usage_of(path);
  if (!usage) {
    for (const SubcommandSummary& subcommand : commands.subcommands_after(path)) {
      Args longer = path;
      longer.push_back(subcommand.name);
      add_commands(commands, longer, page);
    }
    return;
  }
  page.small_head(synopsis_of(*usage));
  page.paragraph(usage->description);
  for (const OptionUsage& option : usage->options) {
    const std::string_view blank = option.name.empty() || option.value.empty() ? "" : " ";
    const std::string name = option.name.empty() ? "" : fmt::format("`{}`", option.name);
    page.entry(fmt::format("{}{}{}", name, blank, option.value), option.help);
  }
  if (!usage->footer.empty()) page.lines(usage->footer);
}

ManPage man_page_of(const Commands& commands, const problem::Problem& problem) {
  ManPage page(fmt::format("dsys-{}", problem.name), problem.title, version());
  page.head("SYNOPSIS");
  page.paragraph(fmt::format("`dsys {}` [VERB] [OPTIONS]", problem.name));
  page.head("DESCRIPTION");
  page.paragraph(problem.question);
  page.paragraph(fmt::format("`dsys {} read` has the answer.", problem.name));
  page.head("VERBS");
  add_commands(commands, {std::string(problem.name)}, page);
  page.head("SCENARIOS");
  for (const simulator::Scenario& one : problem.scenarios)
    page.entry(fmt::format("`{}`", one.name), one.title);
  page.head("FLAWS");
  for (const properties::Flaw& one : problem.flaws)
    page.entry(fmt::format("`{}`", one.id), one.story);
  page.head("SEE ALSO");
  page.paragraph("`dsys`(1)");
  return page;
}

void add_beginning(ManPage& page) {
  page.head("SYNOPSIS");
  page.lines(
      "`dsys` PROBLEM [VERB] [OPTIONS]\n`dsys` COMMAND [OPTIONS]\n`dsys help` [TOPIC]\n"
      "`dsys --version`");
  page.head("DESCRIPTION");
  page.paragraph(
      "Each problem has a reference answer, the usual wrong answers, a study reading, and a grade "
      "for a program of yours in any language. Without `--engine` all runs offline in a "
      "simulator: the same command prints the same bytes.");
  page.entry("`dsys raft demo`", "tells the story of one run");
  page.entry("`dsys raft break commit-old-term`", "shows how a wrong answer fails");
  page.entry("`dsys cap start mine --lang python && dsys cap grade mine`",
             "begins an answer of your own, and grades it");
}

void add_ending(ManPage& page) {
  page.head("ENVIRONMENT");
  page.entry("`NO_COLOR`", "if it is set, nothing is coloured");
  page.entry("`PAGER`", "shows long texts; else less");
  page.entry("`XDG_STATE_HOME`", "your progress is kept in its folder dsys; else ~/.local/state");
  page.head("EXIT STATUS");
  page.entry("`0`", "all is fine");
  page.entry("`1`", "a guarantee was violated, or a grade is below the pass mark");
  page.entry("`2`", "the command line or an input file was wrong");
  page.entry("`3`", "dsys or a real engine failed, or a program could not be judged");
}

ManPage first_man_page(const Commands& commands,
                       const std::vector<const problem::Problem*>& problems) {
  ManPage page("dsys", "distributed-systems interview problems that run and break", version());
  add_beginning(page);
  page.head("PROBLEMS");
  for (const PlannedProblem& one : commands.problems) {
    if (one.problem == nullptr) continue;
    const std::string alias = one.alias.empty() ? "" : fmt::format(", `{}`", one.alias);
    page.entry(fmt::format("`{}`{}", one.name, alias),
               fmt::format("{}; see `dsys-{}`(1)", one.title, one.name));
  }
  if (!problems.empty()) {
    page.head("VERBS");
    page.paragraph("The page of a problem has their options, and the verbs that only it has.");
    for (const SubcommandSummary& subcommand : subcommand_summaries(*problems[0])) {
      if (find_custom_subcommand(*problems[0], subcommand.name) != nullptr) continue;
      page.entry(fmt::format("`{}`", subcommand.name), subcommand.summary);
    }
  }
  page.head("COMMANDS");
  add_commands(commands, {}, page);
  add_ending(page);
  return page;
}

int write_manual(const Commands& commands, const std::string& folder,
                 terminal::Terminal& terminal) {
  std::vector<const problem::Problem*> problems;
  for (const PlannedProblem& one : commands.problems) {
    if (one.problem != nullptr) problems.push_back(&one.problem());
  }
  std::error_code told_by_the_first_page;
  std::filesystem::create_directories(folder, told_by_the_first_page);
  first_man_page(commands, problems).write_into(folder);
  for (const problem::Problem* const one : problems) man_page_of(commands, *one).write_into(folder);
  terminal.paragraph(
      fmt::format("dsys.1 and a page for each problem are in {}", in_quotes(folder)));
  return exit_fine;
}

}  // namespace

int manual_command(const Commands& commands, const Args& args) {
  OptionParser parser("Writes the pages that `man dsys` and `man dsys-raft` show.");
  std::string folder;
  parser.add_option("dir", "DIR", folder, "where to, such as ~/.local/share/man/man1").required();
  parser.parse("dsys manual", args);
  terminal::Terminal terminal;
  return finished(terminal, write_manual(commands, folder, terminal));
}

}  // namespace dsys::cli

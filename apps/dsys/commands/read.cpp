// `dsys PROBLEM read` and `dsys read interview`: print a study reading.
#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "common/core/error.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/text.hpp"
#include "common/problem/problem.hpp"
#include "common/study/interview_texts.hpp"
#include "common/study/progress.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/markdown.hpp"
#include "common/terminal/markdown_sections.hpp"
#include "common/terminal/pager.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::cli {
namespace {

struct ReadOptions {
  std::string section;  // empty: all
  bool list = false;
  bool plain = false;  // neither colour nor box characters nor a pager
};

std::span<const terminal::Section> section_named(std::string_view name,
                                                 std::span<const terminal::Section> sections,
                                                 const problem::Problem& problem) {
  const std::string wanted = to_lower(name);
  const auto found = std::find_if(
      sections.begin(), sections.end(),
      [&](const terminal::Section& section) { return to_lower(section.head).starts_with(wanted); });
  if (found != sections.end()) return {found, 1};
  std::string heads;
  for (const terminal::Section& section : sections) {
    heads.append(heads.empty() ? "" : " | ").append(section.head);
  }
  throw UsageError(
      fmt::format("--section {}: no section starts so; `dsys {} read --list` lists them: {}",
                  in_quotes(name), problem.name, heads));
}

terminal::Style style_of(terminal::TextStyle style) {
  switch (style) {
    case terminal::TextStyle::plain:
      return terminal::Style::plain;
    case terminal::TextStyle::title:
    case terminal::TextStyle::head:
    case terminal::TextStyle::strong:
      return terminal::Style::strong;
    case terminal::TextStyle::emphasis:
      return terminal::Style::emphasis;
    case terminal::TextStyle::code:
      return terminal::Style::node;
    case terminal::TextStyle::link:
      return terminal::Style::link;
    case terminal::TextStyle::faint:
      return terminal::Style::faint;
  }
  return terminal::Style::plain;
}

std::string rendered(std::string_view text, bool plain, const terminal::Terminal& terminal) {
  terminal::MarkdownOptions options{.width = terminal.width()};
  if (!plain) options.box_characters = terminal.unicode();
  if (!plain && terminal.color()) {
    options.paint = [&terminal](terminal::TextStyle style, std::string_view part) {
      return terminal.styled(style_of(style), part);
    };
  }
  std::string out;
  for (const std::string& line : terminal::render_markdown(text, options)) out += line + '\n';
  return out;
}

// Long text goes through the pager unless `plain` is set. Returns roughly how much of it was read,
// from 0 to 1.
double show_markdown(std::string_view markdown, bool plain, terminal::Terminal& terminal) {
  const std::string text = rendered(markdown, plain, terminal);
  const auto lines = static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
  const bool is_long = terminal.height() && lines >= *terminal.height();
  if (is_long && !plain) {
    const auto read = terminal::shown_in_pager(text);
    if (read) return static_cast<double>(*read) / static_cast<double>(text.size());
  }
  terminal.line(std::string_view(text).substr(0, text.find_last_not_of('\n') + 1));
  return 1;
}

int read_study_text(const problem::Problem& problem, const ReadOptions& options,
                    terminal::Terminal& terminal) {
  const std::vector<terminal::Section> sections = terminal::sections_of(problem.reading);
  if (options.list) {
    for (const terminal::Section& section : sections) terminal.line(section.head);
    return exit_fine;
  }
  const bool is_whole = options.section.empty();
  const std::span<const terminal::Section> shown =
      is_whole ? std::span(sections) : section_named(options.section, sections, problem);
  const std::string_view text = is_whole ? problem.reading : shown.front().text;
  const double share = show_markdown(text, options.plain, terminal);
  // A whole reading that goes through a pipe is copied, perhaps, and not read.
  if (is_whole && !terminal.height()) return exit_fine;
  const auto read = static_cast<std::size_t>(share * static_cast<double>(text.size()));
  study::note_progress(problem.name, [&](study::ProblemProgress& progress) {
    for (const terminal::Section& section : shown) {
      const auto end =
          static_cast<std::size_t>(section.text.data() + section.text.size() - text.data());
      if (end <= read) progress.sections_read.emplace(section.head);
    }
  });
  return exit_fine;
}

}  // namespace

int read_command(const problem::Problem& problem, const Args& args) {
  OptionParser parser(fmt::format("Prints the study reading of {}.", problem.title));
  ReadOptions options;
  parser.add_option("--section", "NAME", options.section, "one section, by the start of its head");
  parser.add_flag("--list", options.list, "list the sections");
  parser.add_flag("--plain", options.plain, "no colour, no box characters, no pager");
  parser.parse(fmt::format("dsys {} read", problem.name), args);
  terminal::Terminal terminal;
  return finished(terminal, read_study_text(problem, options, terminal));
}

int read_interview_command(const Args& args) {
  OptionParser parser(
      "Prints one page on the order of a design interview, the same for all problems.");
  bool plain = false;
  parser.add_flag("--plain", plain, "no colour, no box characters, no pager");
  parser.parse("dsys read interview", args);
  terminal::Terminal terminal;
  show_markdown(text_of(interview::embedded_files, "order.md"), plain, terminal);
  return finished(terminal, exit_fine);
}

}  // namespace dsys::cli

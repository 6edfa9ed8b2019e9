#include "common/narration/run_report.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/narration/output_form.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/colors.hpp"
#include "common/terminal/terminal.hpp"
#include "common/terminal/text_width.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {
namespace {

std::string milliseconds(Time time) {
  return fmt::format("{}ms", time / 1ms);
}

// A space after each comma of a JSON: so it can be broken into lines.
std::string spaced(const std::string& json) {
  std::string result;
  for (const char one : json) {
    result += one;
    if (one == ',') result += ' ';
  }
  return result;
}

std::string_view word_of(properties::Verdict::Outcome outcome) {
  switch (outcome) {
    case properties::Verdict::Outcome::holds:
      return "holds";
    case properties::Verdict::Outcome::broken:
      return "broken";
    case properties::Verdict::Outcome::seen:
      return "seen";
    case properties::Verdict::Outcome::not_seen:
      return "not_seen";
    case properties::Verdict::Outcome::not_judged:
      return "not_judged";
  }
  return "?";
}

// "command 3 of c2 has no answer": c2.
std::optional<NodeId> first_node_in(std::string_view sentence) {
  while (!sentence.empty()) {
    const std::size_t end = std::min(sentence.find_first_of(" ,;:"), sentence.size());
    if (const auto node = parse_node_id(sentence.substr(0, end))) return node;
    sentence.remove_prefix(std::min(end + 1, sentence.size()));
  }
  return std::nullopt;
}

// "  holds     RF-S1 Election Safety, RF-S3 Log Matching, ..."
std::string verdict_label(terminal::Style style, std::string_view word,
                          const terminal::Terminal& terminal) {
  return "  " + terminal.styled(style, fmt::format("{:<9}", word)) + " ";
}

void print_properties_with(const properties::RunResult& result,
                           properties::Verdict::Outcome outcome, terminal::Style style,
                           std::string_view word, terminal::Terminal& terminal) {
  std::vector<std::string> names;
  for (const properties::Verdict& one : result.verdicts) {
    if (one.outcome != outcome) continue;
    names.push_back(fmt::format("{} {}", one.text.id, one.text.name));
  }
  if (names.empty()) return;
  terminal.labeled(verdict_label(style, word, terminal), fmt::format("{}", fmt::join(names, ", ")));
}

std::string script_words(const std::vector<std::string>& script) {
  if (script.empty()) return fmt::format(" --script {}", no_script);
  std::string words;
  for (const std::string& step : script) words += " --script " + shell_quote(step);
  return words;
}

// A command cut before each of its options: a shell may be given each on a line of its own.
std::vector<std::string_view> options_of(std::string_view command) {
  std::vector<std::string_view> options;
  char quote = 0;
  std::size_t begin = 0;
  for (std::size_t i = 0; i < command.size(); ++i) {
    const char letter = command[i];
    const bool is_quote = letter == '"' || letter == '\'';
    if (quote == 0 && letter == '\\') {
      ++i;
    } else if (quote == 0 && is_quote) {
      quote = letter;
    } else if (letter == quote) {
      quote = 0;
    } else if (quote == 0 && command.substr(i).starts_with(" --")) {
      options.push_back(command.substr(begin, i - begin));
      begin = i + 1;
    }
  }
  options.push_back(command.substr(begin));
  return options;
}

void print_not_judged(const properties::RunResult& result, terminal::Terminal& terminal) {
  for (const properties::Verdict& one : result.verdicts) {
    if (one.outcome != properties::Verdict::Outcome::not_judged) continue;
    terminal.labeled(verdict_label(terminal::Style::faint, "open", terminal),
                     fmt::format("{} {}, not judged: {}", one.text.id, one.text.name, one.reason));
  }
}

}  // namespace

std::string command_words(const problem::Problem& problem, const RunSpec& options) {
  std::string words = fmt::format("{} demo --scenario {} --seed {}", problem.name,
                                  shell_quote(options.scenario), options.run.seed);
  if (find_alternative(problem, options.implementation) != nullptr) {
    words += fmt::format(" {} {}", problem.alternatives_flag, options.implementation);
  } else if (options.implementation != "reference") {
    words += " --impl " + shell_quote(options.implementation);
  }
  if (options.run.nodes) words += fmt::format(" --nodes {}", *options.run.nodes);
  if (options.run.length) words += " --length " + to_string(*options.run.length);
  if (options.run.script) words += script_words(*options.run.script);
  for (const std::string& fault : options.run.faults) words += " --fault " + shell_quote(fault);
  for (const std::string& client : options.run.absent) words += " --without " + shell_quote(client);
  return words;
}

void print_command(std::string_view label, std::string_view command, terminal::Terminal& terminal) {
  const std::size_t limit = std::max(terminal.width(), 40U);
  const std::size_t indent = std::min(label.find_first_not_of(' '), label.size()) + 4;
  const std::vector<std::string_view> options = options_of(command);
  std::string row = std::string(label).append(options[0]);
  for (std::size_t i = 1; i < options.size(); ++i) {
    const std::size_t backslash = i + 1 < options.size() ? 2 : 0;
    if (terminal::columns_of(row) + 1 + terminal::columns_of(options[i]) + backslash > limit) {
      terminal.part(row);
      terminal.line(" \\");
      row.assign(indent, ' ').append(options[i]);
    } else {
      row.append(" ").append(options[i]);
    }
  }
  terminal.part(row);
  terminal.line();
}

trace::Detail detail_of(TraceForm form) {
  switch (form) {
    case TraceForm::messages:
      return trace::Detail::messages;
    case TraceForm::all:
    case TraceForm::json:
      return trace::Detail::all;
    case TraceForm::none:
      return trace::Detail::nothing;
    default:
      return trace::Detail::story;
  }
}

std::string name_column(const trace::Entry& entry, const terminal::Terminal& terminal) {
  if (entry.kind == EventKind::fault) return terminal.styled(terminal::Style::fault, "-- ");
  return terminal::in_own_color(terminal, entry.node, fmt::format("{:<3}", to_string(entry.node)));
}

std::string with_node_colors(std::string columns, const terminal::Terminal& terminal) {
  if (!terminal.color()) return columns;
  std::string out;
  for (std::string_view rest = columns; !rest.empty();) {
    const std::string_view word = rest.substr(0, std::max<std::size_t>(rest.find(' '), 1));
    const std::optional<NodeId> node = parse_node_id(word);
    out += node ? terminal::in_own_color(terminal, *node, word) : std::string(word);
    rest.remove_prefix(word.size());
  }
  return out;
}

void print_trace(std::span<const trace::Entry> entries, trace::Detail detail,
                 terminal::Terminal& terminal) {
  for (const trace::Entry& entry : entries) {
    if (!trace::belongs_to(detail, entry.kind)) continue;
    std::string line = trace::text_line(entry);
    if (entry.kind == EventKind::fault) {
      line = terminal.styled(terminal::Style::fault, line);
    } else if (terminal.color()) {
      const std::size_t columns = trace::columns_of(entry).size();
      line.replace(0, columns, with_node_colors(line.substr(0, columns), terminal));
    }
    terminal.line(line);
  }
}

void print_close_up(std::span<const trace::Entry> entries, terminal::Terminal& terminal) {
  for (const trace::Entry& entry : entries) {
    if (!trace::belongs_to(trace::Detail::messages, entry.kind)) continue;
    terminal.labeled(with_node_colors(trace::columns_of(entry), terminal),
                     trace::content_of(entry));
  }
}

void print_who_waits(std::span<const trace::Entry> entries, std::span<const trace::Entry> shown,
                     const properties::Verdict& verdict, std::string_view indent,
                     terminal::Terminal& terminal) {
  constexpr std::size_t lines_max = 5;
  const bool is_liveness = verdict.text.id.find("-L") != std::string_view::npos;
  const auto who = is_liveness ? first_node_in(verdict.reason) : std::nullopt;
  if (!who) return;
  std::vector<trace::Entry> last;
  for (const trace::Entry& entry : entries) {
    if (entry.node == *who && trace::belongs_to(trace::Detail::messages, entry.kind))
      last.push_back(entry);
  }
  if (last.empty() || std::find(shown.begin(), shown.end(), last.back()) != shown.end()) return;
  if (last.size() > lines_max) last.erase(last.begin(), last.end() - lines_max);
  terminal.line(fmt::format("{}The last of {}, who waits:", indent, *who));
  print_close_up(last, terminal);
}

void print_broken(const properties::Verdict& verdict, terminal::Terminal& terminal) {
  print_broken(verdict,
               verdict.event == 0
                   ? fmt::format("at the end ({})", milliseconds(verdict.time))
                   : fmt::format("at {} (event {})", milliseconds(verdict.time), verdict.event),
               terminal);
}

void print_broken(const properties::Verdict& verdict, const std::string& where,
                  terminal::Terminal& terminal) {
  terminal.labeled(verdict_label(terminal::Style::bad, "BROKEN", terminal),
                   fmt::format("{} {}{}{}: {}", verdict.text.id, verdict.text.name,
                               where.empty() ? "" : ", ", where, verdict.reason));
  terminal.paragraph(
      fmt::format("The guarantee: {} ({})", verdict.text.sentence, verdict.text.source), 12);
}

void print_failure(const properties::RunFailure& failure, terminal::Terminal& terminal) {
  constexpr std::size_t given_max = 400;
  const std::string when =
      failure.event == 0
          ? ""
          : fmt::format(", at {} (after event {})", milliseconds(failure.time), failure.event);
  terminal.labeled(verdict_label(terminal::Style::bad, "FAILED", terminal),
                   fmt::format("the program of {} {}{}", failure.node, failure.what, when));
  if (!failure.given.empty()) {
    const bool is_long = failure.given.size() > given_max;
    terminal.labeled("            it was given: ",
                     spaced(failure.given.substr(0, given_max)) + (is_long ? "..." : ""));
  }
  std::istringstream words(failure.last_words);
  for (std::string line; std::getline(words, line);) terminal.line("            | " + line);
}

void print_storm(terminal::Terminal& terminal) {
  terminal.labeled(verdict_label(terminal::Style::bad, "STORM", terminal),
                   "the run was ended: it would have gone on with ever more messages or timers");
}

void print_verdicts(const properties::RunResult& result, terminal::Terminal& terminal) {
  const Time end = result.run_end.time;
  terminal.line(fmt::format("Verdicts after {} of {} time, {} events",
                            to_string(result.is_in_real_time ? end - end % 100ms : end),
                            result.is_in_real_time ? "real" : "virtual", result.events));
  if (result.run_end.exhausted) print_storm(terminal);
  if (result.failure) print_failure(*result.failure, terminal);
  print_properties_with(result, properties::Verdict::Outcome::holds, terminal::Style::good, "holds",
                        terminal);
  print_properties_with(result, properties::Verdict::Outcome::seen, terminal::Style::good, "seen",
                        terminal);
  print_properties_with(result, properties::Verdict::Outcome::not_seen, terminal::Style::faint,
                        "not seen", terminal);
  print_not_judged(result, terminal);
  for (const properties::Verdict& one : result.verdicts) {
    if (one.is_broken()) print_broken(one, terminal);
  }
}

Json verdict_json(const properties::Verdict& verdict) {
  return {{"id", verdict.text.id},
          {"name", verdict.text.name},
          {"kind", properties::to_string(verdict.text.kind)},
          {"outcome", word_of(verdict.outcome)},
          {"reason", verdict.reason},
          {"event", verdict.event},
          {"time_ns", verdict.time.count()},
          {"sentence", verdict.text.sentence},
          {"source", verdict.text.source}};
}

Json failure_json(const std::optional<properties::RunFailure>& failure) {
  if (!failure) return nullptr;
  return {{"node", to_string(failure->node)}, {"what", failure->what},
          {"given", failure->given},          {"last_words", failure->last_words},
          {"event", failure->event},          {"time_ns", failure->time.count()}};
}

Json trace_json(std::span<const trace::Entry> entries) {
  return Json::array_of(
      entries, [](const trace::Entry& entry) { return Json::raw(trace::json_line(entry)); });
}

}  // namespace dsys::narration

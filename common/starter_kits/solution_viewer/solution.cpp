#include "common/starter_kits/solution_viewer/solution.hpp"

#include "common/core/embedded.hpp"
#include "common/core/error.hpp"
#include "common/core/suggestion.hpp"
#include "common/core/text.hpp"
#include "common/os/text_file.hpp"
#include "common/problem/problem.hpp"
#include "common/starter_kits/generator/handlers.hpp"
#include "common/starter_kits/generator/kit_writer.hpp"
#include "common/starter_kits/kit.hpp"
#include "common/starter_kits/solution_viewer/source_functions.hpp"
#include "common/study/progress_tracking.hpp"
#include "common/terminal/pager.hpp"
#include "common/terminal/terminal.hpp"
#include "common/terminal/text_width.hpp"
#include "common/terminal/wrapping.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

namespace dsys::solutions {

extern const std::span<const EmbeddedFile> embedded_files;

}  // namespace dsys::solutions

namespace dsys::starter_kits {
namespace {

namespace files = std::filesystem;
using CodeLines = std::vector<std::string>;

constexpr std::string_view language_of_all = "python";  // every problem has a solution in it
constexpr unsigned width_for_two = 140;

// --- The two programs ---

// Null if there is none.
const EmbeddedFile* solution_in(std::string_view problem, std::string_view language) {
  const std::string folder = fmt::format("{}/solutions/{}/", problem, language);
  for (const EmbeddedFile& file : solutions::embedded_files) {
    if (file.path.starts_with(folder)) return &file;
  }
  return nullptr;
}

// Empty if no kit has such files.
std::string_view language_of_file(const files::path& path) {
  const files::path ending = path.extension();
  if (ending == ".py") return "python";
  if (ending == ".cpp" || ending == ".hpp") return "cpp";
  if (ending == ".mjs" || ending == ".js") return "javascript";
  if (ending == ".go") return "go";
  return ending == ".java" ? "java" : "";
}

struct OwnProgram {
  std::string language;  // empty: none of the kits'
  std::vector<SourceFunction> functions{};
};

// The files of the folder, but for those that came with the kit.
OwnProgram own_program(const problem::Problem& problem, const std::string& directory) {
  constexpr std::size_t size_max = 1U << 20U;
  const Kit kit = read_kit(directory);
  check_problem_of(kit, problem);
  std::set<files::path> paths;
  std::error_code ignored;
  for (const files::directory_entry& entry : files::directory_iterator(directory, ignored)) {
    const std::string stem = function_key(entry.path().stem().string());
    const bool is_own = stem != "dsys" && stem != "messages" && entry.is_regular_file(ignored);
    if (is_own && !is_by_product(entry.path().filename().string())) paths.insert(entry.path());
  }
  OwnProgram own{.language = printable_line(kit.language, 20)};
  for (const files::path& path : paths) {
    const std::string_view language = language_of_file(path);
    if (own.language.empty()) own.language = language;
    if (language.empty() || language != own.language) continue;
    const std::string text = read_text_file(path.string(), size_max).value_or("");
    for (SourceFunction& one : functions_in(text, language))
      own.functions.push_back(std::move(one));
  }
  return own;
}

// What the kit has laid out, in its order.
struct KitHandler {
  std::string name;
  std::string key;
  std::string section;
  std::string entry{};  // which does its work in a program that lacks it; may be empty
};

std::vector<KitHandler> handlers_of(const problem::Problem& problem) {
  const Handlers handlers = read_handlers(text_of(problem.files, "harness/handlers.txt"),
                                          problem.protocol(), kit_languages());
  std::vector<KitHandler> all;
  std::string section;
  for (const Statement& one : handlers.statements) {
    if (one.keyword == "section") section = one.text;
    if (one.keyword == "start") all.push_back({"start", function_key("on_start"), section});
    if (one.keyword == "recover") all.push_back({"recover", "recover", section, "on_start"});
    if (one.keyword == "function")
      all.push_back({one.words[0], function_key(one.words[0]), section});
    if (one.keyword != "on") continue;
    const bool is_timer = handlers.groups.at(one.words[0]) == "timers";
    all.push_back({one.words[0], function_key("on" + one.words[0]), section,
                   is_timer ? "on_timer" : "on_message"});
  }
  return all;
}

// A function of another name stands for one of the kit if its comment says "The kit's `NAME`".
std::vector<SourceFunction> by_kit_names(std::vector<SourceFunction> functions) {
  constexpr std::string_view mark = "The kit's `";
  for (SourceFunction& function : functions) {
    const std::string& first = function.lines.front();
    const std::size_t at = first.find(mark);
    if (at == std::string::npos) continue;
    const std::size_t begin = at + mark.size();
    function.key = function_key(first.substr(begin, first.find('`', begin) - begin));
  }
  return functions;
}

// Hands a program out piece by piece: a handler with what it calls, each function once.
class Excerpts {
 public:
  Excerpts(std::vector<SourceFunction> functions, const std::vector<KitHandler>& handlers)
      : functions_(std::move(functions)) {
    for (const KitHandler& one : handlers) taken_.insert({one.key, function_key(one.entry)});
  }

  CodeLines of(const KitHandler& handler) {
    const bool is_in_entry = !has(handler.key) && has(function_key(handler.entry));
    std::vector<std::string> keys{is_in_entry ? function_key(handler.entry) : handler.key};
    const bool is_new = entries_.insert(keys[0]).second;
    CodeLines lines;
    if (is_in_entry && handler.entry == "on_start") {
      lines.push_back(fmt::format("(no function of its own: see the handler for the start, {})",
                                  is_new ? "below" : "above"));
    } else if (is_in_entry && !is_new) {
      lines.push_back(fmt::format("(no handler of its own: see the entry for {}s, above)",
                                  handler.entry.substr(3)));
    }
    if (is_in_entry && !is_new) return lines;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      for (const SourceFunction& function : functions_) {
        if (function.key != keys[i]) continue;
        if (!lines.empty()) lines.emplace_back();
        lines.insert(lines.end(), function.lines.begin(), function.lines.end());
        for (const std::string& called : function.calls) {
          if (taken_.insert(called).second) keys.push_back(called);
        }
      }
    }
    return lines;
  }

 private:
  bool has(const std::string& key) const {
    return std::any_of(functions_.begin(), functions_.end(),
                       [&](const SourceFunction& one) { return one.key == key; });
  }

  std::vector<SourceFunction> functions_;
  std::set<std::string> taken_;
  std::set<std::string> entries_;  // those that were shown
};

// --- On the screen ---

// How a line that is too long goes on: as a comment if it is one, else further in.
std::string continuation_of(const std::string& line, std::size_t indent) {
  const std::size_t first = line.find_first_not_of(' ');
  std::string start(indent + 4, ' ');
  if (first == std::string::npos) return start;
  for (const std::string_view mark : {"# ", "// "}) {
    if (line.find(mark) == first) return start.substr(4).append(mark);
    if (line.find(fmt::format("  {}", mark)) != std::string::npos) return start.append(mark);
  }
  return start;
}

CodeLines code_within(const CodeLines& lines, std::size_t width) {
  CodeLines rows;
  for (const std::string& line : lines) {
    if (terminal::columns_of(line) <= width) {
      rows.push_back(line);
      continue;
    }
    const std::size_t indent = std::min(line.find_first_not_of(' '), width / 6);
    std::string rest = line;
    while (terminal::columns_of(rest) > width) {
      std::size_t end = rest.rfind(' ', width);
      if (end == std::string::npos || end < width / 2) end = width;
      while (continues_character(rest[end])) --end;
      rows.push_back(rest.substr(0, end));
      rest = continuation_of(rows.back(), indent) + rest.substr(rest.find_first_not_of(' ', end));
    }
    rows.push_back(rest);
  }
  return rows;
}

class SolutionPage {
 public:
  explicit SolutionPage(terminal::Terminal& terminal)
      : terminal_(terminal), width_(std::max(terminal.width(), 40U)) {}

  void prose(std::string_view text, terminal::Style style = terminal::Style::plain) {
    for (const std::string& row :
         terminal::lines_within(text, std::min<std::size_t>(width_, 100))) {
      rows_.push_back(terminal_.styled(style, row));
    }
  }

  void rule(const std::string& name) {
    std::string row = fmt::format("{0}{0} {1} ", dash(), name);
    while (terminal::columns_of(row) < width_) row += dash();
    prose("");
    rows_.push_back(terminal_.styled(terminal::Style::node, row));
  }

  void alone(const CodeLines& lines) {
    for (const std::string& row : code_within(lines, width_ - 2)) {
      rows_.push_back(row.empty() ? row : "  " + row);
    }
  }

  void both(const CodeLines& own, const CodeLines& reference) {
    if (width_ >= width_for_two) return side_by_side(own, reference);
    prose("Yours", terminal::Style::faint);
    alone(own);
    prose("");
    prose("The reference's", terminal::Style::faint);
    alone(reference);
  }

  void show() const {
    const std::string text = fmt::format("{}", fmt::join(rows_, "\n"));
    const bool is_long = terminal_.height() && rows_.size() >= *terminal_.height();
    if (!is_long || !terminal::shown_in_pager(text + '\n')) terminal_.line(text);
  }

 private:
  std::string_view dash() const { return terminal_.unicode() ? "─" : "-"; }

  void side_by_side(const CodeLines& own, const CodeLines& reference) {
    const std::size_t half = (width_ - 3) / 2;
    CodeLines left = code_within(own, half);
    CodeLines right = code_within(reference, half);
    left.insert(left.begin(), terminal_.styled(terminal::Style::faint, "Yours"));
    right.insert(right.begin(), terminal_.styled(terminal::Style::faint, "The reference's"));
    left.resize(std::max(left.size(), right.size()));
    right.resize(left.size());
    const std::string bar =
        terminal_.styled(terminal::Style::faint, terminal_.unicode() ? "│" : "|");
    for (std::size_t i = 0; i < left.size(); ++i) {
      rows_.push_back(fmt::format("{}{} {}{}{}", left[i],
                                  std::string(half - terminal::columns_of(left[i]), ' '), bar,
                                  right[i].empty() ? "" : " ", right[i]));
    }
  }

  terminal::Terminal& terminal_;
  std::size_t width_;
  std::vector<std::string> rows_;
};

void add_handlers(const std::vector<KitHandler>& handlers, Excerpts reference,
                  std::optional<Excerpts> own, SolutionPage& page) {
  const auto or_none = [](const CodeLines& lines) {
    return lines.empty() ? CodeLines{"(no function of this name)"} : lines;
  };
  std::string section;
  for (const KitHandler& handler : handlers) {
    const CodeLines theirs = reference.of(handler);
    const CodeLines yours = own ? own->of(handler) : CodeLines{};
    if (theirs.empty() && yours.empty() && handlers.size() > 1) continue;
    if (std::exchange(section, handler.section) != handler.section) {
      page.prose("");
      page.prose(section, terminal::Style::strong);
    }
    page.rule(handler.name);
    if (own) page.both(or_none(yours), or_none(theirs));
    if (!own) page.alone(or_none(theirs));
  }
}

// --- What may be asked for ---

std::vector<KitHandler> chosen_handlers(const std::vector<KitHandler>& all,
                                        const std::string& word) {
  if (word.empty()) return all;
  std::vector<std::string_view> names;
  for (const KitHandler& one : all) {
    if (function_key(word) == function_key(one.name) || function_key(word) == one.key) return {one};
    names.push_back(one.name);
  }
  refuse_choice("--handler", word, names);
}

void check_earned(const problem::Problem& problem) {
  const std::optional<study::Score> best = study::known_progress()[std::string(problem.name)].grade;
  if (best && best->points == best->of) return;
  throw UsageError(
      fmt::format("the solution is for after 100 points, and {}; --anyway shows it now",
                  best ? fmt::format("your best is {}", best->points) : "you have no grade yet"));
}

std::optional<OwnProgram> own_program_of(const problem::Problem& problem,
                                         const SolutionOptions& options) {
  if (!options.directory.empty()) return own_program(problem, options.directory);
  std::error_code ignored;
  if (!files::exists("dsys.json", ignored) || read_kit(".").problem != problem.name) {
    return std::nullopt;
  }
  return own_program(problem, ".");
}

}  // namespace

void show_solution(const problem::Problem& problem, const SolutionOptions& options,
                   terminal::Terminal& terminal) {
  const std::set<std::string> languages = kit_languages();
  if (!options.language.empty() && !languages.contains(options.language)) {
    refuse_choice("--lang", options.language, {languages.begin(), languages.end()});
  }
  const std::optional<OwnProgram> own = own_program_of(problem, options);
  const std::vector<KitHandler> handlers = handlers_of(problem);
  const std::vector<KitHandler> chosen = chosen_handlers(handlers, options.handler);
  std::string wanted = options.language;
  if (wanted.empty()) wanted = own ? own->language : std::string(language_of_all);
  const bool is_there = solution_in(problem.name, wanted) != nullptr;
  const std::string_view language = is_there ? std::string_view(wanted) : language_of_all;
  const EmbeddedFile* const file = solution_in(problem.name, language);
  if (file == nullptr) throw UsageError(fmt::format("{} has no solution yet", problem.name));
  if (!options.anyway) check_earned(problem);
  const std::string instead = fmt::format("There is none in {}: this is the one in {}.",
                                          wanted.empty() ? "your language" : wanted, language);
  if (options.whole) {
    if (!is_there) terminal::complain(instead);
    terminal.part(file->text);
    return;
  }
  SolutionPage page(terminal);
  page.prose(fmt::format("{}: a solution in {}", problem.title, language), terminal::Style::strong);
  if (!is_there) page.prose(instead);
  page.prose(
      "Below each handler stands what it is the first to call. --whole prints the file, with its "
      "state.");
  std::optional<Excerpts> yours;
  if (own && !own->functions.empty()) yours.emplace(own->functions, handlers);
  if (!own) page.prose(fmt::format("With yours beside it: dsys {} solution DIR", problem.name));
  if (own && !yours) page.prose("No function of yours was recognised, so it stands alone.");
  add_handlers(chosen, Excerpts(by_kit_names(functions_in(file->text, language)), handlers), yours,
               page);
  page.show();
}

}  // namespace dsys::starter_kits

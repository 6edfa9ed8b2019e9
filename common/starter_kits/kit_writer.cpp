// Starter kits: the learner's first file, the declarations of what it exchanges with the world, the
// library of the language, the exercise's text and the protocol, in a new folder.
#include "common/starter_kits/declarations.hpp"
#include "common/starter_kits/node_file.hpp"
#include "common/starter_kits/handlers.hpp"
#include "common/narration/run_report.hpp"
#include "common/os/shell_quoting.hpp"
#include "apps/dsys/verbs.hpp"
#include "common/core/error.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::bridge {

extern const std::span<const EmbeddedFile> embedded_files;

}  // namespace dsys::bridge

namespace dsys::cli {
namespace {

namespace files = std::filesystem;

// "kits/python/dsys.py" below "kits/python/" is "dsys.py"; nothing if it is elsewhere.
std::optional<std::string> path_below(std::string_view path, const std::string& folder) {
  if (!path.starts_with(folder)) return std::nullopt;
  return std::string(path.substr(folder.size()));
}

std::string with_problem(std::string text, const Problem& problem) {
  constexpr std::string_view mark = "@PROBLEM@";
  for (std::size_t at = 0; (at = text.find(mark, at)) != std::string::npos;) {
    text.replace(at, mark.size(), problem.name);
  }
  return text;
}

// The rubric as a ladder: a step for each stage.
std::string ladder_of(const Problem& problem) {
  std::string text;
  unsigned number = 0;
  for (const study::Stage& stage : problem.rubric.stages) {
    unsigned points = 0;
    std::string groups;
    for (const study::Group& group : stage.groups) {
      points += study::points_of(group);
      groups += fmt::format("{}{} ({})", groups.empty() ? "" : ", ", group.name, group.id);
    }
    text += fmt::format("{}. **{}**, {} points: {}. Then: `dsys {} grade --stage {}`\n", ++number,
                        stage.title, points, groups, problem.name, number);
  }
  return text;
}

std::string last_step_of(const Problem& problem) {
  if (problem.engine.empty()) return {};
  return fmt::format(
      "\n## Now on the real one\n\nThe same program, unchanged, in real time (`dsys doctor` says "
      "how to get the server):\n\n    dsys {} demo . --engine {}\n",
      problem.name, problem.engine);
}

std::string readme_of(const Problem& problem, const std::string& first_file,
                      const std::string& declarations) {
  return fmt::format(
      "# {}\n\n{}\n\nWrite your answer in `{}`; the handlers to fill are laid out there, and `{}` "
      "declares what they exchange with the world. Grade it here, as often as you like:\n\n    "
      "dsys {} grade\n    dsys {} grade --watch\n\nWhat is lost "
      "is told as a story, with a hint, the section of the study reading, and the command that "
      "shows the run again.\n\n## The ladder\n\n{}\n`EXERCISE.md` says what the program has to do, "
      "`PROTOCOL.md` how it talks to `dsys` (the library does that for you), `dsys {} protocol` "
      "lists the messages, `dsys {} read` is the study reading, and `dsys {} demo` shows a good "
      "answer at work.\n",
      problem.title, problem.question, first_file, declarations, problem.name, problem.name,
      ladder_of(problem), problem.name, problem.name, problem.name);
}

std::vector<KitFile> files_of(const Problem& problem, const std::string& language,
                              const std::string& readme) {
  const std::string folder = fmt::format("kits/{}/", language);
  const std::string_view messages = text_of(bridge::embedded_files, folder + "messages.template");
  const std::string_view node = text_of(bridge::embedded_files, folder + "node.template");
  const Handlers handlers =
      read_handlers(text_of(problem.files, "harness/handlers.txt"), problem.protocol(), kit_languages());
  const KitFile first_file = first_file_of(problem, handlers, language, Language{messages, node});
  const KitFile declarations = declare_types(problem, messages);
  std::vector<KitFile> kit{first_file};
  for (const EmbeddedFile& file : bridge::embedded_files) {
    const auto path = path_below(file.path, folder);
    if (!path || path->ends_with(".template")) continue;
    kit.push_back({*path, with_problem(std::string(file.text), problem)});
  }
  kit.push_back(declarations);
  kit.push_back(
      {readme, readme_of(problem, first_file.path, declarations.path) + last_step_of(problem)});
  kit.push_back({"EXERCISE.md", std::string(text_of(problem.files, "exercise.md"))});
  kit.push_back({"PROTOCOL.md", std::string(text_of(bridge::embedded_files, "README.md"))});
  return kit;
}

// What a repository has that a course hands out, or that was just made on a web page.
bool is_of_new_repository(const files::directory_entry& entry) {
  const std::string name = entry.path().filename().string();
  return name.starts_with(".git") || name.starts_with("README") || name.starts_with("LICENSE");
}

// Throws UsageError if the folder has work in it already, or cannot be made.
void make_folder(const std::string& directory) {
  std::error_code error;
  if (files::exists(directory, error)) {
    const bool is_free =
        std::all_of(files::directory_iterator(directory, error), {}, is_of_new_repository);
    if (is_free && !error) return;
    throw UsageError(
        fmt::format("{}: is there already and not empty; nothing is overwritten, so "
                    "name a new folder",
                    in_quotes(directory)));
  }
  files::create_directories(directory, error);
  if (error) {
    throw UsageError(
        fmt::format("{}: the folder cannot be made ({})", in_quotes(directory), error.message()));
  }
}

void write(const std::string& directory, const KitFile& file) {
  const files::path path = files::path(directory) / file.path;
  std::error_code ignored;
  files::create_directories(path.parent_path(), ignored);
  std::ofstream out(path, std::ios::binary);
  out << file.text;
  out.close();
  if (!out) throw UsageError(fmt::format("{}: cannot be written", in_quotes(path.string())));
}

}  // namespace

std::set<std::string> kit_languages() {
  std::set<std::string> languages;
  for (const EmbeddedFile& file : bridge::embedded_files) {
    const auto below = path_below(file.path, "kits/");
    if (!below || !below->ends_with("/node.template")) continue;
    languages.insert(below->substr(0, below->find('/')));
  }
  return languages;
}

int start_kit(const Problem& problem, const StartOptions& options, Terminal& terminal) {
  const std::set<std::string> languages = kit_languages();
  if (!languages.contains(options.language)) {
    throw UsageError(
        fmt::format("--lang {}: there are kits for {}; any other language can speak "
                    "the protocol (`dsys {} protocol`, then grade --exec \"CMD\")",
                    in_quotes(options.language), fmt::join(languages, ", "), problem.name));
  }
  const files::path folder = options.directory;
  std::error_code ignored;
  const std::string readme = files::exists(folder / "README.md", ignored) ? "KIT.md" : "README.md";
  const std::vector<KitFile> kit = files_of(problem, options.language, readme);
  make_folder(options.directory);
  terminal.line(
      fmt::format("{}, a kit for {} in {}:", options.directory, problem.name, options.language));
  try {
    for (const KitFile& file : kit) write(options.directory, file);
  } catch (const UsageError&) {  // half a kit would stand in the way of the next one
    for (const KitFile& file : kit) files::remove(folder / file.path, ignored);
    throw;
  }
  for (const KitFile& file : kit) terminal.line("  " + file.path);
  terminal.line();
  const bool is_like_option = options.directory.starts_with('-');
  terminal.paragraph(fmt::format(
      "Read {} there first. Then: cd {} && dsys {} grade --stage 1", readme,
      shell_word(is_like_option ? "./" + options.directory : options.directory), problem.name));
  return exit_fine;
}

}  // namespace dsys::cli

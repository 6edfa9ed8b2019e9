#include "common/starter_kits/kit.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/node_protocol/program.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/os/text_file.hpp"
#include "common/problem/implementation_choice.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/progress_bar.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::starter_kits {
namespace {

constexpr std::size_t kit_size_max = 1U << 20U;
constexpr std::size_t shown_command_max = 55;  // beside it stands the time, within 80 columns

// Compilers are larger than programs, and slower.
constexpr node_protocol::Limits build_limits{.answer_time = 10min,
                                             .starved_max = 60min,
                                             .memory_max = 8'000'000'000,
                                             .file_size_max = 4'000'000'000,
                                             .open_files_max = 4096,
                                             .processes_max = 512,
                                             .time_to_tidy = 1s};

constexpr std::string_view example_kit =
    R"({"problem":"raft","build":[["c++","-o","node","node.cpp"]],"run":["./node"]})";

// Words are shown as they are, since a shell may be given them again.
bool is_word(const Json& json) {
  return json.is_string() && json.as_string() == printable(json.as_string());
}

bool is_word_list(const Json& json) {
  return json.is_array() && !json.empty() && std::all_of(json.begin(), json.end(), is_word);
}

bool is_kit(const Json& json) {
  if (!json.is_object() || !json.contains("problem") || !json.contains("run")) return false;
  const Json build = json.value("build", Json::array());
  return json["problem"].is_string() && is_word_list(json["run"]) && build.is_array() &&
         std::all_of(build.begin(), build.end(), is_word_list);
}

}  // namespace

Kit read_kit(const std::string& directory) {
  const std::string path = directory + "/dsys.json";
  const std::optional<std::string> text = read_text_file(path, kit_size_max);
  if (!text) {
    throw UsageError(
        fmt::format("{}: there is no dsys.json; `dsys PROBLEM start DIR` makes a folder with one, "
                    "or give the program with --exec \"CMD\"",
                    in_quotes(directory)));
  }
  JsonFault fault;
  const Json json = parse_strictly(*text, fault).value_or(Json());
  if (!is_kit(json)) {
    throw UsageError(fmt::format(
        "{}: {}must be an object such as {}", in_quotes(path),
        fault.complaint.empty() ? "" : complaint_with_place(*text, fault) + "; it ", example_kit));
  }
  const Json language = json.value("language", Json());
  return {.directory = directory,
          .problem = json["problem"].get<std::string>(),
          .build = json.value("build", Json::array()).get<std::vector<WordList>>(),
          .run = json["run"].get<WordList>(),
          .language = language.is_string() ? language.get<std::string>() : ""};
}

void check_problem_of(const Kit& kit, const problem::Problem& problem) {
  if (kit.problem != problem.name) {
    throw UsageError(fmt::format("{}: its dsys.json is of problem {}; name that one in place of {}",
                                 in_quotes(kit.directory), in_quotes(kit.problem), problem.name));
  }
}

namespace {

// Runs the build commands. The output of the first that fails; none: all is built.
std::optional<std::string> build_kit(const Kit& kit) {
  terminal::ProgressBar bar("building");
  for (const WordList& words : kit.build) {
    const std::string command = shell_join(words);
    try {
      node_protocol::Program build({.words = command + " 2>&1", .directory = kit.directory},
                                   build_limits);
      const node_protocol::Program::Finished finished =
          build.finish([&] { bar.say_with_time(printable_line(command, shown_command_max)); });
      if (finished.status != 0) return command + "\n" + printable(finished.output);
    } catch (const node_protocol::ProgramError& error) {
      return fmt::format("{}\nIt {}.", command, error.what());
    }
  }
  return std::nullopt;
}

}  // namespace

BuiltProgram built_program(const problem::Problem& problem, const std::string& directory) {
  const Kit kit = read_kit(directory);
  check_problem_of(kit, problem);
  return {.implementation = problem::played_by(
              problem, {.words = shell_join(kit.run), .directory = kit.directory}),
          .complaint = build_kit(kit)};
}

bool is_by_product(std::string_view name) {
  const auto begins = [&](auto... one) { return (name.starts_with(one) || ...); };
  const auto ends = [&](auto... one) { return (name.ends_with(one) || ...); };
  const bool is_of_emacs =
      begins('#', "flycheck_") || name.find("_flymake.") != std::string_view::npos;
  const bool is_of_vim = name == "4913" || ends(".swp", ".swo", ".swx");
  const bool is_copy = ends('~', ".bak", ".tmp", ".orig", ".save", "___jb_tmp___", "___jb_old___");
  return begins('.') || name == "__pycache__" || is_of_emacs || is_of_vim || is_copy;
}

void print_complaint(const BuiltProgram& program, terminal::Terminal& terminal) {
  terminal.line(terminal.styled(terminal::Style::bad, "It does not build:"));
  terminal.line(*program.complaint);
}

}  // namespace dsys::starter_kits

#include "common/problem/implementation_choice.hpp"

#include "common/core/error.hpp"
#include "common/core/ordered.hpp"
#include "common/core/suggestion.hpp"
#include "common/os/shell_quoting.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <atomic>
#include <cstddef>
#include <cstdio>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace dsys::problem {
namespace {

constexpr std::string_view program_mark = "exec:";

// As a shell runs it from here.
std::string shell_command(const node_protocol::Command& command) {
  const bool is_here = command.directory.empty() || command.directory == ".";
  return is_here ? command.words
                 : fmt::format("cd {} && {}", shell_quote(command.directory), command.words);
}

// Each remark once, and only a few: a grade reads some million answers.
void tell_of_answer(const std::string& remark) {
  constexpr std::size_t remarks_max = 5;
  static std::mutex mutex;
  static Set<std::string> told;
  const std::scoped_lock lock(mutex);
  if (told.size() < remarks_max && told.insert(remark).second)
    terminal::complain("an answer " + remark);
}

// Once is enough.
void tell_of_starving() {
  static std::atomic_flag told = ATOMIC_FLAG_INIT;
  if (told.test_and_set()) return;
  (void)std::fputs("dsys: waiting: the machine does not let the program run\n", stderr);
}

}  // namespace

std::string ImplementationChoice::text() const {
  if (program) return fmt::format("the program `{}`", shell_command(program->command));
  if (alternative != nullptr) return std::string(alternative->title);
  return flaw == nullptr ? "the reference" : fmt::format("flaw {}", flaw->id);
}

std::string ImplementationChoice::word() const {
  if (program) return "exec:" + shell_command(program->command);
  if (alternative != nullptr) return std::string(alternative->name);
  return flaw == nullptr ? "reference" : fmt::format("flaw:{}", flaw->id);
}

void ImplementationChoice::play_in(RunRequest& request) const {
  if (flaw != nullptr) request.variant = flaw->id;
  if (alternative != nullptr) request.variant = alternative->name;
  request.program = program;
}

void ImplementationChoice::play_in(ExploreRequest& request) const {
  if (flaw != nullptr) request.variant = flaw->id;
  if (alternative != nullptr) request.variant = alternative->name;
  request.program = program;
}

ImplementationChoice played_by(const Problem& problem, node_protocol::Command command) {
  return {.program = std::make_shared<const node_protocol::NodeProgram>(node_protocol::NodeProgram{
              .command = std::move(command),
              .role = std::string(problem.role),
              .limits = {.on_starving = tell_of_starving},
              .vocabulary = node_protocol::vocabulary_of(problem.protocol()),
              .on_remark = tell_of_answer})};
}

ImplementationChoice implementation_named(const Problem& problem, std::string_view word) {
  constexpr std::string_view flaw = "flaw:";
  if (word == "reference") return {};
  if (const auto* const other = find_alternative(problem, word)) return {.alternative = other};
  if (word.starts_with(flaw)) return {.flaw = &flaw_named(problem, word.substr(flaw.size()))};
  if (is_program(word) && word.size() > program_mark.size()) {
    return played_by(problem, {.words = std::string(word.substr(program_mark.size()))});
  }
  throw UsageError(
      fmt::format("--impl {}: there is no such implementation; reference, flaw:NAME (`dsys {} "
                  "break` lists the names) or exec:CMD (a program of yours)",
                  in_quotes(word), problem.name));
}

bool is_program(std::string_view implementation) {
  return implementation.starts_with(program_mark);
}

const properties::Flaw& flaw_named(const Problem& problem, std::string_view word) {
  const properties::Flaw* const found = find_flaw(problem, word);
  if (found != nullptr) return *found;
  const std::string_view nearest =
      nearest_name(word, names_of(problem.flaws, &properties::Flaw::id));
  throw UsageError(fmt::format(
      "flaw {}: {} has no such flaw; {}`dsys {} break` lists them", in_quotes(word), problem.name,
      nearest.empty() ? "" : fmt::format("did you mean {}? ", nearest), problem.name));
}

void check_nodes(const simulator::Scenario& scenario, std::optional<unsigned> nodes) {
  if (!nodes || (*nodes >= scenario.nodes_min && *nodes <= scenario.nodes_max)) return;
  const std::string right = scenario.nodes_min == scenario.nodes_max
                                ? fmt::format("{}", scenario.nodes_min)
                                : fmt::format("{} to {}", scenario.nodes_min, scenario.nodes_max);
  throw UsageError(
      fmt::format("--nodes {}: scenario {} takes {} nodes", *nodes, scenario.name, right));
}

}  // namespace dsys::problem

#include "apps/dsys/left_out.hpp"

#include "apps/dsys/usage.hpp"
#include "common/core/error.hpp"
#include "common/os/process.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <utility>

namespace dsys::cli {
namespace {

std::vector<std::string>& remembered_arguments() {
  static std::vector<std::string> arguments;
  return arguments;
}

}  // namespace

void remember_arguments(const std::vector<std::string>& arguments) {
  remembered_arguments() = arguments;
}

void require_left_out(std::string_view name) {
  const char* const builder = std::getenv("DSYS_BUILDER");
  const bool is_running_command = HelpIntrospection::current() == nullptr;
  if (builder != nullptr && is_running_command) {
    std::vector<std::string> command{builder, "--add", std::string(name)};
    for (const std::string& argument : remembered_arguments()) command.push_back(argument);
    exec_file(ExecStrings(std::move(command)).data());
  }
  throw UsageError(fmt::format(
      "{} was left out when this program was built; run scripts/install in the sources to add it",
      name));
}

}  // namespace dsys::cli

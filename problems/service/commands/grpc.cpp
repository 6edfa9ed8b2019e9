#include "problems/service/commands/grpc.hpp"

#include "common/core/error.hpp"
#include "common/os/os.hpp"
#include "common/os/process.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>
#include <string>
#include <vector>

namespace dsys::service {
namespace {

std::string grpc_program() {
  const std::string own = os::own_program();
  if (own.empty()) {
    throw UsageError("grpc: the system does not tell where dsys is; run dsys-grpc yourself");
  }
  return own.substr(0, own.rfind('/')) + "/dsys-grpc";
}

void run_grpc_program(const problem::CustomValues& values, bool json,
                      terminal::Terminal& /*terminal*/) {
  std::vector<std::string> words{grpc_program()};
  for (const auto& [name, given] : values) {
    if (!given.empty()) words.insert(words.end(), {"--" + name, given.back()});
  }
  if (json) words.emplace_back("--json");
  const ExecStrings arguments(words);
  exec_file(arguments.data());
  throw UsageError(fmt::format(
      "grpc: cannot run dsys-grpc ({}); `scripts/dsys service grpc` in the sources builds it",
      errno == ENOENT ? "it is not beside dsys" : std::strerror(errno)));
}

}  // namespace

problem::CustomSubcommand grpc_verb() {
  return {
      .name = "grpc",
      .summary = "a charge over real gRPC, with a deadline and a retry policy",
      .options = {{"--deadline", "TIME", "of a call with all its attempts, up to 60s (900ms)"},
                  {"--attempts", "N", "that the retry policy allows, up to 5 (5)"},
                  {"--failures", "N", "attempts that fail before one succeeds, up to 5 (2)"},
                  {"--work", "TIME", "that the server needs for an attempt, up to 60s (230ms)"}},
      .show = run_grpc_program};
}

}  // namespace dsys::service

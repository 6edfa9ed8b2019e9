// The program behind `dsys service grpc`, which has the help and hands its options on.
#include "apps/dsys-grpc/story.hpp"
#include "common/core/error.hpp"
#include "common/core/numbers.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <exception>
#include <optional>
#include <string_view>
#include <vector>

namespace dsys::rpc {
namespace {

// As those of dsys.
constexpr int exit_usage = 2;
constexpr int exit_cannot_run = 3;

constexpr Duration time_max = 60s;

Duration read_time(std::string_view option, std::string_view word) {
  const std::optional<Duration> time = parse_duration(word);
  if (time && *time >= 1ms && *time <= time_max) return *time;
  throw UsageError(fmt::format("{} {}: must be a time from 1ms to {}, such as 600ms", option,
                               in_quotes(word), to_string(time_max)));
}

void read_option(std::string_view option, std::string_view word, Plan& plan) {
  if (option == "--deadline") {
    plan.deadline = read_time(option, word);
  } else if (option == "--work") {
    plan.work = read_time(option, word);
  } else if (option == "--attempts") {
    plan.attempts = static_cast<unsigned>(parse_integer(option, word, 1, attempts_max));
  } else if (option == "--failures") {
    plan.failures = static_cast<unsigned>(parse_integer(option, word, 0, attempts_max));
  } else {
    throw UsageError(fmt::format("{}: no such option; `dsys service grpc --help` lists them",
                                 in_quotes(option)));
  }
}

void run(std::vector<std::string_view> words) {
  const bool json = std::erase(words, "--json") > 0;
  Plan plan;
  for (std::size_t i = 0; i < words.size(); i += 2) {
    read_option(words[i], i + 1 < words.size() ? words[i + 1] : "", plan);
  }
  terminal::Terminal terminal;
  json ? print_document(plan, terminal) : tell_story(plan, terminal);
  terminal.finish();
}

}  // namespace
}  // namespace dsys::rpc

int main(int count, char** words) {
  try {
    dsys::rpc::run({words + 1, words + count});
    return 0;
  } catch (const dsys::UsageError& error) {
    (void)std::fprintf(stderr, "dsys: %s\n", error.what());
    return dsys::rpc::exit_usage;
  } catch (const std::exception& error) {
    (void)std::fprintf(stderr, "dsys: grpc: %s\n", error.what());
    return dsys::rpc::exit_cannot_run;
  }
}

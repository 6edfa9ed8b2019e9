#include "apps/dsys-grpc/story.hpp"

#include "common/formats/json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::rpc {
namespace {

using terminal::Style;

struct Act {
  std::string_view name;
  std::string_view title;
  Plan plan;
};

std::vector<Act> acts_of(const Plan& plain) {
  Plan keyed = plain;
  keyed.key = "order-7";
  Plan hopeless = keyed;
  hopeless.failures = attempts_max;
  return {{"no-key", "Without a key", plain},
          {"key", "With an idempotency key", keyed},
          {"keeps-failing", "With a key, at a server that keeps failing", hopeless}};
}

void print_head(const Plan& plan, terminal::Terminal& terminal) {
  terminal.paragraph(
      terminal.styled(Style::strong, "gRPC retries for you, and only a key makes that safe"));
  const std::string policy =
      plan.attempts == 1
          ? "no retry policy"
          : fmt::format("a retry policy: up to {} attempts on UNAVAILABLE", plan.attempts);
  terminal.paragraph(
      fmt::format("Real gRPC {} on 127.0.0.1. The client calls Charge once, with a deadline of {} "
                  "and {}. The server takes the money, works for {}, and may fail after that.",
                  library_version(), to_string(plan.deadline), policy, to_string(plan.work)));
}

void print_outcome(const Outcome& outcome, terminal::Terminal& terminal) {
  for (const Attempt& one : outcome.attempts) {
    terminal.labeled(
        fmt::format("{:>6}ms  server  ", one.at / 1ms),
        fmt::format("attempt {}, {}ms left: {}, {}", one.number, std::max(one.left, 0ns) / 1ms,
                    one.has_charged ? "takes the money" : "knows the key",
                    one.status == "CANCELLED" ? "is cancelled" : "says " + one.status));
  }
  const unsigned charges = outcome.charges();
  const std::string paid = charges == 0   ? "nothing"
                           : charges == 1 ? "once"
                                          : fmt::format("{} times", charges);
  terminal.labeled(
      fmt::format("{:>6}ms  client  ", outcome.took / 1ms),
      terminal.styled(charges > 1 ? Style::bad : Style::plain,
                      fmt::format("gets {}: the customer has paid {}", outcome.status, paid)));
}

// Empty if nothing went wrong.
std::string_view lesson_of(const Outcome& outcome) {
  if (outcome.charges() > 1) return "The library retried, and the client's code saw nothing of it.";
  if (outcome.attempts.empty()) return "The call was over before the server saw it.";
  if (outcome.status == "DEADLINE_EXCEEDED") {
    return "One deadline covers all attempts. The error does not mean \"not done\".";
  }
  if (outcome.status != "OK") return "No attempt is left. The error does not mean \"not done\".";
  return outcome.attempts.size() > 1 ? "Each retry carries the same key, so it does no harm." : "";
}

Json json_of(const Act& act, const Outcome& outcome) {
  Json attempts = Json::array();
  for (const Attempt& one : outcome.attempts) {
    attempts.push_back({{"attempt", one.number},
                        {"at_ns", one.at.count()},
                        {"left_ns", one.left.count()},
                        {"charged", one.has_charged},
                        {"status", one.status}});
  }
  return {{"name", act.name},
          {"key", act.plan.key},
          {"status", outcome.status},
          {"took_ns", outcome.took.count()},
          {"charges", outcome.charges()},
          {"attempts", attempts}};
}

}  // namespace

void tell_story(const Plan& plan, terminal::Terminal& terminal) {
  print_head(plan, terminal);
  for (const Act& act : acts_of(plan)) {
    terminal.line();
    terminal.paragraph(terminal.styled(Style::strong, act.title));
    terminal.flush();
    const Outcome outcome = charge(act.plan);
    print_outcome(outcome, terminal);
    if (const auto lesson = lesson_of(outcome); !lesson.empty()) terminal.paragraph(lesson, 2);
  }
  terminal.line();
  terminal.line("The same mistake in a caller: dsys service break retry-nonidempotent");
}

void print_document(const Plan& plan, terminal::Terminal& terminal) {
  Json calls = Json::array();
  for (const Act& act : acts_of(plan)) calls.push_back(json_of(act, charge(act.plan)));
  const Json document = {{"grpc", library_version()},
                         {"deadline_ns", plan.deadline.count()},
                         {"service_config", service_config(plan)},
                         {"calls", calls}};
  terminal.line(document.dump());
}

}  // namespace dsys::rpc

#include "problems/service/commands/storm_systems.hpp"

#include <fmt/format.h>

#include <utility>

namespace dsys::service::storm {
namespace {

constexpr Duration safe_margin = 5 * mean_work;  // 99 calls of 100 take less

struct Comparison {
  Incident incident;
  std::vector<Row> rows{};

  void add(std::string_view name, std::string_view label, const System& system) {
    rows.push_back({name, std::string(label), simulate(incident, system)});
  }
};

void add_protections(const Question& question, Comparison& comparison) {
  const int tries = question.naive.tries;
  const int budget = question.budget_percent;
  const auto add = [&](std::string_view name, std::string_view label, System change) {
    change.tries = tries;
    change.layers = question.naive.layers;
    comparison.add(name, label, change);
  };
  add("naive", "no protection", {});
  add("backoff", "backoff, jitter", {.backoff = 200ms});
  comparison.add("one-layer", "one layer retries", {.tries = tries, .layers = 1});
  add("budget", fmt::format("budget of {}%", budget), {.budget_percent = budget});
  comparison.add("one-layer-budget", "one layer, budget",
                 {.tries = tries, .layers = 1, .budget_percent = budget});
  add("breaker", "circuit breaker", {.has_breaker = true});
  add("newest-first", "newest call first", {.serves_newest_first = true});
  add("deadline", "deadline", {.passes_deadline = true});
  add("deadline-margin", "deadline, margin", {.passes_deadline = true, .margin = safe_margin});
  add("short-queue", "queue of 100", {.queue_max = 100});
}

void add_rescues(const Question& question, Comparison& comparison) {
  const auto add = [&](std::string_view name, std::string_view label, const Rescue& rescue) {
    System system = question.naive;
    system.rescue = rescue;
    comparison.add(name, label, system);
  };
  add("naive", "wait and hope", {});
  add("more-servers", "twice the servers", {.servers_added = stock_servers});
  add("away-97", "send 97% away", {.turned_away_percent = 97});
  add("retries-off", "retries off", {.ends_retries = true});
  add("restart", "restart", {.restarts = true});
  add("restart-away-50", "  and 50% away", {.restarts = true, .turned_away_percent = 50});
  add("restart-away-97", "  and 97% away", {.restarts = true, .turned_away_percent = 97});
  add("restart-retries-off", "  and retries off", {.restarts = true, .ends_retries = true});
}

std::string naive_label(const System& naive) {
  if (naive.tries == 1) return "1 try each";
  return fmt::format("{} tries, {} layer{}", naive.tries, naive.layers,
                     naive.layers > 1 ? "s" : "");
}

}  // namespace

System protected_system(const Question& question) {
  return {.tries = question.naive.tries,
          .layers = 1,
          .backoff = 50ms,
          .budget_percent = question.budget_percent,
          .passes_deadline = true,
          .margin = safe_margin,
          .queue_max = 400,  // half of the servers empty it before a caller gives up
          .has_breaker = true};
}

std::vector<Row> compare(const Question& question) {
  Comparison comparison{question.incident};
  switch (question.view) {
    case View::opening:
      comparison.add("no-retries", "no retries", {});
      comparison.add("naive", naive_label(question.naive), question.naive);
      comparison.add("protected", "protected", protected_system(question));
      break;
    case View::each:
      add_protections(question, comparison);
      break;
    case View::rescue:
      add_rescues(question, comparison);
      break;
  }
  return std::move(comparison.rows);
}

}  // namespace dsys::service::storm

#include "problems/loadbalancer/commands/show.hpp"

#include "common/formats/json.hpp"
#include "common/terminal/chart.hpp"
#include "common/terminal/progress_bar.hpp"
#include "problems/loadbalancer/commands/theory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::loadbalancer {
namespace {

using terminal::Style;
using terminal::Terminal;

struct Row {
  const Entrant* policy;
  double load;
  Outcome outcome;
  std::optional<Duration> expected;
};

std::vector<Row> rows_of(const Exhibit& exhibit) {
  std::vector<Row> rows;
  terminal::ProgressBar bar("lb");
  const std::size_t runs = exhibit.loads.size() * exhibit.policies.size();
  const auto progress = [&](Time now) {
    const auto of_run = static_cast<std::size_t>(100 * now / exhibit.question.length);
    bar.show((100 * rows.size() + of_run) / runs, 100);
  };
  for (const double load : exhibit.loads) {
    Question question = exhibit.question;
    question.load = load;
    for (const Entrant* const policy : exhibit.policies) {
      rows.push_back({policy, load, outcome_of(question, *policy, progress),
                      expected_mean(question, policy->name)});
    }
  }
  return rows;
}

// --- Words ---

// Three digits: "9.87ms", "98.7ms", "987ms", "9.87s".
std::string time_text(Duration duration) {
  const double milliseconds = static_cast<double>(duration.count()) / 1e6;
  const bool is_long = milliseconds >= 999.5;
  const double number = is_long ? milliseconds / 1000 : milliseconds;
  const int digits = number < 9.995 ? 2 : number < 99.95 ? 1 : 0;
  return fmt::format("{:.{}f}{}", number, digits, is_long ? "s" : "ms");
}

std::string percent(double part) {
  return fmt::format("{:.0f}%", 100 * part);
}

// A column for each backend, as high as its part of the requests; many share a column.
std::string bars_of(const Outcome& outcome, const Terminal& terminal) {
  constexpr std::size_t columns_max = 10;
  constexpr std::array<std::string_view, 9> blocks{" ",      "\u2581", "\u2582", "\u2583", "\u2584",
                                                   "\u2585", "\u2586", "\u2587", "\u2588"};
  const std::size_t backends = outcome.requests.size();
  const std::size_t columns = std::min(backends, columns_max);
  std::vector<std::uint64_t> heights(columns);
  for (std::size_t i = 0; i < backends; ++i) heights[i * columns / backends] += outcome.requests[i];
  const std::uint64_t highest =
      std::max<std::uint64_t>(1, *std::max_element(heights.begin(), heights.end()));
  std::string bars;
  for (const std::uint64_t height : heights) {
    const std::uint64_t eighths = (8 * height + highest - 1) / highest;
    bars += terminal.unicode() ? std::string(blocks[eighths]) : std::to_string(eighths);
  }
  return bars + std::string(columns_max - columns, ' ');
}

std::string question_text(const Question& question) {
  const std::size_t backends = question.weights.size();
  std::string text = fmt::format(
      "{} backend{}, one request at a time, {} on average ({}). The load is {} of what they can "
      "serve, for {}s.",
      backends, backends == 1 ? "" : "s", time_text(question.mean_service), question.service.name,
      percent(question.load), question.length / 1s);
  if (question.slow > 0) {
    text += fmt::format(" {} of them {} {} times slower.", question.slow,
                        question.slow == 1 ? "is" : "are", question.slowness);
  }
  if (question.failing > 0) {
    text += fmt::format(" {} {} every request after 1ms.", question.failing,
                        question.failing == 1 ? "fails" : "fail");
  }
  if (question.balancers > 1) text += fmt::format(" {} balancers.", question.balancers);
  if (question.subset > 0) text += fmt::format(" Each knows {} backends.", question.subset);
  if (question.stale > Duration{}) {
    text += fmt::format(" What is known of loads is up to {} old.", to_string(question.stale));
  }
  return text;
}

// --- A table ---

// Of those that look at the load, or of the others; null if there is none.
template <typename Order>
const Row* first_of(const std::vector<Row>& rows, bool looks_at_load, Order is_before) {
  const Row* first = nullptr;
  for (const Row& row : rows) {
    if (row.policy->looks_at_load != looks_at_load) continue;
    if (first == nullptr || is_before(row.outcome, first->outcome)) first = &row;
  }
  return first;
}

// What the rows say about looking at the load; empty if they have only one kind of policy.
std::string lesson_of(const Question& question, const std::vector<Row>& rows) {
  using One = const Outcome&;
  const auto is_faster = [](One one, One other) { return one.p99 < other.p99; };
  const Row* const looking = first_of(rows, true, is_faster);
  const Row* const blind = first_of(rows, false, is_faster);
  if (looking == nullptr || blind == nullptr) return {};
  if (question.failing > 0) {  // an error is fast, so times say little
    const Row* const most =
        first_of(rows, true, [](One one, One other) { return one.errors > other.errors; });
    const Row* const least =
        first_of(rows, false, [](One one, One other) { return one.errors < other.errors; });
    if (most->outcome.errors <= least->outcome.errors) return {};
    return fmt::format("A backend that fails at once looks idle: {} errors with {}, {} with {}.",
                       most->outcome.errors, most->policy->name, least->outcome.errors,
                       least->policy->name);
  }
  const auto beside_blind = [&](std::string_view lesson, const Row& row) {
    return fmt::format("{}: p99 is {} with {}, and {} with {}, which does not look.", lesson,
                       time_text(row.outcome.p99), row.policy->name, time_text(blind->outcome.p99),
                       blind->policy->name);
  };
  const Row* const slowest =
      first_of(rows, true, [](One one, One other) { return one.p99 > other.p99; });
  if (question.stale > Duration{} && is_faster(blind->outcome, slowest->outcome)) {
    return beside_blind("Looking at old loads can be worse than not looking", *slowest);
  }
  return beside_blind(is_faster(looking->outcome, blind->outcome)
                          ? "Look at the load before you pick"
                          : "Here it does not pay to look at the load",
                      *looking);
}

void show_rows(const Exhibit& exhibit, const std::vector<Row>& rows, Terminal& terminal) {
  const auto errors_column = [&](const auto& cell) {
    return exhibit.question.failing > 0 ? fmt::format(" {:>7}", cell) : std::string();
  };
  terminal.paragraph(question_text(exhibit.question));
  terminal.line();
  terminal.line(terminal.styled(
      Style::strong, fmt::format("{:<14} {:<10} {:>7} {:>7}{}  {}", "policy", "requests", "mean",
                                 "p99", errors_column("errors"), "which backend it picks")));
  for (const Row& row : rows) {
    const Outcome& outcome = row.outcome;
    terminal.line(fmt::format("{:<14} {} {:>7} {:>7}{}  {}", row.policy->name,
                              terminal.styled(Style::good, bars_of(outcome, terminal)),
                              time_text(outcome.mean), time_text(outcome.p99),
                              errors_column(outcome.errors), row.policy->what));
  }
  terminal.line();
  terminal.paragraph(fmt::format(
      "Requests: each backend's share, {}. Mean: the time until an answer. p99: one request in a "
      "hundred takes longer.",
      terminal.unicode() ? "as a bar" : "from 0 to 8"));
  if (const std::string lesson = lesson_of(exhibit.question, rows); !lesson.empty()) {
    terminal.line();
    terminal.paragraph(terminal.styled(Style::strong, lesson));
  }
  terminal.line();
  terminal.line("Try --slow 1x10, --failing 1, --balancers 4 --stale 50ms, or --load 10%..95%.");
  terminal.line("More numbers: --csv. All options: dsys lb demo --help");
  terminal.line("Health, retries and crashes: dsys lb demo --scenario tour");
}

// --- A chart of the tail against the load ---

void show_chart(const Exhibit& exhibit, const std::vector<Row>& rows, Terminal& terminal) {
  const double lowest = std::log(static_cast<double>(exhibit.question.mean_service.count()));
  const double range = std::log(1000);  // more is off the chart
  std::vector<std::string> labels;
  for (const double load : exhibit.loads) {
    labels.push_back(labels.size() % 2 == 0 ? percent(load) : "");
  }
  terminal::Chart chart(labels, 3);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::size_t policy = i % exhibit.policies.size();
    const double latency = std::log(static_cast<double>(rows[i].outcome.p99.count()));
    chart.mark(i / exhibit.policies.size(), (latency - lowest) / range,
               static_cast<char>('a' + policy));
  }
  terminal.line("The latency that one request in a hundred exceeds (p99), by load. +: several.");
  terminal.line();
  chart.show(
      [&](double place) {
        return time_text(Duration(std::llround(std::exp(lowest + range * place))));
      },
      terminal);
  terminal.line();
  for (std::size_t i = 0; i < exhibit.policies.size(); ++i) {
    terminal.line(fmt::format("  {}  {:<15} {}", static_cast<char>('a' + i),
                              exhibit.policies[i]->name, exhibit.policies[i]->what));
  }
}

// --- For programs ---

void show_table(const std::vector<Row>& rows, Terminal& terminal) {
  terminal.line(
      "policy,load,mean_ns,theory_ns,median_ns,p99_ns,p999_ns,errors,longest_queue,fairness");
  for (const Row& row : rows) {
    const Outcome& one = row.outcome;
    terminal.line(fmt::format(
        "{},{:.2f},{},{},{},{},{},{},{},{:.4f}", row.policy->name, row.load, one.mean.count(),
        row.expected ? std::to_string(row.expected->count()) : "", one.median.count(),
        one.p99.count(), one.p999.count(), one.errors, one.longest_queue, one.fairness));
  }
}

void show_json(const Exhibit& exhibit, const std::vector<Row>& rows, Terminal& terminal) {
  Json policies = Json::array();
  for (const Row& row : rows) {
    const Outcome& one = row.outcome;
    policies.push_back({{"policy", row.policy->name},
                        {"load", Json::fixed(row.load, 2)},
                        {"requests", one.requests},
                        {"mean_ns", one.mean.count()},
                        {"theory_ns", row.expected ? Json(row.expected->count()) : Json()},
                        {"median_ns", one.median.count()},
                        {"p99_ns", one.p99.count()},
                        {"p999_ns", one.p999.count()},
                        {"errors", one.errors},
                        {"longest_queue", one.longest_queue},
                        {"fairness", Json::fixed(one.fairness, 4)}});
  }
  const Json document = {{"seed", exhibit.question.seed},
                         {"backends", exhibit.question.weights.size()},
                         {"seconds", exhibit.question.length / 1s},
                         {"policies", policies}};
  terminal.line(document.dump());
}

}  // namespace

void show(const Exhibit& exhibit, bool json, Terminal& terminal) {
  const std::vector<Row> rows = rows_of(exhibit);
  if (json) return show_json(exhibit, rows, terminal);
  if (exhibit.is_table) return show_table(rows, terminal);
  if (exhibit.loads.size() > 1) return show_chart(exhibit, rows, terminal);
  show_rows(exhibit, rows, terminal);
}

}  // namespace dsys::loadbalancer

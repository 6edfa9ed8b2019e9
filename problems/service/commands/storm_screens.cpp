#include "problems/service/commands/storm_screens.hpp"

#include "common/formats/json.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dsys::service::storm {
namespace {

using terminal::Style;
using terminal::Terminal;

constexpr int seconds_a_mark = 2;

// --- Numbers ---

std::int64_t rounded(std::int64_t part, std::int64_t whole) {
  return whole == 0 ? 0 : (2 * part + whole) / (2 * whole);
}

// "27", "3.7"
std::string quotient_text(std::int64_t part, std::int64_t whole) {
  const std::int64_t tenths = rounded(10 * part, whole);
  return tenths % 10 == 0 ? fmt::format("{}", tenths / 10)
                          : fmt::format("{}.{}", tenths / 10, tenths % 10);
}

std::int64_t percent_answered(const Tally& tally) {
  return rounded(100 * tally.answered, tally.users);
}

Tally during(const Incident& incident, const Row& row) {
  return row.record.sum(fault_second, incident.heal_second());
}

Tally after(const Incident& incident, const Row& row) {
  return row.record.sum(incident.heal_second(), run_seconds);
}

std::optional<int> back(const Incident& incident, const Row& row) {
  return row.record.back_after(incident.heal_second());
}

std::int64_t users_lost(const Row& row) {
  const Tally all = row.record.sum(0, run_seconds);
  return all.users - all.answered;
}

// --- The picture ---

char mark_of(std::int64_t percent) {
  if (percent >= 95) return '#';
  if (percent >= 50) return '+';
  return percent >= 5 ? '-' : '.';
}

void print_row(const Incident& incident, const Row& row, Terminal& terminal) {
  std::string marks;
  for (int second = 0; second < run_seconds; second += seconds_a_mark) {
    marks += mark_of(percent_answered(row.record.sum(second, second + seconds_a_mark)));
  }
  const std::optional<int> seconds = back(incident, row);
  const std::string when = !seconds        ? "no"
                           : *seconds == 0 ? "at once"
                                           : fmt::format("in {} s", *seconds);
  terminal.line(fmt::format("{:<18}{}{:>6}%{:>5}%{:>9}", row.label,
                            terminal.styled(seconds ? Style::good : Style::bad, marks),
                            percent_answered(during(incident, row)),
                            percent_answered(after(incident, row)), when));
}

void print_picture(const Question& question, const std::vector<Row>& rows, Terminal& terminal) {
  const Incident& incident = question.incident;
  std::string servers;
  for (int second = 0; second < run_seconds; second += seconds_a_mark) {
    const bool is_faulty = second >= fault_second && second < incident.heal_second();
    servers += mark_of(is_faulty ? incident.left_percent : 100);
  }
  const std::string pointer =
      question.view == View::rescue
          ? fmt::format("{:{}}v you act", "", incident.rescue_second() / seconds_a_mark)
          : "";
  terminal.line();
  terminal.line(fmt::format("{:18}{:<40}users answered", "", pointer));
  terminal.line(fmt::format("{:<18}{} during after     back", "stock's servers",
                            terminal.styled(Style::fault, servers)));
  for (const Row& row : rows) print_row(incident, row, terminal);
  terminal.line();
  terminal.line(terminal.styled(
      Style::faint,
      fmt::format("A character is {} s: # nearly all, + half or more, - fewer, . nearly none.",
                  seconds_a_mark)));
  terminal.line();
}

// --- Sentences ---

std::string incident_text(const Incident& incident) {
  return fmt::format(
      "Apps call web, web calls orders, orders calls stock. {} users come a second, and stock can "
      "serve {}. Then it loses {} of its {} servers, for {} s.",
      incident.users_a_second(), capacity, stock_servers - incident.servers_left(), stock_servers,
      incident.seconds);
}

std::string callers_text(const System& naive) {
  if (naive.tries == 1) return "Nobody retries.";
  const std::string_view who = naive.layers == 1   ? "Orders tries"
                               : naive.layers == 2 ? "Web and orders each try"
                                                   : "Apps, web and orders each try";
  return fmt::format("{} {} times.", who, naive.tries);
}

std::string outcome_text(const Question& question, const Row& naive, const Row& guarded) {
  const Incident& incident = question.incident;
  const std::string callers = callers_text(question.naive);
  const std::optional<int> seconds = back(incident, naive);
  if (seconds) {
    return fmt::format(
        "No lasting storm this time. {} That system is well {} the fault ends. Users without an "
        "answer: {}, against {} when protected.",
        callers, *seconds == 0 ? "as soon as" : fmt::format("{} s after", *seconds),
        users_lost(naive), users_lost(guarded));
  }
  const std::int64_t queue = naive.record.queue_at_end;
  const std::int64_t wait = rounded(queue, capacity);
  const int watched = run_seconds - incident.heal_second();
  if (wait * 1s <= patience) {
    return fmt::format(
        "A close call. {} That system is not yet steady {} s after the fault. "
        "Calls left in stock's queue: {}.",
        callers, watched, queue);
  }
  const Tally since = after(incident, naive);
  const std::string calls = quotient_text(since.calls, since.users);
  return fmt::format(
      "The fault is over, the outage is not. {} Since the fault, a user has cost stock {} call{}. "
      "After "
      "{} s its queue is {} long, and callers wait {} s: stock is busy, but only for users who "
      "have left.",
      callers, calls, calls == "1" ? "" : "s", watched,
      wait < 120 ? fmt::format("{} s", wait) : fmt::format("{} minutes", rounded(wait, 60)),
      patience / 1s);
}

// A call that arrives t into the fault waits t * excess / left. The first to wait in vain arrives
// at patience * left / excess, and times out one patience later.
std::string tipping_text(const Incident& incident) {
  const int excess = incident.load_percent - incident.left_percent;
  if (excess < 0) return "The servers that are left can carry the load.";
  if (excess == 0) return "The servers that are left can only just carry the load.";
  if (incident.left_percent == 0) return "Without servers, calls time out from the start.";
  return fmt::format("Calls time out once such a fault has lasted about {} s.",
                     quotient_text(patience / 1s * incident.load_percent, excess));
}

std::string threshold_text(const Question& question) {
  const int calls = amplification(question.naive);
  if (calls == 1) return "Without retries, any load below 100% works off its queue in the end.";
  return fmt::format(
      "When all calls time out, a user makes {}^{} = {} of them: {}% load becomes {}%. Such a "
      "storm "
      "ends by itself only below 1/{} = {}% load.",
      question.naive.tries, question.naive.layers, calls, question.incident.load_percent,
      question.incident.load_percent * calls, calls, quotient_text(100, calls));
}

// How the rows after the first, the naive one, have fared.
std::string remedies_text(const Incident& incident, const std::vector<Row>& rows) {
  if (back(incident, rows.front())) return "Here the system comes back without any of these.";
  int helpful = 0;
  for (const Row& row : rows) helpful += back(incident, row) ? 1 : 0;
  return fmt::format("Of these {} remedies, {} brought the system back within {} s.",
                     rows.size() - 1, helpful, run_seconds - incident.heal_second());
}

// --- Screens ---

void print_opening(const Question& question, const std::vector<Row>& rows, Terminal& terminal) {
  terminal.paragraph(incident_text(question.incident));
  print_picture(question, rows, terminal);
  terminal.paragraph(outcome_text(question, rows.at(1), rows.at(2)));
  terminal.line();
  terminal.labeled("In theory  ",
                   fmt::format("{} {}", tipping_text(question.incident), threshold_text(question)));
  const bool retries = question.naive.tries > 1 && question.budget_percent > 0;
  terminal.labeled(
      "Protected  ",
      fmt::format(
          "{} Deadlines are passed on, stock's queue is bounded, and orders has a circuit breaker.",
          retries
              ? fmt::format("Only orders retries, within a budget of {}%.", question.budget_percent)
              : "Nobody retries."));
  terminal.line();
  terminal.line("  dsys service --each               one protection at a time: which is enough?");
  terminal.line("  dsys service --rescue             it is 3 a.m.: restart, or send users away?");
  terminal.line("  dsys service demo                 registry, callers and instances at work");
}

void print_each(const Question& question, const std::vector<Row>& rows, Terminal& terminal) {
  terminal.paragraph(fmt::format("{} {} Which protection is enough?",
                                 incident_text(question.incident), callers_text(question.naive)));
  print_picture(question, rows, terminal);
  terminal.paragraph(remedies_text(question.incident, rows));
  terminal.line();
  terminal.paragraph("A storm feeds on two things, and each protection goes after one of them.");
  terminal.labeled(
      "More calls       ",
      fmt::format("Backoff only delays them. A budget allows each layer {} more for every 100; an "
                  "open breaker sends none.",
                  question.budget_percent));
  terminal.labeled(
      "Work for nobody  ",
      fmt::format("With a deadline, stock drops calls whose time is up, but may finish the others "
                  "just too late. With a margin it begins none that has under {} ms left. A short "
                  "queue refuses early, which is cheap but not free.",
                  protected_system(question).margin / 1ms));
}

void print_rescue(const Question& question, const std::vector<Row>& rows, Terminal& terminal) {
  terminal.paragraph(fmt::format("{} {} You act {} s after the fault ends.",
                                 incident_text(question.incident), callers_text(question.naive),
                                 rescue_delay_seconds));
  print_picture(question, rows, terminal);
  terminal.paragraph(remedies_text(question.incident, rows));
  terminal.line();
  terminal.labeled("Away       ",
                   fmt::format("New users are refused for {} s, and count as not answered. Like "
                               "turning retries off, this leaves the old calls in the queue.",
                               turn_away_seconds));
  const bool apps_retry = question.naive.tries > 1 && question.naive.layers == layers_max;
  terminal.labeled(
      "Restart    ",
      fmt::format("The queue is gone, and every waiting app gets an error.{}",
                  apps_retry ? " Those with a try left call again, all at once." : ""));
  terminal.labeled("In theory  ", threshold_text(question));
}

Json tally_json(const Tally& tally) {
  return {{"users", tally.users}, {"answered", tally.answered}, {"calls", tally.calls}};
}

Json row_json(const Incident& incident, const Row& row) {
  const std::optional<int> wait = back(incident, row);
  return {{"name", row.name},
          {"before", tally_json(row.record.sum(0, fault_second))},
          {"during", tally_json(during(incident, row))},
          {"after", tally_json(after(incident, row))},
          {"back_after_ns", wait ? Json(*wait * 1s / 1ns) : Json()},
          {"queue_at_end", row.record.queue_at_end},
          {"seconds", Json::array_of(row.record.seconds, tally_json)}};
}

}  // namespace

void print_screen(const Question& question, const std::vector<Row>& rows, Terminal& terminal) {
  switch (question.view) {
    case View::opening:
      return print_opening(question, rows, terminal);
    case View::each:
      return print_each(question, rows, terminal);
    case View::rescue:
      return print_rescue(question, rows, terminal);
  }
}

void print_json(const Question& question, const std::vector<Row>& rows, Terminal& terminal) {
  const Incident& incident = question.incident;
  Json systems = Json::array();
  for (const Row& row : rows) systems.push_back(row_json(incident, row));
  const Json document = {{"seed", incident.seed},
                         {"capacity", capacity},
                         {"load_percent", incident.load_percent},
                         {"left_percent", incident.left_percent},
                         {"fault_ns", fault_second * 1s / 1ns},
                         {"heal_ns", incident.heal_second() * 1s / 1ns},
                         {"tries", question.naive.tries},
                         {"layers", question.naive.layers},
                         {"budget_percent", question.budget_percent},
                         {"amplification", amplification(question.naive)},
                         {"systems", systems}};
  terminal.line(document.dump());
}

void print_csv(const std::vector<Row>& rows, Terminal& terminal) {
  terminal.line("system,second,users,answered,calls");
  for (const Row& row : rows) {
    int second = 0;
    for (const Tally& one : row.record.seconds) {
      terminal.line(
          fmt::format("{},{},{},{},{}", row.name, second++, one.users, one.answered, one.calls));
    }
  }
}

}  // namespace dsys::service::storm

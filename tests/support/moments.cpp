// Which moments the reference meets in the runs of its grade. tests/grading/README.md has the form
// of moments.txt and defines the moments.
#include "common/formats/statements.hpp"
#include "common/grading/scoring.hpp"
#include "common/os/text_file.hpp"
#include "common/simulator/script.hpp"
#include "common/trace/value_text.hpp"
#include "tests/support/graded.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/report.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace dsys {
namespace {

using Words = std::vector<std::string_view>;
using Subject = std::pair<std::string_view, std::string_view>;  // "message", "Vote"
using Met = std::map<Subject, std::set<std::string_view>>;

Words moments_of(std::string_view kind) {
  if (kind == "message") return {"lost", "doubled", "repeated", "overtaken", "late"};
  if (kind == "timer") return {"rings", "outlasted", "overslept", "forgotten"};
  if (kind == "record") return {"taken", "unsynced", "synced"};
  return {"regained"};
}

// Events that one node meets in this order, in one life; with the same value of a field, if named.
struct Role {
  std::string_view name;
  std::string_view field;
  std::vector<simulator::Pattern> events;
};

struct Excuse {
  std::size_t line = 0;
  Words moments;
  Words subjects;
  bool is_needed = false;
};

struct Told {
  std::vector<Role> roles;
  std::vector<Excuse> excuses;

  explicit Told(const std::vector<Statement>& lines) {
    for (const Statement& line : lines) {
      std::string_view rest = line.rest;
      std::string_view head = take_until(rest, ':');
      if (rest.empty() || (line.word != "role" && line.word != "never")) {
        line.refuse("must be `role NAME [FIELD]: EVENTS` or `never MOMENT,... TYPES: reason`");
      }
      const std::string_view first = take_until(head, ' ');
      if (line.word == "never") {
        excuses.push_back({line.line, pieces_between(first, ','), pieces_between(head, ' ')});
        continue;
      }
      roles.push_back({first, head, {}});
      while (!rest.empty())
        roles.back().events.push_back(simulator::parse_pattern(take_until(rest, ';')));
    }
  }

  bool excuse(std::string_view subject, std::string_view moment) {
    const auto has = [](const Words& words, std::string_view word) {
      return words == Words{"*"} || std::count(words.begin(), words.end(), word) > 0;
    };
    const auto found = std::find_if(excuses.begin(), excuses.end(), [&](const Excuse& one) {
      return has(one.moments, moment) && has(one.subjects, subject);
    });
    if (found != excuses.end()) found->is_needed = true;
    return found != excuses.end();
  }
};

// Watches one run.
class MomentWatch final : public Observer {
 public:
  MomentWatch(const simulator::Topology& topology,
              const fault_injection::FaultDurations& fault_durations, const Told& told, Met& met)
      : fault_durations_(fault_durations), told_(told), met_(met) {
    for (const simulator::Participant& one : topology) {
      if (is_under_test(one.id) && !one.is_scripted) lives_[one.id];
    }
  }

  void observe(const Event& event) override {
    if (event.kind == EventKind::fault && event.text.find(" resumes") != std::string_view::npos) {
      resumed_ = event.time;
    }
    const auto life = lives_.find(event.node);
    if (event.message != nullptr && (life != lives_.end() || lives_.contains(event.peer))) {
      see_message(event);
    }
    if (life == lives_.end()) return;
    if (event.timer != nullptr) see_timer(event, life->second);
    see_roles(event, life->second);
    see_disk(event, life->second);
  }

 private:
  struct Flight {
    SharedValue message;  // so that no other gets its address
    std::uint64_t event = 0;
    Time sent{};
    std::optional<Time> arrived{};
  };
  struct Life {
    std::map<std::pair<std::string_view, std::string>, Time> armed;
    std::map<std::string_view, std::pair<Time, Time>> rung;  // when it was set, and rang
    std::set<std::string_view> unsynced;
    std::map<std::string_view, Time> synced;
    std::map<std::pair<std::string_view, std::string>, std::size_t> roles;  // events met so far
  };

  void see_message(const Event& event) {
    auto& met = met_[{"message", event.message->type_name()}];
    if (event.kind == EventKind::lose) met.insert("lost");
    if (event.kind == EventKind::send) {
      flights_[{event.node, event.peer, event.message}] = {event.message, event.number, event.time};
    }
    if (event.kind != EventKind::deliver) return;
    Flight& flight = flights_.at({event.peer, event.node, event.message});
    if (flight.arrived) {
      met.insert(event.time - *flight.arrived <= fault_durations_.short_time ? "doubled"
                                                                             : "repeated");
      return;
    }
    flight.arrived = event.time;
    std::uint64_t& latest = latest_[event.node];
    if (flight.event < latest) met.insert("overtaken");
    latest = std::max(latest, flight.event);
    const Duration flown = event.time - flight.sent;
    if (flown >= fault_durations_.long_time) met.insert("late");
    if (!lives_.contains(event.node)) return;
    for (const auto& [timer, times] : lives_[event.node].rung) {
      const bool is_outlasted = times.second >= flight.sent && flown >= times.second - times.first;
      if (is_outlasted) met_[{"timer", timer}].insert("outlasted");
    }
  }

  void see_timer(const Event& event, Life& life) {
    const std::pair timer{event.timer->type_name(), fields_text(event.timer->value())};
    auto& met = met_[{"timer", timer.first}];
    if (event.kind == EventKind::timer) {
      met.insert("rings");
      if (resumed_ == event.time) met.insert("overslept");
      life.rung[timer.first] = {life.armed[timer], event.time};
    }
    life.armed[timer] = event.time;
    if (event.kind != EventKind::set_timer) life.armed.erase(timer);
  }

  void see_roles(const Event& event, Life& life) {
    for (const Role& role : told_.roles) {
      const auto is_meant = [&](const simulator::Pattern& one) {
        return simulator::is_meant_by(one, event);
      };
      if (std::none_of(role.events.begin(), role.events.end(), is_meant)) continue;
      const auto which = field_text(simulator::content_of(event)->value(), role.field);
      std::size_t& next = life.roles[{role.name, which.value_or("")}];
      if (next < role.events.size() && is_meant(role.events[next])) ++next;
      if (next == role.events.size()) met_[{"role", role.name}].insert("regained");
    }
  }

  void see_disk(const Event& event, Life& life) {
    if (event.kind == EventKind::write) {
      met_[{"record", event.record->type_name()}];
      life.unsynced.insert(event.record->type_name());
    } else if (event.kind == EventKind::sync) {
      for (const auto record : std::exchange(life.unsynced, {})) life.synced[record] = event.time;
    } else if (event.kind == EventKind::crash || event.kind == EventKind::power_loss) {
      for (const auto record : life.unsynced) {
        met_[{"record", record}].insert(event.kind == EventKind::crash ? "unsynced" : "taken");
      }
      for (const auto& [record, time] : life.synced) {
        if (time == event.time) met_[{"record", record}].insert("synced");
      }
      for (const auto& [timer, set] : life.armed) met_[{"timer", timer.first}].insert("forgotten");
      life = {};
    }
  }

  const fault_injection::FaultDurations& fault_durations_;
  const Told& told_;
  Met& met_;
  std::map<NodeId, Life> lives_;  // of those that a learner's program would play
  std::map<std::tuple<NodeId, NodeId, const AnyValue*>, Flight> flights_;
  std::map<NodeId, std::uint64_t> latest_;  // the last send whose message it has got
  std::optional<Time> resumed_;
};

// Searches are left out: not every program can be searched.
Met met_in_grade(const problem::Problem& problem, const Told& told) {
  Met met;
  for (const Role& role : told.roles) met[{"role", role.name}];
  const auto watched = [&](const grading::GradedRun& run) -> grading::Outcome {
    if (run.kind == grading::RunKind::search) return {};
    const simulator::Scenario& scenario = scenario_named(problem, run.scenario);
    MomentWatch watch(scenario.topology(problem.reference, scenario.nodes), problem.fault_durations,
                      told, met);
    return {problem.run(scenario, problem.reference,
                        problem::properties_named(problem.properties, run.properties),
                        run.options(), {&watch})};
  };
  CHECK(grading::grade(problem.rubric, {.fault_durations = problem.fault_durations, .run = watched})
            .points == 100);
  return met;
}

}  // namespace

void check_moments(const problem::Problem& problem) {
  const std::string folder = fmt::format("tests/grading/{}", problem.name);
  const std::string file = fmt::format("{}/{}/moments.txt", source_folder, folder);
  const auto text = read_text_file(file, 1'000'000);
  REQUIRE(text.has_value());
  Told told(statements_of(file, *text));
  std::string table = "| what | comes | never comes |\n|---|---|---|\n";
  std::string holes;
  for (const auto& [subject, met] : met_in_grade(problem, told)) {
    Words come;
    Words never;
    for (const std::string_view moment : moments_of(subject.first)) {
      (met.contains(moment) ? come : never).push_back(moment);
      if (met.contains(moment) || told.excuse(subject.second, moment)) continue;
      holes += fmt::format("\n  never {} {}", moment, subject.second);
    }
    table += fmt::format("| {} `{}` | {} | {} |\n", subject.first, subject.second,
                         fmt::join(come, ", "), fmt::join(never, ", "));
  }
  CHECK_MESSAGE(holes.empty(), "add a drill, or a reason to ", file, holes);
  for (const Excuse& one : told.excuses) {
    CHECK_MESSAGE(one.is_needed, file, ":", one.line, ": these moments come; take the line out");
  }
  write_report(problem.name, "moments", table);
}

}  // namespace dsys

// `dsys queue delivery`: a consumer dies at a record, before the work, after it, or after the
// commit; and what becomes of all records by each way to deliver. Everything is counted from the
// runs.
#include "common/core/error.hpp"
#include "common/core/numbers.hpp"
#include "common/formats/json.hpp"
#include "common/terminal/terminal.hpp"
#include "problems/queue/commands/commands.hpp"
#include "problems/queue/harness/participants.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::queue {
namespace {

using problem::CustomValues;
using problem::last_value;
using terminal::Terminal;

constexpr std::uint32_t records_made = 12;

using Steps = std::vector<std::string>;

// The fourth record is struck, and a successor goes on.
struct CrashPoint {
  std::string_view name;
  std::string_view title;
  Steps consumer;   // crashes, and another member of the group has its partition
  Steps processor;  // of transactions: crashes, and its place is taken by a new one
};

const std::vector<CrashPoint>& crash_points() {
  static const std::string successor = "after 300ms restart x1";
  static const std::vector<CrashPoint> all{
      {.name = "before-work",
       .title = "before the work",
       .consumer = {"when n1 sends Apply offset=3 lose-message", "crash n1"},
       .processor = {"when x1 sends WriteResult number=4 lose-message", "crash x1", successor}},
      {.name = "after-work",
       .title = "after the work",
       .consumer = {"when n1 receives Applied offset=3 crash n1"},
       .processor = {"when x1 receives ResultWritten number=4 crash x1", successor}},
      {.name = "after-commit",
       .title = "after the commit",
       .consumer = {"when g1 receives OffsetCommit offset>=4 crash n1"},
       .processor = {"when b1 receives EndTransaction next=4 crash x1", successor}}};
  return all;
}

// --- What becomes of the records ---

struct Fates {
  std::uint32_t lost = 0;
  std::uint32_t repeated = 0;    // effects too many
  std::uint32_t disordered = 0;  // processed for the first time behind a later one of their key
};

class Tally final : public Observer {
 public:
  void observe(const Event& event) override {
    if (const auto* const one = output_of<Processed>(event)) count(one->offset, one->record.key);
    if (const auto* const one = output_of<ResultSeen>(event)) count(one->number, "");
  }
  Fates fates() const {
    Fates fates{.lost = records_made - static_cast<std::uint32_t>(effects_.size()),
                .disordered = disordered_};
    for (const auto& one : effects_) fates.repeated += one.second - 1;
    return fates;
  }

 private:
  void count(std::uint64_t place, const std::string& key) {
    const bool is_first = effects_[place]++ == 0;
    std::uint64_t& latest = latest_[key];
    if (is_first && place < latest) ++disordered_;
    latest = std::max(latest, place);
  }

  std::map<std::uint64_t, std::uint32_t> effects_;  // by the record's place in its topic
  std::map<std::string, std::uint64_t> latest_;
  std::uint32_t disordered_ = 0;
};

// --- The ways to deliver ---

Topology consumers_and_store(const Implementation& consumers, unsigned count) {
  return topology_of(consumers, count,
                     {.clients = {{.records = records_made, .pause = 80ms, .keys = 3}},
                      .store = {.work_time = 5ms}});
}

Topology processor_and_topics(const Implementation& others, unsigned /*count*/) {
  return topology_of(others, 1, {.processor = ProcessorPlan{records_made}});
}

struct Way {
  std::string_view name;
  std::string_view title;
  Implementation nodes;
  Steps CrashPoint::*script = &CrashPoint::consumer;
  Topology (*topology)(const Implementation& nodes, unsigned count) = &consumers_and_store;
};

std::vector<Way> all_ways() {
  std::vector<Way> all;
  for (const problem::Alternative& one : problem().alternatives) {
    all.push_back({.name = one.name, .title = one.title, .nodes = one.nodes});
  }
  all.push_back({.name = "transaction",
                 .title = "the effect is a record in another topic, and it counts together with "
                          "the offset or not at all",
                 .nodes = problem().reference,
                 .script = &CrashPoint::processor,
                 .topology = &processor_and_topics});
  return all;
}

Fates played(const Way& way, const CrashPoint& point, std::uint64_t seed) {
  const simulator::Scenario scenario{.id = "",
                                     .name = "delivery",
                                     .title = point.title,
                                     .look_for = "",
                                     .nodes = 2,
                                     .length = 3s,
                                     .link = {.delay = simulator::Delay::fixed(1ms)},
                                     .topology = way.topology};
  Tally tally;
  (void)problem().run(scenario, way.nodes, {}, {.seed = seed, .script = point.*way.script},
                      {&tally});
  return tally.fates();
}

std::string in_words(const Fates& fates) {
  std::vector<std::string> words;
  if (fates.lost > 0) words.push_back(fmt::format("{} lost", fates.lost));
  if (fates.repeated > 0) words.push_back(fmt::format("{} twice", fates.repeated));
  if (fates.disordered > 0) words.push_back(fmt::format("{} too late", fates.disordered));
  return words.empty() ? "each once" : fmt::format("{}", fmt::join(words, ", "));
}

Json in_json(const Way& way, const CrashPoint& point, const Fates& fates) {
  return {{"delivery", way.name}, {"crash", point.name},        {"records", records_made},
          {"lost", fates.lost},   {"repeated", fates.repeated}, {"disordered", fates.disordered}};
}

// --- The question ---

std::vector<CrashPoint> points_of(const std::string& word) {
  if (word.empty()) return crash_points();
  std::vector<std::string_view> names;
  for (const CrashPoint& one : crash_points()) {
    if (one.name == word) return {one};
    names.push_back(one.name);
  }
  throw UsageError(
      fmt::format("--crash {}: must be one of {}", in_quotes(word), fmt::join(names, ", ")));
}

void deliver(const CustomValues& values, bool json, Terminal& terminal) {
  const std::uint64_t seed =
      parse_integer("--seed", last_value(values, "seed", "1"), 0, UINT32_MAX);
  const std::vector<CrashPoint> points = points_of(last_value(values, "crash", ""));
  const std::vector<Way> ways = all_ways();
  if (json) {
    Json runs = Json::array();
    for (const Way& way : ways) {
      for (const CrashPoint& point : points) {
        runs.push_back(in_json(way, point, played(way, point, seed)));
      }
    }
    return terminal.line(Json{{"seed", seed}, {"runs", runs}}.dump());
  }
  terminal.paragraph(fmt::format(
      "{} records, and the consumer dies at the fourth. Another one goes on.", records_made));
  terminal.line();
  std::string head = fmt::format("{:<14}", "it dies");
  for (const CrashPoint& point : points) head += fmt::format("{:>18}", point.title);
  terminal.line(terminal.styled(terminal::Style::strong, head));
  for (const Way& way : ways) {
    std::string line = fmt::format("{:<14}", way.name);
    for (const CrashPoint& point : points) {
      line += fmt::format("{:>18}", in_words(played(way, point, seed)));
    }
    terminal.line(line);
  }
  terminal.line();
  for (const Way& way : ways) {
    terminal.paragraph(fmt::format("{}: {}.", way.name, way.title));
  }
  terminal.paragraph(
      "To see one of them at work: dsys queue demo --delivery NAME, and the last one: dsys queue "
      "demo --scenario transaction");
}

}  // namespace

problem::CustomSubcommand delivery_verb() {
  return {.name = "delivery",
          .summary = "what becomes of records when a consumer dies, by each way to deliver",
          .options = {{.flag = "--crash",
                       .value = "POINT",
                       .help = "before-work, after-work or after-commit; else each of them"},
                      {.flag = "--seed",
                       .value = "S",
                       .help = "the number that all chance comes from"}},
          .show = deliver};
}

}  // namespace dsys::queue

// `dsys cache writes`: past the cache, through it, or behind it. How long a user waits, and what is
// gone when the cache dies; everything is measured in runs of one scenario.
#include "common/formats/json.hpp"
#include "common/terminal/terminal.hpp"
#include "problems/cache/commands/commands.hpp"
#include "problems/cache/harness/parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

namespace dsys::cache {
namespace {

using terminal::Terminal;

struct Measured {
  Duration write{};  // the median, as a user waits for it
  Duration read{};
  std::size_t lost = 0;  // writes that were confirmed, and are not in the database
};

// What the users of a run have seen.
class Waits final : public Observer {
 public:
  void observe(const Event& event) override {
    if (event.kind == EventKind::emit) {
      if (output_of<Committed>(event) != nullptr) ++committed_;
    } else if (event.kind == EventKind::send) {
      if (const auto* const read = message_of<ReadRequest>(event)) {
        asked_at_[read->request] = event.time;
      } else if (const auto* const write = message_of<WriteRequest>(event)) {
        asked_at_[write->request] = event.time;
      }
    } else if (event.kind == EventKind::deliver) {
      if (const auto* const read = message_of<ReadReply>(event)) {
        reads_.push_back(event.time - asked_at_[read->request]);
      } else if (const auto* const write = message_of<WriteReply>(event)) {
        writes_.push_back(event.time - asked_at_[write->request]);
      }
    }
  }
  Measured measured() const {
    return {.write = median_of(writes_),
            .read = median_of(reads_),
            .lost = writes_.size() - std::min(committed_, writes_.size())};
  }

 private:
  static Duration median_of(std::vector<Duration> all) {
    if (all.empty()) return {};
    std::sort(all.begin(), all.end());
    return all[all.size() / 2];
  }

  std::map<RequestNumber, Time> asked_at_;
  std::vector<Duration> reads_;
  std::vector<Duration> writes_;
  std::size_t committed_ = 0;
};

Measured measure(const problem::Alternative& way) {
  Waits waits;
  (void)problem().run(problem::scenario_named(problem(), way.scenario), way.nodes, {}, {},
                      {&waits});
  return waits.measured();
}

void compare_writes(const problem::CustomValues& /*values*/, bool json, Terminal& terminal) {
  if (json) {
    Json ways = Json::array();
    for (const problem::Alternative& way : problem().alternatives) {
      const Measured seen = measure(way);
      ways.push_back({{"writes", way.name},
                      {"write_ms", seen.write / 1ms},
                      {"read_ms", seen.read / 1ms},
                      {"lost", seen.lost}});
    }
    return terminal.line(Json{{"ways", ways}}.dump());
  }
  terminal.paragraph(
      "A user writes a row and reads it, ten times. The database is 10 ms away, and once the cache "
      "dies.");
  terminal.line();
  terminal.line(terminal.styled(terminal::Style::strong,
                                fmt::format("{:<10}{:>15}{:>15}{:>22}", "", "a write takes",
                                            "a read takes", "confirmed and lost")));
  for (const problem::Alternative& way : problem().alternatives) {
    const Measured seen = measure(way);
    terminal.line(fmt::format("{:<10}{:>15}{:>15}{:>22}", way.name, to_string(seen.write),
                              to_string(seen.read),
                              seen.lost == 0 ? "none" : fmt::format("{} of 10", seen.lost)));
  }
  terminal.line();
  for (const problem::Alternative& way : problem().alternatives) {
    terminal.paragraph(fmt::format("{}: {}.", way.name, way.title));
  }
  terminal.paragraph("To see one of them at work: dsys cache demo --writes NAME");
}

}  // namespace

problem::CustomSubcommand writes_verb() {
  return {.name = "writes",
          .summary = "past the cache, through it or behind it: who waits, and what can be lost",
          .options = {},
          .show = compare_writes};
}

}  // namespace dsys::cache

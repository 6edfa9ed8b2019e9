#include "problems/cache/commands/metrics.hpp"

#include "common/properties/checker_support.hpp"
#include "common/properties/metrics.hpp"
#include "problems/cache/messages.hpp"

#include <fmt/format.h>

#include <map>
#include <string>
#include <string_view>
#include <utility>

namespace dsys::cache {
namespace {

using properties::delivered;
using properties::Histogram;
using properties::Metric;
using properties::sent;

void count_at(Metric& metric, std::string_view part, const Event& event) {
  metric.add(fmt::format(R"({}="{}")", part, event.node));
}

class Metrics final : public properties::Summary {
 public:
  void observe(const Event& event) override {
    if (const auto* const reply = sent<GetReply>(event)) {
      count_at(reply->outcome == Outcome::hit    ? hits_
               : reply->outcome == Outcome::load ? misses_
                                                 : waits_,
               "cache", event);
    } else if (delivered<Fill>(event) != nullptr) {
      count_at(fills_, "cache", event);
    } else if (sent<Invalidated>(event) != nullptr) {
      count_at(invalidations_, "cache", event);
    } else if (const auto* const load = sent<Load>(event)) {
      count_at(loads_, "application", event);
      open_.try_emplace({event.node, load->call}, event.time);
    } else if (const auto* const loaded = delivered<Loaded>(event)) {
      const auto open = open_.extract({event.node, loaded->call});
      if (!open.empty()) load_times_.observe(event.time - open.mapped());
    } else if (const auto* const read = delivered<ReadRequest>(event)) {
      asked_[{event.peer, read->request}] = read->key;
    } else if (const auto* const answer = sent<ReadReply>(event)) {
      note_answer(event, *answer);
    } else if (const auto* const committed = output_of<Committed>(event)) {
      over_[{committed->key, committed->row.version - 1}] = event.time;
    }
  }
  std::string text() const override {
    std::string out;
    for (const Metric* const one :
         {&hits_, &misses_, &waits_, &fills_, &invalidations_, &loads_, &turned_away_}) {
      out += one->text();
    }
    out += load_times_.text();
    out += ages_.text();
    out.pop_back();  // the last end of line is the terminal's
    return out;
  }

 private:
  void note_answer(const Event& event, const ReadReply& answer) {
    const auto asked = asked_.extract({event.peer, answer.request});
    if (answer.status == Status::busy) count_at(turned_away_, "application", event);
    if (asked.empty() || answer.status == Status::busy) return;
    const auto over = over_.find({asked.mapped(), answer.row.version});
    ages_.observe(over == over_.end() ? Duration{} : event.time - over->second);
  }

  Metric hits_{"cache_hits_total", "Requests for rows that were there."};
  Metric misses_{"cache_misses_total", "Requests that were told to load the row."};
  Metric waits_{"cache_waits_total", "Requests that were told to wait for another."};
  Metric fills_{"cache_fills_total", "Rows that came, whether or not they were taken."};
  Metric invalidations_{"cache_invalidations_total", "Changes that were heard of."};
  Metric loads_{"database_loads_total", "Loads that were begun, or begun again."};
  Metric turned_away_{"application_busy_total", "Users who were told that the database is busy."};
  Histogram load_times_{"database_load_duration_seconds", "From the load to the row."};
  Histogram ages_{"application_row_staleness_seconds",
                  "For how long a row was out of date when a user got it; 0: it was current."};

  std::map<std::pair<NodeId, Call>, Time> open_;
  std::map<std::pair<NodeId, RequestNumber>, std::string> asked_;
  std::map<std::pair<std::string, Version>, Time> over_;  // when the next version came
};

}  // namespace

std::unique_ptr<properties::Summary> make_metrics() {
  return std::make_unique<Metrics>();
}

}  // namespace dsys::cache

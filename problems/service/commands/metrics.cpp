#include "problems/service/commands/metrics.hpp"

#include "common/properties/metrics.hpp"
#include "problems/service/properties/caller_book.hpp"

#include <fmt/format.h>

#include <string>

namespace dsys::service {
namespace {

using properties::Metric;

std::string labels_of(NodeId caller, const CallerBook& book) {
  return fmt::format(R"(caller="{}",service="{}")", caller, book.config.service);
}

class Metrics final : public properties::Summary {
 public:
  void observe(const Event& event) override {
    now_ = event.time;
    if (sent<Instances>(event) != nullptr || sent<Changes>(event) != nullptr ||
        sent<Compacted>(event) != nullptr) {
      answers_.add(
          fmt::format(R"(registry="{}",type="{}")", event.node, event.message->type_name()));
    }
    CallerBook* const book = books_.open(event);
    if (book == nullptr) return;
    if (properties::is_boot(event)) begin_series(labels_of(event.node, *book));
    if (const Request* const request = book->request_of(event)) count(event, *book, *request);
    book->enter(event);
  }
  std::string text() const override {
    std::string out = requests_.text() + durations_.text() + attempts_.text() + retries_.text() +
                      gauges() + answers_.text();
    out.pop_back();  // the last end of line is the terminal's
    return out;
  }

 private:
  // Without a series at zero a ratio has no value until the first failure, and rate() misses that.
  void begin_series(const std::string& labels) {
    for (const Status code : {Status::ok, Status::unavailable, Status::unknown}) {
      requests_.add(fmt::format(R"({},code="{}")", labels, enumerator_name(code)), 0);
    }
    for (const Status reason : {Status::refused, Status::timed_out}) {
      retries_.add(fmt::format(R"({},reason="{}")", labels, enumerator_name(reason)), 0);
    }
  }
  // A call or an answer leaves: the attempt before it is over.
  void count(const Event& event, const CallerBook& book, const Request& request) {
    const std::string labels = labels_of(event.node, book);
    const auto* const answer = sent<CallReply>(event);
    if (answer != nullptr) {
      requests_.add(fmt::format(R"({},code="{}")", labels, enumerator_name(answer->status)));
      durations_.observe(event.time - request.at);
    }
    const Attempt* const last = book.last_of(request);
    if (last == nullptr) return;
    const auto end = enumerator_name(last->status.value_or(Status::timed_out));
    attempts_.add(fmt::format(R"({},target="{}",code="{}")", labels, last->address, end));
    if (answer == nullptr) retries_.add(fmt::format(R"({},reason="{}")", labels, end));
  }
  std::string gauges() const {
    Metric open{"service_requests_in_flight", "Requests that are not answered yet."};
    Metric circuits{"service_circuit_state", "Of a breaker: 0 closed, 1 open, 2 half open."};
    Metric instances{"registry_instances", "Addresses in the list of a caller."};
    Metric ages{"registry_snapshot_age_seconds", "Since a caller's list was replaced last."};
    for (const auto& [caller, book] : books_.all) {
      const std::string labels = labels_of(caller, book);
      open.add(labels, static_cast<double>(book.open_requests.size()));
      instances.add(labels, static_cast<double>(book.listed.size()));
      ages.add(labels, properties::seconds_of(now_ - book.taken_at));
      for (const NodeId address : book.listed) {
        const Health health = book.health_of(address);
        const bool is_closed = health.failures_least < book.config.open_after;
        circuits.add(fmt::format(R"({},target="{}")", labels, address),
                     is_closed ? 0 : (now_ < health.shut_until ? 1 : 2));
      }
    }
    return open.text() + circuits.text() + instances.text() + ages.text();
  }

  Books<CallerBook> books_;
  Time now_{};
  Metric requests_{"service_requests_total", "Requests that were answered, by the answer."};
  Metric attempts_{"service_attempts_total", "Calls to instances, by how they ended."};
  Metric retries_{"service_retries_total", "Attempts after the first, by how the last one ended."};
  Metric answers_{"registry_answers_total",
                  "Lists, changes and refusals that a registry has sent."};
  properties::Histogram durations_{"service_request_duration_seconds",
                                   "From a request to its answer, retries included."};
};

}  // namespace

std::unique_ptr<properties::Summary> make_metrics() {
  return std::make_unique<Metrics>();
}

}  // namespace dsys::service

// SV-S8, SV-S9 and SV-Q1: what keeps an overload from growing, and lets people see it.
#include "common/core/ordered.hpp"
#include "problems/service/properties/caller_book.hpp"
#include "problems/service/rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace dsys::service {
namespace {

// The request that is being tried again; null if the event is another.
const Request* retried(const CallerBook& book, const Event& event) {
  const Request* const request = sent<Call>(event) == nullptr ? nullptr : book.request_of(event);
  return request == nullptr || request->attempts.empty() ? nullptr : request;
}

// --- SV-S8 ---

Reason retries_are_few(const CallerBook& book, const Event& event) {
  const Request* const request = retried(book, event);
  if (request == nullptr) return std::nullopt;
  const Attempt& last = *book.last_of(*request);
  if (request->attempts.size() >= book.config.attempts) {
    return fmt::format("{} makes attempt {} for request {}; {} are allowed", event.node,
                       request->attempts.size() + 1, last.request, book.config.attempts);
  }
  if (!book.pace.is_punctual()) return std::nullopt;
  if (last.status && is_final(*last.status) && !last.is_unclear) {
    return fmt::format("{} tries request {} again: {} has answered \"{}\", which is final",
                       event.node, last.request, last.address, enumerator_name(*last.status));
  }
  if (book.budget_most >= price_of_retry) return std::nullopt;
  return fmt::format(
      "{} tries request {} again, and its budget has at most {} hundredths of a token", event.node,
      last.request, book.budget_most);
}

// --- SV-S9 ---

struct RetriesAreSpread {
  struct Pause {
    NodeId caller{};
    Duration limit{};
    Duration length{};
    bool follows_refusal = false;
    Time began{};
    bool is_fair = true;  // it would have been seen, however long it had been drawn
  };
  const Books<CallerBook>& books;
  std::vector<Pause> pauses;

  // Of the pauses that a crash or the end of the run cuts through, only the short ones are seen.
  static bool is_cut(const Pause& pause, Time now) { return pause.began + pause.limit > now; }
  void stop_seeing(NodeId caller, Time now) {
    for (Pause& one : pauses) {
      if (one.caller == caller && is_cut(one, now)) one.is_fair = false;
    }
  }
  Reason observe_before(const Event& event) {
    if (properties::is_crash(event)) stop_seeing(event.node, event.time);
    if (event.kind == EventKind::fault) {
      for (const auto& [node, one] : books.all) {
        const bool is_paused = event.text.starts_with(to_string(node) + " pauses");
        if (is_paused || !one.pace.is_punctual()) stop_seeing(node, event.time);
      }
    }
    const CallerBook* const book = books.current;
    if (book == nullptr) return std::nullopt;
    const Request* const request = book->pace.is_punctual() ? retried(*book, event) : nullptr;
    // Of a request that comes again, earlier attempts may count for the limit or not.
    if (request == nullptr || request->answer) return std::nullopt;
    return note(*book, event, *request);
  }
  Reason note(const CallerBook& book, const Event& event, const Request& request) {
    const Attempt& last = *book.last_of(request);
    const Pause pause{event.node, book.pause_limit(request), std::max(event.time - last.end, 0ns),
                      last.status == Status::refused, last.end};
    pauses.push_back(pause);
    if (pause.length <= pause.limit + 2 * slack) return std::nullopt;
    return fmt::format("{} pauses for {} after attempt {} of request {}; the limit is {}",
                       event.node, rounded(pause.length), last.number, last.request,
                       to_string(pause.limit));
  }
  Reason finish(const properties::RunEnd& run_end) const {
    Duration limit{};
    for (const Pause& one : pauses) {
      if (one.limit <= limit) continue;
      limit = one.limit;
      if (Reason reason = judge_spread(limit, run_end.time)) return reason;
    }
    Reason reason = find_fixed_pause();
    return reason ? reason : find_lockstep();
  }
  Reason judge_spread(Duration limit, Time end) const {
    constexpr int enough = 400;
    int count = 0;
    Duration least = limit;
    Duration most{};
    std::vector<Duration> fair;
    for (const Pause& one : pauses) {
      if (one.limit != limit) continue;
      ++count;
      least = std::min(least, one.length);
      most = std::max(most, one.length);
      if (one.is_fair && !is_cut(one, end)) fair.push_back(one.length);
    }
    if (count < enough) return std::nullopt;
    if (least == most) {
      return fmt::format("{} requests that have failed together all come back together, after {}",
                         count, rounded(most));
    }
    const bool sees_long_ones = std::ssize(fair) >= enough;
    if (10 * least > 6 * limit || (sees_long_ones && 10 * most < 9 * limit)) {
      return fmt::format("{} retries that may pause for up to {} all come back after {} to {}",
                         count, to_string(limit), rounded(least), rounded(most));
    }
    if (!sees_long_ones) return std::nullopt;
    std::array<int, 10> tenths{};
    for (const Duration length : fair) {
      ++tenths.at(static_cast<std::size_t>(10 * (length - least) / (most - least + 1ns)));
    }
    const std::int64_t fullest = *std::max_element(tenths.begin(), tenths.end());
    if (5 * fullest <= std::ssize(fair)) return std::nullopt;
    return fmt::format(
        "{} of {} retries come back in one tenth of the time up to {}; a fifth of them may",
        fullest, fair.size(), to_string(limit));
  }
  // Chance that is used after a refusal only, or after a time-out only.
  Reason find_fixed_pause() const {
    constexpr std::size_t enough = 25;
    Map<std::pair<bool, Duration>, std::vector<Duration>> lengths;
    for (const Pause& one : pauses) lengths[{one.follows_refusal, one.limit}].push_back(one.length);
    for (const auto& [kind, all] : lengths) {
      const bool is_fixed = std::count(all.begin(), all.end(), all.front()) == std::ssize(all);
      if (!is_fixed || all.size() < enough || kind.second < 10 * slack) continue;
      return fmt::format("after {}, all {} retries that may pause for up to {} pause for {}",
                         kind.first ? "a refusal" : "a time-out", all.size(),
                         to_string(kind.second), rounded(all.front()));
    }
    return std::nullopt;
  }
  // Two callers whose chance begins alike.
  Reason find_lockstep() const {
    std::array<std::vector<Duration>, 2> drawn;
    for (const Pause& one : pauses) drawn.at(node_number(one.caller) % 2).push_back(one.length);
    if (drawn[0] != drawn[1] || drawn[0].size() < 10) return std::nullopt;
    return "n1 and n2 draw the same pauses: their chance must come from their own seeds";
  }
};

// --- SV-Q1 ---

Reason judge_counting(const CallerBook& book, const Event& event) {
  if (!book.pace.is_punctual()) return std::nullopt;
  if (const auto* const counted = output_of<Attempted>(event)) {
    if (book.find_uncounted(*counted, event.time)) return std::nullopt;
    return fmt::format(
        "{} emits Attempted with status={} and took={}: no attempt that is still to be counted has "
        "that status and that age",
        event.node, enumerator_name(counted->status), rounded(counted->took));
  }
  if (!is_input(event)) return std::nullopt;
  for (const std::size_t place : book.uncounted) {
    const Attempt& one = book.attempts[place];
    if (event.time <= one.end + 2 * slack) continue;
    return fmt::format("{} has not counted attempt {} of request {}, which was over at {}",
                       event.node, one.number, one.request, rounded(one.end));
  }
  return std::nullopt;
}

struct EveryAttemptIsCounted {
  const Books<CallerBook>& callers;
  Set<std::string> series;  // of n1, which stands for all

  Reason observe_before(const Event& event) {
    constexpr std::size_t series_most = 10;
    const auto* const counted = output_of<Attempted>(event);
    const bool is_sample = counted != nullptr && node_number(event.node) == 1;
    if (is_sample) series.insert(counted->series);
    if (is_sample && series.size() > series_most) {
      return fmt::format("{} has made {} time series already, such as \"{}\"", event.node,
                         series.size(), counted->series);
    }
    return callers.current == nullptr ? std::nullopt : judge_counting(*callers.current, event);
  }
};

}  // namespace

std::vector<Property> limit_properties() {
  return {properties::always<ByThe<CallerBook, retries_are_few>>(
              {"SV-S8", "Few retries",
               "Only what was refused or had no answer is tried again: so many times for a "
               "request, within a budget for all, and not what a lower layer has given up.",
               "Google SRE book, chapter 21"}),
          properties::eventually<RetriesAreSpread>(
              {"SV-S9", "Jitter",
               "Those who have failed together do not come back together: their pauses are spread "
               "evenly up to a limit that doubles.",
               "AWS Architecture Blog, exponential backoff and jitter"}),
          properties::always<EveryAttemptIsCounted>(
              {"SV-Q1", "Every attempt is counted",
               "Each attempt is counted once, with its end and its duration, in one of a few time "
               "series.",
               "Prometheus, metric and label naming"})};
}

}  // namespace dsys::service

// SV-S5, SV-S10, SV-S11 and SV-L1: whom a caller calls, and when it may stop trying.
#include "problems/service/properties/caller_book.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace dsys::service {
namespace {

std::string_view phrase_of(Claim claim) {
  if (claim == Claim::listed) return "which is in its list";
  return claim == Claim::recovered ? "whose breaker is closed, or has been open long enough"
                                   : "which has just left the list with most of the others";
}

// So often that no chance explains it: less than once in 400 million.
Reason find_passed_over(const CallerBook& book, const Event& event, Claim claim) {
  constexpr std::uint32_t rounds = 20;
  if (sent<Call>(event) == nullptr) return std::nullopt;
  for (const auto& [address, health] : book.healths) {
    if (health.passed_over <= rounds * book.healths.size()) continue;
    if (address == event.peer || health.claim != claim) continue;
    return fmt::format("{} gives none of {} calls in a row to {}, {}", event.node,
                       health.passed_over, address, phrase_of(claim));
  }
  return std::nullopt;
}

bool must_go_on(const CallerBook& book, const Request& request, Status said, Time now) {
  const Duration to_spare = request.due() - now - book.config.travel_time - slack;
  const Attempt* const last = book.last_of(request);
  // Who says of an answered request that nothing was done, and has not before, takes it as new.
  const bool is_new = !request.answer || (said == Status::unavailable && request.answer != said);
  if (last == nullptr) return is_new && to_spare > 0ns;
  return !last->is_unclear && book.is_retryable(request) && to_spare > book.pause_limit(request) &&
         book.has_token_for_all(now);
}

// It gives up, or goes where it has been, although such an address is there.
Reason find_unasked(const CallerBook& book, const Event& event, Claim claim) {
  const Request* const request = book.request_of(event);
  if (request == nullptr) return std::nullopt;
  const auto* const answer = sent<CallReply>(event);
  const bool gives_up = answer != nullptr && is_failure(answer->status) &&
                        must_go_on(book, *request, answer->status, event.time);
  const bool goes_back = answer == nullptr && book.was_at(*request, event.peer);
  if (!gives_up && !goes_back) return std::nullopt;
  for (const auto& [address, health] : book.healths) {
    if (goes_back && book.was_at(*request, address)) continue;
    if (book.claim_of(address, event.time) != claim) continue;
    if (goes_back) {
      return fmt::format("{} gives request {} to {} once more, and has not tried {}, {}",
                         event.node, request->call.request, event.peer, address, phrase_of(claim));
    }
    return fmt::format("{} gives request {} up after {} of {} attempts, and could call {}, {}",
                       event.node, answer->request, request->attempts.size(), book.config.attempts,
                       address, phrase_of(claim));
  }
  return std::nullopt;
}

Reason find_neglected(const CallerBook& book, const Event& event, Claim claim) {
  Reason reason = find_unasked(book, event, claim);
  return reason ? reason : find_passed_over(book, event, claim);
}

// --- SV-S5 ---

// Within five standard deviations of a choice by chance, or more.
Reason shares_are_equal(const CallerBook& book, const Event& event) {
  constexpr std::uint32_t share = 200;
  constexpr std::uint32_t tolerance = 65;
  if (book.quiet_calls == share * book.listed.size()) {
    for (const NodeId address : book.listed) {
      const std::uint32_t calls = book.health_of(address).share;
      if (calls + tolerance >= share && calls <= share + tolerance) continue;
      return fmt::format("of {} calls {} gives {} to {}, one of {} instances", book.quiet_calls,
                         event.node, calls, address, book.listed.size());
    }
  }
  return find_passed_over(book, event, Claim::listed);
}

// --- SV-L1 ---

Reason find_idle(const CallerBook& book, const Event& event) {
  for (const Request* const open : book.open_requests) {
    const Request& request = *open;
    const RequestNumber number = request.call.request;
    const Attempt* const last = book.last_of(request);
    if (last == nullptr) {
      return fmt::format("{} has neither passed request {} on nor answered it", event.node, number);
    }
    if (!last->status || event.time > request.due()) continue;  // SV-S6
    const bool is_done = is_final(*last->status) && !last->is_unclear;
    if (!is_done && event.time - last->end <= book.config.backoff_max + 2 * slack) continue;
    return fmt::format(
        "{} has done nothing for request {} since attempt {} ended with \"{}\" at {}", event.node,
        number, last->number, enumerator_name(*last->status), rounded(last->end));
  }
  return std::nullopt;
}

Reason another_one_is_asked(const CallerBook& book, const Event& event) {
  if (!book.pace.is_punctual()) return std::nullopt;
  if (is_input(event)) return find_idle(book, event);
  const Request* const request = book.request_of(event);
  const Attempt* const last = request == nullptr ? nullptr : book.last_of(*request);
  const auto* const answer = sent<CallReply>(event);
  if (last != nullptr && !last->status && (answer == nullptr || is_failure(answer->status))) {
    return fmt::format(
        "{} gives attempt {} of request {} up after {}, and {} has {} to answer{}", event.node,
        last->number, last->request, rounded(event.time - last->at), last->address,
        rounded(last->end - last->at),
        request->heard.empty() ? "" : "; a reply of another attempt or sender does not end it");
  }
  return find_unasked(book, event, Claim::listed);
}

// --- SV-S10 ---

Reason the_broken_are_left_alone(const CallerBook& book, const Event& event) {
  if (event.kind != EventKind::send || !book.pace.is_punctual()) return std::nullopt;
  const Health health = book.health_of(event.peer);
  const bool is_broken =
      sent<Call>(event) != nullptr && health.failures_least >= book.config.open_after;
  if (is_broken && event.time + 2 * slack < health.shut_until) {
    return fmt::format(
        "{} calls {}, which has failed {} calls in a row: its breaker is open until {}", event.node,
        event.peer, health.failures_least, rounded(health.shut_until));
  }
  if (is_broken && event.time + slack < health.probe_until) {
    return fmt::format(
        "the breaker of {} is half open, and {} gives it a second call before the first has ended",
        event.peer, event.node);
  }
  return find_neglected(book, event, Claim::recovered);
}

// --- SV-S11 ---

Reason a_sudden_loss_is_doubted(const CallerBook& book, const Event& event) {
  return find_neglected(book, event, Claim::doubted);
}

}  // namespace

std::vector<Property> choice_properties() {
  return {properties::always<ByThe<CallerBook, shares_are_equal>>(
              {"SV-S5", "Fair shares",
               "While nothing fails, each instance in the list gets about as many calls as the "
               "others.",
               "the exercise"}),
          properties::always<ByThe<CallerBook, the_broken_are_left_alone>>(
              {"SV-S10", "Circuit breakers",
               "An instance that has failed so many calls in a row gets none for a while, then one "
               "at a time until it works.",
               "Nygard, Release It!"}),
          properties::always<ByThe<CallerBook, a_sudden_loss_is_doubted>>(
              {"SV-S11", "An ill registry does no harm",
               "When most instances leave the list at once, they are called for a while all the "
               "same.",
               "Netflix, Eureka: self-preservation"}),
          properties::always<ByThe<CallerBook, another_one_is_asked>>(
              {"SV-L1", "Failover",
               "A call is passed on, and what one instance has failed to do is given to another, "
               "if that is safe and there is time and budget for it.",
               "the exercise"})};
}

}  // namespace dsys::service

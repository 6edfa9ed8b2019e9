// SV-S6, SV-S7 and SV-S15: how long a caller waits, and what its answers mean.
#include "common/core/ordered.hpp"
#include "problems/service/properties/caller_book.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace dsys::service {
namespace {

// --- SV-S6 ---

Reason find_overdue(const CallerBook& book, const Event& event) {
  for (const Request* const open : book.open_requests) {
    const Request& request = *open;
    const RequestNumber number = request.call.request;
    if (event.time <= std::max(request.due(), book.pace.resumed_at) + slack) continue;
    return fmt::format("{} has not answered request {}, which came at {} and was due {} later",
                       event.node, number, rounded(request.at), rounded(request.call.within));
  }
  return std::nullopt;
}

Reason deadlines_are_kept(const CallerBook& book, const Event& event) {
  if (!book.pace.clock_is_true) return std::nullopt;
  if (is_input(event)) return find_overdue(book, event);
  const auto* const call = sent<Call>(event);
  const Request* const request = call == nullptr ? nullptr : book.request_of(event);
  if (request == nullptr) return std::nullopt;
  const Duration left = std::max(request->due() - event.time, 0ns);
  const Duration within = book.patience_of(*request, event.time) - book.config.travel_time;
  if (within <= (request->attempts.empty() ? 0ns : -slack)) {
    return fmt::format("{} calls {} for request {}, which is due in {}: the way takes {}",
                       event.node, event.peer, call->request, rounded(left),
                       to_string(book.config.travel_time));
  }
  if (std::chrono::abs(call->within - within) <= slack) return std::nullopt;
  return fmt::format("{} gives {} {} for request {}, which is due in {}: right is {}", event.node,
                     event.peer, rounded(call->within), call->request, rounded(left),
                     rounded(within));
}

// --- SV-S15 ---

// Whether an "invalid" has ended an attempt of it, or may have.
bool is_invalid(const CallerBook& book, const Request& request) {
  const auto says_so = [&](std::size_t place) {
    return book.attempts[place].is_unclear || book.attempts[place].status == Status::invalid;
  };
  return request.answer || !book.pace.is_punctual() ||
         std::any_of(request.attempts.begin(), request.attempts.end(), says_so);
}

Reason judge_status(const CallerBook& book, const Request& request, Status status) {
  if (request.attempts.empty() && request.answer == status) return std::nullopt;
  if (status == Status::refused || status == Status::timed_out) return "which no caller says";
  if (!is_failure(status)) {
    if (std::count(request.heard.begin(), request.heard.end(), status) == 0) {
      return "and no instance has said so";
    }
    if (status == Status::ok || is_invalid(book, request)) return std::nullopt;
    return "which came after its attempt had ended: only a late \"ok\" may be passed on";
  }
  if (!book.pace.is_punctual()) return std::nullopt;
  const Attempt* doubtful = nullptr;
  for (const std::size_t place : request.attempts) {
    const Attempt& one = book.attempts[place];
    if (one.is_unclear) return std::nullopt;
    const Status end = one.status.value_or(Status::timed_out);
    if (!is_failure(end))
      return fmt::format("and {} has said \"{}\"", one.address, enumerator_name(end));
    if (end == Status::timed_out || end == Status::unknown) doubtful = &one;
  }
  if (status == Status::unavailable && doubtful != nullptr) {
    return fmt::format("and attempt {} may have been done by {}", doubtful->number,
                       doubtful->address);
  }
  if (status == Status::unavailable || doubtful != nullptr || request.answer) return std::nullopt;
  return "and it knows that nothing was done";
}

Reason answers_are_honest(const CallerBook& book, const Event& event) {
  const auto* const call = sent<Call>(event);
  const auto* const answer = sent<CallReply>(event);
  if (call == nullptr && answer == nullptr) return std::nullopt;
  const RequestNumber number = call != nullptr ? call->request : answer->request;
  const Request* const request = book.request_of(event);
  if (request == nullptr) {
    return fmt::format("{} sends a {} for request {}, which it has answered or never got",
                       event.node, event.message->type_name(), number);
  }
  if (call != nullptr) {
    const bool is_next = request->answer || call->attempt == request->attempts.size() + 1;
    if (is_next && call->action == request->call.action) return std::nullopt;
    return fmt::format("{} sends attempt {} of request {} ({}) as attempt {} ({})", event.node,
                       request->attempts.size() + 1, number, enumerator_name(request->call.action),
                       call->attempt, enumerator_name(call->action));
  }
  if (event.peer != request->from || answer->attempt != request->call.attempt) {
    return fmt::format("{} answers request {} to attempt {} of {}; it came as attempt {} of {}",
                       event.node, number, answer->attempt, event.peer, request->call.attempt,
                       request->from);
  }
  const Reason why = judge_status(book, *request, answer->status);
  if (!why) return std::nullopt;
  return fmt::format("{} answers \"{}\" to request {}, {}", event.node,
                     enumerator_name(answer->status), number, *why);
}

// --- SV-S7 ---

// By what the database does. It needs no clock, so that a search can carry it along.
struct NobodyPaysTwice {
  struct Charge {
    std::string key;  // the user's own
    std::uint32_t taken = 0;
    Set<std::string> arrivals;
    bool is_doubled = false;  // by the network: without keys no caller can help that
  };
  Map<RequestNumber, Charge> charges;
  bool knows_keys = true;

  Reason observe(const Event& event) {
    if (const auto* const given = output_of<Given>(event)) knows_keys = given->config.knows_keys;
    if (const auto* const call = delivered<Call>(event)) note_arrival(event, *call);
    if (const auto* const booking = delivered<Booking>(event)) note_arrival(event, booking->call);
    if (const auto* const call = sent<Call>(event)) return judge_key(event, *call);
    if (const auto* const answer = sent<CallReply>(event)) return judge_answer(event, *answer);
    const auto* const charged = output_of<Charged>(event);
    if (charged == nullptr) return std::nullopt;
    Charge& charge = charges[charged->request];
    if (++charge.taken == 1 || charge.is_doubled) return std::nullopt;
    return fmt::format("the money for request {} is taken a second time", charged->request);
  }
  void note_arrival(const Event& event, const Call& call) {
    if (knows_keys || call.action != Action::charge) return;
    Charge& charge = charges[call.request];
    const auto arrival = fmt::format("{} {} {}", event.peer, event.node, call.attempt);
    if (!charge.arrivals.insert(arrival).second) charge.is_doubled = true;
  }
  Reason judge_key(const Event& event, const Call& call) {
    if (call.action != Action::charge) return std::nullopt;
    std::string& key = charges[call.request].key;
    if (!is_under_test(event.node)) key = call.key;
    if (!knows_keys || key.empty() || key == call.key) return std::nullopt;
    return fmt::format("request {} has the key \"{}\", and {} does not pass it on", call.request,
                       key, event.node);
  }
  Reason judge_answer(const Event& event, const CallReply& answer) const {
    const auto found = charges.find(answer.request);
    const bool is_unpaid = found != charges.end() && found->second.taken == 0;
    if (!is_unpaid || !is_under_test(event.node) || answer.status != Status::ok)
      return std::nullopt;
    return fmt::format(
        "{} says that request {} is done, and no money was taken for it: nobody was called, or "
        "with the key of another request",
        event.node, answer.request);
  }
  void encode_to(std::string& out) const { encode(out, charges); }
};

}  // namespace

std::vector<Property> call_properties() {
  return {properties::always<ByThe<CallerBook, deadlines_are_kept>>(
              {"SV-S6", "Deadlines",
               "Every call is answered before it is due, and whoever is called is told how long "
               "its answer is of use.",
               "gRPC, deadlines"}),
          properties::always<NobodyPaysTwice, properties::Searched::yes>(
              {"SV-S7", "Safe retries",
               "Nobody pays twice for one request, and whoever hears \"ok\" has paid once.",
               "gRFC A6; Stripe, idempotent requests"}),
          properties::always<ByThe<CallerBook, answers_are_honest>>(
              {"SV-S15", "Honest answers",
               "A call is answered once, with what an instance has said; else \"unknown\" if it "
               "may have been done, and \"unavailable\" if not.",
               "the exercise"})};
}

}  // namespace dsys::service

#include "problems/service/properties/caller_book.hpp"

#include "problems/service/rules.hpp"

#include <algorithm>
#include <chrono>

namespace dsys::service {

// --- Events ---

void CallerBook::open(const Event& event) {
  Sight::open(event);
  if (properties::is_boot(event)) {
    *this = CallerBook{static_cast<const Sight&>(*this)};
    budget_least = budget_most = std::int64_t{price_of_retry} * config.retry_burst;
  }
  while (!under_way.empty() && attempts[under_way.front()].end + slack < event.time) {
    end_attempt(under_way.front(), Status::timed_out, attempts[under_way.front()].end);
  }
  if (is_input(event) && !open_requests.empty()) {
    Request& newest = *open_requests.back();
    const bool is_ignored = newest.answer && newest.attempts.empty();
    if (is_ignored) end_request(newest);
  }
  const Request* const request = request_of(event);
  const Attempt* const last = request == nullptr ? nullptr : last_of(*request);
  const bool has_run_out = last != nullptr && !last->status && event.time + slack >= last->end;
  if (has_run_out) end_attempt(request->attempts.back(), Status::timed_out, last->end);
}

void CallerBook::enter(const Event& event) {
  const Revision before = revision;
  Sight::enter(event);
  for (const auto& [address, time] : changed_at) {
    if (revision == before) break;
    if (time == event.time) healths[address].failures_least = 0;
    quiet_calls = 0;
  }
  if (const auto* const call = delivered<Call>(event)) return begin_request(event, *call);
  if (const auto* const reply = delivered<CallReply>(event)) return hear(event, *reply);
  if (const auto* const counted = output_of<Attempted>(event)) {
    if (const auto place = find_uncounted(*counted, event.time)) std::erase(uncounted, *place);
  }
  if (request_of(event) == nullptr) return;
  if (const auto* const call = sent<Call>(event)) return begin_attempt(event, *call);
  const CallReply& answer = *sent<CallReply>(event);
  Request& request = requests.at(answer.request);
  const Attempt* const last = last_of(request);
  // A late "ok" ends the attempt that it makes needless, which may count for whoever has said it.
  const bool is_cut_short = answer.status == Status::ok && last != nullptr && !last->status;
  if (is_cut_short && !request.heard.empty()) healths[request.heard_from].failures_least = 0;
  request.answer = answer.status;
  end_request(request);
}

void CallerBook::begin_request(const Event& event, const Call& call) {
  const auto known = requests.find(call.request);
  if (known != requests.end() && known->second.is_open) return;
  const std::int64_t full = std::int64_t{price_of_retry} * config.retry_burst;
  budget_most = std::min(budget_most + config.retry_percent, full + budget_promised(event.time));
  Request& request = requests[call.request];
  request = {.from = event.peer,
             .call = call,
             .at = event.time,
             .heard = request.heard,
             .heard_from = request.heard_from,
             .answer = request.answer};
  open_requests.push_back(&request);
}

void CallerBook::begin_attempt(const Event& event, const Call& call) {
  Request& request = requests.at(call.request);
  leave_attempt(request);
  if (!request.attempts.empty()) {
    budget_most -= price_of_retry;
  } else if (!request.answer) {
    budget_least = std::min(budget_least + config.retry_percent,
                            std::int64_t{price_of_retry} * config.retry_burst);
  }
  count_turn(event, request);
  const Time end = event.time + patience_of(request, event.time);
  auto place = under_way.end();
  while (place != under_way.begin() && attempts[*(place - 1)].end > end) --place;
  under_way.insert(place, attempts.size());
  uncounted.push_back(attempts.size());
  request.attempts.push_back(attempts.size());
  attempts.push_back({call.request, call.attempt, event.peer, event.time, end, {}});
  Health& health = healths[event.peer];
  ++health.under_way;
  health.called_at = event.time;
  if (health.failures_least >= config.open_after) health.probe_until = end;
}

void CallerBook::count_turn(const Event& event, const Request& request) {
  const bool is_first = request.attempts.empty();
  bool is_quiet = is_first && under_way.empty();
  for (auto& [address, health] : healths) {
    const Claim claim = claim_of(address, event.time);
    const bool is_passed =
        is_first && claim != Claim::none && health.under_way == 0 && address != event.peer;
    health.passed_over = is_passed && claim == health.claim ? health.passed_over + 1 : 0;
    health.claim = claim;
    health.share = (quiet_calls == 0 ? 0 : health.share) + (address == event.peer ? 1 : 0);
    is_quiet = is_quiet && claim == (listed.contains(address) ? Claim::listed : Claim::none);
  }
  quiet_calls = is_quiet ? quiet_calls + 1 : 0;
}

void CallerBook::hear(const Event& event, const CallReply& reply) {
  const auto found = requests.find(reply.request);
  if (found == requests.end()) return;
  Request& request = found->second;
  request.heard.push_back(reply.status);
  request.heard_from = event.peer;
  const auto is_meant = [&](std::size_t place) {
    const Attempt& one = attempts[place];
    return one.request == reply.request && one.number == reply.attempt && one.address == event.peer;
  };
  const Attempt* const last = request.is_open ? last_of(request) : nullptr;
  const bool is_awaited = last != nullptr && !last->status && is_meant(request.attempts.back());
  if (!is_awaited) {
    // It counts for nothing, unless it is the end of a needless attempt.
    const bool may_count = std::any_of(under_way.begin(), under_way.end(), is_meant);
    if (may_count && !is_failure(reply.status)) healths[event.peer].failures_least = 0;
    return;
  }
  // Whether a time-out at this address came before the reply or after it cannot be known.
  for (const std::size_t place : under_way) {
    if (attempts[place].end > event.time + slack) break;
    if (attempts[place].address != event.peer) continue;
    attempts[place].is_unclear = attempts[request.attempts.back()].is_unclear = true;
  }
  end_attempt(request.attempts.back(), reply.status, event.time);
}

void CallerBook::end_attempt(std::size_t place, Status status, Time at) {
  std::erase(under_way, place);
  Attempt& attempt = attempts[place];
  attempt.status = status;
  attempt.end = at;
  count_end(attempt);
}

void CallerBook::count_end(const Attempt& attempt) {
  Health& health = healths[attempt.address];
  --health.under_way;
  const bool may_be_ignored = attempt.at <= health.tripped_at + slack;
  const Time reopened_until = attempt.end + config.open_time;
  health.probe_until =
      attempt.at == health.called_at ? Time{} : std::min(health.probe_until, reopened_until);
  if (attempt.is_unclear || !is_failure(*attempt.status)) health.failures_least = 0;
  if (!attempt.is_unclear && !is_failure(*attempt.status)) {
    if (!may_be_ignored) health.failures_most = 0;
    return;
  }
  ++health.failures_ever;
  if (++health.failures_most >= config.open_after)
    health.tripped_at = std::max(health.tripped_at, attempt.end);
  const auto renewed = changed_at.find(attempt.address);
  const bool may_be_forgotten = renewed == changed_at.end() || attempt.at <= renewed->second;
  if (attempt.is_unclear || may_be_ignored || may_be_forgotten) return;
  if (++health.failures_least == config.open_after) health.opened_at = attempt.end;
  health.shut_until = reopened_until;
}

void CallerBook::end_request(Request& request) {
  leave_attempt(request);
  request.is_open = false;
  std::erase(open_requests, &request);
}

// The caller goes on from the last attempt: it may have paid for a retry, also if none leaves.
void CallerBook::leave_attempt(const Request& request) {
  if (request.attempts.empty()) return;
  Attempt& last = attempts[request.attempts.back()];
  if (budget_most >= price_of_retry && (last.is_unclear || is_retryable(request))) {
    budget_least = std::max<std::int64_t>(budget_least - price_of_retry, 0);
  }
  if (last.status) return;
  last.is_unclear = true;
  healths[last.address].failures_least = 0;
}

// --- What follows from them ---

const Request* CallerBook::request_of(const Event& send) const {
  auto found = requests.end();
  if (const auto* const call = sent<Call>(send)) found = requests.find(call->request);
  if (const auto* const reply = sent<CallReply>(send)) found = requests.find(reply->request);
  return found != requests.end() && found->second.is_open ? &found->second : nullptr;
}

const Attempt* CallerBook::last_of(const Request& request) const {
  return request.attempts.empty() ? nullptr : &attempts[request.attempts.back()];
}

bool CallerBook::was_at(const Request& request, NodeId address) const {
  return std::any_of(request.attempts.begin(), request.attempts.end(),
                     [&](std::size_t place) { return attempts[place].address == address; });
}

Health CallerBook::health_of(NodeId address) const {
  const auto found = healths.find(address);
  return found == healths.end() ? Health{} : found->second;
}

Claim CallerBook::claim_of(NodeId address, Time now) const {
  if (!pace.is_punctual()) return Claim::none;
  const Health health = health_of(address);
  std::uint32_t failures = health.failures_most;
  for (const std::size_t place : under_way) {
    if (health.failures_most + health.under_way < config.open_after) break;  // they cannot matter
    const Attempt& one = attempts[place];
    failures += one.address == address && (one.is_unclear || one.end <= now + slack) ? 1 : 0;
  }
  const bool is_closed = failures < config.open_after;
  const bool has_rested =
      health.under_way == 0 && now > health.tripped_at + config.open_time + slack;
  if (!is_closed && !has_rested) return Claim::none;
  if (listed.contains(address)) {
    return health.failures_ever < config.open_after ? Claim::listed : Claim::recovered;
  }
  return doubted(now + slack).contains(address) ? Claim::doubted : Claim::none;
}

Duration CallerBook::patience_of(const Request& request, Time now) const {
  return std::min(config.call_timeout, request.due() - now);
}

Duration CallerBook::pause_limit(const Request& request) const {
  Duration limit = config.backoff;
  for (std::size_t i = 1; i < request.attempts.size() && limit < config.backoff_max; ++i)
    limit *= 2;
  return std::min(limit, config.backoff_max);
}

bool CallerBook::is_retryable(const Request& request) const {
  const std::optional<Status> status = last_of(request)->status;
  const bool is_harmless = request.call.action != Action::charge || config.knows_keys;
  return request.attempts.size() < config.attempts &&
         (status == Status::refused || (status == Status::timed_out && is_harmless));
}

std::int64_t CallerBook::budget_promised(Time now) const {
  std::int64_t pausing = std::ssize(open_requests);
  for (const std::size_t place : under_way) {
    pausing -= !attempts[place].is_unclear && attempts[place].end > now + slack ? 1 : 0;
  }
  return pausing * price_of_retry;
}

// A budget that is kept as a fraction may be a little short of what it should be, unless all its
// steps are quarters.
bool CallerBook::has_token_for_all(Time now) const {
  const std::int64_t rounding = config.retry_percent % 25 == 0 ? 0 : 1;
  return budget_least - rounding >= budget_promised(now);
}

// Of those that began then the one that fits best. One that is under way ends by its time-out, or
// because a late "ok" has made it needless.
std::optional<std::size_t> CallerBook::find_uncounted(const Attempted& counted, Time now) const {
  std::optional<std::size_t> best;
  Duration best_distance = 4 * slack;
  for (const std::size_t place : uncounted) {
    const Attempt& one = attempts[place];
    const Duration distance = std::chrono::abs(now - counted.took - one.at);
    if (distance > slack) continue;
    const bool fits =
        one.status.value_or(Status::timed_out) == counted.status && one.end <= now + slack;
    if (fits && distance == 0ns) return place;
    const std::vector<Status>& replies = requests.at(one.request).heard;
    const bool is_needless = !one.status && !replies.empty() && replies.back() == Status::ok;
    const Duration rank = fits ? distance : distance + 2 * slack;
    if ((!fits && !one.is_unclear && !is_needless) || rank >= best_distance) continue;
    best = place;
    best_distance = rank;
  }
  return best;
}

}  // namespace dsys::service

// What can be known of a caller from outside: its requests, their attempts, its breakers and its
// budget. Where the exercise leaves a choice, the book keeps the least and the most that a right
// caller can have counted: a caller is accused only of what is wrong with both.
#pragma once

#include "common/core/ordered.hpp"
#include "problems/service/properties/sight.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace dsys::service {

struct Attempt {
  RequestNumber request = 0;
  std::uint32_t number = 1;
  NodeId address{};
  Time at{};
  Time end{};                    // when it ended, or will at the latest
  std::optional<Status> status;  // none: it is under way
  bool is_unclear = false;       // its caller may see its end otherwise
};

struct Request {
  NodeId from{};
  Call call;
  Time at{};
  std::vector<std::size_t> attempts;  // their places in the book
  std::vector<Status> heard;          // all replies, late ones too
  NodeId heard_from{};                // the last of them
  std::optional<Status> answer;       // the last one; a request that comes again has one
  bool is_open = true;

  Time due() const { return at + call.within; }
};

// Why an address is to get calls. `recovered`: it is listed, and its breaker has had a say.
enum class Claim : std::uint8_t { none, listed, recovered, doubted };

// How calls to one address went.
struct Health {
  std::uint32_t failures_least = 0;  // in a row
  std::uint32_t failures_most = 0;
  std::uint32_t failures_ever = 0;
  Time tripped_at{};   // the last failure that may have opened its breaker
  Time opened_at{};    // first, since it has worked
  Time shut_until{};   // its breaker is surely open
  Time probe_until{};  // the one call that it may have is under way
  Time called_at{};
  std::uint32_t under_way = 0;
  Claim claim{};                  // at the last call
  std::uint32_t passed_over = 0;  // first attempts in a row that it did not get, with that claim
  std::uint32_t share = 0;        // of the calls since all has been quiet
};

struct CallerBook : Sight {
  Map<RequestNumber, Request> requests;
  std::vector<Request*> open_requests;  // among them; no search copies this book
  std::vector<Attempt> attempts;
  std::vector<std::size_t> under_way;  // the one whose time is over first is the first
  std::vector<std::size_t> uncounted;  // no Attempted was emitted for them
  Map<NodeId, Health> healths;
  std::uint32_t quiet_calls = 0;  // in a row: the same list, no failure, one call at a time
  std::int64_t budget_least = 0;
  std::int64_t budget_most = 0;

  void open(const Event& event);
  void enter(const Event& event);

  // The open request for which a call or a reply is being sent; null if there is none.
  const Request* request_of(const Event& send) const;
  const Attempt* last_of(const Request& request) const;
  bool was_at(const Request& request, NodeId address) const;
  Health health_of(NodeId address) const;
  Claim claim_of(NodeId address, Time now) const;
  Duration patience_of(const Request& request, Time now) const;
  Duration pause_limit(const Request& request) const;
  // Whether what has become of it so far allows another attempt, time and budget aside.
  bool is_retryable(const Request& request) const;
  // What the retries that may be waiting for their turn have cost.
  std::int64_t budget_promised(Time now) const;
  // Whether the budget surely pays for them.
  bool has_token_for_all(Time now) const;
  // Which of the uncounted attempts this is.
  std::optional<std::size_t> find_uncounted(const Attempted& counted, Time now) const;

  void begin_request(const Event& event, const Call& call);
  void begin_attempt(const Event& event, const Call& call);
  void count_turn(const Event& event, const Request& request);
  void hear(const Event& event, const CallReply& reply);
  void end_attempt(std::size_t place, Status status, Time at);
  void count_end(const Attempt& attempt);
  void end_request(Request& request);
  void leave_attempt(const Request& request);
};

}  // namespace dsys::service

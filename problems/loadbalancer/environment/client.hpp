// A client: it sends requests at its own pace, whether or not the ones before are answered.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/loadbalancer/messages.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace dsys::loadbalancer {

// A client never crashes, and asks for nothing twice.
struct Client {
  using Record = BalancerProtocol::Record;

  // --- Given at the start ---
  std::vector<Given> given;         // to the balancers: each gets a request at each moment
  std::uint32_t moments = 0;        // at which it sends
  std::uint32_t requests_each = 1;  // at each of them, to each balancer
  Duration first_after = 20ms;
  Duration pause = 10ms;
  bool is_random = false;    // the pauses, with this mean
  RequestNumber number = 1;  // of its next request
  RequestNumber stride = 1;  // to the one after it: others have the numbers between
  bool tells = false;        // each request is a line of the story, not only what goes wrong

  // --- Its memory ---
  std::uint32_t errors = 0;  // since the last answer that was fine

  using Messages = Handled<Response>;
  using Timers = Handled<NextRequest>;
  void on_start(BalancerContext& context, std::span<const Record> disk);
  void handle(BalancerContext& context, const NextRequest& timer);
  void handle(BalancerContext& context, NodeId from, const Response& message);
};
DSYS_DESCRIBE(Client, given, moments, requests_each, first_after, pause, is_random, number, stride,
              tells, errors)

}  // namespace dsys::loadbalancer

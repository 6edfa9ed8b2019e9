// A user: it sends requests at its own pace, whether or not the ones before are answered.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/service/messages.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace dsys::service {

struct User {
  // --- Given at the start ---
  std::vector<Given> given;                   // to the nodes under test
  NodeId asks{};                              // one of them
  std::vector<Action> actions{Action::look};  // in turns
  std::uint32_t moments = 0;                  // at which it sends
  std::uint32_t requests_each = 1;            // at each of them
  Duration first_after = 100ms;
  Duration pause = 20ms;
  bool is_random = false;  // the pauses, with this mean
  Duration patience = 1s;
  Duration haste{};          // a request may have up to so much less, in steps of 10 ms
  bool has_keys = false;     // of its own, for charges
  bool insists = false;      // with each request it makes another attempt for an earlier one
  RequestNumber number = 1;  // of its first request
  RequestNumber stride = 1;  // to the one after it: others have the numbers between

  // --- Its memory ---
  std::uint32_t sent = 0;
  std::uint32_t answers = 0;  // since its last tally
  std::uint32_t errors = 0;   // among them

  using Messages = Handled<CallReply>;
  using Timers = Handled<Tally, NextQuestion>;
  void on_start(ServiceContext& context, std::span<const ServiceProtocol::Record> disk) const;
  void handle(ServiceContext& context, const Tally& timer);
  void handle(ServiceContext& context, const NextQuestion& timer);
  void handle(ServiceContext& context, NodeId from, const CallReply& message);

  void ask(ServiceContext& context, std::uint32_t place, std::uint32_t attempt) const;
};
DSYS_DESCRIBE(User, given, asks, actions, moments, requests_each, first_after, pause, is_random,
              patience, haste, has_keys, insists, number, stride, sent, answers, errors)

}  // namespace dsys::service

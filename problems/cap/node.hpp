// A replica of a consistent store: a register for each key, held by a majority (ABD).
//
// After Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems" (1995),
// with many writers as in Lynch and Shvartsman (1997). The replica that a client asks does the work
// for it, in two rounds: ask a majority for its copies; then have a majority store the one that
// counts. Left out: counting, sets and compare-and-set, which a register cannot do and consensus
// can; messages that are sent again.
//
// Invariants:
//   1. A copy is only replaced by one with a larger stamp.
//   2. What a replica tells of its copy is on its disk.
//   3. A client hears a value only when a majority has it, or a newer one.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/cap/rules.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <string>

namespace dsys::cap {

enum class Phase : std::uint8_t { query, store, over };
BOOST_DESCRIBE_ENUM(Phase, query, store, over)

// What a replica does for one client.
struct Work {
  Request request;
  Phase phase{};
  std::map<NodeId, Stamp> heard;  // from whom in this phase, and which copy they have
  Copy latest;                    // of these; then the one that is stored
};
DSYS_DESCRIBE(Work, request, phase, heard, latest)

struct ConsistentReplica {
  // --- Given at the start ---
  StoreConfig config;
  const Rules* rules = &reference_rules;

  // --- On disk ---
  std::map<std::string, Copy> copies;  // by key; stamps only grow

  // --- Lost in a crash: its clients hear nothing more of it ---
  std::map<NodeId, Work> works;  // for each client its last request

  // --- What wakes it ---
  using Messages = Handled<Request, QueryReply, StoreReply, Query, Store>;
  using Timers = Handled<RequestTimeout>;
  void on_start(StoreContext& context, std::span<const StoreProtocol::Record> disk);
  void handle(StoreContext& context, const RequestTimeout& timer);

  // --- A client asks, and replicas answer ---
  void handle(StoreContext& context, NodeId from, const Request& message);
  void handle(StoreContext& context, NodeId from, const QueryReply& message);
  void handle(StoreContext& context, NodeId from, const StoreReply& message);
  void store(StoreContext& context, NodeId client);
  void answer(StoreContext& context, NodeId client, Outcome outcome);

  // --- Another replica asks, or this one itself ---
  void handle(StoreContext& context, NodeId from, const Query& message);
  void handle(StoreContext& context, NodeId from, const Store& message);

  // --- Small ones ---
  template <typename Question>
  void ask(StoreContext& context, const Question& question);  // all who keep copies
  template <typename Answer>
  void tell(StoreContext& context, NodeId to, const Answer& answer);
  Work* find_work(NodeId client, Call call, Phase phase);
};
DSYS_DESCRIBE(ConsistentReplica, config, rules, copies, works)

}  // namespace dsys::cap

// A client of the store: it asks for one thing after the other, each at one replica, and remembers
// what it has seen.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/cap/messages.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace dsys::cap {

struct Wish {
  NodeId replica{};
  Action action{};
  std::string key = "x";
  Number value = 0;
  Time from{};  // not before this time of the run
};
DSYS_DESCRIBE(Wish, replica, action, key, value, from)

// Asks once, and waits for the answer; after a while it gives up, and does not know what became of
// it. A client never crashes.
struct Client {
  using Record = StoreProtocol::Record;

  // --- Given at the start ---
  Mode mode{};
  std::uint32_t copies = 0;         // that the store keeps
  std::vector<Wish> wishes;         // in this order; after them random ones
  std::uint32_t random_wishes = 0;  // at `replica`
  NodeId replica{};
  Time last_look{};  // if not 0: then it reads each key once more
  Duration first_after = 20ms;
  Duration pause_between = 40ms;
  Duration patience = 3s;
  bool tells = false;  // whether its requests are part of the story

  // --- Its memory ---
  Call call = 0;
  bool is_open = false;      // it waits for an answer
  Wish current;              // what it asked for last
  VectorClock seen;          // in all answers
  std::vector<Number> mine;  // what it has added to the cart
  std::uint32_t looked = 0;  // at so many keys, in the end

  using Messages = Handled<Reply>;
  using Timers = Handled<NextRequest, GiveUp>;
  void on_start(StoreContext& context, std::span<const Record> disk);
  void handle(StoreContext& context, const NextRequest& timer);
  void handle(StoreContext& context, const GiveUp& timer);
  void handle(StoreContext& context, NodeId from, const Reply& message);

  void go_on(StoreContext& context);
  void ask(StoreContext& context, const Wish& wish);
  void take(StoreContext& context, const Answered& answer);
  Wish random_wish(StoreContext& context);
};
DSYS_DESCRIBE(Client, mode, copies, wishes, random_wishes, replica, last_look, first_after,
              pause_between, patience, tells, call, is_open, current, seen, mine, looked)

}  // namespace dsys::cap

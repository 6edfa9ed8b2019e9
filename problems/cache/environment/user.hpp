// A user: it reads and writes through one application, at its own pace.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/cache/messages.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace dsys::cache {

struct Wish {
  enum class Kind : std::uint8_t { read, write, removal };
  BOOST_DESCRIBE_NESTED_ENUM(Kind, read, write, removal)

  Duration after{};  // the one before
  std::string key;
  Kind kind = Kind::read;
};
DSYS_DESCRIBE(Wish, after, key, kind)

// What it does by chance: key 1 is asked for most, and each of the others less.
struct Habit {
  std::uint32_t requests = 0;
  Duration pause = 5ms;  // on the average
  std::uint32_t keys = 20;
  std::uint32_t write_percent = 0;
  std::uint32_t hot_percent = 0;  // of its requests are for key 1, beside its part of the others
};
DSYS_DESCRIBE(Habit, requests, pause, keys, write_percent, hot_percent)

// A user never crashes, and asks for nothing twice.
struct User {
  using Record = CacheProtocol::Record;

  // --- Given at the start ---
  std::vector<Given> given{};  // to all nodes; only the first user tells it
  NodeId application{};
  std::vector<Wish> wishes{};  // first these, and then its habit
  Habit habit{};
  RequestNumber number = 1;  // of its next request
  RequestNumber stride = 1;  // to the one after it: others have the numbers between
  bool tells = false;        // each answer is a line of the story, not only what goes wrong

  // --- Its memory ---
  std::size_t done = 0;                          // wishes
  std::map<RequestNumber, std::string> asked{};  // keys
  std::uint32_t turned_away = 0;                 // since the last good answer

  using Messages = Handled<ReadReply, WriteReply>;
  using Timers = Handled<NextRequest>;
  void on_start(CacheContext& context, std::span<const Record> disk);
  void handle(CacheContext& context, const NextRequest& timer);
  void handle(CacheContext& context, NodeId from, const ReadReply& message);
  void handle(CacheContext& context, NodeId from, const WriteReply& message);

  void wait_for_next(CacheContext& context);
  void ask(CacheContext& context, const std::string& key, Wish::Kind kind);
};
DSYS_DESCRIBE(User, given, application, wishes, habit, number, stride, tells, done, asked,
              turned_away)

}  // namespace dsys::cache

// A prober stands for many applications and a bad network at once: it talks to one cache, and says
// by chance what these may say. So the cache meets in a second what they bring about in a day.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/cache/messages.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace dsys::cache {

struct Prober {
  using Record = CacheProtocol::Record;

  // --- Given at the start ---
  NodeId cache{};
  std::uint32_t steps = 0;  // that are left
  std::uint32_t keys = 6;
  std::uint32_t change_percent = 0;    // of its steps are about a change, new or old
  std::uint32_t careless_percent = 0;  // of its fills are old, and as many late or without a lease
  std::uint32_t return_percent = 0;    // of its steps begin a new tenure

  // --- Its memory ---
  std::map<std::string, Version> versions{};  // the truth
  std::vector<Fill> leases{};                 // the latest that it was given, used or not
  Call calls = 0;
  Tenure tenure = 1;

  using Messages = Handled<GetReply>;
  using Timers = Handled<NextRequest>;
  void on_start(CacheContext& context, std::span<const Record> disk);
  void handle(CacheContext& context, const NextRequest& timer);
  void handle(CacheContext& context, NodeId from, const GetReply& message);

  void wait_for_next(CacheContext& context) const;
  void ask(CacheContext& context, const std::string& key);
  void change(CacheContext& context, const std::string& key);
  void fill(CacheContext& context, const std::string& key, LeaseNumber lease) const;
  void fill_late(CacheContext& context, const std::string& other_key) const;
};
DSYS_DESCRIBE(Prober, cache, steps, keys, change_percent, careless_percent, return_percent,
              versions, leases, calls, tenure)

}  // namespace dsys::cache

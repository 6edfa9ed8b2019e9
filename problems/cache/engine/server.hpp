// The Redis behind one cache: a process of our own, or some keys in the user's.
#pragma once

#include "common/engines/engine.hpp"
#include "problems/cache/engine/scripts.hpp"

#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace dsys::cache {

// It outlives the crashes of its seat.
class RedisServer {
 public:
  // For so long the user's may be silent.
  static constexpr Duration patience = 10s;

  // Of several endpoints the first cache gets the first, and so on in turn.
  RedisServer(net::RunResources& resources, const engines::EngineSettings& settings, NodeId slot);

  // Waits until it serves. Throws ExternalError.
  void open();

  bool is_own() const { return settings_.is_own(); }
  const std::string& version() const { return version_; }
  const std::string& address() const { return client_.address().text; }
  RedisClient& client() { return client_; }

  // Its seat starts. Our own is a new process then; in the user's the cache takes other keys.
  void begin_life();
  RedisKeys use_keys(std::string_view key);

  // Removes all keys that were used. Gives the trouble if some may be left.
  std::optional<std::string> tidy_up();

 private:
  RedisReply ask(const RedisCommand& command);

  net::RunResources& resources_;
  const engines::EngineSettings& settings_;
  NodeId slot_;
  RedisClient client_;
  std::string version_;
  unsigned lives_ = 0;
  std::set<std::string> used_;  // in the user's, where a SCAN would go through all of theirs
};

}  // namespace dsys::cache

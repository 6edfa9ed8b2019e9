// All that one run has outside its world: a folder, ports, servers and connections. With the site
// they are gone. While there is one, Ctrl-C ends its next wait, and not the program.
#pragma once

#include "common/core/node_id.hpp"
#include "common/net/stream.hpp"
#include "common/os/external_error.hpp"
#include "common/os/server_process.hpp"
#include "common/os/temporary_folder.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::net {

// Thrown when a signal ends a run early.
struct Interrupted {
  int signal = 0;  // SIGPIPE: the reader of standard output has gone away
};

// The machine's monotonic clock.
Time real_now();

class RunResources {
 public:
  // The name is for the user: "etcd". `on_unready` is called often while a start is waited for.
  explicit RunResources(std::string system, std::function<void()> on_unready = {});
  RunResources(const RunResources&) = delete;
  RunResources& operator=(const RunResources&) = delete;
  ~RunResources();

  Poller& poller() { return poller_; }
  const TemporaryFolder& folder();
  void need_room(std::uintmax_t megabytes);  // throws ExternalError
  Address take_address();                    // of the loopback interface, for a server

  // The process that is killed, started again and paused with this node slot of the world.
  void add_server(NodeId slot, const std::vector<std::string>& words);
  std::map<NodeId, ServerProcess>& servers() { return servers_; }
  void start_servers();

  // All waits throw Interrupted, and ExternalError if a server has ended by itself.

  // Until a connection has something, or that time has passed.
  void wait(Duration at_most);
  // False if that has not come about within the time.
  bool wait_until(const std::function<bool()>& is_done, Duration at_most);
  // Asks again and again, a moment apart; throws ExternalError after a minute.
  void wait_until_ready(const std::function<bool()>& is_ready);
  // Runs a tool to its end, and gives what it has printed. Throws ExternalError unless it succeeds.
  std::string run_tool(std::vector<std::string> words);

 private:
  std::string system_;
  std::function<void()> on_unready_;
  std::map<int, void (*)(int)> handlers_before_;
  bool has_reader_ = true;  // of our standard output
  Poller poller_;
  std::optional<TemporaryFolder> folder_;
  std::vector<Port> ports_;
  std::map<NodeId, ServerProcess> servers_;
};

}  // namespace dsys::net

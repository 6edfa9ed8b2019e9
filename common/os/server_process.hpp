// A process of a real system, such as an etcd member, that can be killed, restarted, and paused.
// It never outlives dsys: the kernel kills it when dsys ends for any reason.
#pragma once

#include "common/os/process.hpp"
#include "common/os/temporary_folder.hpp"

#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

namespace dsys {

class ServerProcess {
 public:
  // The server runs in the folder, which must outlive it, and without the user's environment. Its
  // output goes to the file NAME.out there. The first argument is an absolute path.
  ServerProcess(const TemporaryFolder& folder, const std::string& name,
                std::vector<std::string> arguments);
  ServerProcess(const ServerProcess&) = delete;
  ServerProcess& operator=(const ServerProcess&) = delete;
  ~ServerProcess();

  void start();  // does nothing if it is running; throws ExternalError
  void kill();   // sends SIGKILL but does not wait, because a large server takes a second to exit
  void pause(bool is_paused);
  bool is_running() const { return pid_ > 0 && !is_killed_; }

  // If the server has ended without kill(), returns its status, once.
  std::optional<WaitStatus> poll_exit();
  std::string output() const;

 private:
  void reap();

  const TemporaryFolder& folder_;
  std::string output_path_;
  std::vector<std::string> arguments_;
  pid_t pid_ = -1;
  bool is_killed_ = false;
  bool is_paused_ = false;
};

}  // namespace dsys

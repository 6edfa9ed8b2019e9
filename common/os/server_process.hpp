// Processes of a real system, and the folder in which they live. Neither outlives us, however we
// end: the kernel kills the processes, and a sweeper that has waited for all removes the folder.
#pragma once

#include "common/os/descriptor.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <sys/types.h>

namespace dsys::net {

// A new one in TMPDIR. All here throws Failure.
class Folder {
 public:
  Folder();
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  ~Folder();

  const std::string& path() const { return path_; }
  std::uintmax_t free_megabytes() const;

  // Makes the folders on the way, too. Gives the whole path.
  std::string write(std::string_view name, std::string_view text) const;

 private:
  friend class Process;

  std::string path_;
  Descriptor in_use_;  // the sweeper waits until nobody has this open
  pid_t sweeper_ = -1;
};

// It runs in the folder, without the user's settings in its environment.
class Process {
 public:
  // The name is for its files and for the user. The first word is a whole path.
  Process(const Folder& folder, std::string name, std::vector<std::string> words);
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;
  ~Process();

  void start();  // unless it runs
  void kill();   // SIGKILL, and it is not waited for: a big one takes a second to go
  void pause(bool is_paused);
  bool runs() const { return id_ > 0 && !is_killed_; }

  // Its status as waitpid gives it, once, when it has ended by itself.
  std::optional<int> ending();
  // "ended by itself (exit status 1): ...", with the likeliest reason.
  std::string obituary(int status) const;
  std::string output() const;

 private:
  void bury();

  const Folder& folder_;
  std::string output_path_;
  std::vector<std::string> words_;
  pid_t id_ = -1;
  bool is_killed_ = false;
  bool is_paused_ = false;
};

}  // namespace dsys::net

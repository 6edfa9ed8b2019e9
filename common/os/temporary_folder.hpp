// A new folder in TMPDIR, which the destructor removes with all its contents.
#pragma once

#include "common/os/descriptor.hpp"

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include <sys/types.h>

namespace dsys {

class TemporaryFolder {
 public:
  enum class Kind : std::uint8_t {
    // Its path is canonical. The constructor throws UsageError on failure.
    scratch,
    // For the data of server processes. Even if dsys is killed, a sweeper process removes the
    // folder once the servers have ended. The constructor throws ExternalError on failure.
    server_data,
  };

  explicit TemporaryFolder(Kind kind = Kind::scratch);
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;
  ~TemporaryFolder();

  const std::filesystem::path& path() const { return path_; }
  std::uintmax_t free_megabytes() const;

  // Writes a file, creating its parent folders, and returns its path. Throws ExternalError.
  std::string write(std::string_view name, std::string_view text) const;

  // The sweeper waits until no process has this descriptor open. It is -1 without a sweeper.
  int keep_alive_descriptor() const { return keep_alive_.number(); }

 private:
  void create_scratch(const std::string& parent);
  void create_with_sweeper(const std::string& parent);

  std::filesystem::path path_;
  Descriptor keep_alive_;
  pid_t sweeper_ = -1;
};

}  // namespace dsys

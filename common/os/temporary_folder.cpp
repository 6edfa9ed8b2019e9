#include "common/os/temporary_folder.hpp"

#include "common/core/error.hpp"
#include "common/os/external_error.hpp"
#include "common/os/process.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <optional>
#include <system_error>
#include <utility>

#include <unistd.h>

namespace dsys {

TemporaryFolder::TemporaryFolder(Kind kind) {
  const char* const named = std::getenv("TMPDIR");
  const std::string parent = named == nullptr || *named == '\0' ? "/tmp" : named;
  if (kind == Kind::scratch) {
    create_scratch(parent);
  } else {
    create_with_sweeper(parent);
  }
}

void TemporaryFolder::create_scratch(const std::string& parent) {
  std::string name = parent + "/dsys-XXXXXX";
  if (mkdtemp(name.data()) == nullptr) {
    throw UsageError(fmt::format("{}: takes no temporary files ({}); name another folder in TMPDIR",
                                 in_quotes(parent), std::strerror(errno)));
  }
  std::error_code ignored;
  path_ = std::filesystem::canonical(name, ignored);
}

void TemporaryFolder::create_with_sweeper(const std::string& parent) {
  std::error_code ignored;
  std::string name = std::filesystem::absolute(parent, ignored) / "dsys-engine-XXXXXX";
  std::optional<Pipe> ends = make_pipe();
  if (!ends || mkdtemp(name.data()) == nullptr) {
    throw ExternalError(fmt::format("no folder can be made in {} ({}); set TMPDIR to one of yours",
                                    in_quotes(parent), std::strerror(errno)));
  }
  path_ = name;
  keep_alive_ = std::move(ends->write_end);
  const char* const script = R"(trap '' HUP INT TERM; read -r _; command -p rm -rf -- "$0")";
  sweeper_ = spawn({.arguments = {"/bin/sh", "-c", script, name},
                    .input = ends->read_end.number(),
                    .dies_with_parent = false});
}

TemporaryFolder::~TemporaryFolder() {
  namespace files = std::filesystem;
  std::error_code ignored;
  // A program may have created read-only folders.
  files::recursive_directory_iterator walk(path_, ignored);
  for (; walk != files::recursive_directory_iterator(); walk.increment(ignored)) {
    if (!files::is_directory(walk->symlink_status(ignored))) continue;
    files::permissions(walk->path(), files::perms::owner_all, ignored);
  }
  files::remove_all(path_, ignored);
  if (sweeper_ > 0) kill_group_and_wait(sweeper_);
}

std::uintmax_t TemporaryFolder::free_megabytes() const {
  std::error_code ignored;
  return std::filesystem::space(path_, ignored).available / 1'000'000;
}

std::string TemporaryFolder::write(std::string_view name, std::string_view text) const {
  const std::filesystem::path file = path_ / name;
  std::error_code ignored;
  std::filesystem::create_directories(file.parent_path(), ignored);
  std::ofstream out(file);
  if (out << text << std::flush) return file;
  throw ExternalError(fmt::format("{} cannot be written ({}); set TMPDIR to a folder with room",
                                  file.string(), std::strerror(errno)));
}

}  // namespace dsys

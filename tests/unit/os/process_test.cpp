#include "common/os/process.hpp"

#include "common/os/server_process.hpp"
#include "common/os/temporary_folder.hpp"

#include <doctest/doctest.h>

#include <csignal>
#include <filesystem>
#include <optional>
#include <string>

#include <poll.h>

namespace dsys {
namespace {

WaitStatus status_of_script(const std::string& script) {
  const pid_t child = spawn({.arguments = {"/bin/sh", "-c", script}});
  REQUIRE(child > 0);
  return wait_for_child(child).status;
}

TEST_CASE("a wait status tells an exit code from a signal") {
  CHECK(status_of_script("exit 0").is_success());
  CHECK(status_of_script("exit 3").describe() == "ended by itself (exit status 3)");
  const WaitStatus killed = status_of_script("kill -KILL $$");
  CHECK(killed.signal() == SIGKILL);
  CHECK(killed.describe().starts_with("was ended by signal 9 ("));
}

TEST_CASE("a program that does not exist exits as it would in a shell") {
  const TemporaryFolder folder;
  const pid_t child = spawn({.arguments = {(folder.path() / "missing").string()}});
  REQUIRE(child > 0);
  CHECK(wait_for_child(child).status.exit_code() == exit_cannot_run);
}

TEST_CASE("polling tells a running child from one that was reaped") {
  const pid_t child = spawn({.arguments = {"/bin/sleep", "60"}});
  REQUIRE(child > 0);
  CHECK(poll_child(child).pid == 0);
  kill_group_and_wait(child);
  CHECK(poll_child(child).pid == -1);
}

TEST_CASE("a server runs in its folder, and its exit is reported once") {
  const TemporaryFolder folder(TemporaryFolder::Kind::server_data);
  folder.write("a/b", "text");
  ServerProcess server(folder, "cat", {"/bin/cat", "a/b"});
  server.start();
  std::optional<WaitStatus> status;
  for (int i = 0; i < 6'000 && !(status = server.poll_exit()); ++i) (void)poll(nullptr, 0, 10);
  REQUIRE(status.has_value());
  CHECK(status->is_success());
  CHECK(server.output() == "text");
  CHECK_FALSE(server.poll_exit().has_value());
}

TEST_CASE("a temporary folder is removed even if it contains a read-only folder") {
  namespace files = std::filesystem;
  for (const auto kind : {TemporaryFolder::Kind::scratch, TemporaryFolder::Kind::server_data}) {
    files::path path;
    {
      const TemporaryFolder folder(kind);
      path = folder.path();
      folder.write("a/b", "text");
      files::permissions(path / "a", files::perms::owner_read | files::perms::owner_exec);
    }
    CHECK_FALSE(files::exists(path));
  }
}

}  // namespace
}  // namespace dsys

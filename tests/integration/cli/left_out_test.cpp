// How scripts/dsys and the program agree on what to build.
#include "apps/dsys/left_out.hpp"
#include "common/core/error.hpp"
#include "common/os/process.hpp"
#include "common/os/temporary_folder.hpp"
#include "tests/support/program.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <cstdio>
#include <cstdlib>
#include <string>

#include <unistd.h>

namespace dsys::left_out_test {

TEST_CASE("left out: the program restarts through its builder, with its arguments") {
  const TemporaryFolder folder;
  const std::string output = folder.path() / "output";
  const pid_t child = fork_process();
  if (child == 0) {
    if (std::freopen(output.c_str(), "w", stdout) == nullptr) _exit(1);
    setenv("DSYS_BUILDER", "/bin/echo", 1);
    cli::remember_arguments({"lb", "play"});
    cli::require_left_out("loadbalancer");
  }
  CHECK(wait_for_child(child).status.is_success());
  CHECK(read_file(output) == "--add loadbalancer lb play\n");
}

TEST_CASE("left out: without a builder, the error says how to add the part") {
  unsetenv("DSYS_BUILDER");
  CHECK_THROWS_WITH_AS(cli::require_left_out("play"), doctest::Contains("run scripts/install"),
                       UsageError);
}

TEST_CASE("left out: scripts/dsys builds in advance what the program cannot ask for") {
  const auto built_for = [](const std::string& words) {
    return run_shell(
               fmt::format(R"(root='{}'; . "$root/scripts/lib/build_tree.sh"; )"
                           R"x(eval "$(sed -n '/^asked_for()/,/^}}/p' "$root/scripts/dsys")"; )x"
                           "asked_for {} | xargs -n 1 | sort -u | xargs",
                           source_folder, words))
        .out;
  };
  CHECK(built_for("raft demo") == "raft\n");
  CHECK(built_for("zklock queue") == "zklock\n");
  CHECK(built_for("grpc svc") == "grpc\n");
  for (const char* words : {"", "list", "quiz 2pc", "interview raft", "grade my-raft"}) {
    CHECK(built_for(words) == "\n");
  }
  for (const char* words :
       {"quiz", "quiz --anki x", "interview", "plan 3", "progress", "manual x"}) {
    CHECK(has(built_for(words), "cache cap"));
  }
}

}  // namespace dsys::left_out_test

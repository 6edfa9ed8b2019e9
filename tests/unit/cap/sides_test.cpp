// The opening screen: no store is right and answers everywhere.
#include "problems/cap/commands/sides.hpp"
#include "common/formats/json.hpp"

#include "common/core/error.hpp"
#include "common/terminal/terminal.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

namespace dsys::cap {
namespace {

Json shown(const problem::CustomValues& values) {
  const std::string path =
      (std::filesystem::temp_directory_path() / fmt::format("dsys-sides-{}", ::getpid())).string();
  terminal::Terminal terminal("--out", path);
  sides_demo().show(values, true, terminal);
  terminal.finish();
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  std::filesystem::remove(path);
  return Json::parse(text.str());
}

bool answers_everywhere(const Json& store) {
  const auto& answers = store["answers"];
  return std::all_of(answers.begin(), answers.end(),
                     [](const Json& one) { return one["outcome"] == "done"; });
}

}  // namespace

TEST_CASE("of two stores one is right and one answers everywhere, with any number of replicas") {
  for (const std::string replicas : {"3", "4", "5", "25"}) {
    const Json json = shown({{"nodes", {replicas}}});
    CAPTURE(replicas);
    CHECK(json["stores"][0]["linearizable"] == true);
    CHECK_FALSE(answers_everywhere(json["stores"][0]));
    CHECK(json["stores"][1]["linearizable"] == false);
    CHECK(answers_everywhere(json["stores"][1]));
  }
}

TEST_CASE("a write waits for two rounds among the replicas, or for none") {
  const Json json = shown({{"delay", {"50"}}});
  CHECK(json["stores"][0]["answers"][0]["wait_ns"] == 300'000'000);
  CHECK(json["stores"][1]["answers"][0]["wait_ns"] == 100'000'000);
}

TEST_CASE("two replicas have no larger side") {
  CHECK_THROWS_AS(shown({{"nodes", {"2"}}}), UsageError);
}

}  // namespace dsys::cap

#include "problems/cache/harness/parts.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <string>
#include <string_view>
#include <vector>

namespace dsys::cache {
namespace {

// How often one of these is broken when the cache dies, at each of so many moments.
int broken_runs(const problem::Alternative& way, const std::vector<std::string_view>& ids) {
  const Scenario& scenario = problem::scenario_named(problem(), way.scenario);
  const auto judged = problem::properties_named(problem().properties, ids);
  int broken = 0;
  for (int moment = 100; moment < 700; moment += 7) {
    const std::vector<std::string> script{
        "0ms slow *->d1 10ms", fmt::format("{}ms crash k1", moment), "after 50ms restart k1"};
    broken += problem().run(scenario, way.nodes, judged, {.script = script}).is_fine() ? 0 : 1;
  }
  return broken;
}

}  // namespace

TEST_CASE("whenever the cache dies, each way to write keeps what it promises") {
  for (const problem::Alternative& way : problem().alternatives) {
    CAPTURE(std::string(way.name));
    CHECK(broken_runs(way, way.promises) == 0);
    const bool can_lose = way.name == "behind";
    CHECK((broken_runs(way, {"CA-S7"}) > 0) == can_lose);
  }
}

}  // namespace dsys::cache

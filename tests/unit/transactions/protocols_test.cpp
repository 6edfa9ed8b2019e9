// Four protocols over one bank: what they cost, and what becomes of a transfer whenever power
// fails.
#include "common/formats/json.hpp"
#include "common/narration/fault_sweep_report.hpp"
#include "common/terminal/terminal.hpp"
#include "problems/transactions/commands/commands.hpp"
#include "problems/transactions/harness/parts.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::transactions {
namespace {

Json compared(const problem::CustomValues& values) {
  const std::string path =
      (std::filesystem::temp_directory_path() / fmt::format("dsys-compare-{}", ::getpid()))
          .string();
  terminal::Terminal terminal("--out", path);
  compare_verb().show(values, true, terminal);
  terminal.finish();
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  std::filesystem::remove(path);
  return Json::parse(text.str());
}

narration::EveryFault struck(std::string_view protocol) {
  return narration::try_every_fault(problem(), *problem::find_scenario(problem(), "one-transfer"),
                                    problem::implementation_named(problem(), protocol),
                                    {.jobs = 2});
}

// Moments that follow on each other and end alike share a row. The reading has those around the
// records that decide.
std::string rows_of(const narration::EveryFault& tried) {
  std::string rows;
  std::string moments;
  std::string ends;
  const auto close = [&] {
    const auto names = [&](const char* words) { return moments.find(words) != std::string::npos; };
    const bool is_shown = names("Prepared") || names("Committing") || names("writes Outcome");
    if (is_shown) rows += fmt::format("| {} | {} |\n", moments, ends);
    moments.clear();
  };
  for (const narration::CrashPoint& one : tried.moments) {
    const bool is_before = one.after.find("NewSeries") != std::string::npos ||
                           one.after.find("BeginReply") != std::string::npos;
    if (is_before || one.after.starts_with("n3")) continue;
    const std::string now = fmt::format("{}", fmt::join(one.ends, "; or "));
    if (now != ends) close();
    ends = now;
    moments += (moments.empty() ? "" : ", ") + one.after;
  }
  close();
  return rows;
}

}  // namespace

TEST_CASE("a commit costs 4n messages and 2n + 1 forced writes; a third phase makes it 6n") {
  for (const int n : {2, 3, 5}) {
    CAPTURE(n);
    const auto json = compared({{"participants", {std::to_string(n)}}});
    const auto& calm = json["situations"][0]["protocols"];
    CHECK(calm["2pc"]["messages"] == 4 * n);
    CHECK(calm["2pc"]["forced_writes"] == 2 * n + 1);
    CHECK(calm["3pc"]["messages"] == 6 * n);
    CHECK(calm["saga"]["messages"] == 2 * n);
    CHECK(calm["tcc"]["messages"] == 4 * n);
  }
}

TEST_CASE("without its coordinator 2PC blocks; on a split network 3PC decides on both sides") {
  const auto json = compared({});
  const auto& gone = json["situations"][1]["protocols"];
  CHECK(gone["2pc"]["longest_hold_ns"] > 3'000'000'000);
  CHECK(gone["3pc"]["longest_hold_ns"] < 500'000'000);
  const auto& split = json["situations"][2]["protocols"];
  CHECK(split["2pc"]["violated"].empty());
  CHECK(split["3pc"]["violated"][0] == "TX-S1");
}

TEST_CASE("after a pause the coordinator of 3PC says done of what all others have aborted") {
  const auto json = compared({});
  const auto& paused = json["situations"][4]["protocols"];
  CHECK(paused["2pc"]["violated"].empty());
  CHECK(paused["3pc"]["violated"] == Json::array({"TX-S12"}));
}

TEST_CASE("each protocol keeps its promises at every fault; 3PC only if silence means a crash") {
  std::string table = "| power fails right after | in the end |\n|---|---|\n";
  for (const problem::Alternative& one : problem().alternatives) {
    CAPTURE(std::string(one.name));
    const narration::EveryFault tried = struck(one.name);
    CHECK((tried.broken_runs > 0) == (one.name == "3pc"));
    using fault_injection::FaultType;
    for (const FaultType fault_type :
         {FaultType::crash, FaultType::power_loss, FaultType::blackout, FaultType::unsynced}) {
      CHECK(tried.broken_by.at(fault_type) == 0);
    }
    CHECK(tried.moments.size() > 10);
    if (one.name == "2pc") table += rows_of(tried);
  }
  CHECK_MESSAGE(problem().reading.find("\n\n" + table + "\n") != std::string_view::npos,
                "problems/transactions/README.md must have this table:\n", table);
}

}  // namespace dsys::transactions

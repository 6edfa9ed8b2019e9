// The opening screen: retries keep a system down, at the loads at which the theory says so.
#include "problems/service/commands/storm.hpp"
#include "common/formats/json.hpp"

#include "common/core/error.hpp"
#include "common/terminal/terminal.hpp"
#include "problems/service/commands/storm_systems.hpp"
#include "tests/support/sanitized.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::service::storm {
namespace {

// Options are written as "each load=5%".
std::vector<std::string> lines_shown(const std::string& options) {
  problem::CustomValues values;
  std::istringstream words(options);
  for (std::string word; words >> word;) {
    values[word.substr(0, word.find('='))] = {word.substr(word.find('=') + 1)};
  }
  const std::string path =
      (std::filesystem::temp_directory_path() / fmt::format("dsys-storm-{}", ::getpid())).string();
  terminal::Terminal terminal("--out", path);
  storm_demo().show(values, values.contains("json"), terminal);
  terminal.finish();
  std::vector<std::string> lines;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  std::filesystem::remove(path);
  return lines;
}

// The words of a screen on one line, once it is checked to fit.
std::string screen_text(const std::string& options) {
  CAPTURE(options);
  const std::vector<std::string> lines = lines_shown(options);
  CHECK(lines.size() <= 30);
  std::string text;
  for (const std::string& line : lines) {
    CHECK(line.size() <= 80);
    std::istringstream words(line);
    for (std::string word; words >> word;) text += word + ' ';
  }
  return text;
}

bool says(const std::string& text, std::string_view words) {
  return text.find(words) != std::string::npos;
}

bool comes_back(const Incident& incident, const System& system) {
  return simulate(incident, system).back_after(incident.heal_second()).has_value();
}

std::string those_back(const Question& question) {
  std::string names;
  for (const Row& row : compare(question)) {
    if (row.record.back_after(question.incident.heal_second()))
      names += fmt::format("{} ", row.name);
  }
  return names;
}

}  // namespace

TEST_CASE("after the same fault the naive system stays down and the protected one is back") {
  for (std::uint64_t seed = 1; seed <= (is_sanitized ? 1 : 20); ++seed) {
    CAPTURE(seed);
    const std::vector<Row> rows = compare({.incident = {.seed = seed}});
    const int healed = Incident{}.heal_second();
    const Tally before = rows[1].record.sum(0, fault_second);
    const Tally naive = rows[1].record.sum(healed, run_seconds);
    const Tally guarded = rows[2].record.sum(healed, run_seconds);
    CHECK(before.answered == before.users);
    CHECK(naive.answered == 0);
    CHECK(naive.calls == 27 * naive.users);
    CHECK(guarded.users == naive.users);
    CHECK(guarded.calls * 10 <= guarded.users * 11);
    CHECK(rows[2].record.back_after(healed).value_or(run_seconds) <= 1);
    CHECK(rows[0].record.back_after(healed).value_or(run_seconds) <= 6);
  }
}

TEST_CASE("a storm ends by itself below a load of 1 / tries ^ layers, and not above") {
  for (const System& system : {System{.tries = 3, .layers = 3}, System{.tries = 3, .layers = 2},
                               System{.tries = 3, .layers = 1}, System{.tries = 2, .layers = 3}}) {
    const int calls = amplification(system);
    CAPTURE(calls);
    CHECK(comes_back({.load_percent = 82 / calls, .left_percent = 0}, system));
    CHECK_FALSE(comes_back({.load_percent = 100 / calls + 1, .left_percent = 0}, system));
  }
}

TEST_CASE("a fault that ends before calls time out starts no storm") {
  CHECK(comes_back({.seconds = 2}, {.tries = 3, .layers = 1}));
  CHECK_FALSE(comes_back({.seconds = 5}, {.tries = 3, .layers = 1}));
}

TEST_CASE("a budget bounds the retries even when every call fails") {
  for (const int budget : {0, 10, 50}) {
    const Tally all = simulate({.left_percent = 0, .seconds = 30},
                               {.tries = 3, .layers = 1, .budget_percent = budget})
                          .sum(15, 35);
    CHECK((all.calls - all.users) * 100 <= all.users * (budget + 1));
    CHECK((all.calls - all.users) * 100 >= all.users * (budget - 3));
  }
}

TEST_CASE("backoff alone ends no storm, nor does a restart") {
  if (is_sanitized) return;  // the screens below run the same code with fewer calls
  CHECK(those_back({.view = View::each}) ==
        "budget one-layer-budget breaker deadline-margin short-queue ");
  CHECK(those_back({.view = View::rescue}) == "restart-away-97 restart-retries-off ");
}

TEST_CASE("the opening shows an outage that outlasts its fault, alike with every compiler") {
  const std::string text = screen_text("");
  CHECK(says(text, "3 layers ######-................................. 25% 0% no"));
  CHECK(says(text, "protected ######++++############################## 76% 100% at once"));
  CHECK(says(text, "The fault is over, the outage is not."));
  CHECK(says(text, "19 minutes long"));
  CHECK(says(text, "1/27 = 3.7%"));
}

TEST_CASE("no screen tells of a storm that did not happen") {
  for (const char* const options : {"load=1%", "load=30", "trigger=2s", "tries=1"}) {
    CHECK(says(screen_text(options), "No lasting storm"));
  }
  CHECK(says(screen_text("each load=5%"), "comes back without any of these"));
  CHECK(says(screen_text("rescue load=5%"), "comes back without any of these"));
}

TEST_CASE("the screens of the storm fit with the longest numbers") {
  const std::string options = "load=1% left=0% trigger=30s tries=5";
  CHECK(says(screen_text(options + " budget=100%"), "125 calls"));
  CHECK(says(screen_text(options + " each budget=100%"), "within 40 s"));
  CHECK(says(screen_text(options + " rescue"), "within 40 s"));
}

TEST_CASE("the storm's JSON and CSV tell the same seconds") {
  const auto json = Json::parse(lines_shown("json load=5% left=0%").at(0));
  const std::vector<std::string> csv = lines_shown("csv load=5% left=0%");
  REQUIRE(csv.size() == 1 + 3 * run_seconds);
  CHECK(json["systems"][1]["back_after_ns"].is_null());
  CHECK(json["systems"][2]["back_after_ns"].is_number());
  const int users = json["systems"][1]["seconds"][50]["users"].get<int>();
  CHECK(csv[1 + run_seconds + 50] == fmt::format("naive,50,{},0,{}", users, 27 * users));
}

TEST_CASE("a bad option of the storm is refused by its name") {
  for (const std::string options :
       {"load=0%", "load=96%", "load=%", "load=", "load=0.7", "tries=0", "tries=6", "layers=9",
        "budget=-1", "left=55%", "left=100%", "trigger=0s", "trigger=1.5s", "trigger=31s",
        "trigger=3", "nodes=3", "each rescue", "csv json", "budget=5 rescue"}) {
    const std::string flag = "--" + options.substr(0, options.find_first_of("= "));
    CHECK_THROWS_WITH_AS(lines_shown(options), doctest::Contains(flag.c_str()), UsageError);
  }
}

}  // namespace dsys::service::storm

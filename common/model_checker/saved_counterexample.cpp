#include "common/model_checker/saved_counterexample.hpp"

#include "common/core/error.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "common/os/text_file.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::model_checker {
namespace {

constexpr unsigned way_version = 2;

bool is_way(const Json& json) {
  const auto is_text = [&](const char* name) {
    return json.contains(name) && json[name].is_string();
  };
  return is_text("problem") && is_text("exploration") && is_text("implementation") &&
         json.contains("steps") && json["steps"].is_array();
}

// A file of version 1 began with the opening of its day. Whoever changes an opening that such files
// had enters it here.
struct FormerOpening {
  std::string_view problem;
  std::string_view exploration;
  std::string_view steps;
};
constexpr std::array former_openings{FormerOpening{
    "raft", "figure-8",
    "fire n1 ElectionTimeout; settle; fire c1 NextOperation; deliver c1->n1; lose n1->n2; "
    "lose n1->n3; fire n2 ElectionTimeout; wait n3; deliver n2->n3; deliver n3->n2; "
    "deliver n2->n3; deliver n3->n2; lose n2->n3; lose n2->n1; deliver n2->n1; lose n2->n1; "
    "lose n1->n2"}};

}  // namespace

void save_way(const std::string& file, const SavedWay& way) {
  // Raw steps stay on one line each. The closing bracket has its own line even if there are none.
  const Json steps = way.steps.empty() ? Json::raw("[\n  ]") : Json::array_of(way.steps, Json::raw);
  const Json json = {{"version", way_version},
                     {"problem", way.problem},
                     {"exploration", way.exploration},
                     {"opening", way.opening.value()},
                     {"implementation", way.implementation},
                     {"steps", steps}};
  terminal::Terminal out("--save", file);
  out.line(json.dump(2));
  out.finish();
}

SavedWay read_way(const std::string& file) {
  constexpr std::size_t size_max = std::size_t{16} << 20U;
  const std::string right = "must be a file that `check --save` or `break --save` has written";
  const std::optional<std::string> text = read_text_file(file, size_max);
  if (!text) throw UsageError("cannot be read");
  JsonFault fault;
  const std::optional<Json> parsed = parse_strictly(*text, fault);
  if (!parsed) {
    throw UsageError(fmt::format("{}; it {}", complaint_with_place(*text, fault), right));
  }
  const Json& json = *parsed;
  const bool has_version = json.contains("version") && json["version"].is_number();
  if (has_version && json["version"] > way_version) {
    throw UsageError(
        fmt::format("a newer dsys has saved it, in version {}; this one reads up to {}",
                    json["version"].dump(), way_version));
  }
  if (!is_way(json)) throw UsageError(right);
  SavedWay way{.problem = json["problem"].get<std::string>(),
               .exploration = json["exploration"].get<std::string>(),
               .implementation = json["implementation"].get<std::string>()};
  for (const Json& step : json["steps"]) way.steps.push_back(step.dump());
  if (!has_version || json["version"] < way_version) return way;
  if (!json.value("opening", Json()).is_string())
    throw UsageError("has no text \"opening\"; it " + right);
  way.opening = json["opening"].get<std::string>();
  return way;
}

std::vector<std::string_view> former_openings_of(const SavedWay& way) {
  std::vector<std::string_view> openings;
  for (const FormerOpening& former : former_openings) {
    if (former.problem == way.problem && former.exploration == way.exploration) {
      openings.push_back(former.steps);
    }
  }
  return openings;
}

// The nodes of these have changed since the first files of version 1: they number their calls and
// tokens otherwise, and some ask once more.
bool has_changed_nodes(const SavedWay& way) {
  return way.problem == "lock" || way.problem == "zklock";
}

}  // namespace dsys::model_checker

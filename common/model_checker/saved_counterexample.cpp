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

constexpr unsigned counterexample_version = 2;

bool is_counterexample(const Json& json) {
  const auto is_text = [&](const char* name) {
    return json.contains(name) && json[name].is_string();
  };
  return is_text("problem") && is_text("exploration") && is_text("implementation") &&
         json.contains("steps") && json["steps"].is_array();
}

// A file of version 1 began with the opening of its day. Whoever changes an opening that such files
// had enters it here.
struct FormerPrefix {
  std::string_view problem;
  std::string_view exploration;
  std::string_view steps;
};
constexpr std::array former_prefixes{FormerPrefix{
    "raft", "figure-8",
    "fire n1 ElectionTimeout; settle; fire c1 NextOperation; deliver c1->n1; lose n1->n2; "
    "lose n1->n3; fire n2 ElectionTimeout; wait n3; deliver n2->n3; deliver n3->n2; "
    "deliver n2->n3; deliver n3->n2; lose n2->n3; lose n2->n1; deliver n2->n1; lose n2->n1; "
    "lose n1->n2"}};

}  // namespace

void save_counterexample(const std::string& file, const SavedCounterexample& counterexample) {
  // Raw steps stay on one line each. The closing bracket has its own line even if there are none.
  const Json steps = counterexample.steps.empty() ? Json::raw("[\n  ]")
                                                  : Json::array_of(counterexample.steps, Json::raw);
  const Json json = {{"version", counterexample_version},
                     {"problem", counterexample.problem},
                     {"exploration", counterexample.exploration},
                     {"opening", counterexample.prefix.value()},
                     {"implementation", counterexample.implementation},
                     {"steps", steps}};
  terminal::Terminal out("--save", file);
  out.line(json.dump(2));
  out.finish();
}

SavedCounterexample read_counterexample(const std::string& file) {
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
  if (has_version && json["version"] > counterexample_version) {
    throw UsageError(
        fmt::format("a newer dsys has saved it, in version {}; this one reads up to {}",
                    json["version"].dump(), counterexample_version));
  }
  if (!is_counterexample(json)) throw UsageError(right);
  SavedCounterexample counterexample{.problem = json["problem"].get<std::string>(),
                                     .exploration = json["exploration"].get<std::string>(),
                                     .implementation = json["implementation"].get<std::string>()};
  for (const Json& step : json["steps"]) counterexample.steps.push_back(step.dump());
  if (!has_version || json["version"] < counterexample_version) return counterexample;
  if (!json.value("opening", Json()).is_string())
    throw UsageError("has no text \"opening\"; it " + right);
  counterexample.prefix = json["opening"].get<std::string>();
  return counterexample;
}

std::vector<std::string_view> former_prefixes_of(const SavedCounterexample& counterexample) {
  std::vector<std::string_view> prefixes;
  for (const FormerPrefix& former : former_prefixes) {
    if (former.problem == counterexample.problem &&
        former.exploration == counterexample.exploration) {
      prefixes.push_back(former.steps);
    }
  }
  return prefixes;
}

// The nodes of these have changed since the first files of version 1: they number their calls and
// tokens otherwise, and some ask once more.
bool has_changed_nodes(const SavedCounterexample& counterexample) {
  return counterexample.problem == "lock" || counterexample.problem == "zklock";
}

}  // namespace dsys::model_checker

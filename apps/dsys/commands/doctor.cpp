#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/engine_commands/engine_commands.hpp"
#include "common/core/exit_status.hpp"
#include "common/core/text.hpp"
#include "common/engines/systems.hpp"
#include "common/formats/json.hpp"
#include "common/net/run_resources.hpp"
#include "common/os/external_error.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace dsys::engines {
namespace {

struct Finding {
  const System& system;
  std::optional<Installation> found;
  std::string trouble{};  // it is there, and does not run
};

// The first number: "Redis server v=7.0.15 sha=..." has 7.0.15.
std::string version_in(const std::string& said) {
  const std::size_t begin = said.find_first_of("0123456789");
  if (begin == std::string::npos) return "?";
  return said.substr(begin, said.find_first_not_of("0123456789.", begin) - begin);
}

Finding examine(const System& system) {
  Finding finding{system, system.find()};
  if (!finding.found || !finding.found->version.empty()) return finding;
  try {
    net::RunResources site{std::string(system.title)};
    finding.found->version = version_in(site.run_tool({finding.found->place, "--version"}));
  } catch (const ExternalError& failure) {
    finding.trouble = failure.what();
  }
  return finding;
}

Json finding_json(const Finding& finding) {
  const Installation found = finding.found.value_or(Installation{});
  return {{"name", finding.system.name},
          {"found", finding.found.has_value()},
          {"version", Json::string_or_null(found.version)},
          {"place", Json::string_or_null(found.place)},
          {"trouble", Json::string_or_null(finding.trouble)},
          {"install", finding.system.install}};
}

void print_finding(const Finding& finding, terminal::Terminal& terminal) {
  const auto print = [&](terminal::Style style, std::string_view state, std::string_view text) {
    terminal.labeled(fmt::format("{:<11}{} ", finding.system.title,
                                 terminal.styled(style, fmt::format("{:<7}", state))),
                     printable(text));
  };
  if (!finding.found) {
    print(terminal::Style::bad, "missing",
          fmt::format("get it, in the sources of dsys: {}", finding.system.install));
  } else if (!finding.trouble.empty()) {
    print(terminal::Style::bad, "broken",
          fmt::format("{}: {}", finding.found->place, finding.trouble));
  } else {
    print(terminal::Style::good, finding.found->version, finding.found->place);
  }
  for (const std::string_view use : finding.system.uses) {
    terminal.line(terminal.styled(terminal::Style::faint, fmt::format("{:19}dsys {}", "", use)));
  }
}

int doctor(bool json, terminal::Terminal& terminal) {
  return status_of([&] {
    Json rows = Json::array();
    for (const System& system : systems()) {
      const Finding finding = examine(system);
      json ? rows.push_back(finding_json(finding)) : print_finding(finding, terminal);
    }
    terminal.line(json ? Json{{"engines", rows}}.dump()
                       : "\nAll else, grades too, runs in the simulator and needs none of these.");
    return exit_fine;
  });
}

}  // namespace
}  // namespace dsys::engines

int dsys::cli::doctor_command(const Args& args) {
  OptionParser parser(
      "Says which real systems are installed, how to get the others, and what runs on\neach, such "
      "as `dsys lock demo --engine etcd`.");
  bool json = false;
  parser.add_flag("--json", json, "one JSON document");
  parser.parse("dsys doctor", args);
  terminal::Terminal terminal;
  return finished(terminal, engines::doctor(json, terminal));
}

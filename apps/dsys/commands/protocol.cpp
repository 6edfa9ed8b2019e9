// `dsys PROBLEM protocol`: the messages, timers, records, and outputs of the node protocol.

#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "common/core/exit_status.hpp"
#include "common/narration/run_report.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"
#include "common/trace/value_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

namespace dsys::cli {
namespace {

std::string field_json(const bridge::FieldType& field) {
  return fmt::format(R"({{"name":{},"type":{},"default":{}}})", json_quoted(field.name),
                     json_quoted(bridge::text_of(*field.holds)), field.standard);
}

std::string group_json(const bridge::TypeGroup& group) {
  std::vector<std::string> types;
  for (const bridge::NamedType& type : group.types) {
    std::vector<std::string> fields;
    for (const bridge::FieldType& field : type.fields) fields.push_back(field_json(field));
    types.push_back(fmt::format(R"({{"name":{},"fields":{}}})", json_quoted(type.name),
                                story::json_array(fields)));
  }
  return fmt::format("{}:{}", json_quoted(group.name), story::json_array(types));
}

// Their names, which the values on the wire do not carry, for whoever declares them.
std::string enumerations_json(const std::vector<bridge::TypeGroup>& protocol) {
  std::vector<std::string> enumerations;
  for (const Type* const one : bridge::enumerations_in(protocol)) {
    std::vector<std::string> values;
    for (const Enumerator& value : one->enumerators) values.push_back(json_quoted(value.name));
    enumerations.push_back(fmt::format(R"({{"name":{},"values":{}}})", json_quoted(one->name),
                                       story::json_array(values)));
  }
  return R"("enumerations":)" + story::json_array(enumerations);
}

void print_type(const bridge::NamedType& type, screen::Terminal& terminal) {
  terminal.line("  " + terminal.styled(screen::Style::node, type.name));
  std::size_t width = 0;
  for (const bridge::FieldType& field : type.fields) width = std::max(width, field.name.size());
  for (const bridge::FieldType& field : type.fields) {
    terminal.labelled(fmt::format("    {:<{}}  ", field.name, width),
                      fmt::format("{}, default {}", bridge::text_of(*field.holds), field.standard));
  }
}

int print_protocol(const problem::Problem& problem, bool json, screen::Terminal& terminal) {
  const std::vector<bridge::TypeGroup> protocol = problem.protocol();
  if (json) {
    std::vector<std::string> groups;
    groups.reserve(protocol.size());
    for (const bridge::TypeGroup& group : protocol) groups.push_back(group_json(group));
    groups.push_back(enumerations_json(protocol));
    terminal.line(fmt::format(R"({{"problem":{},"role":{},{}}})", json_quoted(problem.name),
                              json_quoted(problem.role), fmt::join(groups, ",")));
    return exit_fine;
  }
  terminal.line(
      terminal.styled(screen::Style::strong,
                      fmt::format("What a program that plays a {} of {} exchanges with the world",
                                  problem.role, problem.name)));
  terminal.paragraph(
      "One JSON object a line: an event in, an answer with its effects out. A value is an object "
      "with \"type\" and these fields; one that is left out has its default. The rules are in "
      "common/node_protocol/README.md, and in the PROTOCOL.md of every starter kit.");
  for (const bridge::TypeGroup& group : protocol) {
    if (group.types.empty()) continue;
    terminal.line();
    terminal.line(terminal.styled(screen::Style::strong, group.name));
    for (const bridge::NamedType& type : group.types) print_type(type, terminal);
  }
  return exit_fine;
}

}  // namespace

int protocol_command(const problem::Problem& problem, const Words& words) {
  OptionParser parser(
      fmt::format("Prints what a program that plays a {} of {} exchanges with the world.",
                  problem.role, problem.name));
  bool json = false;
  parser.add_flag("--json", json, "one JSON document");
  parser.parse(fmt::format("dsys {} protocol", problem.name), words);
  screen::Terminal terminal;
  const screen::Paging paging(terminal, !json);
  return finished(terminal, print_protocol(problem, json, terminal));
}

}  // namespace dsys::cli

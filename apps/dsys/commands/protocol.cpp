// `dsys PROBLEM protocol`: the messages, timers, records, and outputs of the node protocol.

#include "apps/dsys/commands/commands.hpp"
#include "apps/dsys/option_parser.hpp"
#include "common/core/exit_status.hpp"
#include "common/formats/json.hpp"
#include "common/problem/problem.hpp"
#include "common/terminal/paging.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <vector>

namespace dsys::cli {
namespace {

Json field_json(const node_protocol::FieldType& field) {
  return {{"name", field.name},
          {"type", node_protocol::text_of(*field.holds)},
          {"default", Json::raw(field.default_value)}};
}

Json type_json(const node_protocol::NamedType& type) {
  return {{"name", type.name}, {"fields", Json::array_of(type.fields, field_json)}};
}

// Values on the wire do not carry their enumeration's name, but code that declares them needs it.
Json enumeration_json(const Type* enumeration) {
  return {{"name", enumeration->name},
          {"values", Json::array_of(enumeration->enumerators,
                                    [](const Enumerator& one) { return one.name; })}};
}

void print_type(const node_protocol::NamedType& type, terminal::Terminal& terminal) {
  terminal.line("  " + terminal.styled(terminal::Style::node, type.name));
  std::size_t width = 0;
  for (const node_protocol::FieldType& field : type.fields)
    width = std::max(width, field.name.size());
  for (const node_protocol::FieldType& field : type.fields) {
    terminal.labeled(
        fmt::format("    {:<{}}  ", field.name, width),
        fmt::format("{}, default {}", node_protocol::text_of(*field.holds), field.default_value));
  }
}

int print_protocol(const problem::Problem& problem, bool json, terminal::Terminal& terminal) {
  const std::vector<node_protocol::TypeGroup> protocol = problem.protocol();
  if (json) {
    Json document = {{"problem", problem.name}, {"role", problem.role}};
    for (const node_protocol::TypeGroup& group : protocol) {
      document[group.name] = Json::array_of(group.types, type_json);
    }
    document["enumerations"] =
        Json::array_of(node_protocol::enumerations_in(protocol), enumeration_json);
    terminal.line(document.dump());
    return exit_fine;
  }
  terminal.line(
      terminal.styled(terminal::Style::strong,
                      fmt::format("What a program that plays a {} of {} exchanges with the world",
                                  problem.role, problem.name)));
  terminal.paragraph(
      "One JSON object a line: an event in, an answer with its effects out. A value is an object "
      "with \"type\" and these fields; one that is left out has its default. The rules are in "
      "common/node_protocol/README.md, and in the PROTOCOL.md of every starter kit.");
  for (const node_protocol::TypeGroup& group : protocol) {
    if (group.types.empty()) continue;
    terminal.line();
    terminal.line(terminal.styled(terminal::Style::strong, group.name));
    for (const node_protocol::NamedType& type : group.types) print_type(type, terminal);
  }
  return exit_fine;
}

}  // namespace

int protocol_command(const problem::Problem& problem, const Args& args) {
  OptionParser parser(
      fmt::format("Prints what a program that plays a {} of {} exchanges with the world.",
                  problem.role, problem.name));
  bool json = false;
  parser.add_flag("--json", json, "one JSON document");
  parser.parse(fmt::format("dsys {} protocol", problem.name), args);
  terminal::Terminal terminal;
  const terminal::Paging paging(terminal, !json);
  return finished(terminal, print_protocol(problem, json, terminal));
}

}  // namespace dsys::cli

#include "problems/hashring/harness/parts.hpp"

#include "common/formats/table/reader.hpp"
#include "problems/hashring/commands/commands.hpp"
#include "problems/hashring/commands/show.hpp"

#include <string>

namespace dsys::hashring {

namespace {

void show_exhibit(const problem::CustomValues& values, bool json, terminal::Terminal& terminal) {
  const Exhibit exhibit = read_exhibit(values);
  for (const std::string& account : exhibit.accounts) table::tell(account);
  return json ? show_json(exhibit, terminal) : show(exhibit, terminal);
}

// A client's operation is a question, from its sending to the arrival of the answer.
properties::OperationMark mark_operation(const Event& event) {
  const bool is_client = !is_under_test(event.node);
  if (is_client && event.kind == EventKind::send) return properties::OperationMark::begins;
  if (is_client && event.kind == EventKind::deliver) return properties::OperationMark::ends;
  return properties::OperationMark::none;
}

}  // namespace

const problem::Problem& problem() {
  static const problem::Problem whole = problem::with_texts(
      {.name = "hashring",
       .title = "Consistent hash ring",
       .question = "Explain consistent hashing and implement a ring: add a node, remove a node, "
                   "find the node of a key.",
       .files = embedded_files,
       .configuration =
           {"Each node n1, n2, ... keeps a ring of servers, which clients change and ask. Point i "
            "of server s lies at hash(\"s#i\"), unless the scenario pins it."},
       .default_scenario = "join",
       .role = "node",
       .fault_durations = {.long_time = 500ms},
       // A node's: timers and outputs of those who ask are left out.
       .protocol = node_protocol::types_of_protocol<RingProtocol, NextQuestion, AnswerTimeout,
                                                    Given, Finished>,
       .all_types = &types_of<RingProtocol>(),
       .topology_syntax = &topology_syntax(),
       .properties = properties(),
       .reference = reference(),
       .flaws = flaws(),
       .mark_operation = mark_operation,
       .own_demo = problem::CustomSubcommand{.options = exhibit_options(), .show = show_exhibit}});
  return whole;
}

}  // namespace dsys::hashring

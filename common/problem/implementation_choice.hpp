// Which implementation runs the nodes under test, and lookups of what a user names for a run.
#pragma once

#include "common/problem/problem.hpp"

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace dsys::problem {

// The reference solution if all members are null; otherwise a flaw, an alternative, or an external
// program.
struct ImplementationChoice {
  const properties::Flaw* flaw = nullptr;
  const Alternative* alternative = nullptr;
  std::shared_ptr<const node_protocol::NodeProgram> program{};

  std::string text() const;  // for a reader: "the reference", "flaw raft.no-persist"
  std::string word() const;  // the value for --impl

  // Makes the request use this implementation.
  void play_in(RunRequest& request) const;
  void play_in(ExploreRequest& request) const;
};

// An external program that speaks the node protocol.
ImplementationChoice played_by(const Problem& problem, node_protocol::Command command);

// Accepts `reference`, `flaw:NAME`, `exec:CMD`, or the name of an alternative. Throws UsageError
// for anything else.
ImplementationChoice implementation_named(const Problem& problem, std::string_view word);

// Whether a value of --impl has the form `exec:CMD`.
bool is_program(std::string_view implementation);

// Throws UsageError if the problem has no such flaw.
const properties::Flaw& flaw_named(const Problem& problem, std::string_view word);

// Throws UsageError if the scenario does not support this number of nodes.
void check_nodes(const simulator::Scenario& scenario, std::optional<unsigned> nodes);

}  // namespace dsys::problem

// Runs a learner's program as a node, in two modes. In a simulated run, each incarnation of the
// node gets its own process, or reuses one that declares that it resets its state between
// incarnations (see README.md, Lives). A restarted node therefore knows only what is on its disk.
// In model checking, one process handles every state of the node: see state_node.hpp.
#pragma once

#include "common/core/node.hpp"
#include "common/node_protocol/program.hpp"
#include "common/node_protocol/wire.hpp"

#include <memory>
#include <string>
#include <string_view>

namespace dsys::node_protocol {

// The talk with one process that plays a node. Whatever goes wrong in it is a NodeFailure.
class NodeSession {
 public:
  // Takes a process, a new one if none is idle, and introduces it to its part. The player must live
  // as long.
  NodeSession(const NodeProgram& node_program, const ProtocolTypes& protocol,
              const Introduction& introduction);
  NodeSession(const NodeSession&) = delete;
  NodeSession& operator=(const NodeSession&) = delete;

  // Kills the process, unless it forgets this life and waits for another one.
  ~NodeSession();

  // Gives it an event, and appends what it asks for. Returns its whole answer, good until the next
  // question.
  JsonView ask(const std::string& line, Effects& effects);

  // What the latest answer took.
  Program::Effort effort() const { return program_->effort(); }

  [[noreturn]] void fail(const std::string& what, const std::string& line,
                         bool out_of_time = false);

 private:
  template <typename Exchange>
  void guarded(const std::string& line, Exchange&& exchange);
  void begin(const std::string& line);
  bool lives_on(const std::string& line);
  JsonView answer_to(std::string_view line);
  bool sift(std::string_view answer);
  JsonView ask_for_nothing(std::string_view line);

  const NodeProgram& node_program_;
  const ProtocolTypes& protocol_;
  NodeId self_;
  std::unique_ptr<Program> program_;
  LineReader answers_;
  std::string sifted_;  // the latest answer, if something had to be left out of it
  bool renews_ = false;
};

// Makes nodes that are played by a program. The names of all of them gather while the topology of
// one run is made; the programs start only after that. So: one of these for each run.
Implementation process_implementation(std::shared_ptr<const NodeProgram> node_program,
                                      const ProtocolTypes& protocol);

}  // namespace dsys::node_protocol

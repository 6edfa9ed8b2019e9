// A learner's program as a node for the model checker. One process serves a node for the whole
// search. It returns its state with each reply and receives the state to which the next event
// applies.
//
// Each distinct state is stored once and has a number. The node is that number, so it is cheap to
// copy, and two nodes are equal exactly when their states are. States are compared as JSON with
// sorted members.
//
// A search mixes up any data that the program keeps outside its state. Each counterexample is
// therefore replayed with processes that each last from a start to a crash (see confirm_path).
#pragma once

#include "common/node_protocol/process_node.hpp"

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace dsys::node_protocol {

// One process and the states in which it has been. Asked by one thread at a time.
class StatefulProcess {
 public:
  using Names = std::vector<NodeId>;

  StatefulProcess(std::shared_ptr<const NodeProgram> node_program, const ProtocolTypes& protocol,
                  std::shared_ptr<const Names> nodes, std::string config)
      : node_program_(std::move(node_program)),
        protocol_(protocol),
        nodes_(std::move(nodes)),
        config_(std::move(config)) {}

  // Where the node is after an event that came to `state` (none: it starts).
  std::uint32_t ask(AnyContext& context, const std::string& line,
                    std::optional<std::uint32_t> state);

  const std::string& text_of(std::uint32_t state) const { return *texts_[state]; }

  // From now on, what is asked is one way from its beginning.
  void begin_path();

  // Throws Unsearchable unless processes that live from a start to a crash, each put only into the
  // state in which it is, answer on this way as the one did that is put back into any; and unless
  // who fails at its end also fails if nobody asks for states.
  void confirm_path() const;

 private:
  // An event of a way, without the state in which it comes.
  struct PathEvent {
    std::string line;
    std::optional<std::uint32_t> state;    // none: a start
    std::optional<std::string> effects{};  // of its answer; none: the program failed
  };

  struct ReplayResult {
    bool is_same = true;  // as on the way
    std::optional<NodeFailure> failure{};
  };
  ReplayResult replay_path(bool wants_state) const;
  void introduce(const AnyContext& context);
  void renew();
  PathEvent& tell(const std::string& line, std::optional<std::uint32_t> state);
  std::uint32_t number_of(std::string text, const std::string& line);

  std::shared_ptr<const NodeProgram> node_program_;
  const ProtocolTypes& protocol_;
  std::shared_ptr<const Names> nodes_;
  std::string config_;
  Introduction introduction_;
  std::optional<NodeSession> session_;
  std::vector<PathEvent> origins_;  // of each state, until a process fails
  bool has_failed_ = false;
  std::vector<PathEvent> path_;
  bool is_told_ = false;
  std::unordered_map<std::string, std::uint32_t> numbers_;
  std::deque<const std::string*> texts_;  // a map's keys stay where they are
  std::uint64_t size_ = 0;                // of all texts
};

using StatefulProcesses = std::vector<std::shared_ptr<StatefulProcess>>;

// Makes nodes that are played by a program and can be explored: one of these for each search, as
// with process_implementation. Their processes go into `processes`, which must live as long.
Implementation stateful_implementation(std::shared_ptr<const NodeProgram> node_program,
                                       const ProtocolTypes& protocol, StatefulProcesses& processes);

}  // namespace dsys::node_protocol

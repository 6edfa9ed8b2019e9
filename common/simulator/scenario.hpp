// A scenario: who takes part, on what network, what goes wrong when, and for how long.
#pragma once

#include "common/core/node.hpp"
#include "common/formats/statements.hpp"
#include "common/simulator/fault.hpp"
#include "common/simulator/network.hpp"
#include "common/simulator/world.hpp"

#include <functional>
#include <memory>
#include <string_view>
#include <vector>

namespace dsys::simulator {

struct Participant {
  NodeId id{};
  NodeFactory factory;
  bool is_scripted = false;  // it plays a fixed game: no fault is drawn for it
};

using Topology = std::vector<Participant>;
using MakeTopology = std::function<Topology(const Implementation& implementation, unsigned nodes)>;

// The lines of a text that say a scenario or a search: its head, and all below it.
using Paragraph = std::vector<Statement>;

struct Scenario {
  std::string_view id;        // RF-SC3
  std::string_view name;      // figure-8
  std::string_view title;     // one line: what happens
  std::string_view look_for;  // one line: what a reader should watch
  unsigned nodes = 3;         // nodes under test, unless the user asks for another number
  unsigned nodes_min = 1;
  unsigned nodes_max = 25;
  Duration length = 2s;
  Link link{};
  Duration sync_delay{};
  // Clients have connections to nodes under test: what they have sent to one that crashes does not
  // reach it when it is back.
  bool clients_connect = false;
  std::vector<std::string_view> script;      // see common/simulator/fault.hpp
  std::vector<std::string_view> properties;  // ids of what is judged here
  MakeTopology topology{};
  // Names for parts that faults may use, such as `leader`, and who plays them now.
  std::vector<std::string_view> roles{};
  RoleTracker track_roles = nullptr;
  std::shared_ptr<const Paragraph> source{};  // null: it is made by code

  // --- If a user has written it ---
  std::string_view file{};
  unsigned points = 10;     // that it adds to a grade
  std::string_view hint{};  // for whoever loses them
};

}  // namespace dsys::simulator

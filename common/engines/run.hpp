// Runs one scenario once, in real time, on the real system.
#pragma once

#include "common/engines/catalog.hpp"

#include <functional>
#include <string>
#include <vector>

namespace dsys::engines {

// What is known of a run when its system serves, before its first event.
struct RunInfo {
  properties::RunStart run_start;
  std::string who;
  std::vector<NodeId> servers;  // the node slots that are processes
  std::string metrics_url;      // empty: none are served
};

// Whoever tells a run while it happens; the events go to the observer of its request.
struct RunCallbacks {
  std::function<void()> on_unready{};  // often, while the system starts
  std::function<void(const RunInfo&)> on_ready{};
  std::function<void(Time)> on_time{};  // often, also when nothing happens
};

// Unless the request has a length, a run ends early when no node has anything left to do. Throws
// UsageError before anything is started; later ExternalError and net::Interrupted.
problem::RunOutput run(const Catalog& catalog, problem::RunRequest request,
                       const RunCallbacks& callbacks = {});

}  // namespace dsys::engines

// The command-line options that select a real system to run on.
#pragma once

namespace dsys::engines {

struct EngineOptions {
  std::string engine;        // etcd, etcd:3
  std::string endpoints;     // of one that runs already
  std::string metrics_port;  // where the run is scraped

  bool are_given() const { return !engine.empty() || !endpoints.empty() || !metrics_port.empty(); }
};

}  // namespace dsys::engines

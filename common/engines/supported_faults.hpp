// Which faults can be done to a real system. The story must tell of none that is not done.
#pragma once

#include "common/properties/run.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace dsys::engines {

struct SupportedFaults {
  std::string_view system;             // its title
  std::vector<std::string> slots{};    // by which nodes talk to it
  std::vector<std::string> members{};  // that no node talks to by their names
  std::vector<std::string> peers{};  // node slots that talk to each other past the world's network

  // Throws UsageError for what the user asks in vain. Of the scenario's own steps a power loss
  // becomes a crash, and others go.
  void fit(properties::RunOptions& options, const simulator::Scenario& scenario) const;

 private:
  bool is_member(const std::string& name) const;
  bool is_real(const std::string& name) const;
  bool may_be_drawn() const;
  bool has(const simulator::Fault& fault) const;
  bool parts_peers(const simulator::Fault& fault) const;
  void check_steps(const std::vector<std::string>& steps) const;
  void fit_random(std::string& step) const;
};

}  // namespace dsys::engines

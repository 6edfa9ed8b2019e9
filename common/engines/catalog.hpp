// What a problem has on the system that the user has named: scenarios, properties, flaws.
#pragma once

#include "common/engines/engine.hpp"
#include "common/engines/engine_options.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dsys::engines {

class Catalog {
 public:
  // Throws UsageError for options that do not fit the engine. The scenario is the one that the user
  // has named, if any: it may need more members than one.
  Catalog(const Engine& offered, const EngineOptions& options, std::string_view scenario = {});
  Catalog(const Catalog&) = delete;
  Catalog& operator=(const Catalog&) = delete;
  ~Catalog() = default;

  // A clause; empty if it is played, or judged.
  std::string why_not_played(std::string_view scenario_or_variant) const;
  std::string_view why_not_judged(std::string_view property) const;

  // Throws UsageError with that clause.
  void check_played(std::string_view scenario_or_variant) const;

  std::string words() const;  // for a command: --engine etcd:3
  std::string text() const;   // for a reader: a real etcd of its own, with 3 members

  const Engine& engine;
  const System& system;
  EngineSettings
      settings;  // without what each run finds for itself: the installation, and a prefix
  std::optional<std::uint16_t> metrics_port;
  problem::Problem problem;  // with all scenarios, as they are here
};

}  // namespace dsys::engines

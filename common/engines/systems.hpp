// The real systems, and how each is found on this machine.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::engines {

struct Installation {
  std::string place;               // the program, or the jar
  std::vector<std::string> words;  // that run it; for Java all up to the main class
  std::string version{};           // if its name says it; else `--version` does
};

struct System {
  std::string_view name;               // for --engine
  std::string_view title;              // ZooKeeper
  std::string_view install;            // the command that gets it
  std::vector<std::string_view> uses;  // commands of dsys
  std::optional<Installation> (*find)() = nullptr;
};

std::span<const System> systems();
const System& system_named(std::string_view name);  // there must be one

// Throws UsageError with the command that installs it.
Installation installation_of(const System& system);

}  // namespace dsys::engines

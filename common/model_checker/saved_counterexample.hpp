// A way of a search in a file: written, read, and gone again. README.md has the format.
#pragma once

#include "apps/dsys/verbs.hpp"
#include "common/visualizer/recording.hpp"

#include <optional>
#include <string>
#include <vector>

namespace dsys::cli {

struct SavedWay {
  std::string problem;
  std::string exploration;
  std::optional<std::string> opening;  // a file of version 1 has none
  std::string implementation;
  std::vector<std::string> steps;
};

void save_way(const std::string& file, const SavedWay& way);

struct ReplayOptions {
  std::string file;
  std::string implementation;  // empty: the one of the file
  bool json = false;
};
// Throws UsageError that names the file, also if the flaw that it names cannot go its way.
int replay(const Problem& problem, const ReplayOptions& options, Terminal& terminal);
page::Sight sight_of_replay(const Problem& problem, const ReplayOptions& options);

}  // namespace dsys::cli

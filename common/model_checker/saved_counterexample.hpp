// The file format of a saved counterexample, which apps/dsys/README.md documents.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::model_checker {

struct SavedWay {
  std::string problem;
  std::string exploration;
  std::optional<std::string> opening;  // a file of version 1 has none
  std::string implementation;
  std::vector<std::string> steps;
};

void save_way(const std::string& file, const SavedWay& way);

// Throws UsageError if the file is unreadable or malformed. The message does not name the file.
SavedWay read_way(const std::string& file);

// A version 1 file does not store its opening. Returns the openings that its exploration had in
// earlier releases, without the current one.
std::vector<std::string_view> former_openings_of(const SavedWay& way);

// Whether the problem's nodes have changed since the first version 1 files were written.
bool has_changed_nodes(const SavedWay& way);

}  // namespace dsys::model_checker

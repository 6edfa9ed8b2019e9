// The file format of a saved counterexample, which apps/dsys/README.md documents.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::model_checker {

struct SavedCounterexample {
  std::string problem;
  std::string exploration;
  std::optional<std::string> prefix;  // a file of version 1 has none
  std::string implementation;
  std::vector<std::string> steps;
};

void save_counterexample(const std::string& file, const SavedCounterexample& counterexample);

// Throws UsageError if the file is unreadable or malformed. The message does not name the file.
SavedCounterexample read_counterexample(const std::string& file);

// A version 1 file does not store its opening. Returns the openings that its exploration had in
// earlier releases, without the current one.
std::vector<std::string_view> former_prefixes_of(const SavedCounterexample& counterexample);

// Whether the problem's nodes have changed since the first version 1 files were written.
bool has_changed_nodes(const SavedCounterexample& counterexample);

}  // namespace dsys::model_checker

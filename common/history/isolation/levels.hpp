// Isolation levels as --level takes them: by our names, by Elle's, and by Adya's.
#pragma once

#include "common/history/isolation/anomalies.hpp"

#include <string>
#include <string_view>

namespace dsys::verdict {

struct NamedLevel {
  history::IsolationLevel level = history::IsolationLevel::serializable;
  std::string note;  // what another name means here; empty for our own
};

// Throws UsageError.
NamedLevel level_named(std::string_view wanted);

std::string word_of(history::IsolationLevel level);  // "strict-serializable"

}  // namespace dsys::verdict

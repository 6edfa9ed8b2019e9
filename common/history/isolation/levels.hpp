// Isolation levels as --level takes them: by our names, by Elle's, and by Adya's.
#pragma once

#include "common/history/isolation/anomalies.hpp"

#include <string>
#include <string_view>

namespace dsys::history {

struct NamedLevel {
  IsolationLevel level = IsolationLevel::serializable;
  std::string note;  // what another name means here; empty for our own
};

// Throws UsageError.
NamedLevel level_named(std::string_view wanted);

std::string word_of(IsolationLevel level);  // "strict-serializable"

}  // namespace dsys::history

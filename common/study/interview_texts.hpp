// The texts of the mock interview that are embedded in the program.
#pragma once

#include "common/core/embedded.hpp"
#include "common/problem/problem.hpp"

#include <span>
#include <string_view>

namespace dsys::interview {

// interview/order.md, which `dsys read interview` shows.
extern const std::span<const EmbeddedFile> embedded_files;

// A problem's questions and model answers.
constexpr std::string_view guide_file = "harness/interview.txt";

inline bool has_guide(const problem::Problem& problem) {
  return !text_of(problem.files, guide_file).empty();
}

}  // namespace dsys::interview

// `grade --watch`: a grade for each change of a folder.
#pragma once

#include <functional>
#include <string>

namespace dsys::cli {

// Builds, says so, and grades.
using WatchedGrade = std::function<void(const std::function<void()>& has_built)>;

// Each grade is made by a child, which is ended at once when a source is saved.
[[noreturn]] void grade_on_change(const std::string& directory, const WatchedGrade& grade);

}  // namespace dsys::cli

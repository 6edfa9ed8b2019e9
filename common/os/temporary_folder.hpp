// What is needed for a while only: a folder, and a terminal that nobody looks at.
#pragma once

#include "apps/dsys/names.hpp"

#include <filesystem>
#include <functional>
#include <string>

namespace dsys::cli {

// A new folder among the temporary files, removed with all that is in it.
class Scratch {
 public:
  Scratch();  // throws UsageError if it cannot be made
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  ~Scratch();

  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

// What is printed, in 80 columns and without colour.
std::string printed(const std::function<void(Terminal& terminal)>& print);

}  // namespace dsys::cli

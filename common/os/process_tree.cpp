#include "common/os/process_tree.hpp"

#include "common/os/os.hpp"

#include <algorithm>
#include <filesystem>
#include <span>
#include <string>

namespace dsys {
namespace {

ProcessTree::Usage total_usage(std::span<const pid_t> processes) {
  ProcessTree::Usage total{.processes = processes.size()};
  for (const pid_t process : processes) {
    const os::ProcessUse own = os::use_of(process);
    total.memory += own.memory;
    total.cpu += own.cpu;
    total.wants_to_run = total.wants_to_run || own.wants_to_run;
  }
  return total;
}

}  // namespace

ProcessTree::ProcessTree(pid_t root, std::size_t size_max) : processes_{root} {
  for (std::size_t i = 0; i < processes_.size() && processes_.size() <= size_max; ++i) {
    const std::vector<pid_t> children = os::children_of(processes_[i]);
    processes_.insert(processes_.end(), children.begin(), children.end());
  }
}

ProcessTree::Usage ProcessTree::usage() const {
  return total_usage(processes_);
}

ProcessTree::Usage ProcessTree::usage_without_root() const {
  return total_usage(std::span(processes_).subspan(1));
}

bool ProcessTree::uses_hash_seed() const {
  return std::any_of(processes_.begin(), processes_.end(), [](pid_t process) {
    const std::string name = std::filesystem::path(os::program_of(process)).filename().string();
    return name.starts_with("python") || name.starts_with("Python") || name.starts_with("pypy") ||
           name.starts_with("perl");
  });
}

}  // namespace dsys

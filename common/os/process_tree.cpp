#include "common/os/process_tree.hpp"

#include "common/os/os.hpp"

#include <algorithm>
#include <filesystem>
#include <string>

namespace dsys::bridge {

std::vector<pid_t> family_of(pid_t process, std::size_t most) {
  std::vector<pid_t> family{process};
  for (std::size_t i = 0; i < family.size() && family.size() <= most; ++i) {
    const std::vector<pid_t> children = os::children_of(family[i]);
    family.insert(family.end(), children.begin(), children.end());
  }
  return family;
}

FamilyUse use_of(const std::vector<pid_t>& family) {
  FamilyUse use{.processes = family.size()};
  for (const pid_t member : family) {
    const os::ProcessUse own = os::use_of(member);
    use.memory += own.memory;
    use.cpu += own.cpu;
    use.wants_to_run = use.wants_to_run || own.wants_to_run;
  }
  return use;
}

bool heeds_hash_seed(const std::vector<pid_t>& family) {
  return std::any_of(family.begin(), family.end(), [](pid_t member) {
    const std::string name = std::filesystem::path(os::program_of(member)).filename().string();
    return name.starts_with("python") || name.starts_with("Python") || name.starts_with("pypy") ||
           name.starts_with("perl");
  });
}

}  // namespace dsys::bridge

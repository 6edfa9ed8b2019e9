// Walls around a process and the programs that it starts, as far as the system gives them to
// somebody who is not root. problems/TEACHING.md says what each kind keeps out.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>
#include <string_view>

namespace dsys::cli {

enum class Walls : std::uint8_t { namespaces, landlock, none };

std::string_view name_of_walls(Walls walls);

struct Sandbox {
  Walls walls = Walls::none;
  std::filesystem::path place;  // a folder of its own, which gets its HOME and TMPDIR
  // Beside homes and temporary files. Each as `canonical` has it. What in them leads to a folder of
  // the PATH can still be read.
  std::set<std::filesystem::path> hidden{};
  unsigned seat = 0;  // of so many that run at once, which share the cores out
  unsigned seats = 1;
};

// For a child without threads. `furnish` fills the place while all else can still be seen. It may
// return in yet another child, which ends with this process. Throws NotJudged if the system
// refuses.
void enter(const Sandbox& sandbox, const std::function<void()>& furnish);

// Whether this system has such walls: a child tries.
bool can_have(Walls walls);

}  // namespace dsys::cli

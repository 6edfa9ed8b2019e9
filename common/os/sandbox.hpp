// Isolates a process and the programs that it starts, as far as the system allows without root.
// problems/TEACHING.md says what each kind of sandbox protects.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>
#include <string_view>

namespace dsys {

enum class SandboxKind : std::uint8_t { namespaces, landlock, none };

std::string_view sandbox_name(SandboxKind kind);

struct Sandbox {
  SandboxKind kind = SandboxKind::none;
  std::filesystem::path folder;  // private to the sandbox; it holds HOME and TMPDIR
  // Canonical paths to hide, in addition to home folders and temporary files. A subfolder that
  // leads to an entry of PATH stays readable.
  std::set<std::filesystem::path> hidden{};
  // Sandboxes that run concurrently divide the cores among them.
  unsigned worker_index = 0;
  unsigned worker_count = 1;
};

// Call it only in a single-threaded child process. `populate` fills the sandbox's folder while all
// other files are still visible. The call may return in a further child, which dies with this
// process. Throws NotJudged if the system denies the sandbox.
void enter_sandbox(const Sandbox& sandbox, const std::function<void()>& populate);

// Tries the sandbox in a child process.
bool is_sandbox_available(SandboxKind kind);

}  // namespace dsys

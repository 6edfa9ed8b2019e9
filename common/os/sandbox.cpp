#include "common/os/sandbox.hpp"

#include "common/core/error.hpp"
#include "common/os/os.hpp"
#include "common/os/process.hpp"
#include "common/os/temporary_folder.hpp"
#include "common/os/worker_process.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>
#ifdef __linux__
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#else
extern char** environ;
#endif

namespace dsys {
namespace {

namespace files = std::filesystem;
using Folders = std::set<files::path>;  // a folder stands before those within it

// Gives the result of a call of the system that has not failed.
int check_sandbox_call(long result, std::string_view what) {
  if (result >= 0) return static_cast<int>(result);
  throw NotJudged(fmt::format("the sandbox is refused its {} ({})", what, std::strerror(errno)));
}

// What finds and sets up interpreters and compilers. The rest may be the teacher's secrets.
bool is_allowed_variable(std::string_view name) {
  constexpr std::string_view names =
      " PATH LANG TZ LD_LIBRARY_PATH JAVA_HOME GOROOT CONDA_PREFIX VIRTUAL_ENV PYENV_ROOT "
      "PYENV_VERSION RUSTUP_HOME ASDF_DATA_DIR ASAN_OPTIONS UBSAN_OPTIONS ";
  return name.starts_with("LC_") || names.find(fmt::format(" {} ", name)) != std::string_view::npos;
}

void set_up_environment(const Sandbox& sandbox) {
  std::vector<std::string> names;
  for (char** one = environ; *one != nullptr; ++one) {
    names.emplace_back(*one, std::strcspn(*one, "="));
  }
  for (const std::string& name : names) {
    const bool stays =
        sandbox.kind == SandboxKind::none ? !name.starts_with("XDG_") : is_allowed_variable(name);
    if (!stays) (void)unsetenv(name.c_str());
  }
  for (const auto& [name, folder] : {std::pair("HOME", "home"), std::pair("TMPDIR", "tmp")}) {
    files::create_directory(sandbox.folder / folder);
    (void)setenv(name, (sandbox.folder / folder).c_str(), 1);
  }
}

// Neither the teacher's terminal nor its Ctrl-C reaches a program.
void detach_from_terminal() {
  (void)setsid();
  silence_standard_streams();
}

#ifdef __linux__

// --- What is hidden ---

bool lies_within(const files::path& path, const files::path& folder) {
  const auto [in_folder, in_path] =
      std::mismatch(folder.begin(), folder.end(), path.begin(), path.end());
  return in_folder == folder.end() && in_path != path.end();
}

Folders all_hidden(const Sandbox& sandbox) {
  Folders hidden = sandbox.hidden;
  std::error_code absent;
  for (const char* const name :
       std::array<const char*, 10>{std::getenv("HOME"), std::getenv("TMPDIR"), "/home", "/root",
                                   "/tmp", "/var/tmp", "/run", "/media", "/dev/shm", "/dev/pts"}) {
    if (name != nullptr) hidden.insert(files::canonical(name, absent));
  }
  hidden.erase(files::path());
  hidden.erase("/");
  return hidden;
}

// Interpreters and compilers in a hidden folder: ~/.pyenv, if ~/.pyenv/shims is on the PATH.
Folders tools_in(const files::path& folder) {
  Folders tools;
  const char* const named = std::getenv("PATH");
  std::istringstream entries(named == nullptr ? "" : named);
  for (std::string entry; std::getline(entries, entry, ':');) {
    std::error_code absent;
    const files::path real = files::canonical(entry, absent);
    if (absent || !entry.starts_with('/')) continue;
    for (const files::path& path : {real, files::path(entry).lexically_normal()}) {
      if (!lies_within(path, folder)) continue;
      const files::path first = *path.lexically_relative(folder).begin();
      if (first != ".") tools.insert(folder / first);
    }
  }
  return tools;
}

// --- Namespaces ---

void write_setting(const char* path, const std::string& text) {
  std::ofstream file(path);
  check_sandbox_call(file << text << std::flush ? 0 : -1, "user");
}

// Nobody is root inside, so that a program has no right to undo the isolation.
void enter_user_namespace() {
  constexpr unsigned nobody = 65'534;
  const uid_t user = geteuid();
  const gid_t group = getegid();
  check_sandbox_call(
      unshare(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWIPC),
      "namespaces");
  write_setting("/proc/self/setgroups", "deny");
  write_setting("/proc/self/uid_map", fmt::format("{} {} 1", user == 0 ? nobody : user, user));
  write_setting("/proc/self/gid_map", fmt::format("{} {} 1", group == 0 ? nobody : group, group));
}

// When the first process of a namespace ends, the kernel ends all others.
void become_init_process() {
  const pid_t first = check_sandbox_call(fork_process(), "process");
  if (first == 0) {
    (void)os::signal_at_end_of_parent(SIGKILL);
    return;
  }
  (void)wait_for_child(first);
  _exit(0);
}

// See mount_setattr(2), which came with Linux 5.12.
void make_all_read_only() {
  constexpr long set_attributes = 442;  // the same on every machine
  constexpr unsigned recursive = 0x8000;
  const std::array<std::uint64_t, 4> read_only{1, 0, MS_PRIVATE, 0};
  check_sandbox_call(
      syscall(set_attributes, AT_FDCWD, "/", recursive, read_only.data(), sizeof(read_only)),
      "read-only files");
}

// With an empty folder in memory, in which those that are kept stay.
void mount_tmpfs_over(const files::path& folder, const char* size, const Folders& kept) {
  std::vector<std::pair<files::path, int>> opened;
  for (const files::path& one : kept) {
    const int open_folder = open(one.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (open_folder >= 0) opened.emplace_back(one, open_folder);
  }
  check_sandbox_call(mount("tmpfs", folder.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, size),
                     "empty folder");
  for (const auto& [path, open_folder] : opened) {
    files::create_directories(path);
    const std::string source = fmt::format("/proc/self/fd/{}", open_folder);
    check_sandbox_call(mount(source.c_str(), path.c_str(), nullptr, MS_BIND | MS_REC, nullptr),
                       "tools");
    (void)close(open_folder);
  }
}

// Grades that do not see each other cannot agree on who takes which core.
void keep_own_cores(const Sandbox& sandbox) {
  cpu_set_t cores;
  if (sched_getaffinity(0, sizeof(cores), &cores) != 0) return;
  const unsigned shares = std::min(sandbox.worker_count, static_cast<unsigned>(CPU_COUNT(&cores)));
  unsigned number = 0;
  for (int core = 0; core < CPU_SETSIZE; ++core) {
    if (CPU_ISSET(core, &cores) && number++ % shares != sandbox.worker_index % shares) {
      CPU_CLR(core, &cores);
    }
  }
  (void)sched_setaffinity(0, sizeof(cores), &cores);
}

void enter_namespaces(const Sandbox& sandbox, const std::function<void()>& populate) {
  enter_user_namespace();
  become_init_process();
  make_all_read_only();
  mount_tmpfs_over(sandbox.folder, "size=1g,nr_inodes=100k", {});
  populate();
  for (const files::path& folder : all_hidden(sandbox)) {
    std::error_code covered;
    if (!files::is_directory(folder, covered)) continue;
    Folders kept = tools_in(folder);
    if (lies_within(sandbox.folder, folder)) kept.insert(sandbox.folder);
    mount_tmpfs_over(folder, "size=64m,nr_inodes=10k", kept);
  }
  check_sandbox_call(
      mount("proc", "/proc", "proc", MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr),
      "own /proc");
  const rlimit threads{4096, 4096};
  (void)setrlimit(RLIMIT_NPROC, &threads);
  keep_own_cores(sandbox);
}

// --- Landlock: see landlock(7). Older headers lack it, so its numbers stand here ---

class Ruleset {
 public:
  Ruleset() {
    const int abi_version = check_sandbox_call(syscall(create_call, nullptr, 0, 1), "Landlock");
    all_ = (std::uint64_t{1} << (12 + std::min(abi_version, 3))) - 1;
    const std::uint64_t tcp = abi_version >= 4 ? 3 : 0;
    const std::uint64_t signals_and_sockets = abi_version >= 6 ? 3 : 0;
    const std::array<std::uint64_t, 3> forbidden{all_, tcp, signals_and_sockets};
    rules_ = check_sandbox_call(syscall(create_call, forbidden.data(), sizeof(forbidden), 0),
                                "Landlock");
  }

  // Rules only allow: so all that lies beside the way to a hidden folder gets one.
  void allow_read(const files::path& path, const Folders& hidden) {
    std::error_code ignored;
    if (files::is_symlink(path, ignored)) return;
    const auto is_within = [&](const files::path& one) { return lies_within(one, path); };
    if (hidden.contains(path)) {
      for (const files::path& tool : tools_in(path)) allow_read(tool, hidden);
    } else if (std::any_of(hidden.begin(), hidden.end(), is_within)) {
      files::directory_iterator walk(path, ignored);
      for (; walk != files::directory_iterator(); walk.increment(ignored)) {
        allow_read(*walk, hidden);
      }
    } else {
      allow(path, run | read_file | read_folder);
    }
  }
  void allow_write(const files::path& path) { allow(path, all_); }

  void enforce() const {
    check_sandbox_call(syscall(restrict_call, rules_, 0), "Landlock");
    (void)close(rules_);
  }

 private:
  static constexpr long create_call = 444;
  static constexpr long add_call = 445;
  static constexpr long restrict_call = 446;
  static constexpr std::uint64_t run = 1;
  static constexpr std::uint64_t write_file = 2;
  static constexpr std::uint64_t read_file = 4;
  static constexpr std::uint64_t read_folder = 8;

  void allow(const files::path& path, std::uint64_t rights) const {
    std::error_code ignored;
    if (!files::is_directory(path, ignored)) rights &= run | write_file | read_file;
    const struct {
      std::uint64_t rights;
      std::int32_t file;
    } beneath{rights, open(path.c_str(), O_PATH | O_CLOEXEC)};
    if (beneath.file < 0) return;
    (void)syscall(add_call, rules_, 1, &beneath, 0);
    (void)close(beneath.file);
  }

  std::uint64_t all_ = 0;
  int rules_ = -1;
};

void isolate(const Sandbox& sandbox, const std::function<void()>& populate) {
  check_sandbox_call(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "lasting walls");
  if (sandbox.kind == SandboxKind::namespaces) {
    enter_namespaces(sandbox, populate);
  } else {
    populate();
    Ruleset rules;
    rules.allow_read("/", all_hidden(sandbox));
    rules.allow_write(sandbox.folder);
    rules.allow_write("/dev/null");
    rules.enforce();
  }
  (void)prctl(PR_SET_DUMPABLE, 0);  // a program cannot look into who grades it
}

#else

void isolate(const Sandbox& /*sandbox*/, const std::function<void()>& /*populate*/) {
  errno = ENOSYS;
  check_sandbox_call(-1, "walls");
}

#endif

}  // namespace

std::string_view sandbox_name(SandboxKind kind) {
  if (kind == SandboxKind::none) return "none";
  return kind == SandboxKind::namespaces ? "namespaces" : "landlock";
}

void enter_sandbox(const Sandbox& sandbox, const std::function<void()>& populate) {
  detach_from_terminal();
  if (sandbox.kind == SandboxKind::none) {
    populate();
  } else {
    isolate(sandbox, populate);
  }
  set_up_environment(sandbox);
}

bool is_sandbox_available(SandboxKind kind) {
  const TemporaryFolder scratch;
  const files::path folder = scratch.path() / "place";
  files::create_directory(folder);
  const auto ignore_error = [](std::string_view /*message*/) {};
  WorkerProcess probe(ignore_error, [&](const WorkerProcess::Send& send) {
    enter_sandbox({.kind = kind, .folder = folder, .hidden = {scratch.path()}}, [] {});
    send("inside");
  });
  while (!probe.has_ended()) WorkerProcess::wait_for_output(std::array{&probe}, -1);
  return !probe.output().empty();
}

}  // namespace dsys

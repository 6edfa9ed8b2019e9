#include "common/os/server_process.hpp"

#include "common/formats/json_view.hpp"
#include "common/core/error.hpp"
#include "common/os/os.hpp"
#include "common/core/text.hpp"
#include "common/net/failure.hpp"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <utility>

#include <fcntl.h>
#include <sys/wait.h>

namespace dsys::net {
namespace {

struct Launch {
  std::vector<std::string> words;
  std::string directory = "/";
  int input = -1;
  std::string output = "/dev/null";
  int inherited = -1;
  bool ends_with_us = true;
};

// ETCD_LISTEN_METRICS_URLS or JAVA_TOOL_OPTIONS could make a server listen beyond the loopback.
std::vector<std::string> plain_environment(const std::string& directory) {
  std::vector<std::string> all{"HOME=" + directory, "TMPDIR=" + directory, "LC_ALL=C.UTF-8"};
  for (const char* const name : {"PATH", "LD_LIBRARY_PATH", "ETCD_UNSUPPORTED_ARCH"}) {
    if (const char* const value = std::getenv(name))
      all.push_back(fmt::format("{}={}", name, value));
  }
  return all;
}

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers(texts.size() + 1);
  for (std::size_t i = 0; i < texts.size(); ++i) pointers[i] = texts[i].data();
  return pointers;
}

// In a group of its own, so that Ctrl-C is for us alone. Less than 0: there is no process left.
pid_t launch(Launch what) {
  std::vector<std::string> environment = plain_environment(what.directory);
  const std::vector<char*> words = pointers_to(what.words);
  const std::vector<char*> variables = pointers_to(environment);
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child != 0) {
    if (child > 0) (void)setpgid(child, child);
    return child;
  }
  constexpr int cannot_run = 127;
  (void)setpgid(0, 0);
  if (what.ends_with_us && (!os::signal_at_end_of_parent(SIGKILL) || getppid() != parent))
    _exit(cannot_run);
  (void)dup2(what.input >= 0 ? what.input : open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
  const int output = open(what.output.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (dup2(output, STDOUT_FILENO) < 0 || dup2(output, STDERR_FILENO) < 0) _exit(cannot_run);
  (void)fcntl(what.inherited, F_SETFD, 0);
  if (chdir(what.directory.c_str()) == 0) execve(words[0], words.data(), variables.data());
  _exit(cannot_run);
}

void kill_and_wait(pid_t group) {
  (void)kill(-group, SIGKILL);
  while (waitpid(group, nullptr, 0) < 0 && errno == EINTR) {
  }
}

// The last line that is no part of a stack trace; of a line of JSON its error.
std::string last_words_in(const std::string& output) {
  std::istringstream lines(output);
  std::string last;
  for (std::string line; std::getline(lines, line) && !last.starts_with("panic: ");) {
    if (!line.empty() && line[0] > ' ') last = line;
  }
  DatumReader reader(Syntax::json);
  if (reader.read(last, true) != DatumReader::Found::whole) return last;
  const auto error = reader.datum().member("error");
  return error ? error->unescaped() : last;
}

}  // namespace

// --- Folder ---

Folder::Folder() {
  const char* const named = std::getenv("TMPDIR");
  const std::string parent = named == nullptr || *named == '\0' ? "/tmp" : named;
  std::error_code ignored;
  path_ = std::filesystem::absolute(parent, ignored) / "dsys-engine-XXXXXX";
  std::array<int, 2> ends{-1, -1};
  const bool has_pipe = os::open_pipe(ends);
  const Descriptor awaited(ends[0]);
  in_use_ = Descriptor(ends[1]);
  if (!has_pipe || mkdtemp(path_.data()) == nullptr) {
    throw Failure(fmt::format("no folder can be made in {} ({}); set TMPDIR to one of yours",
                              in_quotes(parent), std::strerror(errno)));
  }
  sweeper_ =
      launch({.words = {"/bin/sh", "-c",
                        R"(trap '' HUP INT TERM; read -r _; command -p rm -rf -- "$0")", path_},
              .input = awaited.number(),
              .ends_with_us = false});
}

Folder::~Folder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
  if (sweeper_ > 0) kill_and_wait(sweeper_);
}

std::uintmax_t Folder::free_megabytes() const {
  std::error_code ignored;
  return std::filesystem::space(path_, ignored).available / 1'000'000;
}

std::string Folder::write(std::string_view name, std::string_view text) const {
  const auto file = std::filesystem::path(path_) / name;
  std::error_code ignored;
  std::filesystem::create_directories(file.parent_path(), ignored);
  std::ofstream out(file);
  if (out << text << std::flush) return file;
  throw Failure(fmt::format("{} cannot be written ({}); set TMPDIR to a folder with room",
                            file.string(), std::strerror(errno)));
}

// --- Process ---

Process::Process(const Folder& folder, std::string name, std::vector<std::string> words)
    : folder_(folder),
      output_path_(folder.path() + "/" + std::move(name) + ".out"),
      words_(std::move(words)) {}

Process::~Process() {
  bury();
}

void Process::bury() {
  if (id_ > 0) kill_and_wait(std::exchange(id_, -1));
  is_killed_ = false;
  is_paused_ = false;
}

void Process::start() {
  if (runs()) return;
  bury();
  id_ = launch({.words = words_,
                .directory = folder_.path(),
                .output = output_path_,
                .inherited = folder_.in_use_.number()});
  if (id_ < 0)
    throw Failure(fmt::format("{} cannot be started ({})", words_[0], std::strerror(errno)));
}

void Process::kill() {
  if (runs()) (void)::kill(-id_, SIGKILL);
  is_killed_ = true;
}

void Process::pause(bool is_paused) {
  if (!runs() || std::exchange(is_paused_, is_paused) == is_paused) return;
  (void)::kill(-id_, is_paused ? SIGSTOP : SIGCONT);
}

std::optional<int> Process::ending() {
  int status = 0;
  if (!runs() || waitpid(id_, &status, WNOHANG) != id_) return std::nullopt;
  (void)::kill(-std::exchange(id_, -1), SIGKILL);  // what it has started
  return status;
}

std::string Process::obituary(int status) const {
  if (folder_.free_megabytes() == 0)
    return "has no room left on the disk; set TMPDIR to a folder with more";
  if (WIFSIGNALED(status)) {
    return fmt::format("was ended by signal {} ({}), and not by dsys", WTERMSIG(status),
                       strsignal(WTERMSIG(status)));
  }
  constexpr std::size_t said_max = 200;
  const std::string said = printable_line(last_words_in(output()), said_max);
  return fmt::format("ended by itself (exit status {}){}{}", WEXITSTATUS(status),
                     said.empty() ? "" : ": ", said);
}

std::string Process::output() const {
  std::ostringstream all;
  all << std::ifstream(output_path_).rdbuf();
  return all.str();
}

}  // namespace dsys::net

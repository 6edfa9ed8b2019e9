#include "apps/dsys/folder_watcher.hpp"

#include "common/core/error.hpp"
#include "common/os/text_file.hpp"
#include "common/os/worker_process.hpp"
#include "common/starter_kits/kit.hpp"
#include "common/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdio>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>

#include <unistd.h>

namespace dsys::cli {
namespace {

namespace files = std::filesystem;

constexpr int between_looks = 200;  // milliseconds

// The files of a folder with the time of their last change.
using Changes = std::map<std::string, files::file_time_type>;

Changes changes_in(const std::string& directory) {
  Changes changes;
  std::error_code ignored;
  files::recursive_directory_iterator walk(directory, ignored);
  for (; walk != files::recursive_directory_iterator(); walk.increment(ignored)) {
    if (starter_kits::is_by_product(walk->path().filename().string())) {
      walk.disable_recursion_pending();
    } else if (walk->is_regular_file(ignored)) {
      changes[walk->path().string()] = walk->last_write_time(ignored);
    }
  }
  return changes;
}

std::set<std::string> changed_between(const Changes& before, const Changes& after) {
  std::set<std::string> changed;
  for (const auto& [path, time] : after) {
    const auto known = before.find(path);
    if (known == before.end() || known->second != time) changed.insert(path);
  }
  return changed;
}

// What people write, and not their programs.
bool is_source(const files::path& path) {
  constexpr std::string_view endings =
      " .c .cc .cjs .clj .cpp .cs .erl .ex .exs .go .h .hpp .hs .java .js .kt .lua .mjs .ml .php "
      ".pl .py .rb .rs .scala .sh .swift .ts .zig ";
  return path.filename() == "dsys.json" ||
         endings.find(fmt::format(" {} ", path.extension().string())) != std::string_view::npos;
}

// Their texts: a build that generates a source writes the same one again.
class Sources {
 public:
  // One that has another text than at the last look.
  std::optional<std::string> saved_in(const Changes& now) {
    constexpr std::size_t size_max = 1U << 20U;
    std::optional<std::string> saved;
    for (const std::string& path : changed_between(seen_, now)) {
      if (!is_source(path)) continue;
      std::string text = read_text_file(path, size_max).value_or("");
      if (text != texts_[path]) saved = path;
      texts_[path] = std::move(text);
    }
    seen_ = now;
    return saved;
  }

 private:
  Changes seen_;
  std::map<std::string, std::string> texts_;
};

struct Attempt {
  std::optional<std::string> saved;  // the source that has ended it
  Changes built;
  Changes after;
};

Attempt attempt_grade(const std::string& directory, const WatchedGrade& grade, Sources& sources) {
  Attempt attempt{.built = changes_in(directory)};
  (void)sources.saved_in(attempt.built);
  WorkerProcess child(terminal::complain,
                      [&](const WorkerProcess::Send& send) { grade([&] { send("built"); }); });
  while (!child.has_ended() && !attempt.saved) {
    const bool was_built = !child.output().empty();
    WorkerProcess::wait_for_output(std::array{&child}, between_looks);
    attempt.after = changes_in(directory);
    if (!was_built) attempt.built = attempt.after;
    attempt.saved = sources.saved_in(attempt.after);
  }
  return attempt;
}

}  // namespace

void grade_on_change(const std::string& directory, const WatchedGrade& grade) {
  terminal::Terminal terminal;
  Sources sources;
  std::set<std::string> written;  // during the last grade
  while (true) {
    const Attempt attempt = attempt_grade(directory, grade, sources);
    if (attempt.saved) {
      if (isatty(STDERR_FILENO) != 0) (void)std::fputs("\r\033[K", stderr);  // its progress bar
      terminal.line(fmt::format("{} has changed: beginning anew.",
                                in_quotes(files::path(*attempt.saved).filename().string())));
      terminal.flush();
      continue;
    }
    // The program writes what changes in every grade, and new files that are no sources; anything
    // else was edited meanwhile.
    const std::set<std::string> written_before =
        std::exchange(written, changed_between(attempt.built, attempt.after));
    std::erase_if(written, [&](const std::string& path) { return !attempt.built.contains(path); });
    if (!std::includes(written_before.begin(), written_before.end(), written.begin(),
                       written.end())) {
      continue;
    }
    terminal.line();
    terminal.line(fmt::format("Watching {}; Ctrl-C ends it.", in_quotes(directory)));
    terminal.flush();
    while (changes_in(directory) == attempt.after) std::this_thread::sleep_for(between_looks * 1ms);
  }
}

}  // namespace dsys::cli

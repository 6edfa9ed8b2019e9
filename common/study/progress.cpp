#include "common/study/progress.hpp"

#include "common/formats/json.hpp"
#include "common/os/atomic_file.hpp"
#include "common/os/text_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <thread>
#include <utility>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace dsys::study {
namespace {

namespace files = std::filesystem;

// Version 2 has interviews. Some programs that write version 1 would drop them; they leave a later
// version alone.
constexpr unsigned version = 2;
constexpr std::size_t progress_size_max = 16U << 20U;

// --- JSON ---

Json json_of(const Score& score) {
  return {{"points", score.points}, {"of", score.of}};
}

void put_questions(Json& list, const std::map<unsigned, Recall>& questions) {
  std::map<unsigned, Json> before;
  for (const Json& one : list) before[one.at("question").get<unsigned>()] = one;
  list = Json::array();
  for (const auto& [number, recall] : questions) {
    before[number].update({{"question", number}, {"streak", recall.streak}, {"day", recall.day}});
    list.push_back(before[number]);
  }
}

void put_interview(Json& parts, const PartResults& results) {
  for (const auto& [name, result] : results) {
    parts[name].update(json_of(result.score));
    parts[name].update({{"level", result.level}, {"played", result.played}, {"day", result.day}});
  }
}

// Into the document that was read, so that the members which we do not know stay.
void put_progress(Json& document, const Progress& progress) {
  document["version"] = version;
  for (const auto& [name, one] : progress) {
    Json& problem = document["problems"][name];
    problem["scenarios_seen"] = one.scenarios_seen;
    problem["flaws_seen"] = one.flaws_seen;
    problem["sections_read"] = one.sections_read;
    put_questions(problem["questions"], one.questions);
    if (one.quiz) problem["quiz"].update(json_of(*one.quiz));
    if (one.grade) problem["grade"].update(json_of(*one.grade));
    problem["stage"] = one.stage;
    if (!one.interview.empty()) put_interview(problem["interview"], one.interview);
  }
}

struct Stored {
  Progress progress;
  Json document = Json::object();
};

// Well-formed JSON that no dsys has written.
struct Damaged {};

// What a later dsys has written may have more than we know of.
struct Newer {};

// Json::get would take -1 for 4294967295.
unsigned count_in(const Json& json) {
  constexpr unsigned most = 1'000'000;
  if (!json.is_unsigned() || json.get<std::uint64_t>() > most) throw Damaged{};
  return json.get<unsigned>();
}

std::optional<Score> score_in(const Json& problem, const std::string& name) {
  if (!problem.contains(name)) return std::nullopt;
  const Score score{.points = count_in(problem[name].at("points")),
                    .of = count_in(problem[name].at("of"))};
  if (score.points > score.of) throw Damaged{};
  return score;
}

std::set<std::string> names_in(const Json& problem, const char* member) {
  return problem.value(member, Json::array()).get<std::set<std::string>>();
}

// Version 1 knew one head by another name.
std::set<std::string> sections_in(const Json& problem) {
  std::set<std::string> heads = names_in(problem, "sections_read");
  if (heads.erase("The original answer, and why it breaks") > 0) heads.insert("Wrong answers");
  return heads;
}

PartResults interview_in(const Json& problem) {
  const Json parts = problem.value("interview", Json::object());
  if (!parts.is_object()) throw Damaged{};
  PartResults results;
  for (const auto& [name, part] : parts.items()) {
    results[name] = {.score = score_in(parts, name).value_or(Score{}),
                     .level = part.at("level").get<std::string>(),
                     .played = count_in(part.at("played")),
                     .day = count_in(part.at("day"))};
  }
  return results;
}

std::map<unsigned, Recall> questions_in(const Json& problem) {
  std::map<unsigned, Recall> questions;
  for (const Json& one : problem.value("questions", Json::array())) {
    questions[count_in(one.at("question"))] = {.streak = count_in(one.at("streak")),
                                               .day = count_in(one.at("day"))};
  }
  return questions;
}

// Throws Damaged or JsonError if the text is anything else.
Stored progress_in(const std::string& text) {
  JsonFault fault;
  const std::optional<Json> parsed = parse_strictly(text, fault);
  if (!parsed) throw Damaged{};
  const Json& json = *parsed;
  if (count_in(json.value("version", version)) > version) throw Newer{};
  if (!json.at("problems").is_object()) throw Damaged{};
  Progress progress;
  for (const auto& [name, problem] : json.at("problems").items()) {
    progress[name] = {.scenarios_seen = names_in(problem, "scenarios_seen"),
                      .flaws_seen = names_in(problem, "flaws_seen"),
                      .sections_read = sections_in(problem),
                      .questions = questions_in(problem),
                      .quiz = score_in(problem, "quiz"),
                      .grade = score_in(problem, "grade"),
                      .stage = count_in(problem.at("stage")),
                      .interview = interview_in(problem)};
  }
  return {.progress = std::move(progress), .document = json};
}

// --- Files ---

// Held while it lives. Without the folder or the right to write there is no lock, and none is
// needed: nothing will be written either.
class Lock {
 public:
  Lock(const std::string& path, const WarningHandler& complain)
      : file_(open((path + ".lock").c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0600)) {
    constexpr int tries_max = 200;  // of 10 ms: a change takes less than one
    for (int tries = 0; file_ >= 0 && flock(file_, LOCK_EX | LOCK_NB) != 0; ++tries) {
      if (tries == tries_max) {
        complain(fmt::format("waiting for another program, which holds {}.lock", path));
        (void)flock(file_, LOCK_EX);
        return;
      }
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
  }
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;
  ~Lock() {
    if (file_ >= 0) (void)close(file_);
  }

 private:
  int file_;
};

// The XDG Base Directory Specification: what is missing is made with 0700, the rest is not changed.
void make_private_folders(const files::path& folder) {
  files::path so_far;
  for (const files::path& part : folder) (void)mkdir((so_far /= part).c_str(), S_IRWXU);
}

void set_aside(const std::string& path, const WarningHandler& complain) {
  std::error_code error;
  int number = 1;
  std::string aside;
  do {
    aside = fmt::format("{}.damaged-{}", path, number++);
  } while (files::exists(aside, error));
  files::rename(path, aside, error);
  complain(
      error ? fmt::format("{} is damaged and cannot be set aside: {}", path, error.message())
            : fmt::format("{} was damaged; it is kept as {}, and a new one begins", path, aside));
}

// Nothing if there is a file that may not be read: it must not be replaced by an empty one either.
std::optional<Stored> read_locked(const std::string& path, const WarningHandler& complain) {
  const std::optional<std::string> text = read_text_file(path, progress_size_max);
  if (!text) {
    std::error_code ignored;
    if (!files::exists(path, ignored)) return Stored{};
    complain(fmt::format("{} cannot be read: your progress is not kept", path));
    return std::nullopt;
  }
  try {
    return progress_in(*text);
  } catch (const Newer&) {
    complain(fmt::format("{} is of a newer dsys: your progress is not kept by this one", path));
    return std::nullopt;
  } catch (const JsonError&) {
    set_aside(path, complain);
  } catch (const Damaged&) {
    set_aside(path, complain);
  }
  return Stored{};
}

std::optional<std::string> folder_in(const char* variable, std::string_view below) {
  const char* const value = std::getenv(variable);
  if (value == nullptr || *value != '/') return std::nullopt;  // the standard wants it absolute
  return fmt::format("{}{}", value, below);
}

}  // namespace

Score& Score::operator+=(const Score& more) {
  points += more.points;
  of += more.of;
  return *this;
}

bool is_lower(const Score& left, const Score& right) {
  return std::uint64_t{left.points} * right.of < std::uint64_t{right.points} * left.of;
}

std::optional<std::string> progress_path() {
  auto folder = folder_in("XDG_STATE_HOME", "/dsys");
  if (!folder) folder = folder_in("HOME", "/.local/state/dsys");
  if (!folder) return std::nullopt;
  return *folder + "/progress.json";
}

Progress read_progress(const std::string& path, const WarningHandler& complain) {
  std::error_code ignored;
  if (!files::exists(path, ignored)) return {};
  const Lock lock(path, complain);
  return read_locked(path, complain).value_or(Stored{}).progress;
}

void change_progress(const std::string& path, const std::function<void(Progress&)>& change,
                     const WarningHandler& complain) {
  make_private_folders(files::path(path).parent_path());
  const Lock lock(path, complain);
  std::optional<Stored> stored = read_locked(path, complain);
  if (!stored) return;
  Progress progress = stored->progress;
  change(progress);
  if (progress == stored->progress) return;
  put_progress(stored->document, progress);
  if (!write_atomically(path, stored->document.dump(2) + "\n")) {
    complain(fmt::format("{} cannot be written: your progress is not kept", path));
  }
}

void note_answer(ProblemProgress& progress, unsigned question, bool is_right, std::int64_t day) {
  Recall& recall = progress.questions[question];
  recall = {.streak = is_right ? recall.streak + 1 : 0, .day = day};
}

Turn turn_of(const ProblemProgress& progress, unsigned question, std::int64_t day) {
  constexpr std::array<std::int64_t, 5> rests{1, 3, 7, 14, 30};  // days, by the streak
  const auto found = progress.questions.find(question);
  if (found == progress.questions.end()) return Turn::is_new;
  const Recall& recall = found->second;
  if (recall.streak == 0) return Turn::was_wrong;
  const std::size_t step = std::min<std::size_t>(recall.streak, rests.size()) - 1;
  return day - recall.day >= rests.at(step) ? Turn::is_due : Turn::rests;
}

void keep_best(std::optional<Score>& best, const Score& score) {
  if (score.of == 0) return;
  const bool is_better =
      !best || is_lower(*best, score) || (!is_lower(score, *best) && score.of > best->of);
  if (is_better) best = score;
}

}  // namespace dsys::study

// What a learner has done: sections read, quiz scores, grades, interviews. One JSON file, changed
// by one process at a time and replaced as a whole, so that two at once lose nothing and a crash
// leaves the old one. Members that another dsys has written stay in it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace dsys::study {

struct Score {
  unsigned points = 0;
  unsigned of = 0;

  Score& operator+=(const Score& more);
  bool operator==(const Score&) const = default;
};

// By share; nothing of nothing is neither lower nor higher than anything.
bool is_lower(const Score& left, const Score& right);

// What became of a question of the quiz.
struct Recall {
  unsigned streak = 0;   // right answers since the last wrong one
  std::int64_t day = 0;  // of the last answer, since 1970

  bool operator==(const Recall&) const = default;
};

// A part of the interview, as it went the last time.
struct PartResult {
  Score score{};
  std::string level{};
  unsigned played = 0;   // how often, at any level
  std::int64_t day = 0;  // since 1970

  bool operator==(const PartResult&) const = default;
};

using PartResults = std::map<std::string, PartResult, std::less<>>;  // by the part's name

struct ProblemProgress {
  std::set<std::string> scenarios_seen;  // demos
  std::set<std::string> flaws_seen;
  std::set<std::string> sections_read;   // heads of the study reading
  std::map<unsigned, Recall> questions;  // of the quiz, by number; those that were answered
  std::optional<Score> quiz{};  // the best, as a dsys kept it that did not know `questions`
  std::optional<Score> grade;   // the best, out of the whole rubric
  unsigned stage = 0;           // the highest that was reached
  PartResults interview{};

  bool operator==(const ProblemProgress&) const = default;
};

using Progress = std::map<std::string, ProblemProgress, std::less<>>;  // by the problem's name

// $XDG_STATE_HOME/dsys/progress.json, else ~/.local/state/dsys/progress.json; nothing if there is
// neither.
std::optional<std::string> progress_path();

// Takes down an answer given on that day.
void note_answer(ProblemProgress& progress, unsigned question, bool is_right, std::int64_t day);

// How soon a question should be asked again.
enum class Turn : std::uint8_t { was_wrong, is_new, is_due, rests };
Turn turn_of(const ProblemProgress& progress, unsigned question, std::int64_t day);

// What the file has; nothing yet if there is none. A file that cannot be understood is set aside
// as progress.json.damaged-N; one that may not be read stays as it is. Both are told to `complain`
// in one line.
using WarningHandler = std::function<void(const std::string& line)>;
Progress read_progress(const std::string& path, const WarningHandler& complain);

// Reads, changes and writes under a lock. What cannot be written is told in one line and lost, and
// so is a change of a file that may not be read.
void change_progress(const std::string& path, const std::function<void(Progress&)>& change,
                     const WarningHandler& complain);

// The better of two: by share, then by size.
void keep_best(std::optional<Score>& best, const Score& score);

}  // namespace dsys::study

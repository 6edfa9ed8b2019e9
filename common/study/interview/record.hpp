// What the interviewer writes down, and what that is worth.
#pragma once

#include "common/study/interview/guide.hpp"
#include "common/study/progress.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::interview {

using study::Score;

enum class Heard : std::uint8_t {
  not_yet,
  unasked,      // it was in the answer
  differently,  // it was ticked, and taken back
  when_asked,
  not_when_asked
};

struct Mark {
  const Point* point = nullptr;
  Heard heard = Heard::not_yet;
  std::string notes{};  // typed when it was asked for

  unsigned worth() const;
};

// What the interviewer can judge: an opinion, or the step of a trace.
struct Judged {
  std::string_view kind;  // "opinion", "trace"
  std::string text;
  std::string command;  // that shows it; may be empty
  Score score;
};

// A question, with all that followed from it.
struct Exchange {
  const Question* question = nullptr;
  std::vector<Mark> marks{};  // one for each of its points
  std::vector<Judged> judged{};
  std::string notes{};
  Seconds spoken{};
};

struct PlayedPart {
  const PartForm* form = nullptr;
  std::vector<Exchange> exchanges{};

  std::vector<Mark> marks() const;
  Seconds spoken() const;
  Score score(Level level) const;  // points above the level do not count
};

struct Record {
  std::string_view problem;
  Level level = Level::senior;
  std::vector<const PartForm*> planned{};
  std::vector<PlayedPart> parts{};         // those of them that were played to their end
  std::optional<PlayedPart> broken_off{};  // only its notes count

  bool is_whole() const { return parts.size() == part_forms.size(); }
  std::vector<Mark> marks() const;
  std::vector<Judged> judged() const;
  Seconds spoken() const;
  Score score() const;
  // How many points of these levels were heard, asked for or not.
  Score heard(Level lowest, Level highest) const;
};

// Nothing of nothing is not below anything.
bool is_below(const Score& score, unsigned percent);

}  // namespace dsys::interview

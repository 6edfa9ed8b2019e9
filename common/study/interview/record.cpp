#include "common/study/interview/record.hpp"

namespace dsys::interview {

unsigned Mark::worth() const {
  if (heard == Heard::unasked) return worth_said;
  return heard == Heard::when_asked ? worth_when_asked : 0;
}

std::vector<Mark> PlayedPart::marks() const {
  std::vector<Mark> all;
  for (const Exchange& one : exchanges) all.insert(all.end(), one.marks.begin(), one.marks.end());
  return all;
}

Seconds PlayedPart::spoken() const {
  Seconds sum{};
  for (const Exchange& one : exchanges) sum += one.spoken;
  return sum;
}

Score PlayedPart::score(Level level) const {
  Score sum;
  for (const Exchange& exchange : exchanges) {
    for (const Mark& mark : exchange.marks) {
      if (mark.point->level <= level) sum += {.points = mark.worth(), .of = worth_said};
    }
    for (const Judged& one : exchange.judged) sum += one.score;
  }
  return sum;
}

std::vector<Mark> Record::marks() const {
  std::vector<Mark> all;
  for (const PlayedPart& part : parts) {
    const std::vector<Mark> more = part.marks();
    all.insert(all.end(), more.begin(), more.end());
  }
  return all;
}

std::vector<Judged> Record::judged() const {
  std::vector<Judged> all;
  for (const PlayedPart& part : parts) {
    for (const Exchange& one : part.exchanges) {
      all.insert(all.end(), one.judged.begin(), one.judged.end());
    }
  }
  return all;
}

Seconds Record::spoken() const {
  Seconds sum{};
  for (const PlayedPart& part : parts) sum += part.spoken();
  return sum;
}

Score Record::score() const {
  Score sum;
  for (const PlayedPart& part : parts) sum += part.score(level);
  return sum;
}

Score Record::heard(Level lowest, Level highest) const {
  Score count;
  for (const Mark& mark : marks()) {
    if (mark.point->level < lowest || mark.point->level > highest) continue;
    count += {.points = mark.worth() > 0 ? 1U : 0U, .of = 1};
  }
  return count;
}

bool is_below(const Score& score, unsigned percent) {
  return score.points * 100 < score.of * percent;
}

}  // namespace dsys::interview

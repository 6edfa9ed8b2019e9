#include "common/study/course.hpp"

#include "common/study/interview_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <tuple>

namespace dsys::interview {
namespace {

struct Lesson {
  std::string_view problem;
  unsigned hours = 0;
};

constexpr std::array<Lesson, 10> lessons{{{"hashring", 2},
                                          {"cache", 3},
                                          {"cap", 2},
                                          {"loadbalancer", 2},
                                          {"queue", 5},
                                          {"lock", 3},
                                          {"raft", 6},
                                          {"transactions", 4},
                                          {"service", 3},
                                          {"zklock", 5}}};

std::string as_argument(std::string_view words) {
  return words.find(' ') == std::string_view::npos ? std::string(words)
                                                   : fmt::format(R"("{}")", words);
}

}  // namespace

std::size_t place_in_course(std::string_view problem) {
  std::size_t place = 0;
  while (place < lessons.size() && lessons.at(place).problem != problem) ++place;
  return place;
}

unsigned hours_to_build(std::string_view problem) {
  constexpr unsigned usual_hours = 3;
  const std::size_t place = place_in_course(problem);
  return place < lessons.size() ? lessons.at(place).hours : usual_hours;
}

bool has_kit(const study::ProblemProgress& progress) {
  return progress.grade || progress.stage > 0;
}

std::string_view weakest_part(const study::PartResults& results) {
  std::string_view weakest;
  study::Score lowest{.points = 1, .of = 1};
  for (const PartForm& form : part_forms) {
    const auto found = results.find(form.name);
    if (found == results.end() || !study::is_lower(found->second.score, lowest)) continue;
    lowest = found->second.score;
    weakest = form.name;
  }
  return weakest;
}

std::optional<study::Score> interview_score(const study::PartResults& results) {
  if (results.empty()) return std::nullopt;
  study::Score sum;
  for (const auto& [name, result] : results) sum += result.score;
  return sum;
}

std::size_t next_to_ask(std::span<const std::string_view> problems,
                        const study::Progress& progress) {
  const auto urgency = [&](std::string_view problem) {
    const auto known = progress.find(problem);
    std::int64_t day = 0;
    unsigned played = 0;
    if (known != progress.end()) {
      for (const auto& [name, result] : known->second.interview) {
        day = std::max(day, result.day);
        played += result.played;
      }
    }
    return std::make_tuple(day, played, known == progress.end(), place_in_course(problem));
  };
  const auto next = std::min_element(problems.begin(), problems.end(),
                                     [&](std::string_view left, std::string_view right) {
                                       return urgency(left) < urgency(right);
                                     });
  return static_cast<std::size_t>(next - problems.begin());
}

std::string section_command(std::string_view problem, std::string_view section) {
  return fmt::format("dsys {} read --section {}", problem, as_argument(section));
}

std::string step_command(std::string_view problem, std::string_view part) {
  return fmt::format("dsys {} interview --step {}", problem, as_argument(part));
}

}  // namespace dsys::interview

// The problems as a course: in which order to take them, how long each takes, and how far a
// learner has come.
#pragma once

#include "common/study/progress.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace dsys::interview {

constexpr unsigned reading_minutes = 25;  // of 4,000 words

// From 0: what is small, and what the others stand on, comes first.
std::size_t place_in_course(std::string_view problem);

// To build it up to 100 points: a guess from the size of its solutions.
unsigned hours_to_build(std::string_view problem);

bool has_kit(const study::ProblemProgress& progress);

// The part with the lowest share of its points; empty if each that was played has all.
std::string_view weakest_part(const study::PartResults& results);

// The latest scores of all parts that were played; none if none was.
std::optional<study::Score> interview_score(const study::PartResults& results);

// The place of the one whose last interview is longest ago. Of those that never had one, what is
// begun comes first.
std::size_t next_to_ask(std::span<const std::string_view> problems,
                        const study::Progress& progress);

std::string section_command(std::string_view problem, std::string_view section);
std::string step_command(std::string_view problem, std::string_view part);

}  // namespace dsys::interview

// The shape that every interview has, and the numbers by which it is played and judged. They are
// first guesses: no company publishes its own.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace dsys::interview {

using Seconds = std::chrono::seconds;

// Who is expected to say a point: 1, 2 and 3 in interview.txt.
enum class Level : std::uint8_t { junior = 1, senior, staff };

struct LevelName {
  Level level = Level::junior;
  std::string_view name;
};

constexpr std::array<LevelName, 3> levels{
    {{Level::junior, "junior"}, {Level::senior, "senior"}, {Level::staff, "staff"}}};

constexpr std::string_view name_of(Level level) {
  return levels.at(static_cast<std::size_t>(level) - 1).name;
}

struct PartForm {
  std::string_view name;
  unsigned minutes = 0;
  unsigned questions = 1;    // that are asked in one interview
  std::string_view section;  // of the reading, which prepares for it
  std::string_view bridge;   // with which the interviewer comes to it

  constexpr Seconds time() const { return std::chrono::minutes(minutes); }
};

constexpr std::string_view asking_part = "Ask first";  // in which the candidate asks
constexpr std::string_view picture_part = "Picture";
constexpr std::string_view trace_part = "A trace";
constexpr std::string_view follow_up_part = "Follow-ups";

constexpr std::array<PartForm, 8> part_forms{
    {{asking_part, 4, 1, "Ask first", ""},
     {"Numbers", 4, 1, "Numbers", "Good. Now some numbers."},
     {"Interface", 3, 1, "Promise", "Thank you. Now from the outside."},
     {picture_part, 7, 1, "Design", "And now the inside. Take your time for this one."},
     {"The hard part", 7, 1, "What can go wrong", "I would like to go deeper in one place."},
     {trace_part, 3, 1, "What can go wrong", "I have brought something to read."},
     {"Failures", 3, 1, "What can go wrong", "Suppose that it runs, and it is a bad day."},
     {follow_up_part, 4, 2, "Follow-ups", "We have a few minutes left for short questions."}}};

// --- Playing ---

constexpr unsigned interview_minutes = 50;   // with reading and ticking
constexpr std::size_t short_points_max = 2;  // such a question has no list and no follow-ups
constexpr Seconds follow_up_time{60};

// As many points are asked for as there are ways to begin.
constexpr std::array<std::string_view, 3> follow_up_openings{
    "Some things are still open. Here is the first.", "And another one.",
    "The last one for this part."};

// When the interviewer interrupts.
constexpr Seconds patience_for(Seconds time) {
  return time * 3 / 2;
}

// --- Judging ---

constexpr unsigned worth_said = 2;
constexpr unsigned worth_when_asked = 1;
constexpr unsigned worth_opinion = 1;
constexpr unsigned worth_mistake = 2;  // the step of a trace
constexpr unsigned worth_harm = 1;     // a later step

constexpr unsigned basis_percent = 70;   // of the points of level 1
constexpr unsigned senior_percent = 60;  // of level 2
constexpr unsigned staff_percent = 50;   // of level 3
constexpr unsigned hole_percent = 33;    // a part with less is named
constexpr unsigned brief_percent = 60;   // of the time: who speaks less hears so
constexpr unsigned long_percent = 115;   // or more
constexpr unsigned sound_percent = 60;   // of the answers that the interviewer judges

}  // namespace dsys::interview

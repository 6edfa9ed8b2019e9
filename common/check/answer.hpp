// The line that answers, from the run, what a scenario says to watch. Its holes name events as the
// steps of a script do:
//
//   {count d1 sends Loaded} loads; {last node emits BecameLeader} leads since {last time emits ...}
//
// `first` and `last` give the event's time, its node, or a field; "none" if it never happened.
#pragma once

#include "common/check/summary.hpp"
#include "common/sim/fault.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::check {

class Answer final : public Summary {
 public:
  // Both throw UsageError.
  explicit Answer(std::string_view line);
  void check_words(sim::Vocabulary vocabulary) const;

  void observe(const Event& event) override;
  std::string text() const override;

 private:
  struct Hole {
    std::string_view before;  // the text since the last hole
    std::string_view kind;    // count, first or last
    std::string_view what;    // time, node, or a field
    sim::Pattern event;
    std::uint64_t count = 0;
    std::string found = "none";
  };

  std::vector<Hole> holes_;
  std::string_view end_;
};

}  // namespace dsys::check

// A sentence whose numbers and names come from a run:
//
//   {count c* sends Read|read}, {count d1 sends Loaded|load}. Without the lease:
//   {count d1 sends Loaded with:stampede}.
//
// problems/README.md has all kinds of holes.
#pragma once

#include "common/core/ordered.hpp"
#include "common/narration/event_pattern.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::narration {

class Answer {
 public:
  // Throws UsageError. Points into the sentence.
  Answer(std::string_view sentence, const ProtocolTypes& protocol);

  // The flaws or alternatives, named behind `with:`, whose runs it wants to see too.
  Set<std::string_view> variants() const;

  // Of the run itself, or of that of a variant.
  void see(const Event& event, std::string_view variant = {});
  void see(const trace::Entry& entry, std::string_view variant = {});

  std::string text() const;
  // Without the sentences that speak of what has not happened, and those that compare that with
  // another run, or the run with itself: with the variant that has played it.
  std::string text_of_run(std::string_view played) const;

 private:
  struct Hole {
    std::string_view before;  // the text since the last hole
    std::string_view kind;
    std::string_view what;
    std::string_view variant;
    std::string_view nouns;
    std::vector<Pattern> events;
    std::vector<Pattern> ends;  // of a span

    std::uint64_t count = 0;
    std::optional<std::string> picked;
    Map<std::string, std::uint64_t> tally;
    long long sum = 0;
    std::optional<Time> since;
    std::optional<Duration> longest;

    void see(const trace::Entry& entry);
    void take(const std::string& value);
    bool lacks_event() const;
    std::string text() const;
    std::string listed() const;
  };

  std::vector<Hole> holes_;
  std::string_view end_;
};

}  // namespace dsys::narration

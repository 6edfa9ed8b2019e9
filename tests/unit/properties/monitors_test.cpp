#include "common/properties/monitors.hpp"

#include "common/properties/property.hpp"

#include <doctest/doctest.h>

#include <array>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace dsys::properties {
namespace {

struct Fallen {
  static constexpr std::array event_filter{EventKind::crash};
  static inline int events_shown = 0;
  std::set<NodeId> nodes;

  void observe(const Event& event) {
    ++events_shown;
    nodes.insert(event.node);
  }
};

struct Toll {
  const Fallen& fallen;
  std::size_t count = 0;

  void observe(const Event& /*event*/) { count = fallen.nodes.size(); }
};

struct OneFallsAtMost {
  const Toll& toll;
  NodeId latest{};

  Reason observe(const Event& event) {
    latest = event.node;
    return toll.count > 1 ? Reason("two") : std::nullopt;
  }
};

struct NobodyFallsTwice {
  const Fallen& fallen;

  Reason observe_before(const Event& event) const {
    return fallen.nodes.contains(event.node) ? Reason("twice") : std::nullopt;
  }
};

std::vector<Property> about_falls() {
  return {always<OneFallsAtMost, Searched::yes>({"T-1"}), always<NobodyFallsTwice>({"T-2"})};
}

Event fall_of(unsigned node, unsigned number = 0) {
  return {.number = number, .kind = EventKind::crash, .node = node_id('n', node)};
}

}  // namespace

TEST_CASE("a fact that two judges need is kept once, and shown only what it heeds") {
  Fallen::events_shown = 0;
  RunChecker run_checker(about_falls());
  run_checker.observe(fall_of(1));
  run_checker.observe({.kind = EventKind::timer});
  CHECK(Fallen::events_shown == 1);
}

TEST_CASE("observe finds the event in the facts, and observe_before does not") {
  RunChecker run_checker(about_falls());
  run_checker.observe(fall_of(1, 1));
  run_checker.observe(fall_of(2, 2));
  run_checker.observe(fall_of(1, 3));
  CHECK(run_checker.verdicts()[0].event == 2);
  CHECK(run_checker.verdicts()[1].event == 3);
}

TEST_CASE("the clone of a judge goes on with facts of its own") {
  Checker checker(about_falls()[0]);
  checker.observe(fall_of(1));
  const auto clone = checker.clone();
  CHECK(encoded(*clone) == encoded(checker));
  CHECK(clone->observe(fall_of(2)).has_value());
  CHECK_FALSE(checker.observe(fall_of(1)).has_value());
  CHECK_FALSE(Checker(about_falls()[1]).clone());
}

TEST_CASE("a judge is renamed together with its facts") {
  Checker one(about_falls()[0]);
  Checker other(about_falls()[0]);
  one.observe(fall_of(1));
  other.observe(fall_of(2));
  const Renaming swap({node_id('n', 1), node_id('n', 2)}, {node_id('n', 2), node_id('n', 1)});
  CHECK(encoded(one) != encoded(other));
  CHECK(encoded(*one.renamed(swap)) == encoded(other));
}

TEST_CASE("what an allowance hides is missing from its judge's facts alone, in each run anew") {
  std::vector<Property> all = about_falls();
  allow(all, "T-1", [events = 0](const Event& event, Checker& strict) mutable {
    return ++events == 1 ? std::nullopt : strict.observe(event);
  });
  for (int run = 0; run < 2; ++run) {
    RunChecker run_checker(all);
    run_checker.observe(fall_of(1, 1));
    run_checker.observe(fall_of(2, 2));
    run_checker.observe(fall_of(1, 3));
    CHECK(run_checker.verdicts()[0].event == 3);
    CHECK(run_checker.verdicts()[1].event == 3);
  }
}

}  // namespace dsys::properties

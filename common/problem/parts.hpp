// The parts of a problem, from which its description for the command line is made.
#pragma once

#include "common/check/flaw.hpp"
#include "common/check/run.hpp"
#include "common/check/summary.hpp"
#include "common/problem/problem.hpp"
#include "common/search/exploration.hpp"

#include <memory>
#include <span>
#include <string_view>
#include <vector>

// What each problem has, said in its parts.hpp for whoever needs it, each with the place where it
// is defined. A problem without searches has no explorations.
#define DSYS_PROBLEM_PARTS                                                                \
  using check::Flaw;                                                                      \
  using check::Property;                                                                  \
  using search::Exploration;                                                              \
  using sim::Scenario;                                                                    \
                                                                                          \
  Implementation reference();              /* flaws.cpp, beside what differs from it */   \
  std::vector<Flaw> flaws();               /* flaws.cpp */                                \
  std::vector<Property> properties();      /* properties/, in the order of their ids */   \
  std::vector<Scenario> scenarios();       /* scenarios/ */                               \
  std::vector<Exploration> explorations(); /* scenarios/explorations.cpp */               \
  study::Rubric rubric();                  /* grading.cpp */                              \
  const problem::Parts& parts();           /* problem.cpp: all of these */                \
  const problem::Problem& problem();       /* problem.cpp: as the command line sees it */ \
  extern const std::span<const EmbeddedFile> embedded_files; /* its texts */

namespace dsys::problem {

struct Alternative {
  AlternativeText text;
  std::vector<std::string_view> promises;  // ids of properties: the others are not judged
  Implementation nodes;
};

struct Parts {
  const ProtocolTypes& protocol;
  std::vector<sim::Scenario> scenarios;
  std::vector<check::Property> properties;
  std::vector<check::Flaw> flaws;
  std::vector<search::Exploration> explorations{};
  Implementation reference;
  std::vector<Alternative> alternatives{};
  check::MarkOperation mark_operation = nullptr;
  std::unique_ptr<check::Summary> (*make_fate)() = nullptr;  // if a run can be told in a few words
  std::unique_ptr<check::Summary> (*make_metrics)() = nullptr;  // as Prometheus reads them

  check::RunResult run(const sim::Scenario& scenario, const Implementation& nodes,
                       const std::vector<check::Property>& judged, const check::RunOptions& options,
                       const std::vector<Observer*>& observers = {}) const {
    return check::run(protocol, scenario, nodes, judged, options, observers);
  }
};

// There must be one of that name.
const sim::Scenario& scenario_named(const Parts& parts, std::string_view name);

std::vector<check::Property> properties_named(const std::vector<check::Property>& all,
                                              const std::vector<std::string_view>& ids);

// Of a flaw or an alternative; the reference's if the name is empty.
Implementation implementation_of(const Parts& parts, std::string_view variant);

// A program plays the nodes under test. What a problem gives beside them, such as a store, stays
// the reference's.
Implementation beside_given_parts(const Parts& parts, const Implementation& program);

// Who plays in the run that is asked for, and the ids of what is judged in it.
Implementation implementation_of(const Parts& parts, const RunRequest& request);
std::vector<std::string_view> judged_by(const Parts& parts, const sim::Scenario& scenario,
                                        const RunRequest& request);

// Fills in everything that follows from the parts, which must live as long.
Problem describe(Problem problem, const Parts& parts);

}  // namespace dsys::problem

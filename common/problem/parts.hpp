// The parts that each problem has, for its parts.hpp: each with the place where it is defined.
#pragma once

#include "common/problem/problem.hpp"

#include <span>
#include <vector>

#define DSYS_PROBLEM_PARTS                                                                         \
  using properties::Flaw;                                                                          \
  using properties::Property;                                                                      \
  using simulator::Topology;                                                                       \
  using simulator::Scenario;                                                                       \
                                                                                                   \
  Implementation reference();                       /* flaws.cpp, beside what differs from it */   \
  std::vector<Flaw> flaws();                        /* flaws.cpp */                                \
  std::vector<Property> properties();               /* properties/, in the order of their ids */   \
  const problem::TopologySyntax& topology_syntax(); /* participants.cpp: scenario keywords */      \
  const problem::Problem& problem();                /* problem.cpp: all of these, and the texts */ \
  extern const std::span<const EmbeddedFile> embedded_files;

#include "common/problem/rubric.hpp"

namespace dsys::problem {

unsigned points_of(const Group& group) {
  unsigned points = 0;
  for (const Check& check : group.checks) points += check.points;
  return points;
}

unsigned points_of(const Rubric& rubric) {
  unsigned points = 0;
  for (const Stage& stage : rubric.stages) {
    for (const Group& group : stage.groups) points += points_of(group);
  }
  return points;
}

}  // namespace dsys::problem

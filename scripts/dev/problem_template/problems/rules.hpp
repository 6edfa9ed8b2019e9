// The server's decisions by name. A flaw is the reference with one of them swapped.
#pragma once

#include "common/core/rule.hpp"
#include "problems/newproblem/messages.hpp"

#include <boost/describe.hpp>

namespace dsys::newproblem {

struct Rules {
  // The last number on the disk may have been sent already.
  DSYS_RULE(Number, next_after_restart, (Number last_written)) { return last_written + 1; }
};
BOOST_DESCRIBE_STRUCT(Rules, (), (next_after_restart))

inline constexpr Rules reference_rules{};

}  // namespace dsys::newproblem

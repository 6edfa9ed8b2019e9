// Who takes part in the tests of the service framework, beside those of all problems.
#pragma once

#include "problems/service/messages.hpp"
#include "tests/support/names.hpp"

namespace dsys::service {

constexpr NodeId r1 = node_id('r', 1);
constexpr NodeId p1 = node_id('p', 1);
constexpr NodeId p2 = node_id('p', 2);

inline const Instance at_p1{"p1.1", p1};
inline const Instance at_p2{"p2.1", p2};

}  // namespace dsys::service

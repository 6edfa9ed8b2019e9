// What people type in the place of a problem's name: that of a system, or of a subject.
#pragma once

#include "apps/dsys/option_parser.hpp"

#include <optional>
#include <string_view>

namespace dsys::cli {

// The problem that has this system or protocol: queue for kafka. Empty if the word is none.
std::string_view problem_with(std::string_view word);

// The command that is meant by words which begin with one: `queue demo` for `kafka`, `queue read`
// for `kafka read`.
std::optional<Args> command_meant_by(Args args);

// The problem that is nearest to what dsys does not have: raft for paxos. Empty if none is.
std::string_view problem_near(std::string_view word);

}  // namespace dsys::cli

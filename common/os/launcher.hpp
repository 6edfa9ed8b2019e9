// Where the keepers of programs come from: a process of ours that was split off early, and so is
// small. To start a thousand programs from a big one would take longer than to run them. Where
// its children cannot be ours (os::can_fork_beside), they come from the big one all the same.
#pragma once

#include "common/os/supervisor.hpp"

#include <string>
#include <vector>

#include <sys/types.h>

namespace dsys::bridge {

// Starts a program and gives its keeper, a child of this process. Throws NotJudged if no process
// can be made, ProgramError if the command is too long.
pid_t launch(const std::vector<std::string>& words, const std::string& directory,
             const Limits& limits, int core, unsigned hash_seed, const Streams& streams);

}  // namespace dsys::bridge

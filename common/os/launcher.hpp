// A fork server for supervisors. The launcher is forked from dsys early, while dsys is still small,
// because forking a large process a thousand times takes longer than running the programs. If the
// platform cannot make the launcher's children ours (os::can_fork_beside), dsys forks them itself.
#pragma once

#include "common/os/process.hpp"
#include "common/os/supervisor.hpp"

#include <string>
#include <vector>

#include <sys/types.h>

namespace dsys {

// Languages that randomize string hashes per process are given a seed, so that a run can be
// replayed. There are few seeds, because a process that is reused keeps the one it started with.
constexpr unsigned hash_seeds = 8;

// Starts a program and returns its supervisor, a child of this process. Throws NotJudged if no
// process can be created, and std::length_error if the command is too long.
pid_t launch_supervised(const std::vector<std::string>& words, const std::string& directory,
                        const ProcessLimits& limits, int core, unsigned hash_seed,
                        const StandardStreams& streams);

}  // namespace dsys

// Why a run with a real system ends before its time. Neither is the fault of a node.
#pragma once

#include <stdexcept>

namespace dsys::net {

// The system, or the machine, cannot go on. The text is one line for the user.
class Failure : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

struct Interrupted {
  int signal = 0;  // SIGPIPE: whoever read our output has gone away
};

}  // namespace dsys::net

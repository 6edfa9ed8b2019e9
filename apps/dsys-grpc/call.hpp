// One call over real gRPC, to a server of its own on the loopback interface. The server takes the
// money first and may fail afterwards. The client has no loop: all retries are the library's.
#pragma once

#include "common/core/time.hpp"
#include "common/formats/json.hpp"

#include <string>
#include <vector>

namespace dsys::rpc {

constexpr unsigned attempts_max = 5;  // gRPC makes no more, whatever a policy says

struct Plan {
  Duration deadline = 900ms;
  unsigned attempts = attempts_max;  // the first included
  unsigned failures = 2;             // so many attempts end with UNAVAILABLE
  Duration work = 230ms;             // of the server, for each attempt
  std::string key{};                 // empty: the charge has none
};

// As the server saw it.
struct Attempt {
  unsigned number = 1;  // by the header that the library adds to a retry
  Time at{};            // since the call began
  Duration left{};      // until the deadline that came with it
  bool has_charged = false;
  std::string status{};
};

struct Outcome {
  std::vector<Attempt> attempts;
  std::string status;  // that the client got
  Duration took{};

  unsigned charges() const;
};

std::string library_version();
Json service_config(const Plan& plan);

// Throws, with one line for the user, if the server cannot be started or reached.
Outcome charge(const Plan& plan);

}  // namespace dsys::rpc

// The error that ends a run against a real system, such as etcd or Kafka.
#pragma once

#include <stdexcept>

namespace dsys {

// The real system or the machine cannot continue, through no fault of a node. The message is one
// line for the user.
class ExternalError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

}  // namespace dsys

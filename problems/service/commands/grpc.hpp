// `dsys service grpc`. It runs apps/dsys-grpc, so that dsys builds and starts without gRPC.
#pragma once

#include "common/problem/problem.hpp"

namespace dsys::service {

problem::CustomSubcommand grpc_verb();

}  // namespace dsys::service

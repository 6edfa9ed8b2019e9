// Three charges: without a key, with one, and at a server that keeps failing. What is said of them
// follows from what happened.
#pragma once

#include "apps/dsys-grpc/call.hpp"
#include "common/terminal/terminal.hpp"

namespace dsys::rpc {

void tell_story(const Plan& plan, terminal::Terminal& terminal);
void print_document(const Plan& plan, terminal::Terminal& terminal);

}  // namespace dsys::rpc

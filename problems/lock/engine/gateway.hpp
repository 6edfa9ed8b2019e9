// The store's messages in the JSON of etcd's gateway, there and back. They have etcd's fields, so
// nothing is decided here.
#pragma once

#include "common/engines/etcd.hpp"
#include "problems/lock/messages.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace dsys::lock {

struct GatewayRequest {
  std::string_view path;
  std::string json;
};

// `granted` is the lease that a LeaseGrantRequest is to get. Nothing if the message is no request
// that has an answer.
std::optional<GatewayRequest> to_gateway(const engines::EtcdSpace& space,
                                         const LockProtocol::Message& request, LeaseId granted);

// Nothing for an error that the answer has no field for. An error has no revision, and gets
// `known`.
std::optional<LockProtocol::Message> from_gateway(const engines::EtcdSpace& space,
                                                  const LockProtocol::Message& request,
                                                  const JsonView& answer, Revision known);

WatchResponse watch_response_in(const engines::EtcdSpace& space, const JsonView& answer);

}  // namespace dsys::lock

// A registry in the JSON of etcd's gateway. An instance is the key SERVICE/ID with its address as
// the value, so a list is a range of keys, and the registry's revisions are etcd's.
#pragma once

#include "common/engines/etcd.hpp"
#include "common/formats/json.hpp"
#include "problems/service/messages.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace dsys::service {

std::string key_of(std::string_view service, std::string_view id);
InstanceId id_in_key(std::string_view key);

std::string put_request(const engines::EtcdSpace& space, const Registration& registration,
                        std::int64_t lease);
std::string range_request(const engines::EtcdSpace& space, const Lookup& lookup);
// Of what happens to these keys after that revision; 0: from now on.
std::string watch_request(Json keys, Revision after);
std::string watch_request(const engines::EtcdSpace& space, const Watch& watch);

// Instances or Compacted; nothing if etcd has failed.
std::optional<ServiceProtocol::Message> lookup_answer(const engines::EtcdSpace& space,
                                                      const Lookup& lookup, const JsonView& said);

// Changes or Compacted; nothing while the list is as it was. A watch from now on gets its revision
// from the first thing that etcd says.
std::optional<ServiceProtocol::Message> watch_answer(const engines::EtcdSpace& space, Watch& watch,
                                                     const JsonView& said);

// Of one of the events of a watch.
bool is_removal(const JsonView& event);

}  // namespace dsys::service

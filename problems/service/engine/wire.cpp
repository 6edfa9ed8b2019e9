#include "problems/service/engine/wire.hpp"

#include "common/formats/json.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace dsys::service {
namespace {

constexpr Revision revision_max = INT64_MAX - 1;  // etcd's have a sign, and a watch names the next

// Those of a service whose ids follow this one.
Json keys_after(const engines::EtcdSpace& space, std::string_view service, const InstanceId& id) {
  std::string end = key_of(service, "");
  ++end.back();
  return space.keys(key_of(service, id) + '\0', end);
}

Instance instance_in(const engines::EtcdSpace& space, const JsonView& key_value) {
  return {id_in_key(space.key_in(key_value)),
          parse_node_id(engines::bytes_in(key_value, "value")).value_or(NodeId{})};
}

// etcd tells each event, and a caller is told the difference: to come and go is none.
void add_event(const engines::EtcdSpace& space, const JsonView& event, Changes& changes) {
  const JsonView key_value = event.member("kv").value_or(event);
  const Instance instance = instance_in(space, key_value);
  changes.revision = static_cast<Revision>(engines::number_in(key_value, "mod_revision"));
  if (is_removal(event)) {
    const auto is_it = [&](const Instance& one) { return one.id == instance.id; };
    if (std::erase_if(changes.joined, is_it) == 0) changes.left.push_back(instance.id);
    return;
  }
  const bool is_new = engines::number_in(key_value, "version") == 1;
  if (is_new && std::erase(changes.left, instance.id) == 0) changes.joined.push_back(instance);
}

}  // namespace

// A slash in a name would put one service into the range of another.
std::string key_of(std::string_view service, std::string_view id) {
  std::string key;
  for (const char letter : service) {
    key += letter == '/' ? "%2F" : letter == '%' ? "%25" : std::string(1, letter);
  }
  return key.append("/").append(id);
}

InstanceId id_in_key(std::string_view key) {
  return InstanceId(key.substr(key.find('/') + 1));
}

std::string put_request(const engines::EtcdSpace& space, const Registration& registration,
                        std::int64_t lease) {
  Json request = space.keys(key_of(registration.service, registration.instance.id));
  request["value"] = engines::base64(to_string(registration.instance.address));
  request["lease"] = std::to_string(space.lease(lease));
  return request.dump();
}

std::string range_request(const engines::EtcdSpace& space, const Lookup& lookup) {
  Json request = keys_after(space, lookup.service, lookup.after);
  request["revision"] = std::to_string(std::min(lookup.revision, revision_max));
  request["limit"] = std::to_string(lookup.limit);
  return request.dump();
}

std::string watch_request(Json keys, Revision after) {
  keys["start_revision"] = std::to_string(after == 0 ? 0 : std::min(after, revision_max) + 1);
  return Json{{"create_request", keys}}.dump();
}

std::string watch_request(const engines::EtcdSpace& space, const Watch& watch) {
  return watch_request(keys_after(space, watch.service, ""), watch.revision);
}

std::optional<ServiceProtocol::Message> lookup_answer(const engines::EtcdSpace& space,
                                                      const Lookup& lookup, const JsonView& said) {
  // It "has been compacted", or "is a future revision".
  if (engines::error_in(said).starts_with("mvcc: required revision")) {
    return Compacted{lookup.service, lookup.revision};
  }
  const auto latest = static_cast<Revision>(engines::revision_in(said));
  if (latest == 0) return std::nullopt;
  Instances list{.service = lookup.service,
                 .revision = lookup.revision == 0 ? latest : lookup.revision,
                 .is_last = !engines::is_set_in(said, "more")};
  for (const JsonView& one : engines::list_in(said, "kvs")) {
    list.instances.push_back(instance_in(space, one));
  }
  return list;
}

std::optional<ServiceProtocol::Message> watch_answer(const engines::EtcdSpace& space, Watch& watch,
                                                     const JsonView& said) {
  if (engines::is_set_in(said, "canceled")) return Compacted{watch.service, watch.revision};
  if (watch.revision == 0) watch.revision = static_cast<Revision>(engines::revision_in(said));
  Changes changes{.service = watch.service, .since = watch.revision};
  for (const JsonView& event : engines::list_in(said, "events")) add_event(space, event, changes);
  if (changes.joined.empty() && changes.left.empty()) return std::nullopt;
  return changes;
}

bool is_removal(const JsonView& event) {
  return event.member("type").value_or(event).word() == "DELETE";
}

}  // namespace dsys::service

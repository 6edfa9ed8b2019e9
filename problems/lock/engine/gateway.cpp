#include "problems/lock/engine/gateway.hpp"

#include "common/formats/json.hpp"

#include <fmt/format.h>

#include <cctype>
#include <optional>
#include <string>
#include <vector>

namespace dsys::lock {
namespace {

using engines::number_in;

std::string in_capitals(auto choice) {
  std::string name(enumerator_name(choice));
  for (char& one : name) one = static_cast<char>(std::toupper(static_cast<unsigned char>(one)));
  return name;
}

// The gateway expects 64-bit integers as strings.
struct RequestWriter {
  using Request = std::optional<GatewayRequest>;

  const engines::EtcdSpace& space;
  LeaseId granted = 0;

  Request operator()(const LeaseGrantRequest& request) const {
    return post("lease/grant", lease(granted).update({{"TTL", std::to_string(request.ttl)}}));
  }
  Request operator()(const LeaseKeepAliveRequest& request) const {
    return post("lease/keepalive", lease(request.id));
  }
  Request operator()(const LeaseRevokeRequest& request) const {
    return post("lease/revoke", lease(request.id));
  }
  Request operator()(const RangeRequest& request) const { return post("kv/range", range(request)); }
  Request operator()(const PutRequest& request) const { return post("kv/put", put(request)); }
  Request operator()(const DeleteRangeRequest& request) const {
    return post("kv/deleterange", keys(request));
  }
  Request operator()(const TxnRequest& request) const {
    return post("kv/txn", {{"compare", list(request.compare)},
                           {"success", list(request.success)},
                           {"failure", list(request.failure)}});
  }
  Request operator()(const WatchCreateRequest& request) const {
    Json watch = keys(request);
    watch["start_revision"] = std::to_string(request.start_revision);
    return post("watch", {{"create_request", watch}});
  }
  Request operator()(const auto& /*other*/) const { return std::nullopt; }

  static Request post(const char* path, const Json& body) { return {{path, body.dump()}}; }

  Json lease(LeaseId id) const { return {{"ID", std::to_string(space.lease(id))}}; }
  Json keys(const auto& request) const { return space.keys(request.key, request.range_end); }
  Json range(const auto& request) const {
    return keys(request).update(
        {{"limit", std::to_string(request.limit)},
         {"sort_order", in_capitals(request.sort_order)},
         {"sort_target", in_capitals(request.sort_target)},
         {"max_create_revision", std::to_string(request.max_create_revision)}});
  }
  Json put(const auto& request) const {
    return space.keys(request.key)
        .update({{"value", engines::base64(request.value)},
                 {"lease", std::to_string(space.lease(request.lease))}});
  }

  Json list(const auto& all) const {
    Json json = Json::array();
    for (const auto& one : all) json.push_back(element(one));
    return json;
  }
  Json element(const RequestOp& one) const {
    return {{fmt::format("request_{}", enumerator_name(one.request)),
             one.request == RequestKind::range ? range(one)
             : one.request == RequestKind::put ? put(one)
                                               : keys(one)}};
  }
  Json element(const Compare& one) const {
    return space.keys(one.key)
        .update({{"target", in_capitals(one.target)}, {"result", in_capitals(one.result)}})
        .update(target(one));
  }
  Json target(const Compare& one) const {
    switch (one.target) {
      case CompareTarget::version:
        return {{"version", std::to_string(one.version)}};
      case CompareTarget::create:
        return {{"create_revision", std::to_string(one.create_revision)}};
      case CompareTarget::mod:
        return {{"mod_revision", std::to_string(one.mod_revision)}};
      case CompareTarget::value:
        return {{"value", engines::base64(one.value)}};
      case CompareTarget::lease:
        break;
    }
    return {{"lease", std::to_string(space.lease(one.lease))}};
  }
};

KeyValue key_value_in(const engines::EtcdSpace& space, const JsonView& map) {
  return {.key = space.key_in(map),
          .value = engines::bytes_in(map, "value"),
          .create_revision = number_in(map, "create_revision"),
          .mod_revision = number_in(map, "mod_revision"),
          .version = number_in(map, "version"),
          .lease = space.lease_in(map)};
}

struct AnswerReader {
  using Answer = std::optional<LockProtocol::Message>;

  const engines::EtcdSpace& space;
  const JsonView& answer;
  Revision revision = 0;
  std::string error;

  Answer operator()(const LeaseGrantRequest& request) const {
    return LeaseGrantResponse{request.call, number_in(answer, "ID") - space.lease_base,
                              number_in(answer, "TTL")};
  }
  Answer operator()(const LeaseKeepAliveRequest& request) const {
    return LeaseKeepAliveResponse{request.call, request.id, number_in(answer, "TTL")};
  }
  Answer operator()(const LeaseRevokeRequest& request) const {
    return LeaseRevokeResponse{request.call, revision, error.empty()};
  }
  Answer operator()(const RangeRequest& request) const {
    return RangeResponse{request.call, revision, key_values_in(answer)};
  }
  Answer operator()(const PutRequest& request) const {
    return PutResponse{request.call, revision, error};
  }
  Answer operator()(const DeleteRangeRequest& request) const {
    return DeleteRangeResponse{request.call, revision, number_in(answer, "deleted")};
  }
  Answer operator()(const TxnRequest& request) const {
    TxnResponse response{
        request.call, revision, engines::is_set_in(answer, "succeeded"), {}, error};
    for (const JsonView& one : engines::list_in(answer, "responses")) {
      response.responses.push_back(
          {key_values_in(one.member("response_range").value_or(one)),
           number_in(one.member("response_delete_range").value_or(one), "deleted")});
    }
    return response;
  }
  Answer operator()(const WatchCreateRequest& request) const {
    WatchResponse response = watch_response_in(space, answer);
    response.watch_id = request.watch_id;
    return response;
  }
  Answer operator()(const auto& /*other*/) const { return std::nullopt; }

  std::vector<KeyValue> key_values_in(const JsonView& map) const {
    std::vector<KeyValue> all;
    for (const JsonView& one : engines::list_in(map, "kvs"))
      all.push_back(key_value_in(space, one));
    return all;
  }
};

}  // namespace

std::optional<GatewayRequest> to_gateway(const engines::EtcdSpace& space,
                                         const LockProtocol::Message& request, LeaseId granted) {
  return request.visit(RequestWriter{space, granted});
}

std::optional<LockProtocol::Message> from_gateway(const engines::EtcdSpace& space,
                                                  const LockProtocol::Message& request,
                                                  const JsonView& answer, Revision known) {
  const std::string error = engines::error_in(answer);
  if (!error.empty() && error != lease_not_found && error != duplicate_key) return std::nullopt;
  return request.visit(
      AnswerReader{space, answer, error.empty() ? engines::revision_in(answer) : known, error});
}

WatchResponse watch_response_in(const engines::EtcdSpace& space, const JsonView& answer) {
  WatchResponse response{.revision = engines::revision_in(answer),
                         .created = engines::is_set_in(answer, "created"),
                         .canceled = engines::is_set_in(answer, "canceled"),
                         .compact_revision = number_in(answer, "compact_revision")};
  for (const JsonView& one : engines::list_in(answer, "events")) {
    const bool is_removal = one.member("type").value_or(one).word() == "DELETE";
    response.events.push_back({is_removal ? WatchEventType::remove : WatchEventType::put,
                               key_value_in(space, one.member("kv").value_or(one))});
  }
  return response;
}

}  // namespace dsys::lock

#include "problems/lock/engine/gateway.hpp"

#include <fmt/format.h>

#include <cctype>
#include <vector>

namespace dsys::lock {
namespace {

using live::number_in;

std::string in_capitals(auto choice) {
  std::string name(enumerator_name(choice));
  for (char& one : name) one = static_cast<char>(std::toupper(static_cast<unsigned char>(one)));
  return name;
}

struct RequestWriter {
  using Request = std::optional<GatewayRequest>;

  const live::EtcdSpace& space;
  LeaseId granted = 0;

  Request operator()(const LeaseGrantRequest& request) const {
    return {{"lease/grant",
             fmt::format(R"({{"ID":"{}","TTL":"{}"}})", space.lease(granted), request.ttl)}};
  }
  Request operator()(const LeaseKeepAliveRequest& request) const {
    return {{"lease/keepalive", lease(request.id)}};
  }
  Request operator()(const LeaseRevokeRequest& request) const {
    return {{"lease/revoke", lease(request.id)}};
  }
  Request operator()(const RangeRequest& request) const { return {{"kv/range", range(request)}}; }
  Request operator()(const PutRequest& request) const { return {{"kv/put", put(request)}}; }
  Request operator()(const DeleteRangeRequest& request) const {
    return {{"kv/deleterange", removal(request)}};
  }
  Request operator()(const TxnRequest& request) const {
    return {{"kv/txn",
             fmt::format(R"({{"compare":[{}],"success":[{}],"failure":[{}]}})",
                         list(request.compare), list(request.success), list(request.failure))}};
  }
  Request operator()(const WatchCreateRequest& request) const {
    return {
        {"watch", fmt::format(R"({{"create_request":{{{},"start_revision":"{}"}}}})",
                              space.keys(request.key, request.range_end), request.start_revision)}};
  }
  Request operator()(const auto& /*other*/) const { return std::nullopt; }

  std::string lease(LeaseId id) const { return fmt::format(R"({{"ID":"{}"}})", space.lease(id)); }
  std::string range(const auto& request) const {
    return fmt::format(
        R"({{{},"limit":"{}","sort_order":"{}","sort_target":"{}","max_create_revision":"{}"}})",
        space.keys(request.key, request.range_end), request.limit, in_capitals(request.sort_order),
        in_capitals(request.sort_target), request.max_create_revision);
  }
  std::string put(const auto& request) const {
    return fmt::format(R"({{{},"value":"{}","lease":"{}"}})", space.keys(request.key),
                       live::base64(request.value), space.lease(request.lease));
  }
  std::string removal(const auto& request) const {
    return "{" + space.keys(request.key, request.range_end) + "}";
  }

  std::string list(const auto& all) const {
    std::string json;
    for (const auto& one : all) json += (json.empty() ? "" : ",") + element(one);
    return json;
  }
  std::string element(const RequestOp& one) const {
    return fmt::format(R"({{"request_{}":{}}})", enumerator_name(one.request),
                       one.request == RequestKind::range ? range(one)
                       : one.request == RequestKind::put ? put(one)
                                                         : removal(one));
  }
  std::string element(const Compare& one) const {
    return fmt::format(R"({{{},"target":"{}","result":"{}",{}}})", space.keys(one.key),
                       in_capitals(one.target), in_capitals(one.result), target(one));
  }
  std::string target(const Compare& one) const {
    switch (one.target) {
      case CompareTarget::version:
        return fmt::format(R"("version":"{}")", one.version);
      case CompareTarget::create:
        return fmt::format(R"("create_revision":"{}")", one.create_revision);
      case CompareTarget::mod:
        return fmt::format(R"("mod_revision":"{}")", one.mod_revision);
      case CompareTarget::value:
        return fmt::format(R"("value":"{}")", live::base64(one.value));
      case CompareTarget::lease:
        break;
    }
    return fmt::format(R"("lease":"{}")", space.lease(one.lease));
  }
};

KeyValue key_value_in(const live::EtcdSpace& space, const Datum& map) {
  return {.key = space.key_in(map),
          .value = live::bytes_in(map, "value"),
          .create_revision = number_in(map, "create_revision"),
          .mod_revision = number_in(map, "mod_revision"),
          .version = number_in(map, "version"),
          .lease = space.lease_in(map)};
}

struct AnswerReader {
  using Answer = std::optional<LockProtocol::Message>;

  const live::EtcdSpace& space;
  const Datum& answer;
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
    TxnResponse response{request.call, revision, live::is_set_in(answer, "succeeded"), {}, error};
    for (const Datum& one : live::list_in(answer, "responses")) {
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

  std::vector<KeyValue> key_values_in(const Datum& map) const {
    std::vector<KeyValue> all;
    for (const Datum& one : live::list_in(map, "kvs")) all.push_back(key_value_in(space, one));
    return all;
  }
};

}  // namespace

std::optional<GatewayRequest> to_gateway(const live::EtcdSpace& space,
                                         const LockProtocol::Message& request, LeaseId granted) {
  return request.visit(RequestWriter{space, granted});
}

std::optional<LockProtocol::Message> from_gateway(const live::EtcdSpace& space,
                                                  const LockProtocol::Message& request,
                                                  const Datum& answer, Revision known) {
  const std::string error = live::error_in(answer);
  if (!error.empty() && error != lease_not_found && error != duplicate_key) return std::nullopt;
  return request.visit(
      AnswerReader{space, answer, error.empty() ? live::revision_in(answer) : known, error});
}

WatchResponse watch_response_in(const live::EtcdSpace& space, const Datum& answer) {
  WatchResponse response{.revision = live::revision_in(answer),
                         .created = live::is_set_in(answer, "created"),
                         .canceled = live::is_set_in(answer, "canceled"),
                         .compact_revision = number_in(answer, "compact_revision")};
  for (const Datum& one : live::list_in(answer, "events")) {
    const bool is_removal = one.member("type").value_or(one).word() == "DELETE";
    response.events.push_back({is_removal ? WatchEventType::remove : WatchEventType::put,
                               key_value_in(space, one.member("kv").value_or(one))});
  }
  return response;
}

}  // namespace dsys::lock

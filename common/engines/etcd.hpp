// The etcd of one run, ours or the user's, and a client of its JSON gateway.
//
// Keys and leases are the run's own: each key gets its prefix on the way there and loses it on the
// way back, and leases have small numbers here. So no node can touch what others keep in that etcd.
#pragma once

#include "common/engines/engine.hpp"
#include "common/formats/json.hpp"
#include "common/formats/json_view.hpp"
#include "common/net/http_client.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace dsys::engines {

// --- The gateway's JSON: bytes are in base64, numbers in quotes, and what is 0 is left out ---

std::string base64(std::string_view bytes);
std::string bytes_in(const JsonView& map, std::string_view name);
std::int64_t number_in(const JsonView& map, std::string_view name);
bool is_set_in(const JsonView& map, std::string_view name);
std::vector<JsonView> list_in(const JsonView& map, std::string_view name);
std::int64_t revision_in(const JsonView& answer);
std::string error_in(const JsonView& answer);  // "requested lease not found"; empty: none

// The part of an etcd that belongs to one run.
struct EtcdSpace {
  std::string prefix;  // ends with a slash
  std::int64_t lease_base = 0;

  // The start of a request: an object with "key", and with "range_end" if there is one.
  Json keys(std::string_view key, std::string_view range_end = {}) const;
  // The same of all keys of the run, with the prefix itself, which no other range has.
  Json all_keys() const;
  std::string key_in(const JsonView& key_value) const;

  // From the run's number to etcd's, and back; 0 stays.
  std::int64_t lease(std::int64_t number) const;
  std::int64_t lease_in(const JsonView& key_value) const;
};

// A request, and what comes of it: one answer, or those of a watch. To drop it ends the watch.
class EtcdCall {
 public:
  EtcdCall(net::Poller& poller, const net::Address& address) : http_(poller, address) {}

  // Shows each answer that has come since; of a stream its `result`.
  void take(const std::function<void(const JsonView& answer)>& visit);
  // Nothing more will come. Without an answer nobody knows whether it was done.
  bool is_over() { return http_.answer().is_whole || !http_.is_open(); }

 private:
  friend class Etcd;
  net::HttpClient http_;
};

class Etcd {
 public:
  // A single server of our own is that node slot's; several are e1, e2, ...
  Etcd(net::RunResources& resources, const EngineSettings& settings, NodeId slot);

  // For a deployment.
  std::string who() const;
  void open();
  std::optional<NodeId> leader() const { return leader_; }
  void tidy_up();

  const EtcdSpace& space() const { return space_; }
  std::int64_t first_revision() const { return first_revision_; }  // before the run did anything
  std::int64_t next_lease() { return ++leases_; }  // the run's number for one that it asks for

  // The path is what follows /v3/.
  std::unique_ptr<EtcdCall> call(std::string_view path, std::string_view json);

  // Follows the members, and notes who leads. True when it turns to another one, since the one that
  // was asked has failed: open calls are best dropped. Throws ExternalError if the user's is gone.
  bool look(AnyContext& context);

 private:
  struct Member {
    net::Address address;
    NodeId slot{};
    std::unique_ptr<EtcdCall> probe{};
    Time probed_at{};
    bool answers = true;
  };

  void add_servers();
  void probe(Member& member);
  void take_status(Member& member, const JsonView& status);
  std::optional<std::string> ask(std::string_view path, std::string_view json,
                                 const std::function<void(const JsonView&)>& visit = {});
  std::optional<std::string> greet();

  net::RunResources& resources_;
  const EngineSettings& settings_;
  NodeId slot_;
  EtcdSpace space_;
  std::vector<Member> members_;
  std::size_t asked_ = 0;
  std::string version_;
  std::int64_t first_revision_ = 0;
  std::int64_t leases_ = 0;
  std::optional<NodeId> leader_;
  std::int64_t term_ = 0;
  std::int64_t told_term_ = 0;
  Time heard_at_{};
};

}  // namespace dsys::engines

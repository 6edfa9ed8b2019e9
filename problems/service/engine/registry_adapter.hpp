// The seat of the registry, played by a real etcd. It does what a client library does for instances
// and callers, and keeps no list and no timer: etcd says who is there, and when a lease is over.
// A request that fails is not answered, as if it were lost.
#pragma once

#include "common/core/dispatch.hpp"
#include "common/engines/etcd.hpp"
#include "problems/service/messages.hpp"

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace dsys::service {

// What an instance knows of its lease.
struct Tenant {
  Registration registration;
  std::int64_t lease = 0;  // 0: it has none
  Duration ttl{};          // as etcd has granted it
  Time renewed_at{};
  bool has_key = false;
  bool has_left = false;
};

// What etcd's clients remember: it outlives a crash of the seat.
struct Tenancy {
  Duration lease{};  // that instances ask for
  std::map<InstanceId, Tenant> tenants{};
  Revision told = 0;  // the story has all changes up to it
};

class RegistryAdapter final : public engines::LiveNode {
 public:
  RegistryAdapter(engines::Etcd& etcd, Tenancy& tenancy) : etcd_(etcd), tenancy_(tenancy) {}

  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override;
  void look(AnyContext& context) override;

  using Messages = Handled<Registration, Deregistration, Lookup, Watch>;
  void handle(ServiceContext& context, NodeId from, const Registration& message);
  void handle(ServiceContext& context, NodeId from, const Deregistration& message);
  void handle(ServiceContext& context, NodeId from, const Lookup& message);
  void handle(ServiceContext& context, NodeId from, const Watch& message);

 private:
  using Hear = std::function<void(ServiceContext& context, const JsonView& said)>;
  struct Question {
    std::unique_ptr<engines::EtcdCall> call;
    Hear hear;
    Time asked_at{};  // by the machine's clock
  };
  struct OpenWatch {
    std::unique_ptr<engines::EtcdCall> call;
    Revision asked = 0;
    Watch watch;
  };

  void ask(std::string_view path, std::string_view json, Hear hear);
  void grant(NodeId from, Tenant& tenant);
  void put(NodeId from, Tenant& tenant);
  void renew(NodeId from, Tenant& tenant);
  std::string lease_request(const Tenant& tenant) const;

  void hear_answers(ServiceContext& context);
  void hear_watches(ServiceContext& context);
  void tell_changes(ServiceContext& context);
  void tell_change(ServiceContext& context, const JsonView& event);

  engines::Etcd& etcd_;
  Tenancy& tenancy_;
  std::list<Question> questions_;
  std::map<std::pair<NodeId, std::string>, OpenWatch> watches_;  // by the watcher and the service
  std::unique_ptr<engines::EtcdCall> changes_;  // a watch of all keys, for the story
  Time watch_again_at_{};
};

}  // namespace dsys::service

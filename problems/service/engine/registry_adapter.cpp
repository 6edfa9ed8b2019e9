#include "problems/service/engine/registry_adapter.hpp"

#include "common/core/dispatch.hpp"
#include "common/core/text.hpp"
#include "common/formats/json.hpp"
#include "problems/service/engine/wire.hpp"
#include "problems/service/properties/checkers.hpp"

#include <chrono>
#include <iterator>
#include <optional>
#include <string>

namespace dsys::service {

// Without a leader etcd keeps a request for 7 s; its sender has long asked again.
constexpr Duration question_timeout = 3s;
constexpr Duration reconnect_pause = 100ms;
constexpr std::size_t connections_max = 200;  // of each kind: what a program asks beyond is lost
constexpr std::size_t shown_key_max = 40;

void RegistryAdapter::on_message(AnyContext& context, NodeId from, const SharedValue& message) {
  ServiceContext own(context);
  dispatch(*this, own, from, ServiceProtocol::Message(message));
}

void RegistryAdapter::look(AnyContext& context) {
  ServiceContext own(context);
  hear_answers(own);
  tell_changes(own);
  hear_watches(own);
  if (!etcd_.look(context)) return;
  questions_.clear();
  watches_.clear();
  changes_.reset();
}

void RegistryAdapter::ask(std::string_view path, std::string_view json, Hear hear) {
  if (questions_.size() >= connections_max) return;
  questions_.push_back({etcd_.call(path, json), std::move(hear), net::real_now()});
}

// An answer may lead to the next question, which is added behind.
void RegistryAdapter::hear_answers(ServiceContext& context) {
  for (auto one = questions_.begin(); one != questions_.end();) {
    one->call->take([&](const JsonView& said) { one->hear(context, said); });
    const bool is_over = one->call->is_over() || net::real_now() - one->asked_at > question_timeout;
    one = is_over ? questions_.erase(one) : std::next(one);
  }
}

// --- Instances come and go ---

void RegistryAdapter::handle(ServiceContext& context, NodeId from, const Registration& message) {
  Tenant& tenant = tenancy_.tenants.try_emplace(message.instance.id, Tenant{message}).first->second;
  if (tenant.has_left) return context.send(from, Registered{message.instance.id});
  tenant.lease == 0 ? grant(from, tenant) : renew(from, tenant);
}

// Of several that are asked for the first is used; the others expire without a key.
void RegistryAdapter::grant(NodeId from, Tenant& tenant) {
  const std::int64_t lease = etcd_.next_lease();
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(tenancy_.lease).count();
  const std::string request = Json{
      {"ID", std::to_string(etcd_.space().lease(lease))},
      {"TTL",
       std::to_string(seconds)}}.dump();
  ask("lease/grant", request, [this, from, lease, &tenant](auto& context, const JsonView& said) {
    const Duration ttl = engines::number_in(said, "TTL") * 1s;
    if (ttl <= 0s || tenant.lease != 0 || tenant.has_left) return;
    tenant = {.registration = tenant.registration,
              .lease = lease,
              .ttl = ttl,
              .renewed_at = context.now()};
    put(from, tenant);
  });
}

void RegistryAdapter::put(NodeId from, Tenant& tenant) {
  const std::string request = put_request(etcd_.space(), tenant.registration, tenant.lease);
  ask("kv/put", request,
      [from, lease = tenant.lease, &tenant](auto& context, const JsonView& said) {
        if (!engines::error_in(said).empty() || tenant.lease != lease) return;
        tenant.has_key = true;
        context.send(from, Registered{tenant.registration.instance.id});
      });
}

// A lease that is over cannot be renewed: the instance begins again with a new one.
void RegistryAdapter::renew(NodeId from, Tenant& tenant) {
  const auto hear = [this, from, lease = tenant.lease, &tenant](auto& context,
                                                                const JsonView& said) {
    if (!engines::error_in(said).empty() || tenant.lease != lease || tenant.has_left) return;
    if (engines::number_in(said, "TTL") <= 0) {
      tenant.lease = 0;
      return grant(from, tenant);
    }
    tenant.renewed_at = context.now();
    if (!tenant.has_key) return put(from, tenant);
    context.send(from, Registered{tenant.registration.instance.id});
  };
  ask("lease/keepalive", lease_request(tenant), hear);
}

// The lease is revoked, not the key deleted: so a put that is still under way fails.
void RegistryAdapter::handle(ServiceContext& context, NodeId from, const Deregistration& message) {
  Tenant& tenant = tenancy_.tenants[message.id];
  tenant.has_left = true;
  const Deregistered receipt{message.id};
  if (tenant.lease == 0) return context.send(from, receipt);
  ask("lease/revoke", lease_request(tenant), [from, receipt](auto& later, const JsonView& said) {
    const std::string error = engines::error_in(said);
    if (error.empty() || error == "requested lease not found") later.send(from, receipt);
  });
}

std::string RegistryAdapter::lease_request(const Tenant& tenant) const {
  return Json{{"ID", std::to_string(etcd_.space().lease(tenant.lease))}}.dump();
}

// --- Others look for them ---

void RegistryAdapter::handle(ServiceContext& /*context*/, NodeId from, const Lookup& message) {
  const auto hear = [this, from, message](auto& context, const JsonView& said) {
    if (const auto answer = lookup_answer(etcd_.space(), message, said)) {
      context.send(from, *answer);
    }
  };
  ask("kv/range", range_request(etcd_.space(), message), hear);
}

// The same once more leaves it open: etcd takes up to 100 ms to serve a watch that begins in the
// past, and a caller may ask more often than that.
void RegistryAdapter::handle(ServiceContext& /*context*/, NodeId from, const Watch& message) {
  const auto open = watches_.find({from, message.service});
  if (open != watches_.end() && open->second.asked == message.revision) return;
  if (open == watches_.end() && watches_.size() >= connections_max) return;
  watches_[{from, message.service}] = {etcd_.call("watch", watch_request(etcd_.space(), message)),
                                       message.revision, message};
}

// Each is answered once; what follows is for the next one.
void RegistryAdapter::hear_watches(ServiceContext& context) {
  for (auto one = watches_.begin(); one != watches_.end();) {
    OpenWatch& open = one->second;
    std::optional<ServiceProtocol::Message> answer;
    open.call->take([&](const JsonView& said) {
      if (!answer) answer = watch_answer(etcd_.space(), open.watch, said);
    });
    if (answer) context.send(one->first.first, *answer);
    one = answer || open.call->is_over() ? watches_.erase(one) : std::next(one);
  }
}

// --- The story ---

void RegistryAdapter::tell_changes(ServiceContext& context) {
  if (changes_ == nullptr) {
    if (context.now() < watch_again_at_) return;
    watch_again_at_ = context.now() + reconnect_pause;
    changes_ = etcd_.call("watch", watch_request(etcd_.space().all_keys(), tenancy_.told));
  }
  bool is_compacted = false;
  changes_->take([&](const JsonView& said) {
    is_compacted = is_compacted || engines::is_set_in(said, "canceled");
    for (const JsonView& event : engines::list_in(said, "events")) tell_change(context, event);
  });
  if (is_compacted) tenancy_.told = 0;
  if (is_compacted || changes_->is_over()) changes_.reset();
}

void RegistryAdapter::tell_change(ServiceContext& context, const JsonView& event) {
  const JsonView key_value = event.member("kv").value_or(event);
  tenancy_.told = static_cast<Revision>(engines::number_in(key_value, "mod_revision"));
  const std::string key = etcd_.space().key_in(key_value);
  const auto found = tenancy_.tenants.find(id_in_key(key));
  if (found == tenancy_.tenants.end()) return;
  const Tenant& tenant = found->second;
  const std::string shown = printable_line(key, shown_key_max);
  const Duration silent = context.now() - tenant.renewed_at;
  if (!is_removal(event)) {
    context.note("has the key {}, on a lease of {}", shown, to_string(tenant.ttl));
  } else if (tenant.has_left) {
    context.note("removes {}: it has deregistered", shown);
  } else if (silent >= tenant.ttl) {
    context.note("removes {}: no renewal of its lease for {}", shown, rounded(silent));
  } else {
    context.note("removes {}", shown);
  }
}

}  // namespace dsys::service

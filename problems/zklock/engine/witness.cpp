#include "problems/zklock/engine/witness.hpp"

#include "problems/zklock/environment/tree.hpp"
#include "problems/zklock/rules.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace dsys::zklock {
namespace {

// Of a request that may create or remove znodes.
std::vector<Operation> operations_of(const LockProtocol::Message& request) {
  if (const auto* const one = request.as<CreateRequest>()) {
    return {{.operation = OperationKind::create, .path = one->path, .mode = one->mode}};
  }
  if (const auto* const one = request.as<DeleteRequest>()) {
    return {{.operation = OperationKind::remove, .path = one->path}};
  }
  const auto* const multi = request.as<MultiRequest>();
  return multi == nullptr ? std::vector<Operation>{} : multi->operations;
}

bool may_create(const Operation& one, const std::string& path) {
  constexpr std::size_t digits = 10;
  return one.operation == OperationKind::create && path.starts_with(one.path) &&
         path.size() == one.path.size() + (is_sequential(one.mode) ? digits : 0);
}

}  // namespace

// --- What it hears ---

void Witness::hear_request(const Caller& caller, const LockProtocol::Message& request) {
  const bool writes = request.is<CloseSessionRequest>() || !operations_of(request).empty();
  if (writes) attempts_.push_back({caller, request, latest_});
}

std::vector<std::string> Witness::hear_answer(Caller& caller, const Exchange& exchange) {
  const LockProtocol::Message& answer = exchange.answer;
  if (const auto* const event = answer.as<WatchedEvent>()) {
    // It is about the znode that this connection has seen, not about a later one of that name.
    if (event->event == WatchEventType::node_deleted) see_absent(event->path, caller.seen);
    return {};
  }
  const LockProtocol::Message& request = *exchange.request;
  const auto answered = std::find_if(attempts_.begin(), attempts_.end(), [&](const Attempt& one) {
    return one.caller.client == caller.client && one.request == request;
  });
  if (answered != attempts_.end()) attempts_.erase(answered);
  answer.visit([&](const auto& one) {
    if constexpr (requires { one.zxid; }) caller.seen = std::max(caller.seen, one.zxid);
    latest_ = std::max(latest_, caller.seen);
    if constexpr (requires { one.error; }) hear_write(caller, exchange, one.error);
  });
  if (const auto* const welcome = answer.as<ConnectResponse>()) {
    hear_welcome(caller, *request.as<ConnectRequest>(), *welcome);
  } else if (answer.is<CloseSessionResponse>()) {
    end_session(caller.session, Cause::closed);
  } else if (operations_of(request).empty()) {
    request.visit([&](const auto& one) {
      if constexpr (requires { one.path; }) hear_of_path(exchange, one.path);
    });
  }
  return std::exchange(questions_, {});
}

void Witness::hear_welcome(Caller& caller, const ConnectRequest& request,
                           const ConnectResponse& answer) {
  caller.session = answer.session;
  if (answer.session == 0) {
    const auto known = clients_.find(request.session);
    const bool was_own = known != clients_.end() && known->second == caller.client;
    if (was_own) end_session(request.session, cause_of_end(request.session));
    return;
  }
  if (!clients_.try_emplace(answer.session, caller.client).second) return;
  untold_.emplace_back(SessionOpened{answer.session, caller.client, answer.timeout});
  // It may have left a session behind without asking what became of it.
  for (const auto& [path, znode] : znodes_) {
    if (znode.owner != 0 && znode.creation.client == caller.client) questions_.push_back(path);
  }
}

void Witness::hear_write(const Caller& caller, const Exchange& exchange, Error error) {
  const std::vector<Operation> operations = operations_of(*exchange.request);
  const auto* const created = exchange.answer.as<CreateResponse>();
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Operation& one = operations[i];
    const auto known = znodes_.find(one.path);
    if (error != Error::none) {
      // It may have failed because an attempt before it had not.
      const bool is_news = error == (known == znodes_.end() ? Error::node_exists : Error::no_node);
      if (is_news) questions_.push_back(one.path);
    } else if (one.operation == OperationKind::create) {
      const std::string& path =
          created != nullptr ? created->path : exchange.answer.as<MultiResponse>()->paths[i];
      add({{path, created != nullptr ? created->stat.czxid : caller.seen, one.mode, caller.client},
           is_ephemeral(one.mode) ? caller.session : 0});
    } else if (one.operation == OperationKind::remove) {
      const bool is_meant = known != znodes_.end() && known->second.creation.czxid <= caller.seen;
      if (is_meant) remove(one.path, Cause::deleted, caller.client);
    }
  }
}

void Witness::hear_of_path(const Exchange& exchange, const std::string& path) {
  exchange.answer.visit([&](const auto& one) {
    if constexpr (requires { one.stat; }) {
      if (one.error == Error::none) see_present(path, one.stat);
      if (one.error == Error::no_node) see_absent(path, one.zxid);
    }
  });
  const auto* const listed = exchange.answer.as<GetChildrenResponse>();
  if (listed != nullptr && listed->error == Error::none) hear_listing(path, *listed);
}

void Witness::hear_listing(const std::string& directory, const GetChildrenResponse& answer) {
  Listing listing{.as_of = answer.stat.pzxid};
  for (const std::string& name : answer.children) {
    const std::string& path = *listing.paths.insert(child_of(directory, name)).first;
    if (!znodes_.contains(path)) questions_.push_back(path);
  }
  std::vector<std::string> missing;
  for (const auto& [path, znode] : znodes_) {
    const bool is_child = path != directory && parent_of(path) == directory;
    if (is_child && !listing.paths.contains(path)) missing.push_back(path);
  }
  for (const std::string& path : missing) see_absent(path, listing.as_of);
  if (listing.as_of >= listings_[directory].as_of) listings_[directory] = std::move(listing);
  note_owner(directory);
}

// --- What follows from it ---

// The answer to its creation is still on its way, or was lost with a connection. A znode that no
// client has asked for, such as /locks, is nothing to the judges.
void Witness::see_present(const std::string& path, const Stat& stat) {
  const auto owner = clients_.find(stat.ephemeral_owner);
  for (const Attempt& attempt : attempts_) {
    if (owner != clients_.end() && owner->second != attempt.caller.client) continue;
    if (attempt.sent_at >= stat.czxid) continue;
    for (const Operation& one : operations_of(attempt.request)) {
      if (!may_create(one, path)) continue;
      return add({{path, stat.czxid, one.mode, attempt.caller.client}, stat.ephemeral_owner});
    }
  }
}

// All below it has gone before it.
void Witness::see_absent(const std::string& path, Zxid as_of) {
  if (path.empty()) return;
  const std::string below = path + "/";
  std::vector<std::string> gone{path};
  for (auto one = znodes_.lower_bound(below); one != znodes_.end(); ++one) {
    if (!one->first.starts_with(below)) break;
    gone.push_back(one->first);
  }
  for (; !gone.empty(); gone.pop_back()) explain_absence(gone.back(), as_of);
}

void Witness::add(const Known& znode) {
  const ZnodeCreated& creation = znode.creation;
  const std::string& path = creation.path;
  if (creation.czxid <= latest_czxids_[path]) return;
  latest_czxids_[path] = creation.czxid;
  see_absent(path, creation.czxid - 1);
  znodes_[path] = znode;
  untold_.emplace_back(creation);
  if (is_sequential(creation.mode)) {
    notes_.push_back(fmt::format("creates {} for {}", path, creation.client));
  }
  // Another server may have shown already that it has gone again.
  const Listing& listing = listings_[parent_of(path)];
  if (ended_.contains(znode.owner)) end_session(znode.owner, ended_.at(znode.owner));
  if (!listing.paths.contains(path)) see_absent(path, listing.as_of);
}

// Where several have asked for its removal, its creator is taken to have done it.
void Witness::explain_absence(const std::string& path, Zxid as_of) {
  const auto found = znodes_.find(path);
  if (found == znodes_.end() || found->second.creation.czxid > as_of) return;
  const Known& znode = found->second;
  NodeId remover{};
  for (const Attempt& attempt : attempts_) {
    if (attempt.sent_at < znode.creation.czxid || remover == znode.creation.client) continue;
    for (const Operation& one : operations_of(attempt.request)) {
      const bool removes_it = one.operation == OperationKind::remove && one.path == path;
      if (removes_it) remover = attempt.caller.client;
    }
  }
  if (remover == NodeId{} && znode.owner != 0) {
    return end_session(znode.owner, cause_of_end(znode.owner));
  }
  if (remover == NodeId{} && znode.creation.mode == CreateMode::container) {
    notes_.push_back(fmt::format("had removed {}: it was empty for a while", path));
  }
  remove(path, Cause::deleted, remover);
}

void Witness::remove(const std::string& path, Cause cause, NodeId client) {
  untold_.emplace_back(ZnodeRemoved{path, znodes_.at(path).creation.czxid, latest_, cause, client});
  znodes_.erase(path);
}

void Witness::end_session(SessionId session, Cause cause) {
  const NodeId client = clients_[session];
  if (ended_.try_emplace(session, cause).second) {
    untold_.emplace_back(SessionEnded{session, cause});
    if (cause == Cause::expired) {
      notes_.push_back(fmt::format("the session of {} has expired: its znodes are gone", client));
    }
  }
  std::vector<std::string> going;
  for (const auto& [path, znode] : znodes_) {
    if (znode.owner == session) going.push_back(path);
  }
  for (const auto& path : going) remove(path, cause, cause == Cause::closed ? client : NodeId{});
}

Cause Witness::cause_of_end(SessionId session) const {
  const bool was_asked = std::any_of(attempts_.begin(), attempts_.end(), [&](const Attempt& one) {
    return one.caller.session == session && one.request.is<CloseSessionRequest>();
  });
  return was_asked ? Cause::closed : Cause::expired;
}

// --- What it tells ---

void Witness::note_owner(const std::string& directory) {
  if (parent_of(directory) != "/locks") return;
  std::string first;
  for (const std::string& path : listings_.at(directory).paths) {
    if (number_of(path) >= 0 && (first.empty() || number_of(path) < number_of(first))) first = path;
  }
  if (!znodes_.contains(first)) return;
  const ZnodeCreated& creation = znodes_.at(first).creation;
  if (std::exchange(owners_noted_[directory], creation.czxid) == creation.czxid) return;
  notes_.push_back(fmt::format("the lock {} is {}'s: its znode has the lowest number, {}",
                               name_of_path(directory), creation.client, number_of(first)));
}

void Witness::tell(LockContext& context) {
  for (const std::string& note : std::exchange(notes_, {})) context.note("{}", note);
  told_last_ = std::exchange(untold_, {});
  for (const LockProtocol::Output& output : told_last_) context.emit(output);
}

void Witness::tell_last_again() {
  untold_.insert(untold_.begin(), told_last_.begin(), told_last_.end());
  told_last_.clear();
}

}  // namespace dsys::zklock

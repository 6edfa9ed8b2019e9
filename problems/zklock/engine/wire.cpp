#include "problems/zklock/engine/wire.hpp"

#include "common/net/bytes.hpp"
#include "common/os/external_error.hpp"
#include "problems/zklock/environment/tree.hpp"

#include <algorithm>
#include <utility>

namespace dsys::zklock {
namespace {

enum class Opcode : std::int32_t {
  close_session = -11,
  error = -1,
  create = 1,
  remove = 2,
  exists = 3,
  get_data = 4,
  set_data = 5,
  sync = 9,
  ping = 11,
  get_children_with_stat = 12,
  check = 13,
  multi = 14,
  create_with_stat = 15,
  create_container = 19,
};

constexpr std::int32_t event_xid = -1;
constexpr std::int32_t ping_xid = -2;
constexpr std::int32_t wire_version = 0;
constexpr std::size_t password_size = 16;
constexpr std::int64_t unheard_of_session = 1;  // a real one has its server's clock in it

std::optional<Error> error_of(std::int32_t code) {
  switch (code) {
    case 0:
      return Error::none;
    case -8:  // bad arguments: no znode can have this path
    case -101:
      return Error::no_node;
    case -103:
      return Error::bad_version;
    case -108:
      return Error::no_children_for_ephemerals;
    case -110:
      return Error::node_exists;
    case -111:
      return Error::not_empty;
    case -112:
      return Error::session_expired;
    default:
      return std::nullopt;
  }
}

// --- Requests ---

struct JuteWriter {
  const Tenancy& tenancy;
  std::string bytes{};

  // A version that does not fit must not wrap around to one that matches.
  JuteWriter& int32(std::int64_t number) {
    const std::int64_t fitting = std::clamp<std::int64_t>(number, INT32_MIN, INT32_MAX);
    net::put_number(bytes, static_cast<std::int32_t>(fitting));
    return *this;
  }
  JuteWriter& int64(std::int64_t number) {
    net::put_number(bytes, number);
    return *this;
  }
  JuteWriter& flag(bool is_set) {
    bytes += static_cast<char>(is_set);
    return *this;
  }
  JuteWriter& text(std::string_view content) {
    bytes += net::framed(content);
    return *this;
  }
  JuteWriter& code(Opcode opcode) { return int32(static_cast<std::int32_t>(opcode)); }
  JuteWriter& path(const std::string& inner) { return text(tenancy.outer_path(inner)); }

  // The head of a part of a multi; one with `error` stands behind the last.
  JuteWriter& part(Opcode opcode) { return code(opcode).flag(opcode == Opcode::error).int32(-1); }

  static Opcode creating(CreateMode mode) {
    return mode == CreateMode::container ? Opcode::create_container : Opcode::create_with_stat;
  }
  template <typename Creation>
  void creation(const Creation& one) {
    constexpr int all_permissions = 31;
    constexpr int ephemeral = 1;
    constexpr int sequential = 2;
    constexpr int container = 4;
    text(tenancy.outer_path(one.path, one.mode)).text(one.data);
    int32(1).int32(all_permissions).text("world").text("anyone");
    int32((is_ephemeral(one.mode) ? ephemeral : 0) + (is_sequential(one.mode) ? sequential : 0) +
          (one.mode == CreateMode::container ? container : 0));
  }

  void put(const PingRequest& /*one*/) { code(Opcode::ping); }
  void put(const CloseSessionRequest& /*one*/) { code(Opcode::close_session); }
  void put(const CreateRequest& one) { code(creating(one.mode)).creation(one); }
  void put(const DeleteRequest& one) { code(Opcode::remove).path(one.path).int32(one.version); }
  void put(const SetDataRequest& one) {
    code(Opcode::set_data).path(one.path).text(one.data).int32(one.version);
  }
  void put(const SyncRequest& one) { code(Opcode::sync).path(one.path); }
  void put(const ExistsRequest& one) { code(Opcode::exists).path(one.path).flag(one.watch); }
  void put(const GetDataRequest& one) { code(Opcode::get_data).path(one.path).flag(one.watch); }
  void put(const GetChildrenRequest& one) {
    code(Opcode::get_children_with_stat).path(one.path).flag(one.watch);
  }
  void put(const MultiRequest& all) {
    code(Opcode::multi);
    for (const Operation& one : all.operations) {
      if (one.operation == OperationKind::create) {
        part(creating(one.mode)).creation(one);
      } else if (one.operation == OperationKind::set_data) {
        part(Opcode::set_data).path(one.path).text(one.data).int32(one.version);
      } else {
        const bool removes = one.operation == OperationKind::remove;
        part(removes ? Opcode::remove : Opcode::check).path(one.path).int32(one.version);
      }
    }
    part(Opcode::error);
  }
};

// --- Answers ---

struct JuteReader {
  using Message = LockProtocol::Message;

  Tenancy& tenancy;
  std::string_view rest;
  std::uint64_t events = 0;
  Zxid zxid = 0;
  Error error = Error::none;  // with one, nothing follows the head

  std::int32_t int32() { return net::take_number<std::int32_t>(rest); }
  std::int64_t int64() { return net::take_number<std::int64_t>(rest); }
  std::string text() {
    const auto size = static_cast<std::size_t>(std::max(int32(), 0));  // -1: Java's null
    return std::string(net::take_bytes(rest, size));
  }
  std::string path() { return tenancy.inner_path(text()); }
  Stat stat() {
    if (error != Error::none) return {};
    Stat read{.czxid = int64(), .mzxid = int64()};
    int64();  // when it was created,
    int64();  // and changed, by the clock on the wall
    read.version = int32();
    read.cversion = int32();
    int32();  // changes of its ACL
    read.ephemeral_owner = tenancy.session_of(int64());
    int32();  // the length of its data
    read.num_children = int32();
    read.pzxid = int64();
    return read;
  }

  WatchedEvent event() {
    const std::int32_t type = int32() - 1;
    if (type < 0 || type > static_cast<std::int32_t>(WatchEventType::node_children_changed)) {
      throw ExternalError("ZooKeeper tells of a kind of event that nobody has asked for");
    }
    int32();  // the state of the connection
    return {static_cast<WatchEventType>(type), path(), zxid};
  }

  // These three have no field for an error, and must not pass for a success.
  Message unless_failed(const Message& success) const {
    return error == Error::none ? success : ConnectionClosed{call_of(success)};
  }
  Message answer(const PingRequest& to) const {
    return unless_failed(PingResponse{to.call, zxid, events});
  }
  Message answer(const CloseSessionRequest& to) const {
    return unless_failed(CloseSessionResponse{to.call, zxid});
  }
  Message answer(const SyncRequest& to) const { return unless_failed(SyncResponse{to.call, zxid}); }

  Message answer(const CreateRequest& to) {
    return CreateResponse{to.call, zxid, error, error == Error::none ? path() : "", stat()};
  }
  Message answer(const DeleteRequest& to) const { return DeleteResponse{to.call, zxid, error}; }
  Message answer(const SetDataRequest& to) { return SetDataResponse{to.call, zxid, error, stat()}; }
  Message answer(const ExistsRequest& to) { return ExistsResponse{to.call, zxid, error, stat()}; }
  Message answer(const GetDataRequest& to) {
    return GetDataResponse{to.call, zxid, error, error == Error::none ? text() : "", stat()};
  }
  Message answer(const GetChildrenRequest& to) {
    std::vector<std::string> names;
    for (auto left = error == Error::none ? int32() : 0; left > 0; --left) names.push_back(text());
    return GetChildrenResponse{to.call, zxid, error, std::move(names), stat()};
  }

  // If one part has failed, all are errors; those before it have the code 0.
  Message answer(const MultiRequest& to) {
    std::vector<std::string> paths;
    while (error == Error::none && paths.size() < to.operations.size()) {
      const Operation& one = to.operations[paths.size()];
      const auto opcode = static_cast<Opcode>(int32());
      net::take_bytes(rest, 1 + sizeof(std::int32_t));  // what is left of the part's head
      const bool has_path = opcode == Opcode::create || opcode == Opcode::create_with_stat;
      paths.push_back(has_path ? path() : one.path);
      if (opcode == Opcode::create_with_stat || opcode == Opcode::set_data) stat();
      if (opcode != Opcode::error) continue;
      const std::optional<Error> named = error_of(int32());
      if (!named) return ConnectionClosed{to.call};
      error = *named;
    }
    if (error != Error::none) paths.clear();
    return MultiResponse{to.call, zxid, error, std::move(paths)};
  }
};

}  // namespace

std::string Tenancy::outer_path(const std::string& path, CreateMode mode) const {
  if (path == "/" && !is_sequential(mode)) return root;
  return path.starts_with('/') ? root + path : root + "//" + path;
}

std::string Tenancy::inner_path(const std::string& path) const {
  return path.size() > root.size() ? path.substr(root.size()) : "/";
}

SessionId Tenancy::session_of(std::int64_t id) {
  if (id == 0) return 0;
  auto found =
      std::find_if(tickets.begin(), tickets.end(), [&](const Ticket& one) { return one.id == id; });
  if (found == tickets.end()) found = tickets.insert(found, Ticket{id});
  return found - tickets.begin() + 1;
}

Call call_of(const AnyValue& message) {
  return LockProtocol::Message::visit(message, [](const auto& one) -> Call {
    if constexpr (requires { one.call; }) return one.call;
    return 0;
  });
}

std::string Wire::open(const ConnectRequest& request) {
  opening_ = request;
  Tenancy::Ticket ticket{request.session == 0 ? 0 : unheard_of_session};
  const std::size_t place = static_cast<std::size_t>(request.session) - 1;
  const bool is_own = place < tenancy_.tickets.size() && tenancy_.tickets[place].client == client_;
  if (is_own) ticket = tenancy_.tickets[place];
  ticket.password.resize(password_size);
  constexpr bool takes_read_only = false;
  JuteWriter out{tenancy_};
  out.int32(wire_version).int64(request.last_zxid).int32(request.timeout / 1ms);
  return net::framed(out.int64(ticket.id).text(ticket.password).flag(takes_read_only).bytes);
}

std::string Wire::ask(const LockProtocol::Message& request) {
  JuteWriter out{tenancy_};
  request.visit([&](const auto& one) {
    if constexpr (requires { out.put(one); }) out.put(one);
  });
  if (out.bytes.empty()) return {};
  asked_.push_back({request.is<PingRequest>() ? ping_xid : ++last_xid_, request});
  return net::framed(JuteWriter{tenancy_}.int32(asked_.back().xid).bytes + out.bytes);
}

std::optional<Exchange> Wire::take(std::string& received) {
  const std::optional<std::string> frame = net::take_frame(received);
  if (!frame) return std::nullopt;
  if (opening_) return take_welcome(*frame);
  JuteReader in{tenancy_, *frame, events_};
  const std::int32_t xid = in.int32();
  in.zxid = std::max<Zxid>(in.int64(), 0);  // -1: the server does not say
  const std::optional<Error> error = error_of(in.int32());
  if (xid == event_xid) {
    ++events_;
    return Exchange{std::nullopt, in.event()};
  }
  const auto asked =
      std::find_if(asked_.begin(), asked_.end(), [&](const Asked& one) { return one.xid == xid; });
  if (asked == asked_.end()) throw ExternalError("ZooKeeper answers what nobody has asked");
  Exchange exchange{asked->request, ConnectionClosed{call_of(asked->request)}};
  asked_.erase(asked);
  if (!error) return exchange;
  in.error = *error;
  exchange.request->visit([&](const auto& one) {
    if constexpr (requires { in.answer(one); }) exchange.answer = in.answer(one);
  });
  return exchange;
}

Exchange Wire::take_welcome(std::string_view frame) {
  const ConnectRequest request = *std::exchange(opening_, std::nullopt);
  JuteReader in{tenancy_, frame};
  in.int32();  // the version of the wire
  const Duration timeout = in.int32() * 1ms;
  const Tenancy::Ticket ticket{in.int64(), in.text(), client_};
  const SessionId session = tenancy_.session_of(ticket.id);
  if (session != 0) tenancy_.tickets[static_cast<std::size_t>(session) - 1] = ticket;
  return {request, ConnectResponse{request.call, session, timeout}};
}

}  // namespace dsys::zklock

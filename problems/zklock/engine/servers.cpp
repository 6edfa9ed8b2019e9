#include "problems/zklock/engine/servers.hpp"

#include "common/os/external_error.hpp"
#include "problems/zklock/rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace dsys::zklock {
namespace {

constexpr std::uintmax_t server_megabytes = 5;
constexpr Duration probe_interval = 200ms;
constexpr Duration probe_timeout = 1s;
constexpr unsigned silences_max = 25;
constexpr Duration answer_timeout = 5s;
constexpr NodeId caretaker = node_id('c', 1);

// Nothing is forced to the disk, where a busy one takes seconds: no kill -9 can tell.
constexpr std::string_view fixed_settings = R"(initLimit=5
syncLimit=5
clientPortAddress=127.0.0.1
maxClientCnxns=0
admin.enableServer=false
4lw.commands.whitelist=srvr
jmx.log4j.disable=true
preAllocSize=1024
forceSync=no
)";

// A connection before or after the run, which waits for each answer.
class Visit {
 public:
  Visit(net::RunResources& resources, const net::Address& address, Tenancy& tenancy, NodeId client)
      : resources_(resources), stream_(resources.poller(), address), wire_(tenancy, client) {}

  bool enter(SessionId session = 0) {
    stream_.send(wire_.open({.session = session, .timeout = 2 * answer_timeout}));
    const auto welcome = await<ConnectResponse>();
    return welcome && welcome->session != 0;
  }
  void leave() { ask<CloseSessionResponse>(CloseSessionRequest{}); }

  // Nothing if the server is silent, or refuses.
  template <typename Answer>
  std::optional<Answer> ask(const LockProtocol::Message& request) {
    stream_.send(wire_.ask(request));
    return await<Answer>();
  }

 private:
  template <typename Answer>
  std::optional<Answer> await() {
    std::optional<Exchange> exchange;
    const auto is_over = [&] {
      exchange = wire_.take(stream_.received());
      return exchange || !stream_.is_open();
    };
    if (!resources_.wait_until(is_over, answer_timeout)) stream_.close();
    if (!exchange || !exchange->answer.is<Answer>()) return std::nullopt;
    return *exchange->answer.as<Answer>();
  }

  net::RunResources& resources_;
  net::Stream stream_;
  Wire wire_;
};

// A new server takes far longer for the first request of a kind than for later ones: the second
// client of a scenario would overtake the first.
void warm_up(Visit& visit) {
  const std::string directory = "/locks/warm";
  const CreateRequest queueing{.path = directory + "/", .mode = CreateMode::ephemeral_sequential};
  visit.ask<CreateResponse>(queueing);
  visit.ask<CreateResponse>(CreateRequest{.path = directory, .mode = CreateMode::container});
  if (const auto created = visit.ask<CreateResponse>(queueing)) {
    visit.ask<DeleteResponse>(DeleteRequest{.path = created->path});
  }
  visit.ask<DeleteResponse>(DeleteRequest{.path = directory});
}

bool remove_all(Visit& visit) {
  std::vector<std::string> paths{"/"};
  while (!paths.empty()) {
    const std::string path = paths.back();
    const auto removed = visit.ask<DeleteResponse>(DeleteRequest{.path = path});
    if (!removed || removed->error == Error::session_expired) return false;
    if (removed->error != Error::not_empty) {
      paths.pop_back();
      continue;
    }
    const auto listed = visit.ask<GetChildrenResponse>(GetChildrenRequest{.path = path});
    if (!listed) return false;
    for (const std::string& name : listed->children) paths.push_back(child_of(path, name));
  }
  return true;
}

}  // namespace

// --- Before the run ---

Servers::Servers(net::RunResources& resources, const engines::EngineSettings& settings,
                 const LockConfig& config)
    : resources_(resources), settings_(settings), tenancy_{"/" + settings.prefix} {
  for (const net::Address& one : settings.endpoints) members_.push_back({one});
  if (!settings.is_own()) return;
  resources.need_room(server_megabytes * settings.members);
  std::string peers;
  for (unsigned id = 1; id <= settings.members; ++id) {
    members_.push_back({resources.take_address()});
    if (settings.members == 1) break;
    peers += fmt::format("server.{}={}:{}\n", id, resources.take_address().text,
                         resources.take_address().port);
  }
  for (unsigned i = 1; i <= settings.members; ++i) add_server(node_id('s', i), config, peers);
}

void Servers::add_server(NodeId slot, const LockConfig& config, std::string_view peers) {
  const TemporaryFolder& folder = resources_.folder();
  folder.write(fmt::format("{}/myid", slot),
               std::to_string(settings_.members + 1 - node_number(slot)));
  const std::string config_text =
      fmt::format("tickTime={}\ndataDir=./{}\nclientPort={}\n{}{}", config.tick / 1ms, slot,
                  member_at(slot).address.port, fixed_settings, peers);
  std::vector<std::string> words = settings_.installation.words;
  words.insert(words.end(),
               {fmt::format("-Dznode.container.checkIntervalMs={}", config.container_check / 1ms),
                "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                folder.write(fmt::format("{}/settings", slot), config_text)});
  resources_.add_server(slot, words);
}

// Scripts take s1 for the first leader. It has the highest id, so it wins an election in which it
// takes part; and without it there is no majority, since s3 starts later.
void Servers::start() {
  if (members_.size() > 1) {
    resources_.servers().at(node_id('s', 2)).start();
    leader_ = node_id('s', 1);
  }
  for (auto& [slot, server] : resources_.servers()) {
    server.start();
    Member& member = member_at(slot);
    resources_.wait_until_ready(
        [&] { return probe(member).value_or("").find("Mode: ") != std::string::npos; });
  }
}

void Servers::open() {
  if (settings_.is_own()) {
    start();
    for (const Member& one : members_)
      resources_.wait_until_ready([&] { return move_in(one.address); });
    return;
  }
  try {
    for (const Member& one : members_) {
      if (move_in(one.address)) return;
    }
  } catch (const net::Interrupted&) {
    if (!tenancy_.tickets.empty()) tidy_up();
    throw;
  }
  const std::string trouble = tenancy_.tickets.empty() ? "does not answer as ZooKeeper does"
                                                       : "does not create " + tenancy_.root;
  throw ExternalError(
      fmt::format("--endpoints: {} {}; name the client port of a ZooKeeper without TLS and ACLs, "
                  "or let --engine zookeeper start one",
                  members_.back().address.text, trouble));
}

// Makes what the task takes for granted.
bool Servers::move_in(const net::Address& address) {
  Visit visit(resources_, address, tenancy_, caretaker);
  if (!visit.enter()) return false;
  for (const char* const path : {"/", "/locks"})
    visit.ask<CreateResponse>(CreateRequest{.path = path});
  if (settings_.is_own()) warm_up(visit);
  const auto listed = visit.ask<GetChildrenResponse>(GetChildrenRequest{.path = "/locks"});
  visit.leave();
  return listed && listed->error == Error::none;
}

std::string Servers::who() const {
  if (!settings_.is_own()) {
    return fmt::format(
        "s1, s2 and s3 are ways to your ZooKeeper: their crash only ends connections. All znodes "
        "lie below {} and are removed afterwards.",
        tenancy_.root);
  }
  const std::string& version = settings_.installation.version;
  const std::string& first = members_[0].address.text;
  if (members_.size() > 1)
    return fmt::format("s1 to s3 are ZooKeeper {} (s1 at {}).", version, first);
  return fmt::format("s1 is ZooKeeper {} at {}; s2 and s3 are other ways to it.", version, first);
}

// --- During it ---

std::unique_ptr<net::Stream> Servers::connect(NodeId slot) {
  return std::make_unique<net::Stream>(resources_.poller(), member_at(slot).address);
}

void Servers::look(LockContext& context) {
  if (!settings_.is_own()) {
    for (Member& one : members_) probe(one);
    const auto is_there = [](const Member& one) { return one.silences < silences_max; };
    if (std::any_of(members_.begin(), members_.end(), is_there)) return;
    throw ExternalError(
        fmt::format("the ZooKeeper at {} has stopped answering", members_[0].address.text));
  }
  if (members_.size() == 1) return;
  const std::string status = probe(member_at(context.self())).value_or("");
  if (status.find("Mode: leader") != std::string::npos) leader_ = context.self();
  if (leader_ != context.self() || std::exchange(leader_noted_, leader_) == leader_) return;
  context.note("leads the ensemble");
}

// What the server says of itself, each time that it has been asked anew.
std::optional<std::string> Servers::probe(Member& member) {
  const Duration waited = net::real_now() - member.probed_at;
  if (member.probe == nullptr && waited >= probe_interval) {
    member.probe = std::make_unique<net::Stream>(resources_.poller(), member.address);
    member.probe->send("srvr");
    member.probed_at = net::real_now();
  } else if (member.probe != nullptr && (!member.probe->is_open() || waited > probe_timeout)) {
    std::string status = std::exchange(member.probe, nullptr)->received();
    member.silences = status.empty() ? member.silences + 1 : 0;
    return status;
  }
  return std::nullopt;
}

// --- After it ---

void Servers::tidy_up() {
  for (const Member& one : members_) {
    if (move_out(one.address)) return;
  }
  throw ExternalError(fmt::format(
      "the ZooKeeper at {} does not answer; what may be left there goes by `zkCli.sh deleteall {}`",
      members_.back().address.text, tenancy_.root));
}

// Sessions first: a creation that is still under way fails without its session.
bool Servers::move_out(const net::Address& address) {
  const std::vector<Tenancy::Ticket> tickets = tenancy_.tickets;
  Visit visit(resources_, address, tenancy_, caretaker);
  if (!visit.enter()) return false;
  for (const Tenancy::Ticket& ticket : tickets) {
    if (ticket.password.empty()) continue;  // a stranger's, seen as the owner of a znode
    if (!visit.ask<PingResponse>(PingRequest{})) return false;
    Visit last(resources_, address, tenancy_, ticket.client);
    if (last.enter(tenancy_.session_of(ticket.id))) last.leave();
  }
  const bool is_clean = remove_all(visit);
  visit.leave();
  return is_clean;
}

}  // namespace dsys::zklock

#include "problems/zklock/harness/parts.hpp"

#include "common/properties/flaw.hpp"
#include "problems/zklock/environment/resource.hpp"
#include "problems/zklock/environment/store.hpp"
#include "problems/zklock/environment/tree.hpp"
#include "problems/zklock/node.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace dsys::zklock {
namespace {

using properties::change_sent;
using properties::sent_message;

// The client at n1, n2, ..., the ensemble at s1, s2 and s3, and the resource at r1.
NodeFactory node_of(NodeId self, const LockConfig& config, const Rules& rules) {
  if (node_letter(self) == 's') return factory_of<LockProtocol>(Server{.config = config});
  if (self == config.resource) return factory_of<LockProtocol>(Resource{.rules = &rules});
  return factory_of<LockProtocol>(Client{.config = config, .rules = &rules});
}

// --- Swapped rules ---

constexpr Rules create_is_lock{.blocker = [](const Queue&, const std::string&, LockKind) {
  return std::optional<std::string>();
}};

constexpr Rules no_parent{.directory = [](const std::string&) { return std::string("/"); }};

constexpr Rules watch_lowest{.blocker = [](const Queue& queue, const std::string& own, LockKind) {
  const bool is_first = queue.empty() || queue.front().name == own;
  return is_first ? std::nullopt : std::optional<std::string>(queue.front().name);
}};

constexpr Rules retry_create{.must_search = [](const std::string&) { return false; }};

constexpr Rules no_sync{.must_sync = [](Zxid) { return false; }};

constexpr Rules disconnect_is_loss{
    .has_ended = [](SessionId session, SessionId) { return session != 0; }};

constexpr Rules ignore_disconnect{.may_act = [](Link) { return true; }};

constexpr Rules timeout_leaves_node{.must_remove = [](const std::string&) { return false; }};

constexpr Rules string_sort{.comes_before = [](const QueueName& left, const QueueName& right) {
  return left.name < right.name;
}};

// One more than the number, since the first is 0, and 0 would be no token.
constexpr Rules seq_token{
    .fencing_token = [](const Place& place) { return number_of(place.path) + 1; }};

constexpr Rules no_fencing{.fencing_token = [](const Place&) { return Zxid{0}; }};

constexpr Rules fence_strict{
    .accepts = [](Zxid token, Zxid highest_token) { return token == 0 || token > highest_token; }};

// --- Crooked contexts ---

void stay_for_ever(const Input& /*input*/, Effects& effects) {
  change_sent<CreateRequest>(effects, [](CreateRequest& request) {
    const bool is_ephemeral = request.mode == CreateMode::ephemeral_sequential;
    if (is_ephemeral) request.mode = CreateMode::persistent_sequential;
  });
}

// It has thrown away what the ensemble called the znode: it only knows what it had asked for.
void forget_number(const Input& /*input*/, Effects& effects) {
  constexpr std::size_t digits = 10;
  change_sent<DeleteRequest>(effects, [](DeleteRequest& request) {
    const bool has_number = request.path.size() > digits;
    if (has_number) request.path.resize(request.path.size() - digits);
  });
}

// Whether the queue should have been listed: it is not, and nobody minds that there is no answer.
bool drop_listing(Effects& effects) {
  const auto lists = [](const Effect& effect) {
    return sent_message<GetChildrenRequest>(effect) != nullptr;
  };
  if (std::erase_if(effects, lists) == 0) return false;
  properties::drop_set<RequestTimeout>(effects);
  return true;
}

// What the watcher asks and waits for is never answered: the answer stands in the queue of events
// behind the one that the watcher has not finished with.
void ask_in_callback(const Input& input, Effects& effects) {
  if (input.message_as<WatchedEvent>() != nullptr) drop_listing(effects);
}

// A znode that is not there any more will not be told of.
void wait_for_missing(const Input& input, Effects& effects) {
  const bool is_missing = input.message_as<ExistsResponse>() != nullptr && drop_listing(effects);
  if (is_missing) {
    effects.push_back(CancelTimer{LockProtocol::Timer(RequestTimeout{}).shared()});
  }
}

// --- Detours ---

// Enters when it is told that the one before it has gone, as if it had looked and seen nobody else.
struct EntersUnseen {
  std::string own;             // the name of its znode
  Call asked = 0;              // by which it asked to be told
  std::uint64_t withheld = 0;  // events of this connection

  bool on_receive(LockContext& /*context*/, NodeId /*from*/, LockProtocol::Message& message) {
    if (const auto* const created = message.as<CreateResponse>()) {
      own = name_of_path(created->path);
    } else if (message.is<ConnectResponse>()) {
      withheld = 0;
    } else if (message.is<PingResponse>()) {
      message.change<PingResponse>([&](PingResponse& ping) { ping.events -= withheld; });
    } else if (const auto* const event = message.as<WatchedEvent>()) {
      ++withheld;
      message = GetChildrenResponse{.call = asked, .zxid = event->zxid, .children = {own}};
    }
    return true;
  }

  void on_effects(Effects& effects) {
    for (const Effect& effect : effects) {
      const auto* const request = sent_message<ExistsRequest>(effect);
      if (request != nullptr && request->watch) asked = request->call;
    }
  }
};

// Asks to be told of any change of the directory, where the znode before it would do.
struct WatchesDirectory {
  std::optional<ExistsRequest> asked;

  bool on_receive(LockContext& /*context*/, NodeId /*from*/, LockProtocol::Message& message) {
    const auto* const listed = message.as<GetChildrenResponse>();
    const bool is_answer = asked && listed != nullptr && listed->call == asked->call;
    if (!is_answer) return true;
    const auto& children = listed->children;
    const bool is_there =
        std::find(children.begin(), children.end(), name_of_path(asked->path)) != children.end();
    message = ExistsResponse{.call = asked->call,
                             .zxid = listed->zxid,
                             .error = is_there ? Error::none : Error::no_node};
    return true;
  }

  void on_effects(Effects& effects) {
    for (Effect& effect : effects) {
      const auto* const request = sent_message<ExistsRequest>(effect);
      if (request == nullptr || !request->watch) continue;
      asked = *request;
      const GetChildrenRequest listing{asked->call, parent_of(asked->path), true};
      std::get<Send>(effect).message = LockProtocol::Message(listing).shared();
    }
  }
};

struct BelievesWhatItAskedFor {
  Duration asked{};

  bool on_receive(LockContext& /*context*/, NodeId /*from*/, LockProtocol::Message& message) {
    message.change<ConnectResponse>([&](ConnectResponse& response) { response.timeout = asked; });
    return true;
  }

  void on_effects(Effects& effects) {
    for (const Effect& effect : effects) {
      const auto* const request = sent_message<ConnectRequest>(effect);
      if (request != nullptr) asked = request->timeout;
    }
  }
};

// Never compares what a ping says was sent with what has come.
struct TrustsItsEvents {
  static bool on_receive(LockContext& /*context*/, NodeId /*from*/,
                         LockProtocol::Message& message) {
    message.change<PingResponse>([](PingResponse& ping) { ping.events = 0; });
    return true;
  }
  static void on_effects(Effects& /*effects*/) {}
};

// Takes the end of a session for the end of the round, also while it only waits.
struct BeginsAnew {
  std::string wanted;  // the lock; none: it does not wait
  bool has_lost_session = false;

  bool on_receive(LockContext& /*context*/, NodeId /*from*/, LockProtocol::Message& message) {
    const auto* const response = message.as<ConnectResponse>();
    has_lost_session = response != nullptr && response->session == 0 && !wanted.empty();
    return true;
  }

  void on_effects(Effects& effects) {
    if (std::exchange(has_lost_session, false)) {
      effects.insert(effects.begin(), Emit{LockProtocol::Output(Requested{wanted}).shared()});
    }
    for (const Effect& effect : effects) {
      if (!std::holds_alternative<Emit>(effect)) continue;
      const auto* const requested = properties::emitted<Requested>(effect);
      wanted = requested == nullptr ? std::string() : requested->lock;
    }
  }
};

// Gives the lock back in another way: the deletion of its znode is taken apart. The client is
// answered as if its own znode had been deleted. It has the even numbers of calls, so that there is
// one left for the deletion.
template <typename First>
struct Unlocking {
  std::optional<DeleteRequest> pending;

  bool on_receive(LockContext& context, NodeId from, LockProtocol::Message& message) {
    renumber(message, [](Call call) { return call / 2; });
    const auto* const listed = message.as<GetChildrenResponse>();
    if (pending && listed != nullptr && listed->call == pending->call) {
      remove_first(context, from, listed->children);
      return false;
    }
    const auto* const closed = message.as<CloseSessionResponse>();
    if (pending && closed != nullptr && closed->call == pending->call) {
      message = DeleteResponse{pending->call, closed->zxid};
      pending.reset();
    }
    return true;
  }

  void on_effects(Effects& effects) {
    for (Effect& effect : effects) {
      auto* const sent = std::get_if<Send>(&effect);
      if (sent == nullptr) continue;
      LockProtocol::Message message(sent->message);
      if (const auto* const request = message.as<DeleteRequest>()) {
        pending = *request;
        message = First{}(*pending);
      }
      renumber(message, [](Call call) { return call * 2; });
      sent->message = message.shared();
    }
  }

  template <typename Change>
  static void renumber(LockProtocol::Message& message, Change change) {
    message.change([&](auto& one) {
      if constexpr (requires { one.call; }) one.call = change(one.call);
    });
  }

  void remove_first(LockContext& context, NodeId from, const std::vector<std::string>& children) {
    const Queue queue = queue_of(children, reference_rules);
    const std::string first = queue.empty() ? std::string() : queue.front().name;
    const std::string directory = parent_of(pending->path);
    context.send(from, DeleteRequest{2 * pending->call + 1, child_of(directory, first)});
    pending.reset();
  }
};

// Asks for the queue, and deletes the first in it, whoever's it is.
struct AskForQueue {
  LockProtocol::Message operator()(const DeleteRequest& request) const {
    return GetChildrenRequest{request.call, parent_of(request.path)};
  }
};

// And all that hangs on the session with it.
struct CloseSession {
  LockProtocol::Message operator()(const DeleteRequest& request) const {
    return CloseSessionRequest{request.call};
  }
};

// In the order in which an answer grows: taking it, waiting, giving it back, sessions, fencing.
const std::vector<properties::FlawRow<Rules>> flaw_rows{
    {.id = "zk.create-is-lock",
     .story = "A client that has created its znode believes that it owns the lock. But a "
              "sequential creation succeeds for every client.",
     .exposures = {{"ZK-S1", "queue", 1}},
     .exploration = "contention",
     .rules = &create_is_lock},
    {.id = "zk.no-parent",
     .story = "The znodes are children of the root, so all locks share one queue: a client that "
              "wants a free lock waits for the owner of another.",
     .exposures = {{"ZK-L2", "two-locks", 1}},
     .rules = &no_parent},
    {.id = "zk.string-sort",
     .story = "The names are sorted as strings, guid first. That order has nothing to do with who "
              "came first, and more than one client sees itself at the front.",
     .exposures = {{"ZK-S1", "queue", 1}, {"ZK-L3", "queue", 1}},
     .exploration = "contention",
     .rules = &string_sort},
    {.id = "zk.herd",
     .story =
         "All waiters watch the directory: each newcomer and each release wakes them all, and all "
         "list again.",
     .exposures = {{"ZK-L4", "crowd", 1}},
     .interceptor = with_interceptor<LockProtocol, WatchesDirectory>},
    {.id = "zk.watch-lowest",
     .story = "All waiters watch the first znode: each release wakes them all.",
     .exposures = {{"ZK-L4", "crowd", 1}},
     .rules = &watch_lowest},
    {.id = "zk.no-recheck",
     .story = "A client enters as soon as the znode before its own has gone. Here a waiter had "
              "given up, and the owner is still there.",
     .exposures = {{"ZK-S1", "give-up", 1}},
     .exploration = "give-up",
     .interceptor = with_interceptor<LockProtocol, EntersUnseen>},
    {.id = "zk.exists-race",
     .story = "The znode before its own went between the listing and the watch: the client waits "
              "for an event that never comes.",
     .exposures = {{"ZK-L5", "vanishing", 1}},
     .mutator = wait_for_missing},
    {.id = "zk.event-thread",
     .story = "The watcher asks the ensemble and waits for the answer, which stands in the queue "
              "of events behind it.",
     .exposures = {{"ZK-L2", "queue", 1}},
     .mutator = ask_in_callback},
    {.id = "zk.lost-event",
     .story =
         "Nobody compares the events that a ping counts with those that have come: when one is "
         "lost, the client waits for it for ever.",
     .exposures = {{"ZK-L5", "lost-event", 1}},
     .interceptor = with_interceptor<LockProtocol, TrustsItsEvents>},
    {.id = "zk.requested-again",
     .story =
         "A waiter whose session has ended takes its round for over, and asks as if it had not "
         "waited.",
     .exposures = {{"ZK-S10", "left-waiting", 1}},
     .interceptor = with_interceptor<LockProtocol, BeginsAnew>},
    {.id = "zk.timeout-leaves-node",
     .story = "A client that gives up leaves its znode behind: later that znode is the first, and "
              "nobody uses the lock.",
     .exposures = {{"ZK-L6", "give-up", 1}},
     .rules = &timeout_leaves_node},
    {.id = "zk.discard-name",
     .story = "The name that the ensemble gave is thrown away: the client cannot delete its znode.",
     .exposures = {{"ZK-S4", "queue", 1}, {"ZK-L2", "queue", 1}},
     .mutator = forget_number},
    {.id = "zk.delete-by-name",
     .story = "A client deletes the first znode of the queue instead of its own. So a waiter that "
              "gives up deletes the owner's.",
     .exposures = {{"ZK-S4", "give-up", 1}},
     .exploration = "give-up",
     .interceptor = with_interceptor<LockProtocol, Unlocking<AskForQueue>>},
    {.id = "zk.persistent",
     .story = "The znode is not ephemeral: when its owner crashes it stays for ever.",
     .exposures = {{"ZK-L1", "holder-crash", 1}},
     .mutator = stay_for_ever},
    {.id = "zk.retry-create",
     .story = "After a lost answer the client creates again without a search: it waits behind its "
              "own first znode.",
     .exposures = {{"ZK-S6", "lost-create", 1}},
     .exploration = "lost-message",
     .rules = &retry_create},
    {.id = "zk.no-sync",
     .story = "The search after a lost answer does not sync first: a server that lags behind does "
              "not know of the znode yet.",
     .exposures = {{"ZK-S6", "lost-create", 1}},
     .exploration = "next-server",
     .rules = &no_sync},
    {.id = "zk.disconnect-is-loss",
     .story = "A lost connection is taken for a lost session: the client queues behind its own old "
              "znode.",
     .exposures = {{"ZK-S6", "blip", 1}},
     .exploration = "lost-message",
     .rules = &disconnect_is_loss},
    {.id = "zk.ignore-disconnect",
     .story = "Nobody looks at what becomes of the connection: a client that is cut off works on.",
     .exposures = {{"ZK-S5", "partition", 1}},
     .exploration = "pause",
     .rules = &ignore_disconnect},
    {.id = "zk.session-too-short",
     .story = "The client goes by the timeout that it has asked for, and not by what was granted.",
     .exposures = {{"ZK-L7", "leader-change", 1}, {"ZK-S5", "long-session", 1}},
     .interceptor = with_interceptor<LockProtocol, BelievesWhatItAskedFor>},
    {.id = "zk.shared-session",
     .story = "To give one lock back the client closes its session, and loses the other lock that "
              "it took in it.",
     .exposures = {{"ZK-S5", "errand", 1}},
     .exploration = "errand",
     .interceptor = with_interceptor<LockProtocol, Unlocking<CloseSession>>},
    {.id = "zk.no-fencing",
     .story = "The resource is shown no token, so it cannot tell a late writer from the owner.",
     .exposures = {{"ZK-S2", "late-write", 1}, {"ZK-S3", "queue", 1}},
     .exploration = "zombie",
     .rules = &no_fencing},
    {.id = "zk.seq-token",
     .story = "The token is the number of the znode: it begins anew with the directory.",
     .exposures = {{"ZK-S3", "reuse", 1}, {"ZK-S2", "reuse", 1}},
     .exploration = "reuse",
     .rules = &seq_token},
    {.id = "zk.fence-strict",
     .story = "The resource accepts only tokens that are higher than the last: the owner's second "
              "request is refused.",
     .exposures = {{"ZK-S2", "queue", 1}},
     .exploration = "zombie",
     .part = "the resource",
     .rules = &fence_strict}};

}  // namespace

Implementation reference() {
  return properties::implementation_of(node_of, reference_rules);
}

std::vector<Flaw> flaws() {
  return properties::flaws_of(flaw_rows, node_of, reference_rules);
}

}  // namespace dsys::zklock

// What the simulated leader tells the judges, found out from the answers of real servers.
//
// ZooKeeper shows its clients no history, and a watch misses what happens between two connections.
// But a client can act only on what it was answered. So the witness reads each answer first, and
// tells what follows from it: a znode is there, or has gone. An ephemeral one that has gone though
// nobody asked for that has gone with its session. What nobody looks at is told late, or never, and
// a removal has the latest zxid that any answer had when it was noticed.
//
// Servers answer in no common order, so each answer counts as of its zxid.
#pragma once

#include "problems/zklock/engine/wire.hpp"

#include <list>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace dsys::zklock {

// The client's end of a connection.
struct Caller {
  NodeId client{};
  SessionId session = 0;
  Zxid seen = 0;  // the latest that an answer on this connection had
};

class Witness {
 public:
  void hear_request(const Caller& caller, const LockProtocol::Message& request);
  // Gives the paths for which it needs an ExistsResponse before the client may have this answer.
  std::vector<std::string> hear_answer(Caller& caller, const Exchange& exchange);

  void tell(LockContext& context);
  // A seat may crash between two outputs. The judges do not mind hearing one twice.
  void tell_last_again();

 private:
  // A write without an answer: it may have been done.
  struct Attempt {
    Caller caller;
    LockProtocol::Message request;
    Zxid sent_at = 0;
  };
  struct Known {
    ZnodeCreated creation;
    SessionId owner = 0;
  };
  struct Listing {
    Zxid as_of = 0;
    std::set<std::string> paths;
  };

  void hear_welcome(Caller& caller, const ConnectRequest& request, const ConnectResponse& answer);
  void hear_write(const Caller& caller, const Exchange& exchange, Error error);
  void hear_listing(const std::string& directory, const GetChildrenResponse& answer);
  void hear_of_path(const Exchange& exchange, const std::string& path);

  void see_present(const std::string& path, const Stat& stat);
  void see_absent(const std::string& path, Zxid as_of);
  void add(const Known& znode);
  void explain_absence(const std::string& path, Zxid as_of);
  void remove(const std::string& path, Cause cause, NodeId client);
  void end_session(SessionId session, Cause cause);
  Cause cause_of_end(SessionId session) const;
  void note_owner(const std::string& directory);

  Zxid latest_ = 0;
  std::map<SessionId, NodeId> clients_;  // of all sessions
  std::map<SessionId, Cause> ended_;
  std::map<std::string, Known> znodes_;
  std::map<std::string, Zxid> latest_czxids_;  // also of those that have gone
  std::map<std::string, Listing> listings_;    // the latest of each directory
  std::map<std::string, Zxid> owners_noted_;   // the czxid of the first in each queue
  std::list<Attempt> attempts_;
  std::vector<std::string> questions_;
  std::vector<std::string> notes_;
  std::vector<LockProtocol::Output> untold_;
  std::vector<LockProtocol::Output> told_last_;
};

}  // namespace dsys::zklock

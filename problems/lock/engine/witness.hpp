// The eyes of the judges on a real etcd. They go by what the store emits: which key came and went,
// why, and who asked for it. A watch of etcd says only the first; the rest follows from the
// requests.
#pragma once

#include "problems/lock/messages.hpp"

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>

namespace dsys::lock {

// A request that may change keys.
struct Attempt {
  enum class State : std::uint8_t { open, answered, in_doubt };

  NodeId client{};
  LockProtocol::Message request;
  Revision sent_at = 0;  // all up to this had happened before
  State state = State::open;
  std::optional<LockProtocol::Message> answer{};
  Revision answered_at = 0;
};

// A lease that etcd has ended before the time that it had promised: no other ends by this cause.
constexpr Cause broken_promise = Cause::deleted;

class Witness {
 public:
  explicit Witness(Revision first) : told_(first) {}

  // The caller says in it what comes of the request; it is valid while it is open.
  Attempt& attempt(NodeId client, const LockProtocol::Message& request);

  // A change from the watch of all keys, in their order.
  void see(const WatchEvent& change) { untold_.push_back(change); }

  // etcd has granted or renewed the lease, by a request that was sent at that time.
  void see_promise(LeaseId lease, Seconds ttl, Time asked_at);

  // Emits the changes whose authors are known by now.
  void tell(LockContext& context);
  void tell_grant(LockContext& context, NodeId client, const LeaseGrantResponse& grant);
  void tell_end(LockContext& context, LeaseId lease, Cause cause);

  Revision told() const { return told_; }  // the judges know all up to it
  Revision seen() const { return untold_.empty() ? told_ : untold_.back().kv.mod_revision; }

 private:
  struct Key {
    KeyValue kv;
    NodeId creator{};
  };

  bool awaits_answer(const WatchEvent& change) const;
  const Attempt* author_of(const WatchEvent& change) const;
  void tell_put(LockContext& context, const WatchEvent& change);
  void tell_removal(LockContext& context, const WatchEvent& change);
  void tell_owner(LockContext& context);

  Revision told_;
  std::list<WatchEvent> untold_;
  std::list<Attempt> attempts_;
  std::map<std::string, Key> keys_;
  std::map<LeaseId, LeaseGranted> leases_;
  std::map<LeaseId, Time> promised_until_;
  Revision owner_since_ = 0;  // the creation of the oldest key; 0: there is none
};

}  // namespace dsys::lock

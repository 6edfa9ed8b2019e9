// The seat of the store, played by a real etcd: it hands each request on, and each answer back.
//
// No answer leaves before the judges know all that happened up to its revision: else a client would
// own the lock before they have heard that the key in front of its own has gone.
#pragma once

#include "common/engines/etcd.hpp"
#include "problems/lock/engine/witness.hpp"

#include <list>
#include <memory>

namespace dsys::lock {

class StoreAdapter final : public engines::LiveNode {
 public:
  struct Habits {
    bool is_shared = false;        // others write to this etcd, too
    bool forgets_at_once = false;  // it is compacted after each change
  };

  // Both outlive a crash of the seat.
  StoreAdapter(engines::Etcd& etcd, Witness& witness, Habits habits)
      : etcd_(etcd), witness_(witness), habits_(habits) {}
  ~StoreAdapter() override { hang_up(); }

  void on_message(AnyContext& context, NodeId from, const SharedValue& message) override;
  void look(AnyContext& context) override;

 private:
  struct Talk {
    NodeId client{};
    LockProtocol::Message request;
    std::unique_ptr<engines::EtcdCall> call;
    Attempt* attempt = nullptr;  // until it is answered; a watch has none
    Time since{};
  };
  struct Answer {
    NodeId client{};
    LockProtocol::Message message;
    Revision rests_on = 0;
    Time since{};
    LeaseId revoked = 0;
  };

  void end_watch(NodeId client, Call id);
  void hang_up();
  void hear(LockContext& context, Talk& talk, const JsonView& said);
  void hear_changes(Time now);
  void give_answers(LockContext& context);
  void do_chores(LockContext& context);

  engines::Etcd& etcd_;
  Witness& witness_;
  Habits habits_;
  std::list<Talk> talks_;
  std::list<Answer> answers_;
  std::unique_ptr<engines::EtcdCall> changes_;  // the watch of all keys
  Time watch_again_at_{};
  std::unique_ptr<engines::EtcdCall> chore_;
  Revision compacted_ = etcd_.first_revision();
};

}  // namespace dsys::lock

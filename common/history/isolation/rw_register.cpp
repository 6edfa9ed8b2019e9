// Registers that are overwritten: see isolation.hpp.
#include "common/core/assert.hpp"
#include "common/history/isolation/evidence.hpp"
#include "common/history/isolation/isolation.hpp"

#include <optional>
#include <utility>
#include <vector>

namespace dsys::history {
namespace {

class RegisterCheck {
 public:
  RegisterCheck(const TransactionHistory& history, IsolationLevel level)
      : history_(history),
        evidence_(TransactionModel::rw_register, history, level),
        versions_(evidence_.versions()),
        own_(history),
        own_state_(history.key_count(), no_version) {}

  IsolationVerdict run() {
    look_at_operations();
    add_reads();
    add_order();
    return evidence_.verdict();
  }

 private:
  TransactionId writer(VersionId id) const { return versions_[id].writer; }

  // --- What single transactions show ---

  void look_at_operations() {
    VersionId next_version = 0;
    for (TransactionId id = 0; id < history_.size(); ++id) {
      own_.begin(history_.first_operation(id));
      for (auto i = history_.first_operation(id); i < history_.end_of_operations(id); ++i) {
        const MicroOperation& operation = history_.operations()[i];
        if (operation.is_read()) {
          look_at_read(id, operation, next_version);
        } else {
          look_at_write(id, operation, next_version++);
        }
        own_.pass(i, operation);
      }
    }
  }

  void look_at_read(TransactionId id, const MicroOperation& read, VersionId next_version) {
    DSYS_ASSERT(read.kind != MicroKind::read_list);
    const bool saw_nothing = read.kind == MicroKind::read_nothing;
    const State state =
        saw_nothing ? versions_.initial_state(read.key) : evidence_.observe(id, read, read.value);
    const auto before = own_.last(read.key);
    if (before) judge_own_view(id, read, history_.operations()[*before]);
    if (!before) own_state_[read.key] = state;
    if (state == no_version) return;
    (before ? later_reads_ : external_reads_).push_back({state, id});
    if (saw_nothing) return;
    evidence_.judge_newest(id, read, state);
    if (writer(state) == id && state >= next_version) {
      evidence_.report(Anomaly::future_read, {id}, read, read.value);
    }
  }

  void judge_own_view(TransactionId id, const MicroOperation& read, const MicroOperation& before) {
    const bool saw_something = read.kind == MicroKind::read_value;
    const bool had_something = before.kind != MicroKind::read_nothing;
    if (saw_something == had_something && (!saw_something || read.value == before.value)) return;
    if (before.is_read()) {
      evidence_.report(Anomaly::internal, {id}, read, std::nullopt, history_.seen(before));
    } else {
      evidence_.report(Anomaly::internal, {id}, read, before.value);
    }
  }

  void look_at_write(TransactionId id, const MicroOperation& write, VersionId version) {
    DSYS_ASSERT(write.kind == MicroKind::write);
    const auto place = own_.external_read(write.key);
    if (!place || !versions_[version].is_final || !versions_[version].is_traceable) return;
    const State seen = own_state_[write.key];
    const bool is_initial = versions_.is_initial(seen);
    if (seen == no_version || (!is_initial && writer(seen) == id)) return;
    updates_.push_back({seen, version});
    evidence_.judge_update(id, history_.operations()[*place], is_initial ? no_version : seen);
  }

  // --- What they show together ---

  bool is_installed(State state) const {
    return versions_.is_initial(state) || evidence_.is_installed(state);
  }

  void add_reads() {
    for (const auto* reads : {&external_reads_, &later_reads_}) {
      for (const auto& [state, reader] : *reads) {
        if (!is_installed(state)) continue;
        if (reads == &external_reads_) evidence_.add_read({state, reader});
        if (versions_.is_initial(state)) continue;
        evidence_.dependencies().add(
            {writer(state), reader, state, no_version, DependencyKind::wr});
      }
    }
  }

  // Nothing came first, and what a transaction read before what it then wrote.
  void add_order() {
    std::erase_if(updates_, [this](const Succession& one) { return !is_installed(one.earlier); });
    for (const Succession& one : updates_) evidence_.add_order(one);
    for (VersionId id = 0; id < versions_.size(); ++id) {
      if (!versions_[id].is_final || !evidence_.is_installed(id)) continue;
      updates_.push_back({versions_.initial_state(versions_[id].key), id});
    }
    evidence_.add_dependencies(std::move(updates_));
  }

  const TransactionHistory& history_;
  Evidence evidence_;
  const Versions& versions_;
  OwnOperations own_;
  std::vector<State> own_state_;  // by key: what the present transaction's external read saw
  std::vector<ExternalRead> external_reads_;
  std::vector<ExternalRead> later_reads_;  // of what the transaction had used before
  std::vector<Succession> updates_;
};

}  // namespace

IsolationVerdict check_rw_register(const TransactionHistory& history, IsolationLevel level) {
  return RegisterCheck(history, level).run();
}

}  // namespace dsys::history

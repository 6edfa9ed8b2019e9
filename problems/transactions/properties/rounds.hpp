// What the coordinator of two-phase commit has heard and said of each transaction that it has begun
// since its last start. Included by the files of properties only.
#pragma once

#include "common/core/ordered.hpp"
#include "problems/transactions/properties/checkers.hpp"

#include <optional>

namespace dsys::transactions {

struct Rounds {
  struct Row {
    NodeId client{};
    Time asked_at{};
    Set<NodeId> participants{};
    std::optional<Time> refused_at{};  // the first no has arrived
    Map<NodeId, Time> yes_at{};
    Map<NodeId, Time> acknowledged_at{};
    std::optional<Verdict> verdict{};
    Time decided_at{};
    Set<NodeId> told{};  // the client too

    bool is_over() const { return verdict && told.size() > participants.size(); }
  };
  NodeId coordinator{};
  Map<TransactionId, NodeId> clients;
  Set<TransactionId> begun;
  Map<TransactionId, Row> rows;  // until all are told

  void observe(const Event& event) {
    if (const auto* const request = properties::delivered<TransferRequest>(event)) {
      coordinator = event.node;
      clients.try_emplace(request->transaction, event.peer);
    }
    if (event.node != coordinator) return;
    if (is_crash(event)) rows.clear();
    if (event.kind == EventKind::deliver) hear(event);
    if (event.kind == EventKind::send) see_sent(event);
    const auto* const decided = output_of<Decided>(event);
    if (Row* const row = row_of(decided)) {
      if (!row->verdict) row->decided_at = event.time;
      row->verdict = decided->verdict;
    }
    erase_if(rows, [](const auto& one) { return one.second.is_over(); });
  }

  void hear(const Event& event) {
    const auto* const vote = message_of<VoteReply>(event);
    if (Row* const row = row_of(vote)) {
      if (vote->vote == Vote::yes) row->yes_at.try_emplace(event.peer, event.time);
      if (vote->vote == Vote::no && !row->refused_at) row->refused_at = event.time;
    }
    if (Row* const row = row_of(message_of<Acknowledgement>(event))) {
      row->acknowledged_at.try_emplace(event.peer, event.time);
    }
  }

  void see_sent(const Event& event) {
    const auto* const prepare = message_of<Prepare>(event);
    if (prepare != nullptr && begun.insert(prepare->transaction).second) {
      rows[prepare->transaction] = {
          .client = clients[prepare->transaction],
          .asked_at = event.time,
          .participants = {prepare->participants.begin(), prepare->participants.end()}};
    }
    if (Row* const row = row_of(message_of<Decision>(event))) row->told.insert(event.peer);
    if (Row* const row = row_of(message_of<TransferReply>(event))) row->told.insert(event.peer);
  }

  template <typename Content>
  Row* row_of(const Content* content) {
    const auto found = content == nullptr ? rows.end() : rows.find(content->transaction);
    return found == rows.end() ? nullptr : &found->second;
  }
  bool is_undecided(TransactionId transaction) const {
    const auto found = rows.find(transaction);
    return found != rows.end() && !found->second.verdict;
  }
};

}  // namespace dsys::transactions

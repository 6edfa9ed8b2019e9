#include "problems/transactions/harness/parts.hpp"

#include "problems/transactions/commands/bill.hpp"
#include "problems/transactions/commands/commands.hpp"

#include <memory>

namespace dsys::transactions {

const problem::Problem& problem() {
  static const problem::Problem whole = problem::with_texts(
      {.name = "transactions",
       .title = "Distributed transactions",
       .question =
           "Transfer money between two databases, all or nothing: walk me through two-phase "
           "commit, every log record included, and crash each node at each step.",
       .files = embedded_files,
       .configuration =
           {"n1 coordinates. The participants n2, n3, ..., or a saga's services s1, s2, ..., hold "
            "accounts such as a1, with 100 at first. Votes and steps have 200ms."},
       .default_scenario = "tour",
       .role = "server",
       .fault_durations = {.long_time = 600ms},
       .alternatives_flag = "--protocol",
       // A server's in two-phase commit, or the orchestrator's of a saga: the rest is left out.
       .protocol = node_protocol::types_of_protocol<BankProtocol, NextTransfer, RequestTimeout,
                                                    Requested, Answered, PreCommit, PreCommitReply,
                                                    StateRequest, StateReply, Served, Changed>,
       .all_types = &types_of<BankProtocol>(),
       .topology_syntax = &topology_syntax(),
       .properties = properties(),
       .reference = reference(),
       .flaws = flaws(),
       .alternatives = alternatives(),
       .mark_operation = properties::between<Requested, Answered>,
       .make_final_state = []() -> std::unique_ptr<properties::Summary> {
         return std::make_unique<TransferFate>();
       },
       .custom_subcommands = {compare_verb(), history_verb()}});
  return whole;
}

}  // namespace dsys::transactions

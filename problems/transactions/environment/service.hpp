// A service: it makes changes of accounts one by one, for a saga or for try-confirm-cancel, each in
// a local transaction of its own. It knows nothing of the whole.
#pragma once

#include "common/core/dispatch.hpp"
#include "problems/transactions/bank.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <string>

namespace dsys::transactions {

// What was asked of one step, and answered.
struct Step {
  Change change;
  Answers answers;

  bool has_done(Action action) const;
  bool is_reserved() const;
};
DSYS_DESCRIBE(Step, change, answers)

struct Service {
  // --- Given at the start ---
  BankConfig config;
  const Rules* rules = &reference_rules;

  // --- On disk ---
  Accounts accounts;
  std::map<TransactionId, std::map<std::uint32_t, Step>> steps;

  using Messages = Handled<StepRequest>;
  using Timers = Handled<InquiryInterval>;
  void on_start(BankContext& context, std::span<const BankProtocol::Record> disk);
  void handle(BankContext& context, const InquiryInterval& timer);
  void handle(BankContext& context, NodeId from, const StepRequest& message);

  Result judge(const Step& step, Action action) const;
  // Whether it has an effect: not if it takes back what was never done.
  bool make(const Step& step, const StepReply& reply);
  // Who reserves and hears nothing says so again: it may have been forgotten.
  void tell_reserved(BankContext& context, TransactionId transaction);
  Amount free_balance(const std::string& account) const;
};
DSYS_DESCRIBE(Service, config, rules, accounts, steps)

}  // namespace dsys::transactions

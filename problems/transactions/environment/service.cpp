#include "problems/transactions/environment/service.hpp"

#include "common/core/assert.hpp"

#include <fmt/format.h>

#include <string_view>

namespace dsys::transactions {
namespace {

std::string_view verb_of(Action action) {
  switch (action) {
    case Action::execute:
      return "makes";
    case Action::compensate:
      return "takes back";
    case Action::reserve:
      return "reserves";
    case Action::confirm:
      return "confirms";
    case Action::cancel:
      return "cancels";
  }
  return "";
}

}  // namespace

bool Step::has_done(Action action) const {
  const auto found = answers.find(action);
  return found != answers.end() && found->second.result == Result::done;
}

bool Step::is_reserved() const {
  const bool is_open = !has_done(Action::confirm) && !has_done(Action::cancel);
  return has_done(Action::reserve) && is_open;
}

void Service::on_start(BankContext& context, std::span<const BankProtocol::Record> disk) {
  accounts.opening_balance = config.opening_balance;
  for (const auto& record : disk) {
    const auto* const served = record.as<Served>();
    DSYS_INVARIANT(served != nullptr);
    Step& step = steps[served->reply.transaction][served->reply.step];
    step.change = served->change;
    make(step, served->reply);
    step.answers[served->reply.action] = served->reply;
  }
  if (disk.empty()) return;
  context.sync();
  for (const auto& [transaction, all] : steps) tell_reserved(context, transaction);
}

void Service::handle(BankContext& context, const InquiryInterval& timer) {
  tell_reserved(context, timer.transaction);
}

void Service::handle(BankContext& context, NodeId from, const StepRequest& message) {
  Step& step = steps[message.transaction][message.step];
  if (rules->is_repeated(step.answers, message.action)) {
    return context.send(from, step.answers.at(message.action));
  }
  if (step.answers.empty()) step.change = message.change;
  StepReply reply{.transaction = message.transaction,
                  .step = message.step,
                  .action = message.action,
                  .result = judge(step, message.action)};
  const bool has_effect = make(step, reply);
  const Balance balance{context.self(), step.change.account,
                        accounts.balance_of(step.change.account)};
  reply.balance = balance.amount;
  step.answers[message.action] = reply;
  context.write(Served{step.change, reply});  // the effect and its key together
  context.sync();
  if (reply.result == Result::refused) {
    context.note("{} a step of transaction {}: {}",
                 message.action == Action::compensate ? "cannot take back" : "refuses",
                 message.transaction, text_of({step.change}));
  } else {
    context.note("{} a step of transaction {}: {}{}", verb_of(message.action), message.transaction,
                 text_of({step.change}), has_effect ? "" : ", which was never made");
  }
  if (has_effect) {
    context.emit(Changed{message.transaction, message.step, message.action, balance});
  }
  if (message.action == Action::reserve && has_effect) {
    context.set_timer(InquiryInterval{message.transaction},
                      config.vote_timeout + config.inquiry_interval);
  }
  context.send(from, reply);
}

Result Service::judge(const Step& step, Action action) const {
  const auto answer = [](bool can_be) { return can_be ? Result::done : Result::refused; };
  const Change& change = step.change;
  switch (action) {
    case Action::execute:
    case Action::reserve:
      return answer(rules->may_begin(step.answers) &&
                    rules->can_pay(free_balance(change.account), change.amount));
    case Action::compensate:
      return answer(change.account != letters || !step.has_done(Action::execute));
    case Action::confirm:
      return answer(step.is_reserved());
    case Action::cancel:
      return Result::done;
  }
  return Result::refused;
}

bool Service::make(const Step& step, const StepReply& reply) {
  if (reply.result == Result::refused) return false;
  Change change = step.change;
  switch (reply.action) {
    case Action::execute:
    case Action::confirm:
      accounts.make({change});
      return true;
    case Action::compensate:
      if (!step.has_done(Action::execute)) return false;
      change.amount = -change.amount;
      accounts.make({change});
      return true;
    case Action::reserve:
      return true;
    case Action::cancel:
      return step.is_reserved();
  }
  return false;
}

void Service::tell_reserved(BankContext& context, TransactionId transaction) {
  bool tells = false;
  for (const auto& [number, step] : steps[transaction]) {
    if (!step.is_reserved()) continue;
    if (!tells)
      context.note("hears nothing of transaction {}, for which it has reserved", transaction);
    tells = true;
    context.send(config.coordinator, step.answers.at(Action::reserve));
  }
  if (tells) context.set_timer(InquiryInterval{transaction}, config.inquiry_interval);
}

Amount Service::free_balance(const std::string& account) const {
  Amount free = accounts.balance_of(account);
  for (const auto& [transaction, all] : steps) {
    for (const auto& [number, step] : all) {
      const bool is_held = step.is_reserved() && step.change.account == account;
      if (is_held && step.change.amount < 0) free += step.change.amount;
    }
  }
  return free;
}

}  // namespace dsys::transactions

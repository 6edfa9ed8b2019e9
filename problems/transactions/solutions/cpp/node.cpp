// A server of the bank: two-phase commit with presumed abort, after Mohan, Lindsay and Obermarck (1986),
// and the orchestrator of sagas, which waits for a service for as long as it takes.
//
// The coordinator and the participants are two values in one server, of which one is used. Whoever needs
// an account that is locked waits until it is free, or until the coordinator gives up.
//
// Invariants:
//   1. What a message promises is on the disk before the message leaves.
//   2. Who has voted yes ends the transaction only as it is told.
#include "messages.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

using TransactionId = std::uint64_t;  // no number is given to two transactions
using Amount = std::int64_t;
using Name = std::string;
using dsys::Context;

// --- The coordinator's view of a transaction ---

struct Ongoing {
  Name client;
  std::vector<Name> participants;
  std::vector<Name> missing;  // first their votes, then their acknowledgements
  std::vector<Balance> balances;
  bool is_committed = false;
};
DSYS_VALUE(Ongoing, client, participants, missing, balances, is_committed)

// --- A saga: changes that are made one after the other ---

struct Saga {
  Name client;
  std::vector<Change> steps;
  std::uint32_t next = 0;     // to be made; on the way back to be undone
  std::vector<Amount> after;  // of each step that is made: what its account had then
  bool is_going_back = false;
};
DSYS_VALUE(Saga, client, steps, next, after, is_going_back)

struct Server {
  using Message = std::variant<BeginRequest, TransferRequest, Prepare, VoteReply, Decision,
                               Acknowledgement, Inquiry, StandingReply, StepReply>;
  using Timer = std::variant<VoteTimeout, DecisionInterval, InquiryInterval, StepInterval, StepTimeout>;
  using Record = std::variant<NewSeries, Committing, Forgotten, Prepared, Outcome, SagaBegun, StepTaken>;

  BankConfig config;
  Name self;

  // --- The coordinator's ---
  std::uint64_t series = 0;                  // on its disk
  std::map<TransactionId, Ongoing> ongoing;  // on its disk once committed
  std::uint64_t given = 0;                   // numbers of this series
  std::map<Name, BeginReply> begun;          // the latest of each client
  std::map<Name, TransferReply> answered;    // the latest of each client
  std::map<TransactionId, Saga> sagas;       // on its disk

  // --- A participant's ---
  std::map<Name, Amount> balances;              // on its disk; of other accounts the opening one
  std::map<TransactionId, Prepared> promises;   // on its disk: it has voted yes
  std::map<TransactionId, Verdict> finished;    // on its disk, if anybody relies on it
  std::vector<Prepare> waiting;                 // for accounts that are promised to others

  // --- The three entries ---
  void on_start(Context& context, const std::vector<Record>& disk);
  void on_message(Context& context, const Name& from, const Message& message);
  void on_timer(Context& context, const Timer& timer);

  void recover(const NewSeries& record) { series = record.number; }
  void recover(const Committing& record);
  void recover(const Forgotten& record);
  void recover(const Prepared& record) { promises[record.transaction] = record; }
  void recover(const Outcome& record) { end(record.transaction, record.verdict); }
  void recover(const SagaBegun& record) {
    sagas[record.transaction] = {record.client, record.steps, 0, {}, false};
  }
  void recover(const StepTaken& record) { take(sagas[record.transaction], record); }

  // --- The coordinator's moves ---
  void handle(Context& context, const Name& from, const BeginRequest& message);
  void handle(Context& context, const Name& from, const TransferRequest& message);
  void handle(Context& context, const Name& from, const VoteReply& message);
  void handle(Context& context, const Name& from, const Acknowledgement& message);
  void expire(Context& context, const VoteTimeout& timer) { abort(context, timer.transaction); }
  void expire(Context& context, const DecisionInterval& timer) {
    tell_commit(context, timer.transaction);
  }
  void commit(Context& context, TransactionId transaction);
  void abort(Context& context, TransactionId transaction);
  void tell_commit(Context& context, TransactionId transaction);
  void tell_verdict(Context& context, const Name& to, TransactionId transaction);
  void answer(Context& context, const Name& client, TransferReply reply);

  // --- A participant's moves ---
  void handle(Context& context, const Name& from, const Prepare& message);
  void handle(Context& context, const Name& from, const Decision& message);
  void handle(Context& context, const Name& from, const Inquiry& message);
  void handle(Context& context, const Name& from, const StandingReply& message);
  void expire(Context& context, const InquiryInterval& timer) { ask(context, timer.transaction); }
  void vote(Context& context, const Prepare& message);
  void finish(Context& context, TransactionId transaction, Verdict verdict);
  void end(TransactionId transaction, Verdict verdict);
  void ask(Context& context, TransactionId transaction);

  // --- The orchestrator's moves ---
  void handle(Context& context, const Name& from, const StepReply& message);
  void expire(Context& context, const StepInterval& timer) { ask_for_step(context, timer.transaction); }
  void expire(Context& /*context*/, const StepTimeout& /*timer*/) {}  // never set: it gives nothing up
  void begin_saga(Context& context, const Name& client, TransferRequest message);
  void ask_for_step(Context& context, TransactionId transaction);
  void end_saga(Context& context, TransactionId transaction);
  static void take(Saga& saga, const StepTaken& taken);
  static TransferReply reply_of(TransactionId transaction, const Saga& saga);

  // --- Questions ---
  bool is_coordinator() const { return self == config.coordinator; }
  bool is_free(const std::vector<Change>& changes) const;
  std::optional<std::map<Name, Amount>> after(const std::vector<Change>& changes) const;
};
DSYS_VALUE(Server, config, self, series, ongoing, given, begun, answered, sagas, balances, promises,
           finished, waiting)

// --- The three entries ---

void Server::on_start(Context& context, const std::vector<Record>& disk) {
  config = context.config<BankConfig>();
  self = context.self();
  for (const Record& record : disk) {
    std::visit([this](const auto& one) { recover(one); }, record);
  }
  if (!disk.empty()) context.sync();  // a crash may have left what no sync has covered
  for (const auto& [transaction, one] : ongoing) tell_commit(context, transaction);
  for (const auto& [transaction, one] : promises) ask(context, transaction);
  for (const auto& [transaction, one] : std::map(sagas)) {
    if (one.next == one.steps.size()) {  // the crash came behind the last step
      end_saga(context, transaction);
    } else {
      ask_for_step(context, transaction);
    }
  }
}

void Server::on_timer(Context& context, const Timer& timer) {
  std::visit([&](const auto& one) { expire(context, one); }, timer);
}

void Server::on_message(Context& context, const Name& from, const Message& message) {
  std::visit([&](const auto& one) { handle(context, from, one); }, message);
}

void Server::recover(const Forgotten& record) {
  ongoing.erase(record.transaction);
  const auto saga = sagas.find(record.transaction);
  if (saga == sagas.end()) return;
  answered[saga->second.client] = reply_of(record.transaction, saga->second);
  sagas.erase(saga);
}

void Server::recover(const Committing& record) {
  ongoing[record.transaction] = {record.client, record.participants, record.participants,
                                 record.balances, true};
  answered[record.client] = {record.transaction, Verdict::commit, record.balances};
}

// --- The coordinator: a client asks ---

void Server::handle(Context& context, const Name& from, const BeginRequest& message) {
  constexpr std::uint64_t series_length = 100'000;
  BeginReply& latest = begun[from];
  if (message.call < latest.call) return;
  if (message.call > latest.call) {
    if (given % series_length == 0) {
      context.write(NewSeries{++series});
      context.sync();
    }
    latest = {message.call, series * series_length + ++given % series_length};
  }
  context.send(from, latest);
}

void Server::handle(Context& context, const Name& from, const TransferRequest& message) {
  const TransactionId transaction = message.transaction;
  const TransferReply latest = answered[from];
  if (transaction < latest.transaction) return;
  if (transaction == latest.transaction) return context.send(from, latest);
  if (ongoing.count(transaction) + sagas.count(transaction) > 0) return;
  if (begun[from].transaction != transaction) {  // from before a crash
    return answer(context, from, {transaction, Verdict::abort, {}});
  }
  if (config.protocol == CommitProtocol::saga) return begin_saga(context, from, message);
  std::map<Name, std::vector<Change>> own;
  for (const Change& change : message.changes) own[change.participant].push_back(change);
  Ongoing& one = ongoing[transaction];
  one.client = from;
  for (const auto& [participant, changes] : own) one.participants.push_back(participant);
  one.missing = one.participants;
  context.set_timer(VoteTimeout{transaction}, config.vote_timeout);
  for (const auto& [participant, changes] : own) {
    context.send(participant, Prepare{transaction, one.participants, changes});
  }
}

void Server::answer(Context& context, const Name& client, TransferReply reply) {
  context.send(client, reply);
  answered[client] = std::move(reply);
}

// --- The coordinator: participants answer ---

void Server::handle(Context& context, const Name& from, const VoteReply& message) {
  const auto found = ongoing.find(message.transaction);
  if (found == ongoing.end()) return tell_verdict(context, from, message.transaction);
  Ongoing& one = found->second;
  const auto voter = std::find(one.missing.begin(), one.missing.end(), from);
  if (one.is_committed || voter == one.missing.end()) return;
  if (message.vote == Vote::no) return abort(context, message.transaction);
  one.missing.erase(voter);
  one.balances.insert(one.balances.end(), message.balances.begin(), message.balances.end());
  if (one.missing.empty()) commit(context, message.transaction);
}

void Server::commit(Context& context, TransactionId transaction) {
  Ongoing& one = ongoing[transaction];
  one.is_committed = true;
  one.missing = one.participants;
  context.cancel_timer(VoteTimeout{transaction});
  context.write(Committing{transaction, one.client, one.participants, one.balances});
  context.sync();
  context.emit(Decided{transaction, Verdict::commit});
  answer(context, one.client, {transaction, Verdict::commit, one.balances});
  tell_commit(context, transaction);
}

void Server::abort(Context& context, TransactionId transaction) {
  const Ongoing one = std::move(ongoing[transaction]);
  ongoing.erase(transaction);
  context.cancel_timer(VoteTimeout{transaction});
  context.emit(Decided{transaction, Verdict::abort});
  answer(context, one.client, {transaction, Verdict::abort, {}});
  for (const Name& name : one.participants) {
    context.send(name, Decision{transaction, Verdict::abort});
  }
}

void Server::tell_commit(Context& context, TransactionId transaction) {
  for (const Name& name : ongoing[transaction].missing) {
    context.send(name, Decision{transaction, Verdict::commit});
  }
  context.set_timer(DecisionInterval{transaction}, config.decision_interval);
}

void Server::handle(Context& context, const Name& from, const Acknowledgement& message) {
  const auto found = ongoing.find(message.transaction);
  if (found == ongoing.end() || !found->second.is_committed) return;
  std::vector<Name>& missing = found->second.missing;
  missing.erase(std::remove(missing.begin(), missing.end(), from), missing.end());
  if (!missing.empty()) return;
  context.write(Forgotten{message.transaction});
  context.cancel_timer(DecisionInterval{message.transaction});
  ongoing.erase(found);
}

// No record means abort.
void Server::tell_verdict(Context& context, const Name& to, TransactionId transaction) {
  const auto found = ongoing.find(transaction);
  const bool is_known = found != ongoing.end();
  if (is_known && !found->second.is_committed) return;
  context.send(to, Decision{transaction, is_known ? Verdict::commit : Verdict::abort});
}

// --- A participant ---

void Server::handle(Context& context, const Name& /*from*/, const Prepare& message) {
  const auto is_same = [&](const Prepare& one) { return one.transaction == message.transaction; };
  const bool is_known = finished.count(message.transaction) + promises.count(message.transaction) > 0;
  if (is_known || std::any_of(waiting.begin(), waiting.end(), is_same)) return;
  if (is_free(message.changes)) return vote(context, message);
  waiting.push_back(message);
}

void Server::vote(Context& context, const Prepare& message) {
  const auto then = after(message.changes);
  VoteReply reply{message.transaction, then ? Vote::yes : Vote::no, {}};
  if (then) {
    const Prepared promise{message.transaction, message.participants, message.changes};
    context.write(promise);
    context.sync();
    promises[message.transaction] = promise;
    context.set_timer(InquiryInterval{message.transaction}, config.inquiry_interval);
    for (const auto& [account, amount] : *then) reply.balances.push_back({self, account, amount});
  } else {
    finish(context, message.transaction, Verdict::abort);
  }
  context.send(config.coordinator, reply);
}

void Server::handle(Context& context, const Name& from, const Decision& message) {
  const bool is_commit = message.verdict == Verdict::commit;
  const bool is_new = promises.count(message.transaction) > 0 ||
                      (!is_commit && finished.count(message.transaction) == 0);
  if (is_new) finish(context, message.transaction, message.verdict);
  if (!is_commit || finished.count(message.transaction) == 0) return;
  context.sync();
  context.send(from, Acknowledgement{message.transaction});
}

void Server::finish(Context& context, TransactionId transaction, Verdict verdict) {
  context.cancel_timer(InquiryInterval{transaction});
  context.write(Outcome{transaction, verdict});
  end(transaction, verdict);
  context.emit(Finished{transaction, verdict});
  const std::vector<Prepare> others = std::exchange(waiting, {});
  for (const Prepare& one : others) handle(context, config.coordinator, one);
}

void Server::end(TransactionId transaction, Verdict verdict) {
  const auto promise = promises.find(transaction);
  if (promise != promises.end()) {
    const auto then = after(promise->second.changes);
    if (verdict == Verdict::commit) {
      for (const auto& [account, amount] : *then) balances[account] = amount;
    }
    promises.erase(promise);
  }
  finished[transaction] = verdict;
}

// --- In doubt ---

void Server::ask(Context& context, TransactionId transaction) {
  context.send(config.coordinator, Inquiry{transaction});
  for (const Name& name : promises[transaction].participants) {
    if (name != self) context.send(name, Inquiry{transaction});
  }
  context.set_timer(InquiryInterval{transaction}, config.inquiry_interval);
}

void Server::handle(Context& context, const Name& from, const Inquiry& message) {
  if (is_coordinator()) return tell_verdict(context, from, message.transaction);
  StandingReply reply{message.transaction, Standing::unknown};
  if (promises.count(message.transaction) > 0) reply.standing = Standing::in_doubt;
  const auto found = finished.find(message.transaction);
  if (found != finished.end()) {
    context.sync();  // the other will rely on it
    reply.standing = found->second == Verdict::commit ? Standing::committed : Standing::aborted;
  }
  context.send(from, reply);
}

void Server::handle(Context& context, const Name& /*from*/, const StandingReply& message) {
  if (promises.count(message.transaction) == 0) return;
  if (message.standing == Standing::committed) finish(context, message.transaction, Verdict::commit);
  if (message.standing == Standing::aborted) finish(context, message.transaction, Verdict::abort);
}

// --- A saga ---

// First what can be refused, last what cannot be undone: so a step that is undone was a payment, and
// nobody can have spent it.
void Server::begin_saga(Context& context, const Name& client, TransferRequest message) {
  std::stable_sort(message.changes.begin(), message.changes.end(),
                   [](const Change& left, const Change& right) {
                     return std::pair(left.account == "letters", left.amount >= 0) <
                            std::pair(right.account == "letters", right.amount >= 0);
                   });
  sagas[message.transaction] = {client, message.changes, 0, {}, false};
  context.write(SagaBegun{message.transaction, client, message.changes});
  context.sync();
  ask_for_step(context, message.transaction);
}

void Server::ask_for_step(Context& context, TransactionId transaction) {
  const Saga& saga = sagas[transaction];
  const Change& change = saga.steps[saga.next];
  const Action action = saga.is_going_back ? Action::compensate : Action::execute;
  context.send(change.participant, StepRequest{transaction, saga.next, action, change});
  context.set_timer(StepInterval{transaction}, config.decision_interval);
}

void Server::handle(Context& context, const Name& /*from*/, const StepReply& message) {
  const auto found = sagas.find(message.transaction);
  if (found == sagas.end()) return;
  Saga& saga = found->second;
  const bool is_back = message.action == Action::compensate;
  if (message.step != saga.next || is_back != saga.is_going_back) return;
  const StepTaken taken{message.transaction, message.step, message.action, message.result, message.balance};
  context.write(taken);
  const bool turns = message.result == Result::refused;
  if (turns) context.sync();  // whatever the way back begins with rests on it
  const bool is_over = (is_back || turns) ? saga.next == 0 : saga.next + 1 == saga.steps.size();
  take(saga, taken);
  if (turns) context.emit(Decided{message.transaction, Verdict::abort});
  if (!is_over) return ask_for_step(context, message.transaction);
  end_saga(context, message.transaction);
}

void Server::end_saga(Context& context, TransactionId transaction) {
  const Saga& saga = sagas[transaction];
  if (!saga.is_going_back) context.emit(Decided{transaction, Verdict::commit});
  context.write(Forgotten{transaction});
  context.sync();
  context.cancel_timer(StepInterval{transaction});
  answer(context, saga.client, reply_of(transaction, saga));
  sagas.erase(transaction);
}

void Server::take(Saga& saga, const StepTaken& taken) {
  if (taken.result == Result::refused) saga.is_going_back = true;
  if (saga.is_going_back) {
    if (saga.next > 0) --saga.next;
  } else {
    saga.after.push_back(taken.balance);
    ++saga.next;
  }
}

TransferReply Server::reply_of(TransactionId transaction, const Saga& saga) {
  if (saga.is_going_back) return {transaction, Verdict::abort, {}};
  std::map<std::pair<Name, Name>, Amount> last;
  for (std::size_t i = 0; i < saga.after.size(); ++i) {
    last[{saga.steps[i].participant, saga.steps[i].account}] = saga.after[i];
  }
  TransferReply reply{transaction, Verdict::commit, {}};
  for (const auto& [account, amount] : last) {
    reply.balances.push_back({account.first, account.second, amount});
  }
  return reply;
}

// --- Questions ---

bool Server::is_free(const std::vector<Change>& changes) const {
  for (const auto& [transaction, promise] : promises) {
    for (const Change& one : promise.changes) {
      for (const Change& other : changes) {
        if (one.account == other.account) return false;
      }
    }
  }
  return true;
}

// Each account as it would be then; none if one would fall below 0.
std::optional<std::map<Name, Amount>> Server::after(const std::vector<Change>& changes) const {
  std::map<Name, Amount> then;
  for (const Change& change : changes) {
    const auto known = balances.find(change.account);
    const Amount now = known == balances.end() ? config.opening_balance : known->second;
    then.emplace(change.account, now).first->second += change.amount;
  }
  for (const auto& [account, amount] : then) {
    if (amount < 0) return std::nullopt;
  }
  return then;
}

int main() {
  return dsys::run<Server>();
}

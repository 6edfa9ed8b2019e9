// A server of the bank: two-phase commit with presumed abort (Mohan, Lindsay and Obermarck, 1986),
// and the orchestrator of sagas.
//
// The same program is the coordinator or a participant. Whoever needs an account that is locked is
// refused at once: so nobody waits for anybody, and there are no deadlocks.
//
// Invariants:
//   1. What a message promises is on the disk before the message leaves.
//   2. A participant that has voted yes ends the transaction only as it is told.
//   3. An account is promised to one transaction.

import { Node, run } from "./dsys.mjs";
import {
  Acknowledgement, Action, Balance, BeginReply, CommitProtocol, Committing, Decided, Decision,
  DecisionInterval, Finished, Forgotten, Inquiry, InquiryInterval, NewSeries, Outcome, Prepare,
  Prepared, Result, SagaBegun, Standing, StandingReply, StepInterval, StepRequest, StepTaken,
  StepTimeout, TransferReply, Verdict, Vote, VoteReply, VoteTimeout,
} from "./messages.mjs";

const seriesLength = 1_000_000;

// A transaction as its coordinator sees it.
class Ongoing {
  balances = [];
  isCommitted = false;

  constructor(client, participants) {
    this.client = client;
    this.participants = participants;
    this.missing = new Set(participants); // their votes; after a commit their acknowledgements
  }
}

// Steps that are made one after the other, or undone one after the other.
class Saga {
  made = 0; // so many; on the way back the last of them perhaps not
  verdict = null;
  balances = new Map(); // by participant and account

  constructor(client, steps) {
    this.client = client;
    this.steps = steps;
  }

  // The step that is asked for, and what is to be done with it.
  get awaited() {
    if (this.verdict === Verdict.abort) return { step: this.made - 1, action: Action.compensate };
    return { step: this.made, action: Action.execute };
  }

  get canFail() {
    return this.steps.slice(this.made).some((step) => step.amount < 0);
  }

  get isOver() {
    return this.made === (this.verdict === Verdict.abort ? 0 : this.steps.length);
  }

  take({ step, action, result, balance }) {
    if (action === Action.compensate) {
      this.made = step;
    } else if (result === Result.done) {
      this.made = step + 1;
      const { participant, account } = this.steps[step];
      const left = new Balance({ participant, account, amount: balance });
      this.balances.set(`${participant}/${account}`, left);
    }
  }

  turn(verdict) {
    this.verdict = verdict;
    if (verdict === Verdict.abort) this.made++; // the step without a good answer is called off, too
  }

  reply(transaction) {
    const balances = this.verdict === Verdict.commit ? [...this.balances.values()] : [];
    return new TransferReply({ transaction, verdict: this.verdict, balances });
  }
}

// First what can be refused, last what cannot be undone.
function rank(step) {
  if (step.account === "letters") return 2;
  return step.amount >= 0 ? 1 : 0;
}

class Server extends Node {
  // --- The coordinator's: the first two are on its disk, the transactions once committed ---
  series = 0;
  ongoing = new Map();
  nextNumber = 0;
  begun = new Map(); // of each client: its latest call, and the number that it got
  answered = new Map(); // of each client: the latest answer
  sagas = new Map(); // on its disk

  // --- A participant's: all of it is on its disk ---
  balances = new Map(); // by account
  promises = new Map(); // what it has voted yes on, and has heard no verdict of
  finished = new Map();

  // --- The start ---

  onStart(disk) {
    for (const record of disk) this.recover(record);
    if (disk.length > 0) this.sync(); // a crash may have left records that no sync has covered
    for (const transaction of this.ongoing.keys()) this.tellCommit(transaction);
    for (const transaction of this.promises.keys()) this.ask(transaction);
    for (const transaction of [...this.sagas.keys()]) this.goOn(transaction);
  }

  recover(record) {
    const { transaction } = record;
    const saga = this.sagas.get(transaction);
    if (record instanceof NewSeries) {
      this.series = record.number;
    } else if (record instanceof Committing) {
      this.recoverCommit(record);
    } else if (record instanceof SagaBegun) {
      this.sagas.set(transaction, new Saga(record.client, record.steps));
    } else if (record instanceof StepTaken) {
      saga.take(record);
    } else if (record instanceof Forgotten && saga !== undefined) {
      this.sagas.delete(transaction);
      this.remember(saga.client, saga.reply(transaction));
    } else if (record instanceof Forgotten) {
      this.ongoing.delete(transaction);
    } else if (record instanceof Prepared) {
      this.promises.set(transaction, record);
    } else if (record instanceof Outcome && saga !== undefined) {
      saga.turn(record.verdict);
    } else if (record instanceof Outcome) {
      this.end(transaction, record.verdict);
    }
  }

  recoverCommit({ transaction, client, participants, balances }) {
    const one = new Ongoing(client, participants);
    one.isCommitted = true;
    this.ongoing.set(transaction, one);
    const reply = new TransferReply({ transaction, verdict: Verdict.commit, balances });
    this.answered.set(client, reply);
  }

  // --- The coordinator: a client asks ---

  onBeginRequest(from, { call }) {
    let latest = this.begun.get(from) ?? new BeginReply();
    if (call < latest.call) return; // late: the client has another number by now
    if (call > latest.call) {
      latest = new BeginReply({ call, transaction: this.newNumber() });
      this.begun.set(from, latest);
    }
    this.send(from, latest);
  }

  // Whatever a crash has made this server forget, a new series has other numbers.
  newNumber() {
    if (this.nextNumber % seriesLength === 0) {
      this.series++;
      this.write(new NewSeries({ number: this.series }));
      this.sync();
      this.nextNumber = this.series * seriesLength;
    }
    this.nextNumber++;
    return this.nextNumber;
  }

  onTransferRequest(from, { transaction, changes }) {
    const one = this.ongoing.get(transaction);
    if (this.sagas.has(transaction) || (one !== undefined && !one.isCommitted)) {
      return; // the answer will come
    }
    const latest = this.answered.get(from);
    if (latest !== undefined && transaction <= latest.transaction) {
      if (transaction === latest.transaction) this.send(from, latest);
    } else if (this.begun.get(from)?.transaction !== transaction) { // from before a crash
      this.answer(from, new TransferReply({ transaction, verdict: Verdict.abort }));
    } else if (this.config.protocol === CommitProtocol.saga) {
      this.beginSaga(from, transaction, changes);
    } else {
      this.askForVotes(from, transaction, changes);
    }
  }

  askForVotes(client, transaction, changes) {
    const participants = [...new Set(changes.map((change) => change.participant))];
    this.ongoing.set(transaction, new Ongoing(client, participants));
    this.setTimer(new VoteTimeout({ transaction }), this.config.voteTimeout);
    for (const participant of participants) {
      const own = changes.filter((change) => change.participant === participant);
      this.send(participant, new Prepare({ transaction, participants, changes: own }));
    }
  }

  answer(client, reply) {
    this.remember(client, reply);
    this.send(client, reply);
  }

  // A saga whose end a power loss has taken ends once more, perhaps behind the next one.
  remember(client, reply) {
    const latest = this.answered.get(client) ?? reply;
    if (reply.transaction >= latest.transaction) this.answered.set(client, reply);
  }

  // --- The coordinator: participants answer ---

  onVoteReply(from, { transaction, vote, balances }) {
    const one = this.ongoing.get(transaction);
    if (one === undefined) {
      if (vote === Vote.yes) this.tellVerdict(from, transaction);
      return;
    }
    if (one.isCommitted || !one.missing.has(from)) return;
    if (vote === Vote.no) {
      this.abort(transaction);
      return;
    }
    one.missing.delete(from);
    one.balances.push(...balances);
    if (one.missing.size === 0) this.commit(transaction);
  }

  onVoteTimeout({ transaction }) {
    this.abort(transaction);
  }

  commit(transaction) {
    const one = this.ongoing.get(transaction);
    const { client, participants, balances } = one;
    one.isCommitted = true;
    one.missing = new Set(participants);
    this.cancelTimer(new VoteTimeout({ transaction }));
    this.write(new Committing({ transaction, client, participants, balances }));
    this.sync();
    this.note(`commits transaction ${transaction}`);
    this.emit(new Decided({ transaction, verdict: Verdict.commit }));
    this.answer(client, new TransferReply({ transaction, verdict: Verdict.commit, balances }));
    this.tellCommit(transaction);
  }

  abort(transaction) {
    const { client, participants } = this.ongoing.get(transaction);
    this.ongoing.delete(transaction);
    this.cancelTimer(new VoteTimeout({ transaction }));
    this.note(`aborts transaction ${transaction}`);
    this.emit(new Decided({ transaction, verdict: Verdict.abort }));
    this.answer(client, new TransferReply({ transaction, verdict: Verdict.abort }));
    for (const participant of participants) {
      this.send(participant, new Decision({ transaction, verdict: Verdict.abort }));
    }
  }

  tellCommit(transaction) {
    for (const participant of [...this.ongoing.get(transaction).missing].sort()) {
      this.send(participant, new Decision({ transaction, verdict: Verdict.commit }));
    }
    this.setTimer(new DecisionInterval({ transaction }), this.config.decisionInterval);
  }

  onDecisionInterval({ transaction }) {
    this.tellCommit(transaction);
  }

  onAcknowledgement(from, { transaction }) {
    const one = this.ongoing.get(transaction);
    if (one === undefined || !one.isCommitted) return;
    one.missing.delete(from);
    if (one.missing.size === 0) {
      this.write(new Forgotten({ transaction }));
      this.cancelTimer(new DecisionInterval({ transaction }));
      this.ongoing.delete(transaction);
    }
  }

  // --- A participant: phase one ---

  onPrepare(from, { transaction, participants, changes }) {
    if (this.finished.has(transaction) || this.promises.has(transaction)) {
      return; // it comes late, or twice
    }
    const after = this.after(changes);
    if (after === null || this.isLocked(changes)) {
      this.note(`votes no on transaction ${transaction}`);
      this.finish(transaction, Verdict.abort);
      this.send(from, new VoteReply({ transaction, vote: Vote.no }));
      return;
    }
    const promise = new Prepared({ transaction, participants, changes });
    this.write(promise);
    this.sync();
    this.promises.set(transaction, promise);
    this.setTimer(new InquiryInterval({ transaction }), this.config.inquiryInterval);
    this.note(`votes yes on transaction ${transaction}`);
    const balances = [...after].map(
      ([account, amount]) => new Balance({ participant: this.name, account, amount }));
    this.send(from, new VoteReply({ transaction, vote: Vote.yes, balances }));
  }

  balance(account) {
    return this.balances.get(account) ?? this.config.openingBalance;
  }

  // Each account as it would be then; null if one would fall below 0.
  after(changes) {
    const after = new Map();
    for (const change of changes) {
      const amount = (after.get(change.account) ?? this.balance(change.account)) + change.amount;
      after.set(change.account, amount);
    }
    return [...after.values()].some((amount) => amount < 0) ? null : after;
  }

  isLocked(changes) {
    const wanted = new Set(changes.map((change) => change.account));
    const promised = [...this.promises.values()].flatMap((promise) => promise.changes);
    return promised.some((change) => wanted.has(change.account));
  }

  // --- A participant: phase two ---

  onDecision(from, { transaction, verdict }) {
    const isKnown = this.promises.has(transaction);
    if (isKnown || (verdict === Verdict.abort && !this.finished.has(transaction))) {
      this.finish(transaction, verdict);
    }
    if (verdict === Verdict.commit && this.finished.get(transaction) === Verdict.commit) {
      this.sync();
      this.send(from, new Acknowledgement({ transaction }));
    }
  }

  finish(transaction, verdict) {
    this.cancelTimer(new InquiryInterval({ transaction }));
    this.write(new Outcome({ transaction, verdict }));
    this.end(transaction, verdict);
    this.emit(new Finished({ transaction, verdict }));
  }

  end(transaction, verdict) {
    const promise = this.promises.get(transaction);
    if (promise !== undefined && verdict === Verdict.commit) {
      for (const [account, amount] of this.after(promise.changes)) {
        this.balances.set(account, amount);
      }
    }
    this.promises.delete(transaction);
    this.finished.set(transaction, verdict);
  }

  // --- In doubt ---

  onInquiryInterval({ transaction }) {
    this.ask(transaction);
  }

  ask(transaction) {
    const others = this.promises.get(transaction).participants.filter((one) => one !== this.name);
    for (const other of [this.config.coordinator, ...others]) {
      this.send(other, new Inquiry({ transaction }));
    }
    this.setTimer(new InquiryInterval({ transaction }), this.config.inquiryInterval);
  }

  onInquiry(from, { transaction }) {
    if (this.name === this.config.coordinator) {
      this.tellVerdict(from, transaction);
      return;
    }
    if (this.finished.has(transaction)) this.sync(); // the other will rely on it
    this.send(from, new StandingReply({ transaction, standing: this.standing(transaction) }));
  }

  // Presumed abort: a commit is kept until all have acknowledged it, so nobody is in doubt of a
  // commit that is not here. While votes are missing there is nothing to tell.
  tellVerdict(participant, transaction) {
    const one = this.ongoing.get(transaction);
    if (one === undefined) {
      this.send(participant, new Decision({ transaction, verdict: Verdict.abort }));
    } else if (one.isCommitted) {
      this.send(participant, new Decision({ transaction, verdict: Verdict.commit }));
    }
  }

  standing(transaction) {
    const verdict = this.finished.get(transaction);
    if (verdict === Verdict.commit) return Standing.committed;
    if (verdict === Verdict.abort) return Standing.aborted;
    return this.promises.has(transaction) ? Standing.inDoubt : Standing.unknown;
  }

  onStandingReply(from, { transaction, standing }) {
    if (!this.promises.has(transaction)) return;
    if (standing === Standing.committed) this.finish(transaction, Verdict.commit);
    if (standing === Standing.aborted) this.finish(transaction, Verdict.abort);
  }

  // --- A saga ---

  beginSaga(client, transaction, changes) {
    const steps = [...changes].sort((one, other) => rank(one) - rank(other));
    this.write(new SagaBegun({ transaction, client, steps }));
    this.sync();
    this.sagas.set(transaction, new Saga(client, steps));
    this.goOn(transaction);
  }

  goOn(transaction) {
    const saga = this.sagas.get(transaction);
    if (saga.verdict === null && !saga.canFail) this.turn(transaction, Verdict.commit);
    if (saga.isOver) {
      this.endSaga(transaction);
      return;
    }
    if (saga.verdict === null) {
      this.setTimer(new StepTimeout({ transaction }), this.config.voteTimeout);
    }
    this.askForStep(transaction);
  }

  askForStep(transaction) {
    const saga = this.sagas.get(transaction);
    const { step, action } = saga.awaited;
    const change = saga.steps[step];
    this.send(change.participant, new StepRequest({ transaction, step, action, change }));
    this.setTimer(new StepInterval({ transaction }), this.config.decisionInterval);
  }

  // From here on it goes one way only.
  turn(transaction, verdict) {
    this.sagas.get(transaction).turn(verdict);
    this.cancelTimer(new StepTimeout({ transaction }));
    this.write(new Outcome({ transaction, verdict }));
    this.sync();
    this.emit(new Decided({ transaction, verdict }));
  }

  endSaga(transaction) {
    const saga = this.sagas.get(transaction);
    this.sagas.delete(transaction);
    this.write(new Forgotten({ transaction }));
    this.cancelTimer(new StepInterval({ transaction }));
    this.answer(saga.client, saga.reply(transaction));
  }

  onStepReply(from, { transaction, step, action, result, balance }) {
    const saga = this.sagas.get(transaction);
    if (saga === undefined || step !== saga.awaited.step || action !== saga.awaited.action) {
      return; // it comes late, or twice
    }
    const isRefused = result === Result.refused;
    if (isRefused && saga.verdict !== null) return;
    const taken = new StepTaken({ transaction, step, action, result, balance });
    this.write(taken);
    saga.take(taken);
    if (isRefused) {
      this.turn(transaction, Verdict.abort);
    } else if (saga.verdict === null) {
      this.sync(); // or else the way back would begin too early after a power loss
    }
    this.goOn(transaction);
  }

  onStepInterval({ transaction }) {
    this.askForStep(transaction);
  }

  onStepTimeout({ transaction }) {
    this.turn(transaction, Verdict.abort);
    this.goOn(transaction);
  }
}

run(Server);

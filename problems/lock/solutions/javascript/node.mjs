// A client of a lock on etcd, after etcd's own mutex (client/v3/concurrency): a queue of keys, each
// attached to its client's lease. The lowest creation revision owns the lock, and is the fencing
// token.
//
// Each round has a session of its own, and gives the lock back by revoking its lease, which removes
// the key in the same step. Who waits asks two things in one transaction: is my key still there,
// and who is before me?
//
// Invariants: at most one request waits for an answer, renewals aside, and is repeated until one
// comes; once the deadline of a session has passed, nothing is done in its name.

import { Node, run, seconds } from "./dsys.mjs";
import {
  Acquired, Compare, CompareTarget, HoldLimit, LeaseGrantRequest, LeaseKeepAliveRequest,
  LeaseRevokeRequest, Lost, NextRound, ReadRequest, Released, RenewalInterval, RequestKind,
  RequestOp, RequestTimeout, Requested, SessionDeadline, SortOrder, SortTarget, TxnRequest,
  WatchCancelRequest, WatchCreateRequest, WatchEventType, WorkDone, WriteRequest,
} from "./messages.mjs";

const Phase = Object.freeze({
  idle: "idle",
  queued: "queued",
  owner: "owner",
  releasing: "releasing",
});

// What a request is for, and so what is done with its answer.
const Purpose = Object.freeze({
  getLease: "get a lease",
  enqueue: "enqueue",
  lookAhead: "look ahead",
  watch: "watch",
  read: "read",
  write: "write",
  release: "release",
});

// A lease, and for how long it may be relied on.
class Session {
  deadline = 0; // on this node's clock; only grows
  renewals = new Map(); // under way: call -> when it was sent

  constructor(lease, ttl) {
    this.lease = lease;
    this.ttl = ttl; // as granted, in seconds
  }
}

class Client extends Node {
  lastCall = 0;
  roundsDone = 0;
  asked = null; // the request that waits for its answer: { purpose, call, to, message, sentAt }

  // --- Of one round ---
  phase = Phase.idle;
  session = null;
  revision = 0; // at which its key was created
  incrementsDone = 0;
  counter = 0; // as last read

  // --- What happens: first of all a look at the clock ---

  onMessage(from, message) {
    if (this.isPastDeadline()) return this.loseSession();
    super.onMessage(from, message);
  }

  onTimer(timer) {
    if (this.isPastDeadline()) return this.loseSession();
    super.onTimer(timer);
  }

  // onTimer has looked.
  onSessionDeadline() {}

  // --- The client starts, and wants the lock ---

  onStart() {
    // An answer to a call from before a crash must fit none of this life.
    this.lastCall = this.now;
    this.setTimer(new NextRound(), this.config.firstAfter);
  }

  onNextRound() {
    this.emit(new Requested());
    this.askForLease();
  }

  askForLease() {
    this.ask(Purpose.getLease, this.config.store, new LeaseGrantRequest({ ttl: this.config.ttl }));
  }

  onLeaseGrantResponse(from, answer) {
    if (this.isAnswer(Purpose.getLease, answer.call)) this.beginSession(answer);
  }

  beginSession(answer) {
    this.session = new Session(answer.id, answer.ttl);
    this.relyOnLease(this.asked.sentAt, answer.ttl);
    this.setTimer(new RenewalInterval(), seconds(answer.ttl / 3));
    this.phase = Phase.queued;
    this.enqueue();
  }

  // --- The queue ---

  // One for the session: who asks again finds what the first request has put.
  key() {
    return `${this.config.lock}/${this.session.lease.toString(16)}`;
  }

  // Holds if the own key was created at this revision; with 0, if it is absent.
  keyCreatedAt(revision) {
    return new Compare({ key: this.key(), target: CompareTarget.create, createRevision: revision });
  }

  firstOfQueue(sortOrder) {
    return new RequestOp({
      request: RequestKind.range,
      key: `${this.config.lock}/`,
      rangeEnd: `${this.config.lock}0`, // "0" is the byte after "/"
      limit: 1,
      sortOrder,
      sortTarget: SortTarget.create,
    });
  }

  enqueue() {
    const key = this.key();
    const { lease } = this.session;
    const put = new RequestOp({ request: RequestKind.put, key, value: this.name, lease });
    const get = new RequestOp({ request: RequestKind.range, key });
    const oldest = this.firstOfQueue(SortOrder.ascend);
    this.ask(Purpose.enqueue, this.config.store, new TxnRequest({
      compare: [this.keyCreatedAt(0)],
      success: [put, oldest],
      failure: [get, oldest],
    }));
  }

  onTxnResponse(from, answer) {
    if (this.isAnswer(Purpose.enqueue, answer.call)) {
      this.takePlace(answer);
    } else if (this.isAnswer(Purpose.lookAhead, answer.call)) {
      this.ownOrWait(answer);
    }
  }

  takePlace(answer) {
    if (answer.error !== "") return this.loseSession(); // no such lease any more
    const [first, oldest] = answer.responses;
    this.revision = answer.succeeded ? answer.revision : first.kvs[0].createRevision;
    if (oldest.kvs[0].createRevision === this.revision) {
      this.own();
    } else {
      this.lookAhead();
    }
  }

  // If the own key is still there: who is before it?
  lookAhead() {
    const ahead = this.firstOfQueue(SortOrder.descend);
    ahead.maxCreateRevision = this.revision - 1;
    this.ask(Purpose.lookAhead, this.config.store, new TxnRequest({
      compare: [this.keyCreatedAt(this.revision)],
      success: [ahead],
    }));
  }

  ownOrWait(answer) {
    if (!answer.succeeded) return this.loseSession();
    const ahead = answer.responses[0].kvs;
    if (ahead.length > 0) {
      this.watch(ahead[0].key, answer.revision + 1);
    } else {
      this.own();
    }
  }

  // Nothing that came after the look is missed.
  watch(key, startRevision) {
    this.ask(Purpose.watch, this.config.store, new WatchCreateRequest({ key, startRevision }));
  }

  onWatchResponse(from, news) {
    if (!this.isAnswer(Purpose.watch, news.watchId)) return;
    const hasGone = news.events.some((one) => one.event === WatchEventType.remove);
    if (!hasGone && !news.canceled) return;
    this.send(this.config.store, new WatchCancelRequest({ watchId: news.watchId }));
    this.lookAhead();
  }

  // --- The lock is owned ---

  own() {
    this.phase = Phase.owner;
    this.note(`owns the lock with token ${this.revision}`);
    this.emit(new Acquired({ token: this.revision, lease: this.session.lease }));
    this.setTimer(new HoldLimit(), this.config.holdMax);
    this.read();
  }

  // It also shows the token, before anything rests on what is there.
  read() {
    this.ask(Purpose.read, this.config.resource, new ReadRequest({ token: this.revision }));
  }

  onResourceReply(from, answer) {
    if (this.isAnswer(Purpose.read, answer.call)) {
      this.work(answer);
    } else if (this.isAnswer(Purpose.write, answer.call)) {
      this.goOn(answer);
    }
  }

  work(answer) {
    if (!answer.accepted) return this.loseSession(); // a later owner was there
    this.counter = answer.value;
    this.stopAsking();
    this.setTimer(new WorkDone(), this.config.work);
  }

  onWorkDone() {
    const request = new WriteRequest({ token: this.revision, value: this.counter + 1 });
    this.ask(Purpose.write, this.config.resource, request);
  }

  goOn(answer) {
    if (!answer.accepted) return this.loseSession();
    this.incrementsDone++;
    if (this.incrementsDone < this.config.increments) {
      this.read();
    } else {
      this.release();
    }
  }

  onHoldLimit() {
    this.note("its work hangs");
    this.release();
  }

  // --- It is given back ---

  release() {
    this.phase = Phase.releasing;
    this.emit(new Released({ token: this.revision }));
    for (const Timer of [WorkDone, HoldLimit, RenewalInterval]) this.cancelTimer(new Timer());
    const request = new LeaseRevokeRequest({ id: this.session.lease });
    this.ask(Purpose.release, this.config.store, request);
  }

  onLeaseRevokeResponse(from, answer) {
    if (this.isAnswer(Purpose.release, answer.call)) this.endRound();
  }

  endRound() {
    this.forgetSession();
    this.roundsDone++;
    if (this.roundsDone < this.config.rounds) {
      this.setTimer(new NextRound(), this.config.pauseBetween);
    }
  }

  // --- The session lives on, or does not ---

  onRenewalInterval() {
    const call = this.nextCall();
    this.session.renewals.set(call, this.now);
    this.send(this.config.store, new LeaseKeepAliveRequest({ call, id: this.session.lease }));
    this.setTimer(new RenewalInterval(), seconds(this.session.ttl / 3));
  }

  onLeaseKeepAliveResponse(from, answer) {
    const isUnderWay = this.session !== null && this.session.renewals.has(answer.call);
    if (!isUnderWay) return;
    if (answer.ttl === 0) return this.loseSession();
    const { renewals } = this.session;
    const sentAt = renewals.get(answer.call);
    for (const call of renewals.keys()) {
      if (call <= answer.call) renewals.delete(call); // an earlier one can add nothing any more
    }
    this.relyOnLease(sentAt, answer.ttl);
  }

  // The store began to count no earlier than the request left; one of the two clocks may be fast,
  // and the other slow.
  relyOnLease(sentAt, ttl) {
    const trusted = Math.floor(seconds(ttl) * (100 - 2 * this.config.clockErrorPercent) / 100);
    this.session.deadline = Math.max(this.session.deadline, sentAt + trusted);
    this.setTimer(new SessionDeadline(), Math.max(0, this.session.deadline - this.now));
  }

  isPastDeadline() {
    return this.session !== null && this.now >= this.session.deadline;
  }

  // A later answer does not bring it back. What is left of it at the store goes, so that nobody
  // waits for it.
  loseSession() {
    const request = new LeaseRevokeRequest({ call: this.nextCall(), id: this.session.lease });
    this.send(this.config.store, request);
    if (this.phase === Phase.releasing) return this.endRound();
    if (this.phase === Phase.owner) {
      this.note("must take the lock for lost");
      this.emit(new Lost({ token: this.revision }));
    }
    this.forgetSession();
    this.setTimer(new NextRound(), this.config.pauseBetween);
  }

  forgetSession() {
    this.phase = Phase.idle;
    this.session = null;
    this.revision = 0;
    this.incrementsDone = 0;
    this.counter = 0;
    this.stopAsking();
    for (const Timer of [RenewalInterval, SessionDeadline, WorkDone, HoldLimit]) {
      this.cancelTimer(new Timer());
    }
  }

  // --- Asking ---

  ask(purpose, to, message) {
    const call = this.nextCall();
    if (message instanceof WatchCreateRequest) {
      message.watchId = call;
    } else {
      message.call = call;
    }
    this.asked = { purpose, call, to, message, sentAt: this.now };
    this.askAgain();
  }

  askAgain() {
    this.send(this.asked.to, this.asked.message);
    this.setTimer(new RequestTimeout(), this.patience());
  }

  // A watch may rightly be silent for long. But it dies when the store fails over, so it too is
  // asked for again now and then.
  patience() {
    const { requestTimeout } = this.config;
    return this.asked.purpose === Purpose.watch ? 4 * requestTimeout : requestTimeout;
  }

  // No answer means that nothing is known. Only a lease is asked for anew: its time counts from the
  // sending, and one that was granted unseen ends by itself.
  onRequestTimeout() {
    if (this.session === null) {
      this.askForLease();
    } else {
      this.askAgain();
    }
  }

  // The number alone does not tell: a watch of an earlier life may have that of a call of this one.
  isAnswer(purpose, call) {
    return this.asked !== null && this.asked.purpose === purpose && this.asked.call === call;
  }

  stopAsking() {
    this.asked = null;
    this.cancelTimer(new RequestTimeout());
  }

  nextCall() {
    this.lastCall++;
    return this.lastCall;
  }
}

run(Client);

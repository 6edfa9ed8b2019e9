// A client of a lock on ZooKeeper, after Curator's InterProcessMutex: an ephemeral sequential znode
// with a guid in its name; the lowest number owns, and the czxid is the fencing token.
//
// It does not remember in which step it is, but what it knows: which seats it has or may have in
// which queues, and whether it wants them. After everything that happens, advance() asks the next
// question that this knowledge calls for. So a lost connection needs no cases of its own: the
// question under way is forgotten, and asked again where it still matters.
//
// Invariants:
//   1. At most one question to the ensemble is under way, pings aside.
//   2. Nothing is asked of the resource unless isSafe.

import { Node, run, seconds } from "./dsys.mjs";
import {
  AcquireTimeout, Acquired, CloseSessionRequest, ConnectRequest, ConnectResponse, ConnectionClosed,
  CreateMode, CreateRequest, DeleteRequest, Error as ErrorCode, GaveUp, GetChildrenRequest,
  GetDataRequest, LockKind, Lost, NextRound, PingInterval, PingRequest, ReadRequest, ReadTimeout,
  ReconnectPause, Released, RequestTimeout, Requested, SessionDeadline, SyncRequest, WorkDone,
  WriteRequest,
} from "./messages.mjs";

// --- Seats ---

// The place in the queue; null for what stands in none.
function numberOf(name) {
  const digits = name.match(/\d{10}$/);
  return digits ? Number(digits[0]) : null;
}

// A place in a queue, or the wish for one.
class Seat {
  isWanted = true;
  isOwned = false;
  mayExist = false; // its creation left, and no answer came
  isSynced = false; // what is listed now shows whether it exists
  path = null;
  czxid = 0; // the fencing token
  blocker = null; // whom it watches

  constructor(lock, kind, guid) {
    this.lock = lock;
    this.kind = kind;
    this.guid = guid;
  }

  get directory() {
    return `/locks/${this.lock}`;
  }

  get prefix() {
    return `${this.guid}-${this.kind === LockKind.plain ? "lock" : this.kind}-`;
  }

  get name() {
    return this.path.split("/").at(-1);
  }

  pathOf(name) {
    return `${this.directory}/${name}`;
  }

  // The nearest one in front that has to go first, or null. Readers let readers pass.
  blockerIn(children) {
    const number = numberOf(this.name);
    const ahead = children
        .filter((name) => numberOf(name) !== null && numberOf(name) < number)
        .filter((name) => this.kind !== LockKind.read || name.includes("-write-"))
        .sort((one, other) => numberOf(one) - numberOf(other));
    return ahead.at(-1) ?? null;
  }
}

// --- The client ---

// Why a request was sent: answers of one type mean different things. It is a value and not a
// function to call back, because dsys cannot copy functions when it searches.
const Question = Object.freeze({
  verify: "verify", // connected again: does it still own the lock?
  create: "create", // its znode
  createDirectory: "create directory",
  sync: "sync", // its znode may exist: the server must know of that ...
  find: "find", // ... and then it looks for it
  list: "list", // who is before it?
  czxid: "czxid", // of a znode that it has found again
  watch: "watch", // tell me when the one before it goes
  delete: "delete", // its znode
  close: "close", // its session
});

class Client extends Node {
  lastCall = 0;
  roundsDone = 0;
  isDone = false;

  // --- Of the round ---
  seats = []; // the lock's, and behind it the errand's
  roundIsLost = false;
  errandIsDone = false;
  incrementsDone = 0;

  // --- Of the session ---
  session = 0; // 0: none
  timeout = 0; // as granted
  contact = 0; // when the latest answered request was sent
  lastZxid = 0;

  // --- Of the connection ---
  serverIndex = 0;
  openedBy = null; // the call of the connection, when there is one
  isPausing = false; // before it tries the next server
  isConnected = false;
  isVerified = false; // it has seen over this connection that it still owns
  events = 0;
  sentAt = new Map(); // call -> time, of what has had no answer
  question = null;
  questionCall = 0;

  // --- Of the resource ---
  askedResource = null;
  counter = 0; // as last read

  // The lock's seat while it is owned, else null.
  get owner() {
    return this.seats[0]?.isOwned ? this.seats[0] : null;
  }

  // The seat that questions are about: the errand's while there is one.
  get lastSeat() {
    return this.seats.at(-1);
  }

  nextCall() {
    return ++this.lastCall;
  }

  // --- What happens: first a look at the clock, at last the next question ---

  onStart() {
    this.setTimer(new NextRound(), this.config.firstAfter);
  }

  onTimer(timer) {
    this.lookAtClock();
    super.onTimer(timer);
    this.advance();
  }

  onMessage(from, message) {
    this.lookAtClock();
    if (from === this.config.resource || this.isOfConnection(from, message)) {
      super.onMessage(from, message);
    }
    this.advance();
  }

  // Until the server has accepted the connection, all else that it says is of an earlier one.
  isOfConnection(from, message) {
    if (from !== this.server || this.openedBy === null) return false;
    return this.isConnected || message instanceof ConnectResponse ||
           message instanceof ConnectionClosed;
  }

  // --- What to ask next ---

  advance() {
    const needsEnsemble = this.session !== 0 || this.seats.length > 0;
    if (this.openedBy === null && !this.isPausing && needsEnsemble) return this.connect();
    if (this.question || !this.isConnected) return;
    if (this.owner && !this.isVerified) {
      this.ask(Question.verify, new GetDataRequest({ path: this.owner.path }));
    } else if (this.seats.length > 0) {
      this.advanceSeat(this.lastSeat);
    } else if (this.isDone) {
      this.ask(Question.close, new CloseSessionRequest());
    }
  }

  advanceSeat(seat) {
    if (seat.path === null && seat.mayExist) return this.find(seat);
    if (!seat.isWanted) return this.leave(seat);
    if (seat.isOwned || seat.blocker) return; // it works, or waits
    if (seat.path === null) return this.take(seat);
    this.ask(Question.list, new GetChildrenRequest({ path: seat.directory }));
  }

  ask(question, request) {
    request.call = this.nextCall();
    this.question = question;
    this.questionCall = request.call;
    this.sentAt.set(request.call, this.now);
    this.send(this.server, request);
    this.watchClock();
  }

  // Takes an answer in, and tells which question it settles: null, if that is not under way.
  settle(answer) {
    this.seeZxid(answer.zxid);
    this.hearAnswer(answer.call);
    if (answer.call !== this.questionCall) return null;
    const question = this.question;
    this.question = null;
    return question;
  }

  // --- Taking a seat ---

  onNextRound() {
    this.emit(new Requested({ lock: this.config.lock }));
    this.incrementsDone = 0;
    this.errandIsDone = this.config.errand === "";
    this.roundIsLost = false;
    this.seats = [this.newSeat(this.config.lock, this.config.kind)];
    if (this.config.acquireTimeout > 0) {
      this.setTimer(new AcquireTimeout(), this.config.acquireTimeout);
    }
  }

  newSeat(lock, kind) {
    return new Seat(lock, kind, this.random.below(2 ** 48).toString(16).padStart(12, "0"));
  }

  take(seat) {
    seat.mayExist = true;
    seat.isSynced = false;
    this.ask(Question.create, new CreateRequest({
      path: seat.pathOf(seat.prefix),
      data: this.name,
      mode: CreateMode.ephemeralSequential,
    }));
  }

  // The answer for the directory needs no look: there is one now, whoever made it.
  onCreateResponse(from, message) {
    if (this.settle(message) !== Question.create) return;
    const seat = this.lastSeat;
    seat.mayExist = false;
    if (message.error === ErrorCode.noNode) {
      this.ask(Question.createDirectory,
               new CreateRequest({ path: seat.directory, mode: CreateMode.container }));
    } else if (message.error === ErrorCode.none) {
      seat.path = message.path;
      seat.czxid = message.stat.czxid;
    } else {
      this.disconnect(); // the session is about to end
    }
  }

  // Was it created? A server that lags behind must not answer that from what it knew.
  find(seat) {
    if (seat.isSynced) {
      this.ask(Question.find, new GetChildrenRequest({ path: seat.directory }));
    } else {
      this.ask(Question.sync, new SyncRequest({ path: seat.directory }));
    }
  }

  onSyncResponse(from, message) {
    if (this.settle(message) === Question.sync) this.lastSeat.isSynced = true;
  }

  onGetChildrenResponse(from, message) {
    const question = this.settle(message);
    if (question === Question.find) this.found(message.children);
    if (question === Question.list) this.ownOrWait(message.children);
  }

  found(children) {
    const seat = this.lastSeat;
    seat.mayExist = false;
    const name = children.find((child) => child.startsWith(seat.prefix));
    if (name === undefined) return;
    this.note(`finds its znode ${name}`);
    seat.path = seat.pathOf(name);
  }

  // --- Waiting ---

  ownOrWait(children) {
    const seat = this.lastSeat;
    if (!seat.isWanted) return; // it has given up in between
    if (!children.includes(seat.name)) { // it has gone: once more
      this.seats[this.seats.length - 1] = this.newSeat(seat.lock, seat.kind);
      return;
    }
    const blocker = seat.blockerIn(children);
    if (blocker) {
      this.watch(seat, blocker);
    } else if (seat.czxid !== 0) {
      this.own(seat);
    } else { // it was found again, and not seen when it was created
      this.ask(Question.czxid, new GetDataRequest({ path: seat.path }));
    }
  }

  // With getData nothing is watched that is not there: then it looks again at once.
  watch(seat, blocker) {
    seat.blocker = seat.pathOf(blocker);
    this.ask(Question.watch, new GetDataRequest({ path: seat.blocker, watch: true }));
  }

  onGetDataResponse(from, message) {
    const question = this.settle(message);
    const isThere = message.error === ErrorCode.none;
    if (question === Question.watch && !isThere) this.lastSeat.blocker = null;
    if (question === Question.czxid && isThere) this.lastSeat.czxid = message.stat.czxid;
    if (question === Question.verify && this.owner) this.verify(isThere);
  }

  onWatchedEvent(from, message) {
    this.seeZxid(message.zxid);
    this.events++;
    for (const seat of this.seats) {
      if (seat.blocker === message.path) seat.blocker = null;
    }
  }

  // --- Leaving ---

  onAcquireTimeout() {
    if (!this.seats[0]?.isWanted || this.owner) return;
    this.emit(new GaveUp({ lock: this.config.lock }));
    this.seats[0].isWanted = false;
  }

  leave(seat) {
    if (seat.path === null) {
      this.left();
      this.advance();
    } else {
      this.ask(Question.delete, new DeleteRequest({ path: seat.path }));
    }
  }

  // That it is there no more is as good as having removed it.
  onDeleteResponse(from, message) {
    if (this.settle(message) === Question.delete) this.left();
  }

  left() {
    this.seats.pop();
    if (this.owner) {
      this.errandIsDone = true;
      this.writeCounter();
    } else if (this.seats.length === 0) {
      this.endRound();
    }
  }

  endRound() {
    this.cancelTimer(new AcquireTimeout());
    if (!this.roundIsLost) this.roundsDone++;
    this.isDone = this.roundsDone >= this.config.rounds;
    if (!this.isDone) this.setTimer(new NextRound(), this.config.pauseBetween);
  }

  // --- The lock is owned ---

  own(seat) {
    const { lock, kind, czxid } = seat;
    this.emit(new Acquired({ lock, token: czxid, session: this.session, kind }));
    seat.isOwned = true;
    const isErrand = seat !== this.seats[0];
    if (isErrand) return this.release(seat);
    this.isVerified = true;
    this.cancelTimer(new AcquireTimeout());
    if (this.config.increments > 0) {
      this.readCounter();
    } else {
      this.setTimer(new WorkDone(), this.config.work);
    }
  }

  // It shows the token before anything rests on what is there. Readers show none.
  readCounter() {
    const isShared = this.owner.kind === LockKind.read;
    this.askResource(new ReadRequest({ token: isShared ? 0 : this.owner.czxid }));
  }

  writeCounter() {
    const seat = this.owner;
    if (seat.kind === LockKind.read || this.config.increments === 0) return this.release(seat);
    this.askResource(new WriteRequest({ token: seat.czxid, value: this.counter + 1 }));
  }

  onResourceReply(from, message) {
    if (message.call !== this.askedResource?.call || !this.owner) return;
    const wasRead = this.askedResource instanceof ReadRequest;
    this.forgetResource();
    if (!message.accepted) return this.lose();
    this.counter = message.value;
    if (wasRead) return this.setTimer(new WorkDone(), this.config.work);
    this.incrementsDone++;
    if (this.incrementsDone < this.config.increments) {
      this.readCounter();
    } else {
      this.release(this.owner);
    }
  }

  onWorkDone() {
    if (!this.owner) return;
    if (this.errandIsDone) {
      this.writeCounter();
    } else {
      this.seats.push(this.newSeat(this.config.errand, LockKind.plain));
    }
  }

  release(seat) {
    this.emit(new Released({ lock: seat.lock, token: seat.czxid }));
    seat.isOwned = seat.isWanted = false;
  }

  // What is left of its znodes goes as soon as it can, so that nobody waits for them.
  lose() {
    this.note("must take the lock for lost");
    this.roundIsLost = true;
    for (const seat of this.seats) {
      if (seat.isOwned) this.emit(new Lost({ lock: seat.lock, token: seat.czxid }));
      seat.isOwned = seat.isWanted = false;
    }
    this.forgetResource();
    this.cancelTimer(new WorkDone());
  }

  // --- The resource ---

  // It is connected, and has seen its znode over this connection.
  get isSafe() {
    return this.isConnected && this.isVerified && this.owner !== null;
  }

  askResource(request) {
    request.call = this.nextCall();
    this.askedResource = request;
    this.repeatRequest();
  }

  onRequestTimeout() {
    this.repeatRequest();
  }

  repeatRequest() {
    if (!this.askedResource || !this.isSafe) return;
    this.send(this.config.resource, this.askedResource);
    this.setTimer(new RequestTimeout(), this.config.requestTimeout);
  }

  forgetResource() {
    this.askedResource = null;
    this.cancelTimer(new RequestTimeout());
  }

  // --- The connection ---

  get server() {
    return this.config.servers[this.serverIndex];
  }

  connect() {
    this.openedBy = this.nextCall();
    this.sentAt.set(this.openedBy, this.now);
    this.send(this.server, new ConnectRequest({
      call: this.openedBy,
      session: this.session,
      lastZxid: this.lastZxid,
      timeout: this.config.sessionTimeout,
    }));
    this.setTimer(new ReadTimeout(), seconds(1));
  }

  onConnectResponse(from, message) {
    if (this.isConnected || message.call !== this.openedBy) return;
    if (message.session === 0) return this.loseSession();
    this.session = message.session;
    this.timeout = message.timeout;
    this.isConnected = true;
    this.events = 0;
    this.hearAnswer(message.call);
    this.setTimer(new PingInterval(), Math.floor(this.timeout / 3));
  }

  verify(isThere) {
    if (!isThere) return this.lose();
    this.isVerified = true;
    this.note("still owns the lock");
    this.repeatRequest();
  }

  // The next server must not be behind what this one has shown. Math.max would refuse a BigInt.
  seeZxid(zxid) {
    if (zxid > this.lastZxid) this.lastZxid = zxid;
  }

  onConnectionClosed(from, message) {
    if (message.call >= this.openedBy) this.disconnect();
  }

  // Of the session nothing is known, and of the last question neither.
  disconnect() {
    this.serverIndex = (this.serverIndex + 1) % this.config.servers.length;
    this.hangUp();
    this.isPausing = true;
    this.setTimer(new ReconnectPause(), this.config.reconnectPause);
  }

  hangUp() {
    this.openedBy = null;
    this.isConnected = this.isVerified = false;
    this.question = null;
    this.sentAt.clear();
    for (const seat of this.seats) {
      seat.isSynced = false;
      seat.blocker = null; // watches live on the connection
    }
    this.cancelTimer(new PingInterval());
    this.cancelTimer(new ReadTimeout());
  }

  onReconnectPause() {
    this.isPausing = false;
  }

  onPingInterval() {
    if (!this.isConnected) return; // the look at the clock has just ended the connection
    const call = this.nextCall();
    this.sentAt.set(call, this.now);
    this.send(this.server, new PingRequest({ call }));
    this.setTimer(new PingInterval(), Math.floor(this.timeout / 3));
  }

  onPingResponse(from, message) {
    this.seeZxid(message.zxid);
    this.hearAnswer(message.call);
    if (message.events > this.events) this.disconnect(); // one was lost
  }

  // --- The session ---

  // The ensemble heard of the session no earlier than the request was sent.
  hearAnswer(call) {
    if (!this.sentAt.has(call)) return;
    this.contact = Math.max(this.contact, this.sentAt.get(call));
    this.sentAt.delete(call);
    this.watchClock();
  }

  // The ensemble's clock may be fast, and this one slow.
  get deadline() {
    const percent = 100 - 2 * this.config.clockErrorPercent;
    return this.contact + Math.floor(this.timeout * percent / 100);
  }

  // Any question that has been under way for so long counts as silence.
  get silentFrom() {
    return Math.min(this.contact, ...this.sentAt.values()) + Math.floor(this.timeout * 2 / 3);
  }

  watchClock() {
    this.setTimer(new ReadTimeout(), Math.max(0, this.silentFrom - this.now));
    this.setTimer(new SessionDeadline(), Math.max(0, this.deadline - this.now));
  }

  lookAtClock() {
    if (this.isConnected && this.now >= this.silentFrom) this.disconnect();
    if (this.owner && this.now >= this.deadline) this.lose();
  }

  onReadTimeout() {
    if (this.openedBy !== null && !this.isConnected) this.disconnect();
  }

  onSessionDeadline() {
    // onTimer has looked at the clock.
  }

  // Its znodes have gone with it. Who only waited stands in the queue again.
  loseSession() {
    this.note("learns that its session has ended");
    this.hangUp();
    this.session = 0;
    if (this.owner) this.lose();
    if (this.seats.length === 0) return;
    if (this.seats[0].isWanted) {
      this.seats = [this.newSeat(this.config.lock, this.config.kind)];
    } else {
      this.seats = [];
      this.endRound();
    }
  }

  onCloseSessionResponse(from, message) {
    if (this.settle(message) !== Question.close) return;
    this.hangUp();
    this.session = 0;
    this.cancelTimer(new SessionDeadline());
  }
}

run(Client);

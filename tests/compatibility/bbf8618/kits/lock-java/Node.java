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

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

final class Client extends Handlers {
  private enum Phase { IDLE, QUEUED, OWNER, RELEASING }

  /** What a request is for, and so what is done with its answer. */
  private enum Purpose { GET_LEASE, ENQUEUE, LOOK_AHEAD, WATCH, READ, WRITE, RELEASE }

  /** A request that waits for its answer. */
  private record Asked(Purpose purpose, long call, String to, Dsys.Message message, long sentAt) {}

  /** A lease, and for how long it may be relied on. */
  private static final class Session {
    final long lease;
    final long ttl; // as granted, in seconds
    long deadline; // on this node's clock; only grows
    final SortedMap<Long, Long> renewals = new TreeMap<>(); // under way: call -> when sent

    Session(long lease, long ttl) {
      this.lease = lease;
      this.ttl = ttl;
    }
  }

  private long lastCall;
  private long roundsDone;
  private Asked asked; // null: nothing

  // --- Of one round ---
  private Phase phase = Phase.IDLE;
  private Session session; // null: none
  private long revision; // at which its key was created
  private long incrementsDone;
  private long counter; // as last read

  // --- What happens: first of all a look at the clock ---

  @Override
  void onMessage(String from, Dsys.Message message) {
    if (isPastDeadline()) {
      loseSession();
    } else {
      super.onMessage(from, message);
    }
  }

  @Override
  void onTimer(Dsys.Timer timer) {
    if (isPastDeadline()) {
      loseSession();
    } else {
      super.onTimer(timer);
    }
  }

  // onTimer has looked.
  @Override
  void onSessionDeadline(SessionDeadline timer) {}

  // --- The client starts, and wants the lock ---

  @Override
  void onStart(List<Dsys.Record> disk) {
    // An answer to a call from before a crash must fit none of this life.
    lastCall = now();
    setTimer(new NextRound(), config().firstAfter());
  }

  @Override
  void onNextRound(NextRound timer) {
    emit(new Requested());
    askForLease();
  }

  private void askForLease() {
    long call = nextCall();
    ask(Purpose.GET_LEASE, call, config().store(), new LeaseGrantRequest(call, config().ttl()));
  }

  @Override
  void onLeaseGrantResponse(String from, LeaseGrantResponse answer) {
    if (isAnswer(Purpose.GET_LEASE, answer.call())) beginSession(answer);
  }

  private void beginSession(LeaseGrantResponse answer) {
    session = new Session(answer.id(), answer.ttl());
    relyOnLease(asked.sentAt(), answer.ttl());
    setTimer(new RenewalInterval(), seconds(answer.ttl()) / 3);
    phase = Phase.QUEUED;
    enqueue();
  }

  // --- The queue ---

  // One for the session: who asks again finds what the first request has put.
  private String key() {
    return config().lock() + "/" + Long.toHexString(session.lease);
  }

  // Holds if the own key was created at this revision; with 0, if it is absent.
  private Compare keyCreatedAt(long createRevision) {
    return new Compare()
        .withKey(key())
        .withTarget(CompareTarget.CREATE)
        .withCreateRevision(createRevision);
  }

  private RequestOp firstOfQueue(SortOrder order) {
    return new RequestOp()
        .withRequest(RequestKind.RANGE)
        .withKey(config().lock() + "/")
        .withRangeEnd(config().lock() + "0") // "0" is the byte after "/"
        .withLimit(1)
        .withSortOrder(order)
        .withSortTarget(SortTarget.CREATE);
  }

  private void enqueue() {
    RequestOp get = new RequestOp().withRequest(RequestKind.RANGE).withKey(key());
    RequestOp put = get.withRequest(RequestKind.PUT).withValue(self()).withLease(session.lease);
    RequestOp oldest = firstOfQueue(SortOrder.ASCEND);
    long call = nextCall();
    ask(Purpose.ENQUEUE, call, config().store(),
        new TxnRequest(call, List.of(keyCreatedAt(0)), List.of(put, oldest), List.of(get, oldest)));
  }

  @Override
  void onTxnResponse(String from, TxnResponse answer) {
    if (isAnswer(Purpose.ENQUEUE, answer.call())) {
      takePlace(answer);
    } else if (isAnswer(Purpose.LOOK_AHEAD, answer.call())) {
      ownOrWait(answer);
    }
  }

  private void takePlace(TxnResponse answer) {
    if (!answer.error().isEmpty()) {
      loseSession(); // no such lease any more
      return;
    }
    ResponseOp first = answer.responses().get(0);
    ResponseOp oldest = answer.responses().get(1);
    revision = answer.succeeded() ? answer.revision() : first.kvs().get(0).createRevision();
    if (oldest.kvs().get(0).createRevision() == revision) {
      own();
    } else {
      lookAhead();
    }
  }

  // If the own key is still there: who is before it?
  private void lookAhead() {
    RequestOp ahead = firstOfQueue(SortOrder.DESCEND).withMaxCreateRevision(revision - 1);
    long call = nextCall();
    ask(Purpose.LOOK_AHEAD, call, config().store(),
        new TxnRequest(call, List.of(keyCreatedAt(revision)), List.of(ahead), List.of()));
  }

  private void ownOrWait(TxnResponse answer) {
    if (!answer.succeeded()) {
      loseSession();
      return;
    }
    List<KeyValue> ahead = answer.responses().get(0).kvs();
    if (ahead.isEmpty()) {
      own();
    } else {
      watch(ahead.get(0).key(), answer.revision() + 1);
    }
  }

  // Nothing that came after the look is missed.
  private void watch(String key, long startRevision) {
    long call = nextCall();
    ask(Purpose.WATCH, call, config().store(),
        new WatchCreateRequest(call, key, "", startRevision));
  }

  @Override
  void onWatchResponse(String from, WatchResponse news) {
    if (!isAnswer(Purpose.WATCH, news.watchId())) return;
    boolean hasGone = news.events().stream().anyMatch(one -> one.event() == WatchEventType.REMOVE);
    if (!hasGone && !news.canceled()) return;
    send(config().store(), new WatchCancelRequest(news.watchId()));
    lookAhead();
  }

  // --- The lock is owned ---

  private void own() {
    phase = Phase.OWNER;
    note("owns the lock with token " + revision);
    emit(new Acquired(revision, session.lease));
    setTimer(new HoldLimit(), config().holdMax());
    read();
  }

  // It also shows the token, before anything rests on what is there.
  private void read() {
    long call = nextCall();
    ask(Purpose.READ, call, config().resource(), new ReadRequest(call, revision));
  }

  @Override
  void onResourceReply(String from, ResourceReply answer) {
    if (isAnswer(Purpose.READ, answer.call())) {
      work(answer);
    } else if (isAnswer(Purpose.WRITE, answer.call())) {
      goOn(answer);
    }
  }

  private void work(ResourceReply answer) {
    if (!answer.accepted()) {
      loseSession(); // a later owner was there
      return;
    }
    counter = answer.value();
    stopAsking();
    setTimer(new WorkDone(), config().work());
  }

  @Override
  void onWorkDone(WorkDone timer) {
    long call = nextCall();
    ask(Purpose.WRITE, call, config().resource(), new WriteRequest(call, revision, counter + 1));
  }

  private void goOn(ResourceReply answer) {
    if (!answer.accepted()) {
      loseSession();
      return;
    }
    incrementsDone++;
    if (incrementsDone < config().increments()) {
      read();
    } else {
      release();
    }
  }

  @Override
  void onHoldLimit(HoldLimit timer) {
    note("its work hangs");
    release();
  }

  // --- It is given back ---

  private void release() {
    phase = Phase.RELEASING;
    emit(new Released(revision));
    cancelTimer(new WorkDone());
    cancelTimer(new HoldLimit());
    cancelTimer(new RenewalInterval());
    long call = nextCall();
    ask(Purpose.RELEASE, call, config().store(), new LeaseRevokeRequest(call, session.lease));
  }

  @Override
  void onLeaseRevokeResponse(String from, LeaseRevokeResponse answer) {
    if (isAnswer(Purpose.RELEASE, answer.call())) endRound();
  }

  private void endRound() {
    forgetSession();
    roundsDone++;
    if (roundsDone < config().rounds()) setTimer(new NextRound(), config().pauseBetween());
  }

  // --- The session lives on, or does not ---

  @Override
  void onRenewalInterval(RenewalInterval timer) {
    long call = nextCall();
    session.renewals.put(call, now());
    send(config().store(), new LeaseKeepAliveRequest(call, session.lease));
    setTimer(new RenewalInterval(), seconds(session.ttl) / 3);
  }

  @Override
  void onLeaseKeepAliveResponse(String from, LeaseKeepAliveResponse answer) {
    boolean isUnderWay = session != null && session.renewals.containsKey(answer.call());
    if (!isUnderWay) return;
    if (answer.ttl() == 0) {
      loseSession();
      return;
    }
    long sentAt = session.renewals.remove(answer.call());
    session.renewals.headMap(answer.call()).clear(); // an earlier one can add nothing any more
    relyOnLease(sentAt, answer.ttl());
  }

  // The store began to count no earlier than the request left; one of the two clocks may be fast,
  // and the other slow.
  private void relyOnLease(long sentAt, long ttl) {
    long trusted = seconds(ttl) * (100 - 2 * config().clockErrorPercent()) / 100;
    session.deadline = Math.max(session.deadline, sentAt + trusted);
    setTimer(new SessionDeadline(), Math.max(0, session.deadline - now()));
  }

  private boolean isPastDeadline() {
    return session != null && now() >= session.deadline;
  }

  // A later answer does not bring it back. What is left of it at the store goes, so that nobody
  // waits for it.
  private void loseSession() {
    send(config().store(), new LeaseRevokeRequest(nextCall(), session.lease));
    if (phase == Phase.RELEASING) {
      endRound();
      return;
    }
    if (phase == Phase.OWNER) {
      note("must take the lock for lost");
      emit(new Lost(revision));
    }
    forgetSession();
    setTimer(new NextRound(), config().pauseBetween());
  }

  private void forgetSession() {
    phase = Phase.IDLE;
    session = null;
    revision = 0;
    incrementsDone = 0;
    counter = 0;
    stopAsking();
    cancelTimer(new RenewalInterval());
    cancelTimer(new SessionDeadline());
    cancelTimer(new WorkDone());
    cancelTimer(new HoldLimit());
  }

  // --- Asking ---

  private void ask(Purpose purpose, long call, String to, Dsys.Message message) {
    asked = new Asked(purpose, call, to, message, now());
    askAgain();
  }

  private void askAgain() {
    send(asked.to(), asked.message());
    setTimer(new RequestTimeout(), patience());
  }

  // A watch may rightly be silent for long. But it dies when the store fails over, so it too is
  // asked for again now and then.
  private long patience() {
    long timeout = config().requestTimeout();
    return asked.purpose() == Purpose.WATCH ? 4 * timeout : timeout;
  }

  // No answer means that nothing is known. Only a lease is asked for anew: its time counts from the
  // sending, and one that was granted unseen ends by itself.
  @Override
  void onRequestTimeout(RequestTimeout timer) {
    if (session == null) {
      askForLease();
    } else {
      askAgain();
    }
  }

  // The number alone does not tell: a watch of an earlier life may have that of a call of this one.
  private boolean isAnswer(Purpose purpose, long call) {
    return asked != null && asked.purpose() == purpose && asked.call() == call;
  }

  private void stopAsking() {
    asked = null;
    cancelTimer(new RequestTimeout());
  }

  private long nextCall() {
    lastCall++;
    return lastCall;
  }
}

class Node {
  public static void main(String[] words) {
    Dsys.run(Client::new);
  }
}

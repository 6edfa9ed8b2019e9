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
//   2. Nothing is asked of the resource unless isSafe().

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A place in a queue, or the wish for one. */
final class Seat {
  private static final Pattern NUMBER = Pattern.compile("\\d{10}$");

  final String lock;
  final LockKind kind;
  private final String guid;
  boolean isWanted = true;
  boolean isOwned;
  boolean mayExist; // its creation left, and no answer came
  boolean isSynced; // what is listed now shows whether it exists
  String path; // null: not known, or not there
  long czxid; // the fencing token
  String blocker; // whom it watches

  Seat(String lock, LockKind kind, String guid) {
    this.lock = lock;
    this.kind = kind;
    this.guid = guid;
  }

  String directory() {
    return "/locks/" + lock;
  }

  String pathOf(String name) {
    return directory() + "/" + name;
  }

  String prefix() {
    return switch (kind) {
      case PLAIN -> guid + "-lock-";
      case READ -> guid + "-read-";
      case WRITE -> guid + "-write-";
    };
  }

  String name() {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** The nearest one in front that has to go first, or null. Readers let readers pass. */
  String blockerIn(List<String> children) {
    long number = numberOf(name());
    String nearest = null;
    long nearestNumber = -1;
    for (String child : children) {
      long childNumber = numberOf(child);
      boolean blocks = kind != LockKind.READ || child.contains("-write-");
      if (blocks && nearestNumber < childNumber && childNumber < number) {
        nearest = child;
        nearestNumber = childNumber;
      }
    }
    return nearest;
  }

  /** The place in the queue; -1 for what stands in none. */
  private static long numberOf(String name) {
    Matcher digits = NUMBER.matcher(name);
    return digits.find() ? Long.parseLong(digits.group()) : -1;
  }
}

final class Client extends Handlers {
  /**
   * Why a request was sent: answers of one type mean different things. It is a value and not a
   * lambda to call back, because dsys cannot copy lambdas when it searches.
   */
  private enum Question {
    NONE,
    VERIFY, // connected again: does it still own the lock?
    CREATE, // its znode
    CREATE_DIRECTORY,
    SYNC, // its znode may exist: the server must know of that ...
    FIND, // ... and then it looks for it
    LIST, // who is before it?
    CZXID, // of a znode that it has found again
    WATCH, // tell me when the one before it goes
    DELETE, // its znode
    CLOSE, // its session
  }

  private static final long ANY_VERSION = -1;

  private long lastCall;
  private long roundsDone;
  private boolean isDone;

  // --- Of the round ---
  private final List<Seat> seats = new ArrayList<>(); // the lock's, and behind it the errand's
  private boolean roundIsLost;
  private boolean errandIsDone;
  private long incrementsDone;

  // --- Of the session ---
  private long session; // 0: none
  private long timeout; // as granted
  private long contact; // when the latest answered request was sent
  private long lastZxid;

  // --- Of the connection ---
  private int serverIndex;
  private long openedBy; // the call of the connection; 0: there is none
  private boolean isPausing; // before it tries the next server
  private boolean isConnected;
  private boolean isVerified; // it has seen over this connection that it still owns
  private long events;
  private final Map<Long, Long> sentAt = new TreeMap<>(); // call -> time, until it is answered
  private Question question = Question.NONE;
  private long questionCall;

  // --- Of the resource ---
  private Dsys.Message askedResource; // null: nothing is under way
  private long resourceCall;
  private long counter; // as last read

  /** The lock's seat while it is owned, else null. */
  private Seat owner() {
    return !seats.isEmpty() && seats.get(0).isOwned ? seats.get(0) : null;
  }

  /** The seat that questions are about: the errand's while there is one. */
  private Seat lastSeat() {
    return seats.get(seats.size() - 1);
  }

  private long nextCall() {
    return ++lastCall;
  }

  // --- What happens: first a look at the clock, at last the next question ---

  @Override
  void onStart(List<Dsys.Record> disk) {
    setTimer(new NextRound(), config().firstAfter());
  }

  @Override
  void onTimer(Dsys.Timer timer) {
    lookAtClock();
    super.onTimer(timer);
    advance();
  }

  @Override
  void onMessage(String from, Dsys.Message message) {
    lookAtClock();
    if (from.equals(config().resource()) || isOfConnection(from, message)) {
      super.onMessage(from, message);
    }
    advance();
  }

  // Until the server has accepted the connection, all else that it says is of an earlier one.
  private boolean isOfConnection(String from, Dsys.Message message) {
    if (!from.equals(server()) || openedBy == 0) return false;
    return isConnected || message instanceof ConnectResponse || message instanceof ConnectionClosed;
  }

  // --- What to ask next ---

  private void advance() {
    boolean needsEnsemble = session != 0 || !seats.isEmpty();
    if (openedBy == 0 && !isPausing && needsEnsemble) {
      connect();
      return;
    }
    if (question != Question.NONE || !isConnected) return;
    if (owner() != null && !isVerified) {
      ask(Question.VERIFY, new GetDataRequest(nextCall(), owner().path, false));
    } else if (!seats.isEmpty()) {
      advanceSeat(lastSeat());
    } else if (isDone) {
      ask(Question.CLOSE, new CloseSessionRequest(nextCall()));
    }
  }

  private void advanceSeat(Seat seat) {
    if (seat.path == null && seat.mayExist) {
      find(seat);
    } else if (!seat.isWanted) {
      leave(seat);
    } else if (seat.isOwned || seat.blocker != null) {
      return; // it works, or waits
    } else if (seat.path == null) {
      take(seat);
    } else {
      ask(Question.LIST, new GetChildrenRequest(nextCall(), seat.directory(), false));
    }
  }

  /** The request must carry the latest call. */
  private void ask(Question next, Dsys.Message request) {
    question = next;
    questionCall = lastCall;
    sentAt.put(lastCall, now());
    send(server(), request);
    watchClock();
  }

  /** Takes an answer in, and tells which question it settles: none, if that is not under way. */
  private Question settle(long call, long zxid) {
    seeZxid(zxid);
    hearAnswer(call);
    if (call != questionCall) return Question.NONE;
    Question settled = question;
    question = Question.NONE;
    return settled;
  }

  // --- Taking a seat ---

  @Override
  void onNextRound(NextRound timer) {
    emit(new Requested(config().lock()));
    incrementsDone = 0;
    errandIsDone = config().errand().isEmpty();
    roundIsLost = false;
    seats.add(newSeat(config().lock(), config().kind()));
    if (config().acquireTimeout() > 0) setTimer(new AcquireTimeout(), config().acquireTimeout());
  }

  private Seat newSeat(String lock, LockKind kind) {
    return new Seat(lock, kind, HexFormat.of().toHexDigits(random().nextLong(), 12));
  }

  private void take(Seat seat) {
    seat.mayExist = true;
    seat.isSynced = false;
    ask(Question.CREATE, new CreateRequest(
        nextCall(), seat.pathOf(seat.prefix()), self(), CreateMode.EPHEMERAL_SEQUENTIAL));
  }

  // The answer for the directory needs no look: there is one now, whoever made it.
  @Override
  void onCreateResponse(String from, CreateResponse message) {
    if (settle(message.call(), message.zxid()) != Question.CREATE) return;
    Seat seat = lastSeat();
    seat.mayExist = false;
    switch (message.error()) {
      case NO_NODE -> ask(Question.CREATE_DIRECTORY,
          new CreateRequest(nextCall(), seat.directory(), "", CreateMode.CONTAINER));
      case NONE -> {
        seat.path = message.path();
        seat.czxid = message.stat().czxid();
      }
      default -> disconnect(); // the session is about to end
    }
  }

  // Was it created? A server that lags behind must not answer that from what it knew.
  private void find(Seat seat) {
    if (seat.isSynced) {
      ask(Question.FIND, new GetChildrenRequest(nextCall(), seat.directory(), false));
    } else {
      ask(Question.SYNC, new SyncRequest(nextCall(), seat.directory()));
    }
  }

  @Override
  void onSyncResponse(String from, SyncResponse message) {
    if (settle(message.call(), message.zxid()) == Question.SYNC) lastSeat().isSynced = true;
  }

  @Override
  void onGetChildrenResponse(String from, GetChildrenResponse message) {
    Question settled = settle(message.call(), message.zxid());
    if (settled == Question.FIND) found(message.children());
    if (settled == Question.LIST) ownOrWait(message.children());
  }

  private void found(List<String> children) {
    Seat seat = lastSeat();
    seat.mayExist = false;
    for (String name : children) {
      if (!name.startsWith(seat.prefix())) continue;
      note("finds its znode " + name);
      seat.path = seat.pathOf(name);
    }
  }

  // --- Waiting ---

  private void ownOrWait(List<String> children) {
    Seat seat = lastSeat();
    if (!seat.isWanted) return; // it has given up in between
    if (!children.contains(seat.name())) {
      seats.set(seats.size() - 1, newSeat(seat.lock, seat.kind)); // it has gone: once more
      return;
    }
    String blocker = seat.blockerIn(children);
    if (blocker != null) {
      watch(seat, blocker);
    } else if (seat.czxid != 0) {
      own(seat);
    } else { // it was found again, and not seen when it was created
      ask(Question.CZXID, new GetDataRequest(nextCall(), seat.path, false));
    }
  }

  // With getData nothing is watched that is not there: then it looks again at once.
  private void watch(Seat seat, String blocker) {
    seat.blocker = seat.pathOf(blocker);
    ask(Question.WATCH, new GetDataRequest(nextCall(), seat.blocker, true));
  }

  @Override
  void onGetDataResponse(String from, GetDataResponse message) {
    Question settled = settle(message.call(), message.zxid());
    boolean isThere = message.error() == Error.NONE;
    if (settled == Question.WATCH && !isThere) lastSeat().blocker = null;
    if (settled == Question.CZXID && isThere) lastSeat().czxid = message.stat().czxid();
    if (settled == Question.VERIFY && owner() != null) verify(isThere);
  }

  @Override
  void onWatchedEvent(String from, WatchedEvent message) {
    seeZxid(message.zxid());
    events++;
    for (Seat seat : seats) {
      if (message.path().equals(seat.blocker)) seat.blocker = null;
    }
  }

  // --- Leaving ---

  @Override
  void onAcquireTimeout(AcquireTimeout timer) {
    if (seats.isEmpty() || !seats.get(0).isWanted || owner() != null) return;
    emit(new GaveUp(config().lock()));
    seats.get(0).isWanted = false;
  }

  private void leave(Seat seat) {
    if (seat.path == null) {
      left();
      advance();
    } else {
      ask(Question.DELETE, new DeleteRequest(nextCall(), seat.path, ANY_VERSION));
    }
  }

  // That it is there no more is as good as having removed it.
  @Override
  void onDeleteResponse(String from, DeleteResponse message) {
    if (settle(message.call(), message.zxid()) == Question.DELETE) left();
  }

  private void left() {
    seats.remove(seats.size() - 1);
    if (owner() != null) {
      errandIsDone = true;
      writeCounter();
    } else if (seats.isEmpty()) {
      endRound();
    }
  }

  private void endRound() {
    cancelTimer(new AcquireTimeout());
    if (!roundIsLost) roundsDone++;
    isDone = roundsDone >= config().rounds();
    if (!isDone) setTimer(new NextRound(), config().pauseBetween());
  }

  // --- The lock is owned ---

  private void own(Seat seat) {
    emit(new Acquired(seat.lock, seat.czxid, session, seat.kind));
    seat.isOwned = true;
    boolean isErrand = seat != seats.get(0);
    if (isErrand) {
      release(seat);
      return;
    }
    isVerified = true;
    cancelTimer(new AcquireTimeout());
    if (config().increments() > 0) {
      readCounter();
    } else {
      setTimer(new WorkDone(), config().work());
    }
  }

  // It shows the token before anything rests on what is there. Readers show none.
  private void readCounter() {
    boolean isShared = owner().kind == LockKind.READ;
    askResource(new ReadRequest(nextCall(), isShared ? 0 : owner().czxid));
  }

  private void writeCounter() {
    Seat seat = owner();
    if (seat.kind == LockKind.READ || config().increments() == 0) {
      release(seat);
    } else {
      askResource(new WriteRequest(nextCall(), seat.czxid, counter + 1));
    }
  }

  @Override
  void onResourceReply(String from, ResourceReply message) {
    if (askedResource == null || message.call() != resourceCall || owner() == null) return;
    boolean wasRead = askedResource instanceof ReadRequest;
    forgetResource();
    if (!message.accepted()) {
      lose();
      return;
    }
    counter = message.value();
    if (wasRead) {
      setTimer(new WorkDone(), config().work());
      return;
    }
    incrementsDone++;
    if (incrementsDone < config().increments()) {
      readCounter();
    } else {
      release(owner());
    }
  }

  @Override
  void onWorkDone(WorkDone timer) {
    if (owner() == null) return;
    if (errandIsDone) {
      writeCounter();
    } else {
      seats.add(newSeat(config().errand(), LockKind.PLAIN));
    }
  }

  private void release(Seat seat) {
    emit(new Released(seat.lock, seat.czxid));
    seat.isOwned = false;
    seat.isWanted = false;
  }

  // What is left of its znodes goes as soon as it can, so that nobody waits for them.
  private void lose() {
    note("must take the lock for lost");
    roundIsLost = true;
    for (Seat seat : seats) {
      if (seat.isOwned) emit(new Lost(seat.lock, seat.czxid));
      seat.isOwned = false;
      seat.isWanted = false;
    }
    forgetResource();
    cancelTimer(new WorkDone());
  }

  // --- The resource ---

  /** It is connected, and has seen its znode over this connection. */
  private boolean isSafe() {
    return isConnected && isVerified && owner() != null;
  }

  /** The request must carry the latest call. */
  private void askResource(Dsys.Message request) {
    askedResource = request;
    resourceCall = lastCall;
    repeatRequest();
  }

  @Override
  void onRequestTimeout(RequestTimeout timer) {
    repeatRequest();
  }

  private void repeatRequest() {
    if (askedResource == null || !isSafe()) return;
    send(config().resource(), askedResource);
    setTimer(new RequestTimeout(), config().requestTimeout());
  }

  private void forgetResource() {
    askedResource = null;
    cancelTimer(new RequestTimeout());
  }

  // --- The connection ---

  private String server() {
    return config().servers().get(serverIndex);
  }

  private void connect() {
    openedBy = nextCall();
    sentAt.put(openedBy, now());
    send(server(), new ConnectRequest(openedBy, session, lastZxid, config().sessionTimeout()));
    setTimer(new ReadTimeout(), seconds(1));
  }

  @Override
  void onConnectResponse(String from, ConnectResponse message) {
    if (isConnected || message.call() != openedBy) return;
    if (message.session() == 0) {
      loseSession();
      return;
    }
    session = message.session();
    timeout = message.timeout();
    isConnected = true;
    events = 0;
    hearAnswer(message.call());
    setTimer(new PingInterval(), timeout / 3);
  }

  private void verify(boolean isThere) {
    if (!isThere) {
      lose();
      return;
    }
    isVerified = true;
    note("still owns the lock");
    repeatRequest();
  }

  // The next server must not be behind what this one has shown.
  private void seeZxid(long zxid) {
    lastZxid = Math.max(lastZxid, zxid);
  }

  @Override
  void onConnectionClosed(String from, ConnectionClosed message) {
    if (message.call() >= openedBy) disconnect();
  }

  // Of the session nothing is known, and of the last question neither.
  private void disconnect() {
    serverIndex = (serverIndex + 1) % config().servers().size();
    hangUp();
    isPausing = true;
    setTimer(new ReconnectPause(), config().reconnectPause());
  }

  private void hangUp() {
    openedBy = 0;
    isConnected = false;
    isVerified = false;
    question = Question.NONE;
    sentAt.clear();
    for (Seat seat : seats) {
      seat.isSynced = false;
      seat.blocker = null; // watches live on the connection
    }
    cancelTimer(new PingInterval());
    cancelTimer(new ReadTimeout());
  }

  @Override
  void onReconnectPause(ReconnectPause timer) {
    isPausing = false;
  }

  @Override
  void onPingInterval(PingInterval timer) {
    if (!isConnected) return; // the look at the clock has just ended the connection
    long call = nextCall();
    sentAt.put(call, now());
    send(server(), new PingRequest(call));
    setTimer(new PingInterval(), timeout / 3);
  }

  @Override
  void onPingResponse(String from, PingResponse message) {
    seeZxid(message.zxid());
    hearAnswer(message.call());
    if (message.events() > events) disconnect(); // one was lost
  }

  // --- The session ---

  // The ensemble heard of the session no earlier than the request was sent.
  private void hearAnswer(long call) {
    if (!sentAt.containsKey(call)) return;
    contact = Math.max(contact, sentAt.remove(call));
    watchClock();
  }

  // The ensemble's clock may be fast, and this one slow.
  private long deadline() {
    return contact + timeout * (100 - 2 * config().clockErrorPercent()) / 100;
  }

  // Any question that has been under way for so long counts as silence.
  private long silentFrom() {
    long since = contact;
    for (long time : sentAt.values()) since = Math.min(since, time);
    return since + timeout * 2 / 3;
  }

  private void watchClock() {
    setTimer(new ReadTimeout(), Math.max(0, silentFrom() - now()));
    setTimer(new SessionDeadline(), Math.max(0, deadline() - now()));
  }

  private void lookAtClock() {
    if (isConnected && now() >= silentFrom()) disconnect();
    if (owner() != null && now() >= deadline()) lose();
  }

  @Override
  void onReadTimeout(ReadTimeout timer) {
    if (openedBy != 0 && !isConnected) disconnect();
  }

  @Override
  void onSessionDeadline(SessionDeadline timer) {
    // onTimer has looked at the clock.
  }

  // Its znodes have gone with it. Who only waited stands in the queue again.
  private void loseSession() {
    note("learns that its session has ended");
    hangUp();
    session = 0;
    if (owner() != null) lose();
    if (seats.isEmpty()) return;
    boolean onlyWaited = seats.get(0).isWanted;
    seats.clear();
    if (onlyWaited) {
      seats.add(newSeat(config().lock(), config().kind()));
    } else {
      endRound();
    }
  }

  @Override
  void onCloseSessionResponse(String from, CloseSessionResponse message) {
    if (settle(message.call(), message.zxid()) != Question.CLOSE) return;
    hangUp();
    session = 0;
    cancelTimer(new SessionDeadline());
  }
}

class Node {
  public static void main(String[] words) {
    Dsys.run(Client::new);
  }
}

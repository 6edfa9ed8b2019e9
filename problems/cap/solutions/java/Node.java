// A replica of the store. Consistent: majorities of stamped copies (Attiya, Bar-Noy and Dolev,
// 1995), and every read writes back what it returns. Available: a set of updates that replicas
// exchange.
//
// Invariants:
//   1. What a message says of this replica is on its disk before the message leaves.
//   2. A copy is only replaced by a newer one.
//   3. Of each origin the first so many updates are known, without gaps.

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

final class Replica extends Handlers {
  /** One request of a client, in its first round or its second. */
  private static final class Work {
    final Request request;
    final Set<String> heard = new TreeSet<>(); // who has answered in this round
    Copy latest = new Copy(); // of those; in the second round what is to be stored
    boolean isStoring;

    Work(Request request) {
      this.request = request;
    }
  }

  // --- On disk ---
  private final Map<String, Copy> copies = new TreeMap<>(); // by key
  private final Map<String, List<Update>> updates = new TreeMap<>(); // by origin

  // --- In memory ---
  private final Map<String, Long> calls = new TreeMap<>(); // the last one of each client
  private final Map<String, Work> works = new TreeMap<>(); // by client
  // Clients that wait for what they have seen elsewhere.
  private final Map<String, Request> patient = new TreeMap<>();

  @Override
  void onStart(List<Dsys.Record> disk) {
    for (Dsys.Record record : disk) recover(record);
    if (!disk.isEmpty()) sync(); // a crash may have left records that no sync has covered
    if (config().mode() == Mode.AVAILABLE) {
      setTimer(new GossipInterval(), config().gossipInterval());
    }
  }

  private void recover(Dsys.Record record) {
    if (record instanceof Stored stored) {
      copies.put(stored.key(), stored.copy());
    } else if (record instanceof Accepted accepted) {
      take(accepted.update());
    }
  }

  @Override
  void onRequest(String from, Request message) {
    if (message.call() <= calls.getOrDefault(from, 0L)) return; // it came twice
    calls.put(from, message.call());
    if (config().mode() == Mode.AVAILABLE) {
      patient.put(from, message);
      answerPatient();
      return;
    }
    works.put(from, new Work(message));
    setTimer(new RequestTimeout(from), config().answerWithin());
    askAll(new Query(from, message.call(), message.key()));
  }

  // --- A consistent store ---

  // Itself last: its own answer comes at once, and may end the round.
  private void askAll(Dsys.Message message) {
    for (String replica : config().replicas()) {
      if (!replica.equals(self())) send(replica, message);
    }
    if (config().replicas().contains(self())) tell(self(), message);
  }

  private void tell(String receiver, Dsys.Message message) {
    if (receiver.equals(self())) {
      onMessage(receiver, message);
    } else {
      send(receiver, message);
    }
  }

  @Override
  void onQuery(String from, Query message) {
    tell(from, new QueryReply(message.client(), message.call(), copyOf(message.key())));
  }

  @Override
  void onStore(String from, Store message) {
    if (isOlder(copyOf(message.key()).stamp(), message.copy().stamp())) {
      copies.put(message.key(), message.copy());
      write(new Stored(message.key(), message.copy()));
      sync();
    }
    tell(from, new StoreReply(message.client(), message.call()));
  }

  @Override
  void onQueryReply(String from, QueryReply message) {
    Work work = workOf(message.client(), message.call());
    if (work == null || work.isStoring) return;
    work.heard.add(from);
    if (isOlder(work.latest.stamp(), message.copy().stamp())) work.latest = message.copy();
    if (!hasMajority(work)) return;
    if (work.request.action() != Action.GET) {
      Stamp stamp = new Stamp(work.latest.stamp().counter() + 1, message.client(), message.call());
      work.latest = new Copy(stamp, work.request.value());
    } else if (work.latest.stamp().counter() == 0) {
      finish(message.client(), Outcome.DONE); // never written: nothing to write back
      return;
    }
    work.isStoring = true;
    work.heard.clear();
    askAll(new Store(message.client(), message.call(), work.request.key(), work.latest));
  }

  @Override
  void onStoreReply(String from, StoreReply message) {
    Work work = workOf(message.client(), message.call());
    if (work == null || !work.isStoring) return;
    work.heard.add(from);
    if (hasMajority(work)) finish(message.client(), Outcome.DONE);
  }

  // A new value that has been sent out may yet be read, so its write cannot be called unavailable.
  @Override
  void onRequestTimeout(RequestTimeout timer) {
    Work work = works.get(timer.client());
    boolean isUnknown = work.isStoring && work.request.action() != Action.GET;
    finish(timer.client(), isUnknown ? Outcome.UNKNOWN : Outcome.UNAVAILABLE);
  }

  private void finish(String client, Outcome outcome) {
    Work work = works.remove(client);
    cancelTimer(new RequestTimeout(client));
    boolean hasValue = work.request.action() == Action.GET && work.latest.stamp().counter() > 0
        && outcome == Outcome.DONE;
    List<Long> values = hasValue ? List.of(work.latest.value()) : List.of();
    send(client, new Reply(work.request.call(), outcome, values, List.of()));
  }

  private Copy copyOf(String key) {
    return copies.getOrDefault(key, new Copy());
  }

  // Null if that request is over: answers to an older one do not count.
  private Work workOf(String client, long call) {
    Work work = works.get(client);
    return work != null && work.request.call() == call ? work : null;
  }

  private boolean hasMajority(Work work) {
    return 2 * work.heard.size() > config().replicas().size();
  }

  // Stamps in their order; c2 comes before c10.
  private static boolean isOlder(Stamp one, Stamp other) {
    if (one.counter() != other.counter()) return one.counter() < other.counter();
    if (one.client().equals(other.client())) return one.call() < other.call();
    return numberOf(one.client()) < numberOf(other.client());
  }

  private static int numberOf(String client) {
    boolean isNobody = client.equals("-"); // the key was never written
    return isNobody ? 0 : Integer.parseInt(client.substring(1));
  }

  // --- An available store ---

  private List<Known> seen() {
    List<Known> clock = new ArrayList<>();
    for (String origin : updates.keySet()) clock.add(new Known(origin, countOf(origin)));
    return clock;
  }

  private long countOf(String origin) {
    return updates.getOrDefault(origin, List.of()).size();
  }

  private static long countIn(List<Known> clock, String origin) {
    for (Known known : clock) {
      if (known.origin().equals(origin)) return known.updates();
    }
    return 0;
  }

  // Only the next one of its origin: a count cannot tell of gaps.
  private boolean take(Update update) {
    if (update.number() != countOf(update.origin()) + 1) return false;
    updates.putIfAbsent(update.origin(), new ArrayList<>());
    updates.get(update.origin()).add(update);
    return true;
  }

  private void answerPatient() {
    for (String client : List.copyOf(patient.keySet())) {
      if (!knowsAll(patient.get(client).after())) continue;
      Request request = patient.remove(client);
      List<Long> values = List.of();
      if (request.action() == Action.GET) {
        values = valuesOf(request.key());
      } else {
        accept(request);
      }
      send(client, new Reply(request.call(), Outcome.DONE, values, seen()));
    }
  }

  private boolean knowsAll(List<Known> clock) {
    for (Known known : clock) {
      if (countOf(known.origin()) < known.updates()) return false;
    }
    return true;
  }

  private void accept(Request request) {
    Update update = new Update(self(), countOf(self()) + 1, request.action(), request.key(),
        request.value(), List.copyOf(seen()), wallClock());
    write(new Accepted(update));
    sync();
    take(update);
  }

  private List<Long> valuesOf(String key) {
    List<Update> all = updatesOf(key);
    // The first tells for all: clients do not mix.
    boolean isCount = !all.isEmpty() && all.get(0).action() == Action.INCREMENT;
    if (isCount) return List.of(sumOf(all));
    Set<Long> values = new TreeSet<>();
    for (Update one : all) {
      if (one.action() != Action.REMOVE && !isGone(one, all)) values.add(one.value());
    }
    return List.copyOf(values);
  }

  private List<Update> updatesOf(String key) {
    List<Update> all = new ArrayList<>();
    for (List<Update> ofOrigin : updates.values()) {
      for (Update one : ofOrigin) {
        if (one.key().equals(key)) all.add(one);
      }
    }
    return all;
  }

  private static long sumOf(List<Update> increments) {
    long sum = 0;
    for (Update one : increments) sum += one.value();
    return sum;
  }

  // Only an update that knew of it can undo it: two that did not know of each other both stay.
  private static boolean isGone(Update one, List<Update> all) {
    for (Update other : all) {
      boolean knewIt = countIn(other.seen(), one.origin()) >= one.number();
      boolean removesIt = other.action() == Action.REMOVE && other.value() == one.value();
      if (knewIt && (other.action() == Action.PUT || removesIt)) return true;
    }
    return false;
  }

  @Override
  void onGossipInterval(GossipInterval timer) {
    Digest digest = new Digest(seen());
    for (String replica : peers()) send(replica, digest);
    setTimer(timer, config().gossipInterval());
  }

  // Also what it has heard from others: the origin may be down.
  @Override
  void onDigest(String from, Digest message) {
    List<Update> lacking = new ArrayList<>();
    for (String origin : updates.keySet()) {
      List<Update> known = updates.get(origin);
      long count = countIn(message.seen(), origin);
      if (count < known.size()) lacking.addAll(known.subList((int) count, known.size()));
    }
    if (!lacking.isEmpty()) send(from, new Updates(lacking));
  }

  @Override
  void onUpdates(String from, Updates message) {
    boolean hasNews = false;
    for (Update update : message.updates()) {
      if (!take(update)) continue;
      write(new Accepted(update));
      hasNews = true;
    }
    if (!hasNews) return;
    sync();
    answerPatient();
  }
}

class Node {
  public static void main(String[] words) {
    Dsys.run(Replica::new);
  }
}

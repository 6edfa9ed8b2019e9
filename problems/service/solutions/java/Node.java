// Both halves of a service framework: a registry that keeps its latest states, and a caller that
// takes instances in turns.

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

record Watcher(String name, String service) implements Comparable<Watcher> {
  @Override
  public int compareTo(Watcher other) {
    int byName = name.compareTo(other.name);
    return byName != 0 ? byName : service.compareTo(other.service);
  }
}

/** What a watcher knows. It has its own list, because its revision may be dropped meanwhile. */
record Known(long revision, List<Instance> list) {}

/** A request that is not answered yet. */
final class Work {
  final String sender;
  final Call call;
  final long due;
  final List<String> tried = new ArrayList<>(); // the address of each attempt
  Long calledAt; // null while no attempt is under way
  boolean inDoubt; // an attempt may have been done

  Work(String sender, Call call, long due) {
    this.sender = sender;
    this.call = call;
    this.due = due;
  }

  int attempts() {
    return tried.size();
  }

  String lastAddress() {
    return tried.get(tried.size() - 1);
  }

  /** The same in every attempt and caller. */
  String key() {
    return call.key().isEmpty() ? Long.toUnsignedString(call.request()) : call.key();
  }
}

final class Framework extends Handlers {
  private static final long REVISIONS_PER_LIFE = 1_000_000; // no life has as many changes
  private static final long TOKEN = 100; // the budget counts hundredths

  private long revision; // a registry's latest; that of a caller's list, or 0 without one

  // --- A registry's ---
  private final Map<Long, Map<String, Registration>> states = new TreeMap<>(); // by revision, id
  private final Set<String> ended = new TreeSet<>(); // ids that have deregistered
  private final Map<Watcher, Known> watches = new TreeMap<>();

  // --- A caller's ---
  private Map<String, String> instances = new TreeMap<>(); // id: address
  private final Map<String, Long> leftAt = new TreeMap<>(); // of addresses no longer listed
  private final List<String> turns = new ArrayList<>(); // the address called last is the last
  private final Map<Long, Work> works = new TreeMap<>(); // by request
  private final Map<String, Integer> failures = new TreeMap<>(); // in a row, by address
  private final Map<String, Long> openUntil = new TreeMap<>(); // counts only after enough failures
  private long budget;

  @Override
  void onStart(List<Dsys.Record> disk) {
    if (config().role() == Role.REGISTRY) {
      long life = disk.size() + 1;
      write(new Started(life));
      sync(); // or the next life might use the same revisions
      revision = life * REVISIONS_PER_LIFE;
      states.put(revision, new TreeMap<>());
    } else {
      budget = TOKEN * config().retryBurst();
      ask();
    }
  }

  // --- The registry ---

  @Override
  void onRegistration(String from, Registration message) {
    String id = message.instance().id();
    send(from, new Registered(id));
    if (ended.contains(id)) return;
    setTimer(new LeaseEnd(id), config().lease());
    if (states.get(revision).containsKey(id)) return; // a renewal is no change
    Map<String, Registration> state = copyOfLatest();
    state.put(id, message);
    change(state);
  }

  @Override
  void onDeregistration(String from, Deregistration message) {
    send(from, new Deregistered(message.id()));
    ended.add(message.id());
    remove(message.id());
  }

  @Override
  void onLeaseEnd(LeaseEnd timer) {
    remove(timer.id());
  }

  private void remove(String id) {
    Map<String, Registration> state = copyOfLatest();
    if (state.remove(id) != null) change(state);
  }

  /** A revision names the same lists for ever, so a change is made in a copy. */
  private Map<String, Registration> copyOfLatest() {
    return new TreeMap<>(states.get(revision));
  }

  private void change(Map<String, Registration> state) {
    revision++;
    states.put(revision, state);
    states.remove(revision - config().revisionsKept());
    tell();
  }

  /** In the order of the ids. */
  private List<Instance> listOf(String service, long atRevision) {
    List<Instance> list = new ArrayList<>();
    for (Registration one : states.get(atRevision).values()) {
      if (one.service().equals(service)) list.add(one.instance());
    }
    return list;
  }

  @Override
  void onLookup(String from, Lookup message) {
    long asked = message.revision() == 0 ? revision : message.revision();
    if (!states.containsKey(asked)) {
      send(from, new Compacted(message.service(), asked));
      return;
    }
    List<Instance> rest = listOf(message.service(), asked);
    rest.removeIf(one -> one.id().compareTo(message.after()) <= 0);
    boolean isLast = message.limit() == 0 || rest.size() <= message.limit();
    List<Instance> part = isLast ? rest : rest.subList(0, (int) message.limit());
    send(from, new Instances(message.service(), asked, part, isLast));
  }

  @Override
  void onWatch(String from, Watch message) {
    Watcher watcher = new Watcher(from, message.service());
    long since = message.revision();
    watches.remove(watcher);
    if (!states.containsKey(since)) {
      send(from, new Compacted(message.service(), since));
      return;
    }
    watches.put(watcher, new Known(since, listOf(message.service(), since)));
    tell();
  }

  /** Answers the watches whose list differs from the latest. */
  private void tell() {
    for (Watcher watcher : List.copyOf(watches.keySet())) {
      Known known = watches.get(watcher);
      List<Instance> latest = listOf(watcher.service(), revision);
      if (latest.equals(known.list())) continue;
      watches.remove(watcher);
      List<Instance> joined = without(latest, known.list());
      List<String> left = without(known.list(), latest).stream().map(Instance::id).toList();
      send(watcher.name(),
          new Changes(watcher.service(), known.revision(), revision, joined, left));
    }
  }

  private static <T> List<T> without(List<T> list, List<T> others) {
    List<T> rest = new ArrayList<>(list);
    rest.removeAll(others);
    return rest;
  }

  // --- The caller: who is there ---

  private void ask() {
    Dsys.Message question = revision == 0 ? wholeList() : new Watch(config().service(), revision);
    send(config().registry(), question);
    setTimer(new WatchInterval(), config().watchInterval());
  }

  private Lookup wholeList() {
    return new Lookup(config().service(), 0, "", 0);
  }

  @Override
  void onWatchInterval(WatchInterval timer) {
    ask();
  }

  @Override
  void onInstances(String from, Instances message) {
    if (Long.compareUnsigned(message.revision(), revision) > 0) {
      take(message.revision(), new TreeMap<>(), message.instances());
    }
  }

  @Override
  void onChanges(String from, Changes message) {
    if (message.since() != revision) return;
    Map<String, String> kept = new TreeMap<>(instances);
    for (String id : message.left()) kept.remove(id);
    take(message.revision(), kept, message.joined());
  }

  @Override
  void onCompacted(String from, Compacted message) {
    if (message.revision() == revision) send(from, wholeList());
  }

  private void take(long newer, Map<String, String> kept, List<Instance> joined) {
    // All count as having left; that is taken back below for those that stay.
    for (String address : instances.values()) leftAt.put(address, now());
    revision = newer;
    instances = kept;
    for (Instance one : joined) {
      instances.put(one.id(), one.address());
      if (!turns.contains(one.address())) turns.add(one.address());
    }
    for (String address : instances.values()) leftAt.remove(address);
    ask();
  }

  /** The addresses that may be called now, in the order of their turns. */
  private List<String> usable() {
    Set<String> listed = listed();
    List<String> usable = new ArrayList<>();
    for (String address : turns) {
      if (listed.contains(address) && mayCall(address)) usable.add(address);
    }
    return usable;
  }

  /** When most addresses vanish at once, the registry is more likely wrong than they are dead. */
  private Set<String> listed() {
    Set<String> listed = new HashSet<>(instances.values());
    List<String> missed = new ArrayList<>();
    for (String address : leftAt.keySet()) {
      if (now() - leftAt.get(address) < config().grace()) missed.add(address);
    }
    if (missed.size() > listed.size()) listed.addAll(missed);
    return listed;
  }

  private boolean mayCall(String address) {
    boolean isClosed = failures.getOrDefault(address, 0) < config().openAfter();
    return isClosed || now() > openUntil.get(address);
  }

  // --- The caller: calls ---

  @Override
  void onCall(String from, Call message) {
    if (works.containsKey(message.request())) return;
    budget = Math.min(budget + config().retryPercent(), TOKEN * config().retryBurst());
    Work work = new Work(from, message, now() + message.within());
    works.put(message.request(), work);
    attempt(work);
  }

  @Override
  void onRetryPause(RetryPause timer) {
    attempt(works.get(timer.request()));
  }

  private void attempt(Work work) {
    long patience = Math.min(config().callTimeout(), work.due - now());
    List<String> usable = usable();
    if (patience <= config().travelTime() || usable.isEmpty()) {
      giveUp(work);
      return;
    }
    List<String> untried = without(usable, work.tried);
    String address = untried.isEmpty() ? usable.get(0) : untried.get(0);
    turns.remove(address);
    turns.add(address);
    openUntil.put(address, now() + patience); // if this is a probe, it is the only one
    work.tried.add(address);
    work.calledAt = now();
    long request = work.call.request();
    long within = patience - config().travelTime();
    send(address, new Call(request, work.attempts(), work.call.action(), work.key(), within));
    setTimer(new CallTimeout(request, work.attempts()), patience);
  }

  @Override
  void onCallReply(String from, CallReply message) {
    Work work = works.get(message.request());
    boolean isWaiting = work != null && work.calledAt != null;
    if (isWaiting && message.attempt() == work.attempts() && from.equals(work.lastAddress())) {
      cancelTimer(new CallTimeout(message.request(), message.attempt()));
      endedWith(work, message.status());
    }
  }

  @Override
  void onCallTimeout(CallTimeout timer) {
    endedWith(works.get(timer.request()), Status.TIMED_OUT);
  }

  private void endedWith(Work work, Status status) {
    String address = work.lastAddress();
    emit(new Attempted(address, status, now() - work.calledAt));
    work.calledAt = null;
    if (status == Status.OK || status == Status.INVALID) {
      failures.remove(address);
      answer(work, status);
      return;
    }
    failures.put(address, failures.getOrDefault(address, 0) + 1);
    openUntil.put(address, now() + config().openTime());
    if (status == Status.TIMED_OUT || status == Status.UNKNOWN) work.inDoubt = true;
    retryOrGiveUp(work, status);
  }

  private void retryOrGiveUp(Work work, Status status) {
    boolean isHarmless = work.call.action() != Action.CHARGE || config().knowsKeys();
    boolean mayRepeat = status == Status.REFUSED || (status == Status.TIMED_OUT && isHarmless);
    boolean canAfford = work.attempts() < config().attempts() && budget >= TOKEN;
    long limit = Math.min(config().backoff() << (work.attempts() - 1), config().backoffMax());
    long pause = random().between(0, limit - 1);
    if (!mayRepeat || !canAfford || now() + pause > work.due) {
      giveUp(work);
      return;
    }
    budget -= TOKEN;
    setTimer(new RetryPause(work.call.request()), pause);
  }

  private void giveUp(Work work) {
    answer(work, work.inDoubt ? Status.UNKNOWN : Status.UNAVAILABLE);
  }

  private void answer(Work work, Status status) {
    works.remove(work.call.request());
    send(work.sender, new CallReply(work.call.request(), work.call.attempt(), status));
  }
}

class Node {
  public static void main(String[] words) {
    Dsys.run(Framework::new);
  }
}

// A load balancer: smooth turns, the better of two by load, probes, ejection and retries.
//
// It has no disk. What must hold: a call counts as in flight from the pick to its end, and it ends
// once, by an answer, an error or a time-out.

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What the balancer knows of a backend. */
final class Known {
  final String name;
  long weight;
  State state = State.AVAILABLE;
  long since; // when it joined or came back
  long answered; // the latest probe that counts as answered
  long goodProbes; // in a row, as the next three
  long failedProbes;
  long failedCalls;
  long ejections;
  long reported; // requests that it had at its latest probe

  Known(String name, long since, long answered) {
    this.name = name;
    this.since = since;
    this.answered = answered;
  }
}

/** A request with a call under way. The last backend that was tried has it now. */
final class Open {
  final String client;
  final List<String> tried = new ArrayList<>();
  boolean isAnswered; // one that was tried before has served it, though late

  Open(String client) {
    this.client = client;
  }
}

final class Balancer extends Handlers {
  private long version;
  private Map<String, Known> backends = new LinkedHashMap<>(); // their order decides between equals
  private final Map<String, Long> credit = new TreeMap<>(); // of each backend, for the next turn
  private final Map<Long, Open> open = new TreeMap<>();
  // Calls; also of a backend that has left the list.
  private final Map<String, Long> inFlight = new TreeMap<>();
  private long probe;
  private long requests;
  private long retries;

  @Override
  void onStart(List<Dsys.Record> disk) {
    adopt(config().backends());
    beginRotation();
    setTimer(new ProbeInterval(), config().probeInterval());
  }

  private void beginRotation() {
    long round = totalWeight(backends.values());
    if (round == 0) return;
    long first = config().firstTurn() != null ? config().firstTurn() : random().nextInt(1_000_000);
    long turns = Long.remainderUnsigned(first, round);
    for (long turn = 0; turn < turns; turn++) takeTurn(backends.values());
  }

  // --- A request comes, and its call ends ---

  @Override
  void onRequest(String from, Request message) {
    if (open.containsKey(message.request())) return;
    open.put(message.request(), new Open(from));
    requests++;
    call(message.request());
  }

  private void call(long request) {
    List<String> tried = open.get(request).tried;
    Known known = pick(tried);
    if (known == null) {
      answer(request, Status.UNAVAILABLE);
      return;
    }
    tried.add(known.name);
    inFlight.merge(known.name, 1L, Long::sum);
    send(known.name, new Call(request, tried.size()));
    setTimer(new CallTimeout(request, tried.size()), config().callTimeout());
  }

  @Override
  void onCallReply(String from, CallReply message) {
    endCall(message.request(), message.attempt(), message.status());
    Open one = open.get(message.request());
    if (one != null && message.status() == Status.OK && !one.isAnswered) {
      one.isAnswered = true; // the call that is under way runs to its end
      send(one.client, new Response(message.request(), Status.OK));
    }
  }

  @Override
  void onCallTimeout(CallTimeout timer) {
    endCall(timer.request(), timer.attempt(), Status.FAILED);
  }

  private void endCall(long request, long attempt, Status status) {
    Open one = open.get(request);
    if (one == null || one.tried.size() != attempt) return; // it had ended before
    cancelTimer(new CallTimeout(request, attempt));
    String name = last(one.tried);
    inFlight.merge(name, -1L, Long::sum);
    Known known = backends.get(name);
    if (known != null) countOutcome(known, status);
    if (status == Status.OK || one.isAnswered) {
      answer(request, Status.OK);
    } else if (mayRetry(attempt)) {
      retries++;
      call(request);
    } else {
      answer(request, Status.FAILED);
    }
  }

  private boolean mayRetry(long attempt) {
    long budget = config().retryPercent() * requests + 100 * config().retryBurst();
    return attempt < config().attempts() && 100 * retries < budget;
  }

  private void answer(long request, Status status) {
    Open one = open.remove(request);
    if (!one.isAnswered) send(one.client, new Response(request, status));
  }

  // --- The list ---

  @Override
  void onSetBackends(String from, SetBackends message) {
    if (Long.compareUnsigned(message.version(), version) > 0) {
      version = message.version();
      adopt(message.backends());
    }
    send(from, new BackendsSet(version));
  }

  private void adopt(List<Backend> list) {
    Map<String, Long> before = weights();
    Map<String, Known> adopted = new LinkedHashMap<>();
    for (Backend one : list) {
      Known known = backends.getOrDefault(one.name(), new Known(one.name(), now(), probe));
      known.weight = one.weight();
      adopted.put(one.name(), known);
    }
    backends = adopted;
    if (!weights().equals(before)) credit.clear(); // else the turns go on
  }

  private Map<String, Long> weights() {
    Map<String, Long> weights = new TreeMap<>();
    for (Known known : backends.values()) weights.put(known.name, known.weight);
    return weights;
  }

  // --- Health ---

  @Override
  void onProbeInterval(ProbeInterval timer) {
    for (Known known : backends.values()) {
      if (known.answered == probe) continue;
      known.goodProbes = 0;
      known.failedProbes++;
      if (known.state != State.DOWN && known.failedProbes >= config().downAfter()) {
        mark(known, State.DOWN);
      }
    }
    probe++;
    for (String name : backends.keySet()) send(name, new Probe(probe));
    setTimer(new ProbeInterval(), config().probeInterval());
  }

  @Override
  void onProbeReply(String from, ProbeReply message) {
    Known known = backends.get(from);
    if (known == null || message.probe() != probe || known.answered == probe) return;
    known.answered = probe;
    known.failedProbes = 0;
    known.goodProbes++;
    known.reported = message.requests();
    if (known.state == State.DOWN && known.goodProbes >= config().upAfter()) {
      mark(known, State.AVAILABLE);
    }
  }

  private void countOutcome(Known known, Status status) {
    if (status == Status.OK) {
      known.failedCalls = 0;
      known.ejections = 0;
      return;
    }
    known.failedCalls++;
    long ejected = inState(State.EJECTED).size();
    boolean hasRoom = ejected == 0 || 100 * ejected < config().ejectedPercent() * backends.size();
    boolean isOutlier = known.failedCalls >= config().ejectAfter();
    if (known.state == State.AVAILABLE && isOutlier && hasRoom) {
      known.ejections++;
      mark(known, State.EJECTED);
      setTimer(new EjectionEnd(known.name), config().ejectionTime() * known.ejections);
    }
  }

  @Override
  void onEjectionEnd(EjectionEnd timer) {
    Known known = backends.get(timer.backend());
    if (known != null && known.state == State.EJECTED) mark(known, State.AVAILABLE);
  }

  private void mark(Known known, State state) {
    known.state = state;
    if (state == State.AVAILABLE) {
      known.since = now();
      known.failedCalls = 0;
    }
    credit.clear();
    emit(new Marked(known.name, state));
  }

  private List<Known> inState(State state) {
    return filter(backends.values(), known -> known.state == state);
  }

  // --- Who gets it? ---

  private List<Known> usable() {
    List<Known> available = inState(State.AVAILABLE);
    boolean isPanic = 100L * available.size() < config().panicPercent() * backends.size();
    return filter(isPanic ? backends.values() : available, known -> known.weight > 0);
  }

  /** Null: there is no backend. */
  private Known pick(List<String> tried) {
    List<Known> usable = usable();
    if (usable.isEmpty()) return null;
    List<Known> fresh = freshest(usable, tried);
    if (config().policy() != Policy.ROUND_ROBIN) return betterOfTwo(fresh);
    Known known = takeTurn(usable);
    while (!fresh.contains(known)) known = takeTurn(usable);
    return known;
  }

  /** Those that were not asked yet; else all but the one that has just failed; else that one. */
  private static List<Known> freshest(List<Known> usable, List<String> tried) {
    List<Known> unasked = filter(usable, known -> !tried.contains(known.name));
    if (!unasked.isEmpty()) return unasked;
    List<Known> others = filter(usable, known -> !known.name.equals(last(tried)));
    return others.isEmpty() ? usable : others;
  }

  /** Each has its weight in credit; the richest is picked, and pays for all. */
  private Known takeTurn(Collection<Known> usable) {
    Known richest = null;
    for (Known known : usable) {
      long balance = credit.merge(known.name, known.weight, Long::sum);
      if (richest == null || balance > credit.get(richest.name)) richest = known;
    }
    credit.merge(richest.name, -totalWeight(usable), Long::sum);
    return richest;
  }

  /** Not the best of all: balancers that know the same would all pick the same. */
  private Known betterOfTwo(List<Known> fresh) {
    if (fresh.size() == 1) return fresh.get(0);
    List<Known> shuffled = new ArrayList<>(fresh);
    Collections.shuffle(shuffled, random());
    Known one = shuffled.get(0);
    Known other = shuffled.get(1);
    return load(other) < load(one) ? other : one;
  }

  private double load(Known known) {
    boolean isByCalls = config().policy() == Policy.LEAST_REQUESTS;
    long pending = isByCalls ? inFlight.getOrDefault(known.name, 0L) : known.reported;
    double age = now() - known.since;
    double warmth = age >= config().slowStart() ? 1 : Math.max(0.1, age / config().slowStart());
    return (pending + 1) / (known.weight * warmth);
  }

  // --- Collections ---

  private static long totalWeight(Collection<Known> backends) {
    return backends.stream().mapToLong(known -> known.weight).sum();
  }

  private static List<Known> filter(Collection<Known> backends, Predicate<Known> keeps) {
    return backends.stream().filter(keeps).toList();
  }

  private static String last(List<String> names) {
    return names.get(names.size() - 1);
  }
}

class Node {
  public static void main(String[] words) {
    Dsys.run(Balancer::new);
  }
}

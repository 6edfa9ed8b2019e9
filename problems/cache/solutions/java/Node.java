// A cache and its application in another style than the reference: a linked map for LRU, leases
// that end when a row changes, and rendezvous hashing for owners.
//
// What must hold: a row comes in only with the lease that is good now, and only if nothing newer is
// known; an application has one load of a key open, and tells a user what the database has.

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

final class Server extends Handlers {
  /** A row in a cache. */
  private static final class Copy {
    Row row;
    long ends;
    long uses;

    Copy(Row row, long ends) {
      this.row = row;
      this.ends = ends;
    }
  }

  private record Lease(long number, long until) {}

  /** The latest version of a row that was heard of, and until when it is remembered. */
  private record Known(long version, long until) {}

  /** Who has asked, and with which request. */
  private record User(String name, long request) {}

  /** A key that users want. */
  private static final class Search {
    final long since;
    final List<User> users = new ArrayList<>();
    long call;

    Search(long now) {
      this.since = now;
    }
  }

  /** A load that the database has not answered. Without a lease (0) nothing is filled in. */
  private record OpenLoad(long call, String cache, long lease) {}

  /** A row that an application keeps itself. */
  private record OwnRow(Row row, long until) {}

  private static final class Write {
    final User user;
    final String key;
    final boolean exists;
    long version; // 0 until the database has it

    Write(User user, String key, boolean exists) {
      this.user = user;
      this.key = key;
      this.exists = exists;
    }
  }

  private long number; // the latest lease or call

  // --- A cache's; the maps are by key ---
  private final Map<String, Copy> copies = new LinkedHashMap<>(); // the least recently used first
  private final Map<String, Lease> leases = new TreeMap<>();
  private final Map<String, Known> gone = new TreeMap<>();
  private long counted;
  private long tenure;

  // --- An application's; writes are by call, the other maps by key ---
  private long version; // of the list of caches
  private List<Listed> caches = List.of();
  private final Map<String, Search> searches = new TreeMap<>();
  private final Map<String, OpenLoad> loads = new TreeMap<>();
  private final Map<Long, Write> writes = new TreeMap<>();
  private final Map<String, OwnRow> own = new TreeMap<>();

  @Override
  void onStart(List<Dsys.Record> disk) {
    // Numbers from before a crash must not come again.
    number = random().between(1, 1L << 30) << 20;
    caches = config().caches();
    if (config().role() == Role.CACHE) setTimer(new Sweep(), config().ttl());
  }

  private long nextNumber() {
    return ++number;
  }

  // --- A cache ---

  @Override
  void onGet(String from, Get message) {
    // It was out of the list, and has missed invalidations.
    if (tenure != 0 && message.tenure() > tenure) forgetAll();
    tenure = Math.max(tenure, message.tenure());
    String key = message.key();
    Copy copy = copies.get(key);
    if (copy != null && now() < copy.ends) {
      use(key);
      remember(key, copy.row.version());
      send(from, new GetReply(message.call(), key, Outcome.HIT, copy.row, 0));
    } else if (goodLease(key) == 0) {
      Lease lease = new Lease(nextNumber(), now() + config().leaseTime());
      leases.put(key, lease);
      send(from, new GetReply(message.call(), key, Outcome.LOAD, new Row(), lease.number()));
    } else {
      send(from, new GetReply(message.call(), key, Outcome.WAIT, new Row(), 0));
    }
  }

  private void forgetAll() {
    copies.clear();
    leases.clear();
    gone.clear();
  }

  /** Its number; 0: there is none. */
  private long goodLease(String key) {
    Lease lease = leases.get(key);
    return lease != null && now() < lease.until() ? lease.number() : 0;
  }

  @Override
  void onFill(String from, Fill message) {
    String key = message.key();
    Row row = message.row();
    if (message.lease() == 0 || message.lease() != goodLease(key)) return;
    leases.remove(key);
    Copy copy = copies.get(key);
    boolean isOlderThanCopy = copy != null && row.version() < copy.row.version();
    if (isOlderThanCopy || row.version() < knownVersion(key)) return;
    long ends = now() + lifeOf(row);
    if (copy != null) {
      copy.row = row;
      copy.ends = ends;
      return;
    }
    if (copies.size() >= config().capacity()) evict();
    copies.put(key, new Copy(row, ends));
    use(key);
  }

  /** Up to a fifth shorter, so that what was filled in together does not expire together. */
  private long lifeOf(Row row) {
    long life = row.exists() ? config().ttl() : config().absentTtl();
    return life - random().between(0, life / 5 - 1);
  }

  private void evict() {
    String victim = copies.keySet().iterator().next();
    if (config().eviction() == Eviction.LFU) {
      // The first of equals stays the victim: the least recently used.
      for (String key : copies.keySet()) {
        if (copies.get(key).uses < copies.get(victim).uses) victim = key;
      }
    }
    copies.remove(victim);
  }

  private void use(String key) {
    // To the end by hand: a map in access order would take every look at a row for a use.
    Copy used = copies.remove(key);
    copies.put(key, used);
    used.uses++;
    counted++;
    if (config().halveAfter() != 0 && counted % config().halveAfter() == 0) {
      for (Copy copy : copies.values()) copy.uses = Math.max(1, copy.uses / 2);
    }
  }

  @Override
  void onInvalidate(String from, Invalidate message) {
    String key = message.key();
    Copy copy = copies.get(key);
    if (copy != null && copy.row.version() < message.version()) {
      copies.remove(key);
      leases.remove(key); // whoever loads it may have the old row
    }
    remember(key, message.version());
    send(from, new Invalidated(key, message.version()));
  }

  private long knownVersion(String key) {
    Known known = gone.get(key);
    return known == null ? 0 : known.version();
  }

  private void remember(String key, long heard) {
    gone.put(key, new Known(Math.max(knownVersion(key), heard), now() + config().memory()));
  }

  @Override
  void onSweep(Sweep timer) {
    copies.values().removeIf(copy -> copy.ends <= now());
    gone.values().removeIf(known -> known.until() <= now());
    setTimer(new Sweep(), config().ttl());
  }

  // --- An application: owners ---

  /**
   * The cache whose name weighs most together with the key: when a cache comes or goes, only its
   * own keys move. Null: the list is empty.
   */
  private Listed owner(String key) {
    Listed owner = null;
    byte[] highest = {};
    for (Listed cache : caches) {
      byte[] weight = sha256(cache.name() + "/" + key);
      if (Arrays.compareUnsigned(weight, highest) > 0) {
        owner = cache;
        highest = weight;
      }
    }
    return owner;
  }

  private static byte[] sha256(String text) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException error) {
      throw new IllegalStateException("every Java has SHA-256", error);
    }
  }

  @Override
  void onSetCaches(String from, SetCaches message) {
    if (message.version() > version) {
      version = message.version();
      caches = message.caches();
    }
    send(from, new CachesSet(version));
  }

  // --- A user reads ---

  @Override
  void onReadRequest(String from, ReadRequest message) {
    String key = message.key();
    OwnRow kept = own.get(key);
    if (kept != null && now() < kept.until()) {
      send(from, new ReadReply(message.request(), Status.OK, kept.row()));
      return;
    }
    boolean isFirst = !searches.containsKey(key);
    if (isFirst) searches.put(key, new Search(now()));
    searches.get(key).users.add(new User(from, message.request()));
    if (isFirst) ask(key);
  }

  private void ask(String key) {
    Listed owner = owner(key);
    if (owner == null) {
      load(key, null, 0);
      return;
    }
    Search search = searches.get(key);
    search.call = nextNumber();
    send(owner.name(), new Get(search.call, key, owner.tenure()));
    setTimer(new CacheTimeout(search.call), config().cacheTimeout());
  }

  @Override
  void onGetReply(String from, GetReply message) {
    Search search = searches.get(message.key());
    if (search == null || search.call != message.call()) return;
    cancelTimer(new CacheTimeout(message.call()));
    if (message.outcome() == Outcome.WAIT) {
      setTimer(new AskAgain(message.key()), config().waitTime());
      return;
    }
    if (message.outcome() == Outcome.HIT) answer(message.key(), Status.OK, message.row());
    if (message.lease() != 0) load(message.key(), from, message.lease());
  }

  @Override
  void onAskAgain(AskAgain timer) {
    if (searches.containsKey(timer.key())) ask(timer.key());
  }

  private void load(String key, String cache, long lease) {
    if (loads.containsKey(key)) return;
    if (loads.size() >= config().loadsMax()) {
      answer(key, Status.BUSY, new Row());
      return;
    }
    long call = nextNumber();
    loads.put(key, new OpenLoad(call, cache, lease));
    sendLoad(call, key);
  }

  private void sendLoad(long call, String key) {
    send(config().database(), new Load(call, key, /* replica= */ false));
    setTimer(new DatabaseTimeout(call), config().databaseTimeout());
  }

  @Override
  void onLoaded(String from, Loaded message) {
    OpenLoad load = loads.get(message.key());
    if (load == null || load.call() != message.call()) return;
    loads.remove(message.key());
    cancelTimer(new DatabaseTimeout(message.call()));
    if (load.lease() != 0) send(load.cache(), new Fill(message.key(), message.row(), load.lease()));
    answer(message.key(), Status.OK, message.row());
  }

  private void answer(String key, Status status, Row row) {
    Search search = searches.remove(key);
    if (search == null) return;
    cancelTimer(new AskAgain(key));
    for (User user : search.users) send(user.name(), new ReadReply(user.request(), status, row));
    if (status == Status.OK) own.put(key, new OwnRow(row, search.since + config().localTime()));
  }

  // --- A user writes ---

  @Override
  void onWriteRequest(String from, WriteRequest message) {
    long call = nextNumber();
    writes.put(call, new Write(new User(from, message.request()), message.key(), message.exists()));
    sendStore(call);
  }

  private void sendStore(long call) {
    Write write = writes.get(call);
    send(config().database(), new Store(call, write.key, write.exists));
    setTimer(new DatabaseTimeout(call), config().databaseTimeout());
  }

  @Override
  void onStored(String from, Stored message) {
    Write write = writes.get(message.call());
    if (write == null || write.version != 0) return;
    cancelTimer(new DatabaseTimeout(message.call()));
    write.version = message.version();
    own.remove(write.key);
    Listed owner = owner(write.key);
    if (owner == null) {
      end(message.call());
      return;
    }
    send(owner.name(), new Invalidate(write.key, write.version));
    setTimer(new CacheTimeout(message.call()), config().cacheTimeout());
  }

  @Override
  void onInvalidated(String from, Invalidated message) {
    for (long call : writes.keySet()) {
      Write write = writes.get(call);
      if (write.key.equals(message.key()) && write.version == message.version()) {
        end(call);
        return;
      }
    }
  }

  private void end(long call) {
    Write write = writes.remove(call);
    cancelTimer(new CacheTimeout(call));
    send(write.user.name(), new WriteReply(write.user.request(), write.version));
  }

  // --- Somebody is silent ---

  @Override
  void onCacheTimeout(CacheTimeout timer) {
    if (writes.containsKey(timer.call())) {
      end(timer.call());
      return;
    }
    for (String key : searches.keySet()) {
      if (searches.get(key).call == timer.call()) {
        load(key, null, 0);
        return;
      }
    }
  }

  @Override
  void onDatabaseTimeout(DatabaseTimeout timer) {
    if (writes.containsKey(timer.call())) sendStore(timer.call());
    for (String key : loads.keySet()) {
      if (loads.get(key).call() == timer.call()) sendLoad(timer.call(), key);
    }
  }
}

class Node {
  public static void main(String[] words) {
    Dsys.run(Server::new);
  }
}

// A consumer, a producer and a broker: one record at a time wherever that is enough, and tables
// where a broker could also look into its log.
//
// What must hold: an offset is committed when everything before it is finished; a record keeps its
// sequence until it is stored; and nobody is told of a record, or reads it, before all in sync have
// it.

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What the three roles have in common. */
abstract class Player extends Handlers {
  static final String NOBODY = "-";

  final long life = random().between(1, 1L << 50);

  static String leaderOf(List<String> leaders, long partition) {
    return partition < leaders.size() ? leaders.get((int) partition) : NOBODY;
  }
}

// --- A consumer ---

/** A partition that is ours: the first of its records is being worked on. */
final class Share {
  final long partition;
  final long generation;
  final Deque<LogRecord> records = new ArrayDeque<>();
  boolean knowsNext;
  long next; // offset of the first of the records
  long committed;
  int failures;
  long due; // when to hand the first record over
  long askAt; // when to fetch

  Share(Ownership owned) {
    partition = owned.partition();
    generation = owned.generation();
    knowsNext = owned.committed() != null;
    committed = knowsNext ? owned.committed() : 0;
    next = committed;
  }

  long nextToFetch() {
    return next + records.size();
  }
}

final class Consumer extends Player {
  private long assignment;
  private List<String> leaders = List.of();
  private Map<Long, Share> shares = new TreeMap<>(); // by partition

  @Override
  void onStart(List<Dsys.Record> disk) {
    setTimer(new PollInterval(), config().pollInterval());
    setTimer(new CommitInterval(), config().commitInterval());
    onHeartbeatInterval(new HeartbeatInterval());
  }

  @Override
  void onHeartbeatInterval(HeartbeatInterval timer) {
    heartbeat();
    setTimer(timer, config().heartbeatInterval());
  }

  private void heartbeat() {
    send(config().coordinator(), new Heartbeat(life, assignment));
  }

  @Override
  void onHeartbeatReply(String from, HeartbeatReply message) {
    if (message.life() != life || message.assignment() <= assignment) return;
    assignment = message.assignment();
    Map<Long, Share> assigned = new TreeMap<>();
    for (Ownership owned : message.partitions()) {
      Share old = shareOf(owned.partition(), owned.generation());
      assigned.put(owned.partition(), old != null ? old : new Share(owned));
    }
    shares = assigned;
    heartbeat(); // at once: whoever gets a partition next waits for it
  }

  // Null unless it is ours in this generation: between two it may have been somebody else's.
  private Share shareOf(long partition, long generation) {
    Share share = shares.get(partition);
    return share != null && share.generation == generation ? share : null;
  }

  @Override
  void onMetadata(String from, Metadata message) {
    leaders = message.leaders();
  }

  @Override
  void onPollInterval(PollInterval timer) {
    for (Share share : shares.values()) {
      fetch(share);
      work(share);
    }
    setTimer(timer, config().pollInterval());
  }

  private void fetch(Share share) {
    String leader = leaderOf(leaders, share.partition);
    long room = config().bufferMax() - share.records.size();
    if (leader.equals(NOBODY) || room <= 0 || now() < share.askAt) return;
    if (share.knowsNext) {
      send(leader, new Fetch(share.partition, share.nextToFetch(), room));
    } else {
      send(leader, new Fetch(share.partition, 0, 0)); // it tells where the log starts
    }
    share.askAt = now() + config().requestTimeout();
  }

  @Override
  void onFetchReply(String from, FetchReply message) {
    Share share = shares.get(message.partition());
    if (share == null) return;
    share.askAt = now();
    if (message.status() != Status.OK) return;
    if (!share.knowsNext) {
      share.knowsNext = true;
      share.next = message.logStart();
    } else if (message.offset() == share.nextToFetch()) {
      share.records.addAll(message.records());
      work(share);
    }
  }

  private void work(Share share) {
    if (share.records.isEmpty() || now() < share.due) return;
    LogRecord record = share.records.getFirst();
    if (share.failures < config().attemptsMax()) {
      long id = share.next * 1000 + share.partition + 1; // the same whoever works on the record
      send(config().store(), new Apply(id, share.partition, share.next, share.generation, record));
    } else {
      send(config().store(), new Park(share.partition, share.next, share.generation, record));
    }
    share.due = now() + config().requestTimeout();
  }

  @Override
  void onApplied(String from, Applied message) {
    Share share = shareOf(message.partition(), message.generation());
    if (share == null || share.next != message.offset()) return;
    if (message.status() == Status.OK) {
      finish(share);
    } else if (message.status() == Status.FAILED) {
      share.failures++;
      share.due = now() + config().retryPause();
    }
  }

  @Override
  void onParked(String from, Parked message) {
    Share share = shareOf(message.partition(), message.generation());
    if (share == null || share.next != message.offset()) return;
    if (message.status() == Status.OK) finish(share);
  }

  private void finish(Share share) {
    share.records.removeFirst();
    share.next++;
    share.failures = 0;
    share.due = 0;
    work(share);
    fetch(share);
  }

  @Override
  void onCommitInterval(CommitInterval timer) {
    for (Share share : shares.values()) {
      if (!share.knowsNext || share.next <= share.committed) continue;
      send(config().coordinator(), new OffsetCommit(share.partition, share.generation, share.next));
    }
    setTimer(timer, config().commitInterval());
  }

  @Override
  void onOffsetCommitReply(String from, OffsetCommitReply message) {
    Share share = shareOf(message.partition(), message.generation());
    if (share != null && message.status() == Status.OK) {
      share.committed = Math.max(share.committed, message.offset());
    }
  }
}

// --- A producer: one record under way in each partition ---

/** A record that is accepted and not answered. */
record Accepted(String client, LogRecord record) {}

final class Line {
  final long partition;
  final Deque<Accepted> waiting = new ArrayDeque<>();
  long sequence; // of the first
  long due;

  Line(long partition) {
    this.partition = partition;
  }
}

final class Producer extends Player {
  private long id; // 0: not known yet
  private long epoch;
  private boolean fenced;
  private List<String> leaders = List.of();
  private final List<Line> lines = new ArrayList<>();

  @Override
  void onStart(List<Dsys.Record> disk) {
    for (long partition = 0; partition < config().partitions(); partition++) {
      lines.add(new Line(partition));
    }
    onRetryInterval(new RetryInterval());
  }

  @Override
  void onRetryInterval(RetryInterval timer) {
    if (id == 0) send(config().controller(), new InitProducer(config().name(), life));
    for (Line line : lines) sendFirst(line);
    setTimer(timer, config().requestTimeout() / 2);
  }

  @Override
  void onInitProducerReply(String from, InitProducerReply message) {
    if (message.life() != life) return;
    id = message.producer();
    epoch = message.epoch();
  }

  @Override
  void onMetadata(String from, Metadata message) {
    if (!message.leaders().equals(leaders)) {
      for (Line line : lines) line.due = 0; // no use in waiting for a leader that is gone
    }
    leaders = message.leaders();
  }

  @Override
  void onPublish(String from, Publish message) {
    if (fenced) {
      send(from, new Published(message.number(), Status.FENCED));
    } else if (isFull()) {
      send(from, new Published(message.number(), Status.FULL));
    } else {
      Line line = lineOf(message.key());
      line.waiting.add(new Accepted(from, new LogRecord(message.key(), message.number())));
      sendFirst(line);
    }
  }

  private boolean isFull() {
    int count = 0;
    for (Line line : lines) count += line.waiting.size();
    return count >= config().bufferMax();
  }

  // A key must have the same partition in every life. The language fixes the hash of a string.
  private Line lineOf(String key) {
    return lines.get(Math.floorMod(key.hashCode(), lines.size()));
  }

  private void sendFirst(Line line) {
    String leader = leaderOf(leaders, line.partition);
    if (id == 0 || line.waiting.isEmpty() || leader.equals(NOBODY) || now() < line.due) return;
    Origin origin = new Origin(id, epoch, line.sequence);
    send(leader, new Produce(line.partition, origin, line.waiting.getFirst().record(), Acks.ALL));
    line.due = now() + config().requestTimeout();
  }

  @Override
  void onProduceReply(String from, ProduceReply message) {
    Origin origin = message.origin();
    if (origin.producer() != id || origin.epoch() != epoch) return; // it is for the life before
    Line line = lines.get((int) message.partition());
    boolean isFirst = !line.waiting.isEmpty() && origin.sequence() == line.sequence;
    if (message.status() == Status.FENCED) {
      giveUp();
    } else if (message.status() == Status.OK && isFirst) {
      Accepted first = line.waiting.removeFirst();
      send(first.client(), new Published(first.record().number(), Status.OK));
      line.sequence++;
      line.due = 0;
      sendFirst(line);
    }
  }

  // Another one has our name, and that holds for every partition.
  private void giveUp() {
    fenced = true;
    for (Line line : lines) {
      for (Accepted one : line.waiting) {
        send(one.client(), new Published(one.record().number(), Status.FENCED));
      }
      line.waiting.clear();
    }
  }
}

// --- A broker ---

/** What a log has of one producer, in the latest epoch of that. */
final class Known {
  final long epoch;
  final Map<Long, Long> offsets = new TreeMap<>(); // by sequence
  long next; // the sequence whose turn it is

  Known(long epoch) {
    this.epoch = epoch;
  }
}

/** A producer that waits for an answer. */
record Client(String name, Origin origin, long offset) {}

/** Of a partition. */
final class Copy {
  final long partition;
  final List<Entry> log = new ArrayList<>();
  long epoch;
  String leader = Player.NOBODY;
  List<String> isr = List.of();
  long mark; // the high watermark
  long start; // where the log ended when we began to lead
  final Map<String, Long> ends = new TreeMap<>(); // how far the others are
  final Map<String, Long> inTime = new TreeMap<>(); // when they last had everything
  List<String> wish; // for another ISR; null: none
  List<Client> clients = new ArrayList<>();
  final Map<Long, Known> producers = new TreeMap<>();

  Copy(long partition) {
    this.partition = partition;
  }

  long logEnd() {
    return log.size();
  }

  /** Those that the log has from the first offset up to, but without, the end. */
  List<Entry> entriesBetween(long first, long end) {
    long limit = Math.min(end, logEnd());
    return first < limit ? List.copyOf(log.subList((int) first, (int) limit)) : List.of();
  }

  void append(Entry entry) {
    Origin origin = entry.origin();
    Known known = producers.get(origin.producer());
    if (known == null || known.epoch != origin.epoch()) {
      known = new Known(origin.epoch());
      producers.put(origin.producer(), known);
    }
    known.offsets.put(origin.sequence(), logEnd());
    known.next = origin.sequence() + 1;
    log.add(entry);
  }

  /** The table of producers is built anew: it must not know of what is dropped. */
  void cut(long end) {
    List<Entry> rest = entriesBetween(0, end);
    log.clear();
    producers.clear();
    for (Entry entry : rest) append(entry);
    mark = Math.min(mark, end);
  }

  boolean isFenced(Origin origin) {
    Known known = producers.get(origin.producer());
    return known != null && origin.epoch() < known.epoch;
  }

  /** Each epoch of a producer counts from 0. */
  long nextSequence(Origin origin) {
    Known known = producers.get(origin.producer());
    return known != null && known.epoch == origin.epoch() ? known.next : 0;
  }

  /** Of the entry before the offset. */
  long epochAt(long offset) {
    return offset == 0 ? 0 : log.get((int) offset - 1).epoch();
  }

  long endOf(long lastEpoch) {
    long end = logEnd();
    while (epochAt(end) > lastEpoch) end--;
    return end;
  }
}

final class Broker extends Player {
  private final Map<Long, Copy> copies = new TreeMap<>(); // by partition

  @Override
  void onStart(List<Dsys.Record> disk) {
    for (Dsys.Record record : disk) recover(record);
    onHeartbeatInterval(new HeartbeatInterval());
    onFetchInterval(new FetchInterval());
  }

  private void recover(Dsys.Record record) {
    if (record instanceof Appended appended) {
      copyOf(appended.partition()).append(appended.entry());
    } else if (record instanceof Truncated truncated) {
      copyOf(truncated.partition()).cut(truncated.offset());
    }
  }

  private Copy copyOf(long partition) {
    if (!copies.containsKey(partition)) copies.put(partition, new Copy(partition));
    return copies.get(partition);
  }

  private boolean leads(Copy copy) {
    return copy.leader.equals(self());
  }

  // --- The controller ---

  @Override
  void onHeartbeatInterval(HeartbeatInterval timer) {
    send(config().controller(), new BrokerHeartbeat(life));
    for (Copy copy : copies.values()) {
      if (!leads(copy)) continue;
      List<String> isr = stillInSync(copy);
      if (copy.wish == null && isr.size() < copy.isr.size()) copy.wish = isr;
      tellWish(copy);
    }
    setTimer(timer, config().heartbeatInterval());
  }

  private List<String> stillInSync(Copy copy) {
    long oldest = now() - config().replicaLagMax();
    List<String> isr = new ArrayList<>();
    for (String name : copy.isr) {
      if (name.equals(self()) || copy.inTime.getOrDefault(name, 0L) > oldest) isr.add(name);
    }
    return isr;
  }

  // A wish stays until the next epoch: the controller may have granted it already.
  private void tellWish(Copy copy) {
    if (copy.wish == null) return;
    send(config().controller(), new AlterIsr(copy.partition, copy.epoch, copy.wish));
  }

  @Override
  void onPartitionStates(String from, PartitionStates message) {
    if (message.life() != life) return;
    for (PartitionState state : message.partitions()) {
      Copy copy = copyOf(state.partition());
      if (state.epoch() <= copy.epoch) continue;
      boolean led = leads(copy);
      copy.epoch = state.epoch();
      copy.leader = state.leader();
      copy.isr = state.isr();
      copy.wish = null;
      if (leads(copy)) {
        lead(copy, led);
      } else {
        copy.ends.clear();
        copy.clients.clear();
        fetchEntries(copy);
      }
    }
  }

  private void lead(Copy copy, boolean led) {
    if (!led) {
      copy.start = copy.logEnd();
      copy.ends.clear();
    }
    // Who is not in sync may have started anew, with less than it had.
    copy.ends.keySet().retainAll(copy.isr);
    for (String name : copy.isr) {
      if (!copy.ends.containsKey(name)) copy.inTime.put(name, now()); // each gets its full time
    }
    advance(copy);
  }

  // --- Producers and consumers ---

  @Override
  void onProduce(String from, Produce message) {
    Copy copy = copyOf(message.partition());
    Origin origin = message.origin();
    Status status = statusOf(copy, origin, message.acks());
    if (status != Status.OK) {
      send(from, new ProduceReply(copy.partition, origin, status, 0));
      return;
    }
    if (origin.sequence() == copy.nextSequence(origin)) {
      store(copy, new Entry(copy.epoch, origin, message.record()));
    }
    long offset = copy.producers.get(origin.producer()).offsets.get(origin.sequence());
    Client client = new Client(from, origin, offset);
    if (message.acks() == Acks.LEADER) {
      answer(copy, client);
    } else {
      copy.clients.add(client);
      advance(copy);
    }
  }

  private Status statusOf(Copy copy, Origin origin, Acks acks) {
    if (!leads(copy)) return Status.NOT_LEADER;
    if (copy.isFenced(origin)) return Status.FENCED;
    if (origin.sequence() > copy.nextSequence(origin)) return Status.OUT_OF_ORDER;
    if (acks == Acks.ALL && copy.isr.size() < config().minIsr()) return Status.NOT_ENOUGH_REPLICAS;
    return Status.OK;
  }

  private void answer(Copy copy, Client client) {
    send(client.name(),
        new ProduceReply(copy.partition, client.origin(), Status.OK, client.offset()));
  }

  private void store(Copy copy, Entry entry) {
    write(new Appended(copy.partition, copy.logEnd(), entry));
    copy.append(entry);
  }

  @Override
  void onFetch(String from, Fetch message) {
    Copy copy = copyOf(message.partition());
    Status status = Status.OK;
    List<LogRecord> records = new ArrayList<>();
    if (!leads(copy)) {
      status = Status.NOT_LEADER;
    } else if (message.offset() > copy.logEnd()) {
      status = Status.OUT_OF_RANGE;
    } else {
      long end = Math.min(copy.mark, message.offset() + message.recordsMax());
      for (Entry entry : copy.entriesBetween(message.offset(), end)) records.add(entry.record());
    }
    send(from, new FetchReply(copy.partition, message.offset(), status, records, 0, copy.mark));
  }

  // --- Copies ---

  @Override
  void onFetchInterval(FetchInterval timer) {
    for (Copy copy : copies.values()) fetchEntries(copy);
    setTimer(timer, config().fetchInterval());
  }

  private void fetchEntries(Copy copy) {
    if (copy.leader.equals(NOBODY) || leads(copy)) return;
    long end = copy.logEnd();
    send(copy.leader, new ReplicaFetch(copy.partition, copy.epoch, end, copy.epochAt(end)));
  }

  @Override
  void onReplicaFetch(String from, ReplicaFetch message) {
    Copy copy = copyOf(message.partition());
    if (!leads(copy) || message.epoch() != copy.epoch) return;
    long end = message.offset();
    EpochEnd diverging = null;
    List<Entry> entries = List.of();
    if (end > copy.logEnd() || copy.epochAt(end) != message.lastEpoch()) {
      long common = copy.endOf(message.lastEpoch());
      diverging = new EpochEnd(copy.epochAt(common), common);
    } else {
      noteProgress(copy, from, end);
      entries = copy.entriesBetween(end, end + config().entriesMax());
    }
    send(from, new ReplicaFetchReply(
        copy.partition, copy.epoch, end, message.lastEpoch(), entries, copy.mark, diverging));
  }

  private void noteProgress(Copy copy, String follower, long end) {
    // An old request may come late.
    copy.ends.put(follower, Math.max(copy.ends.getOrDefault(follower, 0L), end));
    // Who is beyond the mark is not the one that holds it back.
    if (end == copy.logEnd() || end > copy.mark) copy.inTime.put(follower, now());
    // All that we had when we began to lead may be committed, whatever our mark says.
    boolean hasCommitted = end >= Math.max(copy.mark, copy.start);
    if (hasCommitted && !copy.isr.contains(follower) && copy.wish == null) {
      copy.wish = new ArrayList<>(copy.isr);
      copy.wish.add(follower);
      tellWish(copy);
    }
    advance(copy);
  }

  @Override
  void onReplicaFetchReply(String from, ReplicaFetchReply message) {
    Copy copy = copyOf(message.partition());
    boolean isAsked = message.epoch() == copy.epoch && message.offset() == copy.logEnd()
        && message.lastEpoch() == copy.epochAt(copy.logEnd());
    if (!isAsked) return;
    EpochEnd diverging = message.diverging();
    if (diverging != null) {
      long common = Math.min(diverging.offset(), copy.endOf(diverging.epoch()));
      write(new Truncated(copy.partition, common));
      copy.cut(common);
      fetchEntries(copy);
      return;
    }
    for (Entry entry : message.entries()) store(copy, entry);
    copy.mark = Math.max(copy.mark, Math.min(message.highWatermark(), copy.logEnd()));
    if (!message.entries().isEmpty()) fetchEntries(copy);
  }

  // A record needs all who are in sync, and all who would be: any of them may lead next.
  private void advance(Copy copy) {
    if (copy.isr.size() < config().minIsr()) return;
    long everywhere = leastEnd(copy, copy.isr);
    if (copy.wish != null) everywhere = Math.min(everywhere, leastEnd(copy, copy.wish));
    copy.mark = Math.max(copy.mark, everywhere);
    List<Client> waiting = new ArrayList<>();
    for (Client client : copy.clients) {
      if (client.offset() < copy.mark) {
        answer(copy, client);
      } else {
        waiting.add(client);
      }
    }
    copy.clients = waiting;
  }

  private long leastEnd(Copy copy, List<String> names) {
    long end = copy.logEnd();
    for (String name : names) {
      if (!name.equals(self())) end = Math.min(end, copy.ends.getOrDefault(name, 0L));
    }
    return end;
  }
}

// --- One program, three roles ---

final class Server extends Handlers {
  private Player player;

  @Override
  void onStart(List<Dsys.Record> disk) {
    player = switch (config().role()) {
      case CONSUMER -> new Consumer();
      case PRODUCER -> new Producer();
      case BROKER -> new Broker();
    };
    player.onStart(disk);
  }

  @Override
  void onMessage(String from, Dsys.Message message) {
    player.onMessage(from, message);
  }

  @Override
  void onTimer(Dsys.Timer timer) {
    player.onTimer(timer);
  }
}

class Node {
  public static void main(String[] words) {
    Dsys.run(Server::new);
  }
}

// A consumer, a producer and a broker: one record at a time wherever that is enough, and tables
// where a broker could also look into its log.
//
// What must hold: an offset is committed when everything before it is finished; a record keeps its
// sequence until it is stored; and nobody is told of a record, or reads it, before all in sync have
// it.

import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { Node, run } from "./dsys.mjs";
import {
  Acks, AlterIsr, Appended, Apply, BrokerHeartbeat, CommitInterval, Entry, EpochEnd, Fetch,
  FetchInterval, FetchReply, Heartbeat, HeartbeatInterval, InitProducer, LogRecord, OffsetCommit,
  Origin, Park, PollInterval, Produce, ProduceReply, Published, ReplicaFetch, ReplicaFetchReply,
  RetryInterval, Role, Status, Truncated,
} from "./messages.mjs";

const nobody = "-";

function newLife(random) {
  return random.between(1, 2 ** 50);
}

// --- A consumer ---

// A partition that is ours: the first of `records` is being worked on.
class Share {
  records = [];
  failures = 0;
  due = 0; // when to hand the first record over
  askAt = 0; // when to fetch

  constructor(owned) {
    this.partition = owned.partition;
    this.generation = owned.generation;
    this.next = owned.committed; // offset of the first of `records`; null: not known yet
    this.committed = owned.committed ?? 0;
  }

  get nextToFetch() {
    return this.next + this.records.length;
  }
}

class Consumer extends Node {
  life = 0;
  assignment = 0;
  leaders = [];
  shares = new Map(); // by partition

  onStart(disk) {
    this.life = newLife(this.random);
    this.setTimer(new PollInterval(), this.config.pollInterval);
    this.setTimer(new CommitInterval(), this.config.commitInterval);
    this.onHeartbeatInterval(new HeartbeatInterval());
  }

  onHeartbeatInterval(timer) {
    this.heartbeat();
    this.setTimer(timer, this.config.heartbeatInterval);
  }

  heartbeat() {
    const { life, assignment } = this;
    this.send(this.config.coordinator, new Heartbeat({ life, assignment }));
  }

  onHeartbeatReply(from, message) {
    if (message.life !== this.life || message.assignment <= this.assignment) return;
    this.assignment = message.assignment;
    const shares = message.partitions.map((owned) => this.shareOf(owned) ?? new Share(owned));
    this.shares = new Map(shares.map((share) => [share.partition, share]));
    this.heartbeat(); // at once: whoever gets a partition next waits for it
  }

  // Null unless it is ours in this generation: between two it may have been somebody else's.
  shareOf({ partition, generation }) {
    const share = this.shares.get(partition);
    return share?.generation === generation ? share : null;
  }

  onMetadata(from, message) {
    this.leaders = message.leaders;
  }

  onPollInterval(timer) {
    for (const share of this.shares.values()) {
      this.fetch(share);
      this.work(share);
    }
    this.setTimer(timer, this.config.pollInterval);
  }

  fetch(share) {
    const leader = this.leaders[share.partition] ?? nobody;
    const room = this.config.bufferMax - share.records.length;
    if (leader === nobody || room <= 0 || this.now < share.askAt) return;
    const isKnown = share.next !== null; // if not, a request for no records tells the log's start
    this.send(leader, new Fetch({
      partition: share.partition,
      offset: isKnown ? share.nextToFetch : 0,
      recordsMax: isKnown ? room : 0,
    }));
    share.askAt = this.now + this.config.requestTimeout;
  }

  onFetchReply(from, message) {
    const share = this.shares.get(message.partition);
    if (!share) return;
    share.askAt = this.now;
    if (message.status !== Status.ok) return;
    if (share.next === null) {
      share.next = message.logStart;
    } else if (message.offset === share.nextToFetch) {
      share.records.push(...message.records);
      this.work(share);
    }
  }

  work(share) {
    if (share.records.length === 0 || this.now < share.due) return;
    const { partition, generation, next: offset, records: [record] } = share;
    if (share.failures < this.config.attemptsMax) {
      const id = offset * 1000 + partition + 1; // the same whoever works on the record
      this.send(this.config.store, new Apply({ id, partition, offset, generation, record }));
    } else {
      this.send(this.config.store, new Park({ partition, offset, generation, record }));
    }
    share.due = this.now + this.config.requestTimeout;
  }

  onApplied(from, message) {
    const share = this.shareOf(message);
    if (!share || share.next !== message.offset) return;
    if (message.status === Status.ok) {
      this.finish(share);
    } else if (message.status === Status.failed) {
      share.failures++;
      share.due = this.now + this.config.retryPause;
    }
  }

  onParked(from, message) {
    const share = this.shareOf(message);
    if (share && share.next === message.offset && message.status === Status.ok) this.finish(share);
  }

  finish(share) {
    share.records.shift();
    share.next++;
    share.failures = 0;
    share.due = 0;
    this.work(share);
    this.fetch(share);
  }

  onCommitInterval(timer) {
    for (const { partition, generation, next, committed } of this.shares.values()) {
      if (next === null || next <= committed) continue;
      this.send(this.config.coordinator, new OffsetCommit({ partition, generation, offset: next }));
    }
    this.setTimer(timer, this.config.commitInterval);
  }

  onOffsetCommitReply(from, message) {
    const share = this.shareOf(message);
    if (share && message.status === Status.ok) {
      share.committed = Math.max(share.committed, message.offset);
    }
  }
}

// --- A producer: one record under way in each partition ---

class Line {
  waiting = []; // { client, record }
  sequence = 0; // of the first
  due = 0;

  constructor(partition) {
    this.partition = partition;
  }
}

class Producer extends Node {
  life = 0;
  id = 0; // 0: not known yet
  epoch = 0;
  fenced = false;
  leaders = [];
  lines = [];

  onStart(disk) {
    this.life = newLife(this.random);
    for (let partition = 0; partition < this.config.partitions; partition++) {
      this.lines.push(new Line(partition));
    }
    this.onRetryInterval(new RetryInterval());
  }

  onRetryInterval(timer) {
    const { controller, name, requestTimeout } = this.config;
    if (this.id === 0) this.send(controller, new InitProducer({ name, life: this.life }));
    for (const line of this.lines) this.sendFirst(line);
    this.setTimer(timer, Math.floor(requestTimeout / 2));
  }

  onInitProducerReply(from, message) {
    if (message.life !== this.life) return;
    this.id = message.producer;
    this.epoch = message.epoch;
  }

  onMetadata(from, message) {
    if (!isDeepStrictEqual(message.leaders, this.leaders)) {
      for (const line of this.lines) line.due = 0; // no use in waiting for a leader that is gone
    }
    this.leaders = message.leaders;
  }

  onPublish(from, { key, number }) {
    if (this.fenced) return this.send(from, new Published({ number, status: Status.fenced }));
    if (this.isFull()) return this.send(from, new Published({ number, status: Status.full }));
    const line = this.lineOf(key);
    line.waiting.push({ client: from, record: new LogRecord({ key, number }) });
    this.sendFirst(line);
  }

  isFull() {
    const count = this.lines.reduce((sum, line) => sum + line.waiting.length, 0);
    return count >= this.config.bufferMax;
  }

  // By a hash without a seed: a key must have the same partition in every life.
  lineOf(key) {
    const digest = createHash("md5").update(key).digest();
    return this.lines[digest.readUInt32BE() % this.config.partitions];
  }

  sendFirst(line) {
    const { partition, sequence, waiting: [first] } = line;
    const leader = this.leaders[partition] ?? nobody;
    if (this.id === 0 || !first || leader === nobody || this.now < line.due) return;
    const origin = new Origin({ producer: this.id, epoch: this.epoch, sequence });
    this.send(leader, new Produce({ partition, origin, record: first.record, acks: Acks.all }));
    line.due = this.now + this.config.requestTimeout;
  }

  onProduceReply(from, { partition, origin, status }) {
    // It may be for the life before.
    if (origin.producer !== this.id || origin.epoch !== this.epoch) return;
    if (status === Status.fenced) return this.giveUp();
    const line = this.lines[partition];
    const isFirst = line.waiting.length > 0 && origin.sequence === line.sequence;
    if (status !== Status.ok || !isFirst) return;
    const { client, record } = line.waiting.shift();
    this.send(client, new Published({ number: record.number, status: Status.ok }));
    line.sequence++;
    line.due = 0;
    this.sendFirst(line);
  }

  // Another one has our name, and that holds for every partition.
  giveUp() {
    this.fenced = true;
    for (const line of this.lines) {
      for (const { client, record } of line.waiting) {
        this.send(client, new Published({ number: record.number, status: Status.fenced }));
      }
      line.waiting = [];
    }
  }
}

// --- A broker ---

// What a log has of one producer, in the latest epoch of that.
class Known {
  next = 0; // the sequence whose turn it is
  offsets = new Map(); // by sequence

  constructor(epoch) {
    this.epoch = epoch;
  }
}

// Of a partition.
class Copy {
  log = [];
  epoch = 0;
  leader = nobody;
  isr = [];
  mark = 0; // the high watermark
  start = 0; // where the log ended when we began to lead
  ends = new Map(); // how far the others are
  inTime = new Map(); // when they last had everything
  wish = null; // for another ISR
  clients = []; // { name, origin, offset } that wait for an answer
  producers = new Map(); // id -> Known

  constructor(partition) {
    this.partition = partition;
  }

  append(entry) {
    const { producer, epoch, sequence } = entry.origin;
    if (this.producers.get(producer)?.epoch !== epoch) {
      this.producers.set(producer, new Known(epoch));
    }
    const known = this.producers.get(producer);
    known.offsets.set(sequence, this.log.length);
    known.next = sequence + 1;
    this.log.push(entry);
  }

  // The table of producers is built anew: it must not know of what is dropped.
  cut(end) {
    const rest = this.log.slice(0, end);
    this.log = [];
    this.producers.clear();
    for (const entry of rest) this.append(entry);
    this.mark = Math.min(this.mark, end);
  }

  isFenced(origin) {
    const known = this.producers.get(origin.producer);
    return known !== undefined && origin.epoch < known.epoch;
  }

  // Each epoch of a producer counts from 0.
  nextSequence(origin) {
    const known = this.producers.get(origin.producer);
    return known?.epoch === origin.epoch ? known.next : 0;
  }

  // Of the entry before the offset.
  epochAt(offset) {
    return offset === 0 ? 0 : this.log[offset - 1].epoch;
  }

  endOf(epoch) {
    return this.log.findLastIndex((entry) => entry.epoch <= epoch) + 1;
  }
}

class Broker extends Node {
  life = 0;
  copies = new Map(); // by partition

  onStart(disk) {
    this.life = newLife(this.random);
    for (const record of disk) this.recover(record);
    this.onHeartbeatInterval(new HeartbeatInterval());
    this.onFetchInterval(new FetchInterval());
  }

  recover(record) {
    const copy = this.copyOf(record.partition);
    if (record instanceof Appended) {
      copy.append(record.entry);
    } else {
      copy.cut(record.offset);
    }
  }

  copyOf(partition) {
    if (!this.copies.has(partition)) this.copies.set(partition, new Copy(partition));
    return this.copies.get(partition);
  }

  leads(copy) {
    return copy.leader === this.name;
  }

  // --- The controller ---

  onHeartbeatInterval(timer) {
    this.send(this.config.controller, new BrokerHeartbeat({ life: this.life }));
    for (const copy of this.copies.values()) {
      if (!this.leads(copy)) continue;
      const isr = this.stillInSync(copy);
      if (copy.wish === null && isr.length < copy.isr.length) copy.wish = isr;
      this.tellWish(copy);
    }
    this.setTimer(timer, this.config.heartbeatInterval);
  }

  stillInSync(copy) {
    const oldest = this.now - this.config.replicaLagMax;
    return copy.isr.filter((name) => name === this.name || (copy.inTime.get(name) ?? 0) > oldest);
  }

  // A wish stays until the next epoch: the controller may have granted it already.
  tellWish({ partition, epoch, wish }) {
    if (wish === null) return;
    this.send(this.config.controller, new AlterIsr({ partition, epoch, isr: wish }));
  }

  onPartitionStates(from, message) {
    if (message.life !== this.life) return;
    for (const { partition, epoch, leader, isr } of message.partitions) {
      const copy = this.copyOf(partition);
      if (epoch <= copy.epoch) continue;
      const led = this.leads(copy);
      Object.assign(copy, { epoch, leader, isr, wish: null });
      if (this.leads(copy)) {
        this.lead(copy, led);
      } else {
        copy.ends.clear();
        copy.clients = [];
        this.fetchEntries(copy);
      }
    }
  }

  lead(copy, led) {
    if (!led) {
      copy.start = copy.log.length;
      copy.ends.clear();
    }
    // Who is not in sync may have started anew, with less than it had.
    copy.ends = new Map([...copy.ends].filter(([name]) => copy.isr.includes(name)));
    for (const name of copy.isr) {
      if (!copy.ends.has(name)) copy.inTime.set(name, this.now); // each gets its full time
    }
    this.advance(copy);
  }

  // --- Producers and consumers ---

  onProduce(from, { partition, origin, record, acks }) {
    const copy = this.copyOf(partition);
    const status = this.statusOf(copy, origin, acks);
    if (status !== Status.ok) {
      return this.send(from, new ProduceReply({ partition, origin, status }));
    }
    if (origin.sequence === copy.nextSequence(origin)) {
      this.store(copy, new Entry({ epoch: copy.epoch, origin, record }));
    }
    const offset = copy.producers.get(origin.producer).offsets.get(origin.sequence);
    const client = { name: from, origin, offset };
    if (acks === Acks.leader) return this.answer(copy, client);
    copy.clients.push(client);
    this.advance(copy);
  }

  statusOf(copy, origin, acks) {
    if (!this.leads(copy)) return Status.notLeader;
    if (copy.isFenced(origin)) return Status.fenced;
    if (origin.sequence > copy.nextSequence(origin)) return Status.outOfOrder;
    if (acks === Acks.all && copy.isr.length < this.config.minIsr) return Status.notEnoughReplicas;
    return Status.ok;
  }

  answer({ partition }, { name, origin, offset }) {
    this.send(name, new ProduceReply({ partition, origin, status: Status.ok, offset }));
  }

  store(copy, entry) {
    this.write(new Appended({ partition: copy.partition, offset: copy.log.length, entry }));
    copy.append(entry);
  }

  onFetch(from, { partition, offset, recordsMax }) {
    const copy = this.copyOf(partition);
    const reply = new FetchReply({ partition, offset, highWatermark: copy.mark });
    if (!this.leads(copy)) {
      reply.status = Status.notLeader;
    } else if (offset > copy.log.length) {
      reply.status = Status.outOfRange;
    } else {
      const end = Math.min(copy.mark, offset + recordsMax);
      reply.records = copy.log.slice(offset, end).map((entry) => entry.record);
    }
    this.send(from, reply);
  }

  // --- Copies ---

  onFetchInterval(timer) {
    for (const copy of this.copies.values()) this.fetchEntries(copy);
    this.setTimer(timer, this.config.fetchInterval);
  }

  fetchEntries(copy) {
    if (copy.leader === nobody || this.leads(copy)) return;
    this.send(copy.leader, new ReplicaFetch({
      partition: copy.partition,
      epoch: copy.epoch,
      offset: copy.log.length,
      lastEpoch: copy.epochAt(copy.log.length),
    }));
  }

  onReplicaFetch(from, { partition, epoch, offset, lastEpoch }) {
    const copy = this.copyOf(partition);
    if (!this.leads(copy) || epoch !== copy.epoch) return;
    const reply = new ReplicaFetchReply({ partition, epoch, offset, lastEpoch });
    if (offset > copy.log.length || copy.epochAt(offset) !== lastEpoch) {
      const common = copy.endOf(lastEpoch);
      reply.diverging = new EpochEnd({ epoch: copy.epochAt(common), offset: common });
    } else {
      this.noteProgress(copy, from, offset);
      reply.entries = copy.log.slice(offset, offset + this.config.entriesMax);
    }
    reply.highWatermark = copy.mark;
    this.send(from, reply);
  }

  noteProgress(copy, follower, end) {
    // An old request may come late.
    copy.ends.set(follower, Math.max(copy.ends.get(follower) ?? 0, end));
    // Who is beyond the mark is not the one that holds it back.
    if (end === copy.log.length || end > copy.mark) copy.inTime.set(follower, this.now);
    // All that we had when we began to lead may be committed, whatever our mark says.
    const hasCommitted = end >= Math.max(copy.mark, copy.start);
    if (hasCommitted && !copy.isr.includes(follower) && copy.wish === null) {
      copy.wish = [...copy.isr, follower];
      this.tellWish(copy);
    }
    this.advance(copy);
  }

  onReplicaFetchReply(from, message) {
    const copy = this.copyOf(message.partition);
    const end = copy.log.length;
    const isAsked = message.epoch === copy.epoch && message.offset === end &&
                    message.lastEpoch === copy.epochAt(end);
    if (!isAsked) return;
    if (message.diverging !== null) {
      const common = Math.min(message.diverging.offset, copy.endOf(message.diverging.epoch));
      this.write(new Truncated({ partition: copy.partition, offset: common }));
      copy.cut(common);
      return this.fetchEntries(copy);
    }
    for (const entry of message.entries) this.store(copy, entry);
    copy.mark = Math.max(copy.mark, Math.min(message.highWatermark, copy.log.length));
    if (message.entries.length > 0) this.fetchEntries(copy);
  }

  // A record needs all who are in sync, and all who would be: any of them may lead next.
  advance(copy) {
    if (copy.isr.length < this.config.minIsr) return;
    const others = [...copy.isr, ...(copy.wish ?? [])].filter((name) => name !== this.name);
    const ends = others.map((name) => copy.ends.get(name) ?? 0);
    copy.mark = Math.max(copy.mark, Math.min(copy.log.length, ...ends));
    for (const client of copy.clients) {
      if (client.offset < copy.mark) this.answer(copy, client);
    }
    copy.clients = copy.clients.filter((client) => client.offset >= copy.mark);
  }
}

// --- One program, three roles ---

const players = { [Role.consumer]: Consumer, [Role.producer]: Producer, [Role.broker]: Broker };

class Server extends Node {
  player = null;

  onStart(disk) {
    this.player = new players[this.config.role]();
    this.player.onStart(disk);
  }

  onMessage(from, message) {
    this.player.onMessage(from, message);
  }

  onTimer(timer) {
    this.player.onTimer(timer);
  }
}

run(Server);

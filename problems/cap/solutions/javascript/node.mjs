// A replica of the store. Consistent: majorities of stamped copies (Attiya, Bar-Noy and Dolev,
// 1995), and every read writes back what it returns. Available: a set of updates that replicas
// exchange.
//
// Invariants:
//   1. What a message says of this replica is on its disk before the message leaves.
//   2. A copy is only replaced by a newer one.
//   3. Of each origin the first so many updates are known, without gaps.

import { Node, run } from "./dsys.mjs";
import {
  Accepted, Action, Copy, Digest, GossipInterval, Known, Mode, Outcome, Query, QueryReply, Reply,
  RequestTimeout, Stamp, Store, StoreReply, Stored, Update, Updates,
} from "./messages.mjs";

// Stamps in their order; c2 comes before c10.
function isOlder(one, other) {
  if (one.counter !== other.counter) return one.counter < other.counter;
  if (one.client !== other.client) return numberOf(one.client) < numberOf(other.client);
  return one.call < other.call;
}

function numberOf(client) {
  return Number(client.slice(1));
}

function countIn(clock, origin) {
  return clock.find((known) => known.origin === origin)?.updates ?? 0;
}

// Only an update that knew of it can undo it: two that did not know of each other both stay.
function isGone(one, all) {
  return all.some((other) => {
    const knewIt = countIn(other.seen, one.origin) >= one.number;
    const removesIt = other.action === Action.remove && other.value === one.value;
    return knewIt && (other.action === Action.put || removesIt);
  });
}

// A Map remembers who came first, and what a replica says should not depend on that.
function sortedKeys(map) {
  return [...map.keys()].sort();
}

// One request of a client, in its first round or its second.
class Work {
  heard = new Set(); // who has answered in this round
  latest = new Copy(); // of those; in the second round what is to be stored
  isStoring = false;

  constructor(request) {
    this.request = request;
  }
}

class Replica extends Node {
  // --- On disk ---
  copies = new Map(); // by key
  updates = new Map(); // by origin

  // --- In memory ---
  calls = new Map(); // the last one of each client
  works = new Map(); // by client
  patient = new Map(); // clients that wait for what they have seen elsewhere

  onStart(disk) {
    for (const record of disk) this.recover(record);
    if (disk.length > 0) this.sync(); // a crash may have left records that no sync has covered
    if (this.config.mode === Mode.available) {
      this.setTimer(new GossipInterval(), this.config.gossipInterval);
    }
  }

  recover(record) {
    if (record instanceof Stored) {
      this.copies.set(record.key, record.copy);
    } else {
      this.take(record.update);
    }
  }

  onRequest(from, message) {
    if (message.call <= (this.calls.get(from) ?? 0)) return; // it came twice
    this.calls.set(from, message.call);
    if (this.config.mode === Mode.available) {
      this.patient.set(from, message);
      return this.answerPatient();
    }
    this.works.set(from, new Work(message));
    this.setTimer(new RequestTimeout({ client: from }), this.config.answerWithin);
    this.askAll(new Query({ client: from, call: message.call, key: message.key }));
  }

  // --- A consistent store ---

  // Itself last: its own answer comes at once, and may end the round.
  askAll(message) {
    for (const replica of this.config.replicas) {
      if (replica !== this.name) this.send(replica, message);
    }
    if (this.config.replicas.includes(this.name)) this.tell(this.name, message);
  }

  tell(receiver, message) {
    if (receiver === this.name) {
      this.onMessage(receiver, message);
    } else {
      this.send(receiver, message);
    }
  }

  onQuery(from, { client, call, key }) {
    this.tell(from, new QueryReply({ client, call, copy: this.copyOf(key) }));
  }

  onStore(from, { client, call, key, copy }) {
    if (isOlder(this.copyOf(key).stamp, copy.stamp)) {
      this.copies.set(key, copy);
      this.write(new Stored({ key, copy }));
      this.sync();
    }
    this.tell(from, new StoreReply({ client, call }));
  }

  onQueryReply(from, { client, call, copy }) {
    const work = this.workOf(client, call);
    if (work === null || work.isStoring) return;
    work.heard.add(from);
    if (isOlder(work.latest.stamp, copy.stamp)) work.latest = copy;
    if (!this.hasMajority(work)) return;
    const { action, key, value } = work.request;
    if (action !== Action.get) {
      const stamp = new Stamp({ counter: work.latest.stamp.counter + 1, client, call });
      work.latest = new Copy({ stamp, value });
    } else if (work.latest.stamp.counter === 0) {
      return this.finish(client, Outcome.done); // never written: nothing to write back
    }
    work.isStoring = true;
    work.heard.clear();
    this.askAll(new Store({ client, call, key, copy: work.latest }));
  }

  onStoreReply(from, { client, call }) {
    const work = this.workOf(client, call);
    if (work === null || !work.isStoring) return;
    work.heard.add(from);
    if (this.hasMajority(work)) this.finish(client, Outcome.done);
  }

  // A new value that has been sent out may yet be read, so its write cannot be called unavailable.
  onRequestTimeout({ client }) {
    const work = this.works.get(client);
    const isUnknown = work.isStoring && work.request.action !== Action.get;
    this.finish(client, isUnknown ? Outcome.unknown : Outcome.unavailable);
  }

  finish(client, outcome) {
    const { request, latest } = this.works.get(client);
    this.works.delete(client);
    this.cancelTimer(new RequestTimeout({ client }));
    const hasValue = request.action === Action.get && latest.stamp.counter > 0;
    const values = hasValue && outcome === Outcome.done ? [latest.value] : [];
    this.send(client, new Reply({ call: request.call, outcome, values }));
  }

  copyOf(key) {
    return this.copies.get(key) ?? new Copy();
  }

  // Null if that request is over: answers to an older one do not count.
  workOf(client, call) {
    const work = this.works.get(client);
    return work?.request.call === call ? work : null;
  }

  hasMajority(work) {
    return 2 * work.heard.size > this.config.replicas.length;
  }

  // --- An available store ---

  seen() {
    const origins = sortedKeys(this.updates);
    return origins.map((origin) => new Known({ origin, updates: this.countOf(origin) }));
  }

  countOf(origin) {
    return this.updates.get(origin)?.length ?? 0;
  }

  // Only the next one of its origin: a count cannot tell of gaps.
  take(update) {
    if (update.number !== this.countOf(update.origin) + 1) return false;
    if (!this.updates.has(update.origin)) this.updates.set(update.origin, []);
    this.updates.get(update.origin).push(update);
    return true;
  }

  answerPatient() {
    for (const client of sortedKeys(this.patient)) {
      const request = this.patient.get(client);
      if (!this.knowsAll(request.after)) continue;
      this.patient.delete(client);
      const reply = new Reply({ call: request.call, outcome: Outcome.done });
      if (request.action === Action.get) {
        reply.values = this.valuesOf(request.key);
      } else {
        this.accept(request);
      }
      reply.seen = this.seen();
      this.send(client, reply);
    }
  }

  knowsAll(clock) {
    return clock.every((known) => this.countOf(known.origin) >= known.updates);
  }

  accept({ action, key, value }) {
    const update = new Update({
      origin: this.name,
      number: this.countOf(this.name) + 1,
      action,
      key,
      value,
      seen: this.seen(),
      date: this.wallClock,
    });
    this.write(new Accepted({ update }));
    this.sync();
    this.take(update);
  }

  valuesOf(key) {
    const all = [...this.updates.values()].flat().filter((one) => one.key === key);
    if (all.some((one) => one.action === Action.increment)) {
      return [all.reduce((sum, one) => sum + BigInt(one.value), 0n)]; // exact beyond 2^53 too
    }
    const staying = all.filter((one) => one.action !== Action.remove && !isGone(one, all));
    const values = new Set(staying.map((one) => one.value));
    return [...values].sort((one, other) => (one < other ? -1 : 1));
  }

  onGossipInterval(timer) {
    const digest = new Digest({ seen: this.seen() });
    for (const replica of this.peers) this.send(replica, digest);
    this.setTimer(timer, this.config.gossipInterval);
  }

  // Also what it has heard from others: the origin may be down.
  onDigest(from, { seen }) {
    const lacking = sortedKeys(this.updates)
        .flatMap((origin) => this.updates.get(origin).slice(countIn(seen, origin)));
    if (lacking.length > 0) this.send(from, new Updates({ updates: lacking }));
  }

  onUpdates(from, { updates }) {
    const news = updates.filter((update) => this.take(update));
    if (news.length === 0) return;
    for (const update of news) this.write(new Accepted({ update }));
    this.sync();
    this.answerPatient();
  }
}

run(Replica);

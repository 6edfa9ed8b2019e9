// A cache and its application in another style than the reference: a list of keys for LRU, leases
// that end when a row changes, and rendezvous hashing for owners.
//
// What must hold: a row comes in only with the lease that is good now, and only if nothing newer is
// known; an application has one load of a key open, and tells a user what the database has.

import { createHash } from "node:crypto";
import { Node, run } from "./dsys.mjs";
import {
  AskAgain, CacheTimeout, CachesSet, DatabaseTimeout, Eviction, Fill, Get, GetReply, Invalidate,
  Invalidated, Load, Outcome, ReadReply, Role, Row, Status, Store, Sweep, WriteReply,
} from "./messages.mjs";

// A row in a cache.
class Copy {
  uses = 0;

  constructor(row, ends) {
    this.row = row;
    this.ends = ends;
  }
}

// A key that users want.
class Search {
  users = []; // { user, request }
  call = 0;

  constructor(now) {
    this.since = now;
  }
}

class Write {
  version = 0; // until the database has it

  constructor(user, request, key, exists) {
    this.user = user;
    this.request = request;
    this.key = key;
    this.exists = exists;
  }
}

class Server extends Node {
  number = 0; // the latest lease or call

  // --- A cache's ---
  copies = new Map(); // key -> Copy
  order = []; // their keys, the least recently used first: when dsys explores, a Map is sorted
  leases = new Map(); // key -> { number, until }
  gone = new Map(); // key -> { version, until }: the latest version that was heard of
  counted = 0;
  tenure = 0;

  // --- An application's ---
  version = 0; // of the list of caches
  caches = []; // { name, tenure }
  searches = new Map(); // key -> Search
  loads = new Map(); // key -> { call, cache, lease }
  writes = new Map(); // call -> Write
  own = new Map(); // key -> { row, until }

  onStart() {
    // Numbers from before a crash must not come again. They stay below 2^53, where all are exact.
    this.number = this.random.between(1, 2 ** 30) * 2 ** 20;
    this.caches = this.config.caches;
    if (this.config.role === Role.cache) this.setTimer(new Sweep(), this.config.ttl);
  }

  nextNumber() {
    this.number += 1;
    return this.number;
  }

  // --- A cache ---

  onGet(from, message) {
    const { call, key, tenure } = message;
    // It was out of the list, and has missed invalidations.
    if (this.tenure !== 0 && tenure > this.tenure) this.forgetAll();
    this.tenure = Math.max(this.tenure, tenure);
    const reply = new GetReply({ call, key, outcome: Outcome.wait });
    const copy = this.copies.get(key);
    if (copy && this.now < copy.ends) {
      this.use(key);
      this.remember(key, copy.row.version);
      reply.outcome = Outcome.hit;
      reply.row = copy.row;
    } else if (this.goodLease(key) === 0) {
      reply.outcome = Outcome.load;
      reply.lease = this.nextNumber();
      this.leases.set(key, { number: reply.lease, until: this.now + this.config.leaseTime });
    }
    this.send(from, reply);
  }

  forgetAll() {
    this.copies.clear();
    this.order = [];
    this.leases.clear();
    this.gone.clear();
  }

  // Its number; 0: there is none.
  goodLease(key) {
    const lease = this.leases.get(key);
    return lease && this.now < lease.until ? lease.number : 0;
  }

  onFill(from, message) {
    const { key, row, lease } = message;
    if (lease === 0 || lease !== this.goodLease(key)) return;
    this.leases.delete(key);
    const copy = this.copies.get(key);
    if (row.version < this.knownVersion(key) || (copy && row.version < copy.row.version)) return;
    const ends = this.now + this.lifeOf(row);
    if (copy) {
      copy.row = row;
      copy.ends = ends;
      return;
    }
    if (this.copies.size >= this.config.capacity) this.evict();
    this.copies.set(key, new Copy(row, ends));
    this.use(key);
  }

  // Up to a fifth shorter, so that what was filled in together does not expire together.
  lifeOf(row) {
    const life = row.exists ? this.config.ttl : this.config.absentTtl;
    return life - this.random.below(Math.floor(life / 5));
  }

  evict() {
    if (this.config.eviction === Eviction.lru) {
      this.drop(this.order[0]);
      return;
    }
    // The first of equals stays the victim: the least recently used.
    const uses = (key) => this.copies.get(key).uses;
    this.drop(this.order.reduce((victim, key) => (uses(key) < uses(victim) ? key : victim)));
  }

  drop(key) {
    this.copies.delete(key);
    this.order = this.order.filter((one) => one !== key);
  }

  use(key) {
    this.order = [...this.order.filter((one) => one !== key), key];
    this.copies.get(key).uses += 1;
    this.counted += 1;
    if (this.config.halveAfter !== 0 && this.counted % this.config.halveAfter === 0) {
      for (const copy of this.copies.values()) copy.uses = Math.max(1, Math.floor(copy.uses / 2));
    }
  }

  onInvalidate(from, message) {
    const { key, version } = message;
    const copy = this.copies.get(key);
    if (copy && copy.row.version < version) {
      this.drop(key);
      this.leases.delete(key); // whoever loads it may have the old row
    }
    this.remember(key, version);
    this.send(from, new Invalidated({ key, version }));
  }

  knownVersion(key) {
    return this.gone.get(key)?.version ?? 0;
  }

  remember(key, version) {
    const latest = Math.max(this.knownVersion(key), version);
    this.gone.set(key, { version: latest, until: this.now + this.config.memory });
  }

  onSweep() {
    for (const [key, copy] of this.copies) {
      if (copy.ends <= this.now) this.drop(key);
    }
    for (const [key, known] of this.gone) {
      if (known.until <= this.now) this.gone.delete(key);
    }
    this.setTimer(new Sweep(), this.config.ttl);
  }

  // --- An application: owners ---

  // The cache whose name weighs most together with the key: when a cache comes or goes, only its
  // own keys move. Null: the list is empty.
  owner(key) {
    let owner = null;
    let highest = "";
    for (const cache of this.caches) {
      const weight = createHash("sha256").update(`${cache.name}/${key}`).digest("hex");
      if (weight > highest) [owner, highest] = [cache, weight];
    }
    return owner;
  }

  onSetCaches(from, message) {
    if (message.version > this.version) {
      this.version = message.version;
      this.caches = message.caches;
    }
    this.send(from, new CachesSet({ version: this.version }));
  }

  // --- A user reads ---

  onReadRequest(from, message) {
    const { request, key } = message;
    const own = this.own.get(key);
    if (own && this.now < own.until) {
      this.send(from, new ReadReply({ request, status: Status.ok, row: own.row }));
      return;
    }
    const isFirst = !this.searches.has(key);
    if (isFirst) this.searches.set(key, new Search(this.now));
    this.searches.get(key).users.push({ user: from, request });
    if (isFirst) this.ask(key);
  }

  ask(key) {
    const owner = this.owner(key);
    if (!owner) {
      this.load(key, null, 0);
      return;
    }
    const search = this.searches.get(key);
    search.call = this.nextNumber();
    this.send(owner.name, new Get({ call: search.call, key, tenure: owner.tenure }));
    this.setTimer(new CacheTimeout({ call: search.call }), this.config.cacheTimeout);
  }

  onGetReply(from, message) {
    const { call, key, outcome, row, lease } = message;
    if (this.searches.get(key)?.call !== call) return;
    this.cancelTimer(new CacheTimeout({ call }));
    if (outcome === Outcome.wait) {
      this.setTimer(new AskAgain({ key }), this.config.waitTime);
      return;
    }
    if (outcome === Outcome.hit) this.answer(key, Status.ok, row);
    if (lease !== 0) this.load(key, from, lease);
  }

  onAskAgain(timer) {
    if (this.searches.has(timer.key)) this.ask(timer.key);
  }

  // Without a lease (0) nothing is filled in.
  load(key, cache, lease) {
    if (this.loads.has(key)) return;
    if (this.loads.size >= this.config.loadsMax) {
      this.answer(key, Status.busy, new Row());
      return;
    }
    const call = this.nextNumber();
    this.loads.set(key, { call, cache, lease });
    this.sendLoad(call, key);
  }

  sendLoad(call, key) {
    this.send(this.config.database, new Load({ call, key, replica: false }));
    this.setTimer(new DatabaseTimeout({ call }), this.config.databaseTimeout);
  }

  onLoaded(from, message) {
    const { call, key, row } = message;
    const load = this.loads.get(key);
    if (load?.call !== call) return;
    this.loads.delete(key);
    this.cancelTimer(new DatabaseTimeout({ call }));
    if (load.lease !== 0) this.send(load.cache, new Fill({ key, row, lease: load.lease }));
    this.answer(key, Status.ok, row);
  }

  answer(key, status, row) {
    const search = this.searches.get(key);
    if (!search) return;
    this.searches.delete(key);
    this.cancelTimer(new AskAgain({ key }));
    for (const { user, request } of search.users) {
      this.send(user, new ReadReply({ request, status, row }));
    }
    if (status === Status.ok) {
      this.own.set(key, { row, until: search.since + this.config.localTime });
    }
  }

  // --- A user writes ---

  onWriteRequest(from, message) {
    const call = this.nextNumber();
    this.writes.set(call, new Write(from, message.request, message.key, message.exists));
    this.sendStore(call);
  }

  sendStore(call) {
    const { key, exists } = this.writes.get(call);
    this.send(this.config.database, new Store({ call, key, exists }));
    this.setTimer(new DatabaseTimeout({ call }), this.config.databaseTimeout);
  }

  onStored(from, message) {
    const { call, version } = message;
    const write = this.writes.get(call);
    if (!write || write.version !== 0) return;
    this.cancelTimer(new DatabaseTimeout({ call }));
    write.version = version;
    this.own.delete(write.key);
    const owner = this.owner(write.key);
    if (!owner) {
      this.end(call);
      return;
    }
    this.send(owner.name, new Invalidate({ key: write.key, version }));
    this.setTimer(new CacheTimeout({ call }), this.config.cacheTimeout);
  }

  onInvalidated(from, message) {
    for (const [call, write] of this.writes) {
      if (write.key === message.key && write.version === message.version) {
        this.end(call);
        return;
      }
    }
  }

  end(call) {
    const { user, request, version } = this.writes.get(call);
    this.writes.delete(call);
    this.cancelTimer(new CacheTimeout({ call }));
    this.send(user, new WriteReply({ request, version }));
  }

  // --- Somebody is silent ---

  onCacheTimeout(timer) {
    if (this.writes.has(timer.call)) {
      this.end(timer.call);
      return;
    }
    for (const [key, search] of this.searches) {
      if (search.call === timer.call) {
        this.load(key, null, 0);
        return;
      }
    }
  }

  onDatabaseTimeout(timer) {
    if (this.writes.has(timer.call)) this.sendStore(timer.call);
    for (const [key, load] of this.loads) {
      if (load.call === timer.call) this.sendLoad(timer.call, key);
    }
  }
}

run(Server);

// What a server of cache exchanges with the world.
//
// `dsys cache start` has written it, from what `dsys cache protocol` lists: there is
// nothing to change here. A field that you leave out has the value that is given:
// new Ping({ number: 1 }). Nodes are named: "n1". Times are whole nanoseconds. What is inside a
// message that arrives is a plain object with these fields.

import { Message, Output, Record, Timer, Value, fill, ms, register } from "./dsys.mjs";

// --- Enumerations ---

export const Role = Object.freeze({
  cache: "cache",
  application: "application",
});

export const Eviction = Object.freeze({
  lru: "lru",
  lfu: "lfu",
});

export const Status = Object.freeze({
  ok: "ok",
  busy: "busy",
});

export const Outcome = Object.freeze({
  hit: "hit",
  load: "load",
  wait: "wait",
});

// --- Values inside others ---

export class Listed extends Value {
  name = "-";
  tenure = 1;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class Row extends Value {
  version = 0;
  exists = false;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

// --- Messages ---

export class ReadRequest extends Message {
  request = 0;
  key = "";

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class ReadReply extends Message {
  request = 0;
  status = Status.ok;
  row = new Row();

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class WriteRequest extends Message {
  request = 0;
  key = "";
  exists = true;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class WriteReply extends Message {
  request = 0;
  version = 0;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class Get extends Message {
  call = 0;
  key = "";
  tenure = 0;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class GetReply extends Message {
  call = 0;
  key = "";
  outcome = Outcome.hit;
  row = new Row();
  lease = 0;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class Fill extends Message {
  key = "";
  row = new Row();
  lease = 0;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class Invalidate extends Message {
  key = "";
  version = 0;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class Invalidated extends Message {
  key = "";
  version = 0;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class Load extends Message {
  call = 0;
  key = "";
  replica = false;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class Loaded extends Message {
  call = 0;
  key = "";
  row = new Row();

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class Store extends Message {
  call = 0;
  key = "";
  exists = true;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class Stored extends Message {
  call = 0;
  key = "";
  version = 0;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class SetCaches extends Message {
  version = 0;
  caches = []; // (Listed)[]

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class CachesSet extends Message {
  version = 0;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

// --- Timers ---

export class Sweep extends Timer {}

export class CacheTimeout extends Timer {
  call = 0;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class DatabaseTimeout extends Timer {
  call = 0;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

export class AskAgain extends Timer {
  key = "";

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

// --- Configuration ---

export class CacheConfig extends Value {
  role = Role.cache;
  capacity = 1000;
  eviction = Eviction.lru;
  halveAfter = 0;
  ttl = ms(1000);
  absentTtl = ms(200);
  leaseTime = ms(200);
  memory = ms(1000);
  caches = []; // (Listed)[]
  database = "-";
  cacheTimeout = ms(50);
  databaseTimeout = ms(500);
  waitTime = ms(10);
  localTime = ms(20);
  loadsMax = 20;
  databaseLag = 0;

  constructor(fields) {
    super();
    fill(this, fields);
  }
}

// What can come in.
register(
  ReadRequest, ReadReply, WriteRequest, WriteReply, Get, GetReply, Fill, Invalidate, Invalidated,
  Load, Loaded, Store, Stored, SetCaches, CachesSet, Sweep, CacheTimeout, DatabaseTimeout,
  AskAgain);

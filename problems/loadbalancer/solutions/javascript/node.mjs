// A load balancer: smooth turns, the better of two by load, probes, ejection and retries.
//
// It has no disk. What must hold: a call counts as in flight from the pick to its end, and it ends
// once, by an answer, an error or a time-out.

import { isDeepStrictEqual } from "node:util";
import { Node, run } from "./dsys.mjs";
import {
  BackendsSet, Call, CallTimeout, EjectionEnd, Marked, Policy, Probe, ProbeInterval, Response,
  State, Status,
} from "./messages.mjs";

// What the balancer knows of a backend.
class Known {
  weight = 0;
  state = State.available;
  goodProbes = 0; // in a row, as the next three
  failedProbes = 0;
  failedCalls = 0;
  ejections = 0;
  reported = 0; // requests that it had at its latest probe

  constructor(name, since, answered) {
    this.name = name;
    this.since = since; // when it joined or came back
    this.answered = answered; // the latest probe that counts as answered
  }
}

// A request with a call under way. The last backend that was tried has it now.
class Open {
  tried = [];
  isAnswered = false; // one that was tried before has served it, though late

  constructor(client) {
    this.client = client;
  }
}

class Balancer extends Node {
  version = 0;
  backends = []; // not a Map: their order decides between equals, and a search would sort one
  credit = new Map(); // of each backend, for the next turn
  open = new Map();
  inFlight = new Map(); // calls; also of a backend that has left the list
  probe = 0;
  requests = 0;
  retries = 0;

  onStart() {
    this.adopt(this.config.backends);
    this.beginRotation();
    this.setTimer(new ProbeInterval(), this.config.probeInterval);
  }

  beginRotation() {
    const round = totalWeight(this.backends);
    if (round === 0) return;
    const first = this.config.firstTurn ?? this.random.below(1_000_000);
    const turns = Number(BigInt(first) % BigInt(round)); // the first may be beyond 2^53
    for (let turn = 0; turn < turns; turn++) this.takeTurn(this.backends);
  }

  // --- A request comes, and its call ends ---

  onRequest(from, message) {
    if (this.open.has(message.request)) return;
    this.open.set(message.request, new Open(from));
    this.requests++;
    this.call(message.request);
  }

  call(request) {
    const { tried } = this.open.get(request);
    const known = this.pick(tried);
    if (known === null) {
      this.answer(request, Status.unavailable);
      return;
    }
    tried.push(known.name);
    add(this.inFlight, known.name, 1);
    const call = { request, attempt: tried.length };
    this.send(known.name, new Call(call));
    this.setTimer(new CallTimeout(call), this.config.callTimeout);
  }

  onCallReply(from, message) {
    this.endCall(message, message.status);
    const one = this.open.get(message.request);
    if (one !== undefined && message.status === Status.ok && !one.isAnswered) {
      one.isAnswered = true; // the call that is under way runs to its end
      this.send(one.client, new Response({ request: message.request, status: Status.ok }));
    }
  }

  onCallTimeout(timer) {
    this.endCall(timer, Status.failed);
  }

  endCall({ request, attempt }, status) {
    const one = this.open.get(request);
    if (one === undefined || one.tried.length !== attempt) return; // it had ended before
    this.cancelTimer(new CallTimeout({ request, attempt }));
    const name = one.tried.at(-1);
    add(this.inFlight, name, -1);
    const known = this.find(name);
    if (known !== undefined) this.countOutcome(known, status);
    if (status === Status.ok || one.isAnswered) {
      this.answer(request, Status.ok);
    } else if (this.mayRetry(attempt)) {
      this.retries++;
      this.call(request);
    } else {
      this.answer(request, Status.failed);
    }
  }

  mayRetry(attempt) {
    const budget = this.config.retryPercent * this.requests + 100 * this.config.retryBurst;
    return attempt < this.config.attempts && 100 * this.retries < budget;
  }

  answer(request, status) {
    const one = this.open.get(request);
    this.open.delete(request);
    if (!one.isAnswered) this.send(one.client, new Response({ request, status }));
  }

  // --- The list ---

  onSetBackends(from, message) {
    if (message.version > this.version) {
      this.version = message.version;
      this.adopt(message.backends);
    }
    this.send(from, new BackendsSet({ version: this.version }));
  }

  adopt(backends) {
    const before = this.weights();
    this.backends = backends.map(({ name, weight }) => {
      const known = this.find(name) ?? new Known(name, this.now, this.probe);
      known.weight = weight;
      return known;
    });
    if (!isDeepStrictEqual(this.weights(), before)) this.credit.clear(); // else the turns go on
  }

  weights() {
    return new Map(this.backends.map((known) => [known.name, known.weight]));
  }

  find(name) {
    return this.backends.find((known) => known.name === name);
  }

  // --- Health ---

  onProbeInterval() {
    for (const known of this.backends) {
      if (known.answered === this.probe) continue;
      known.goodProbes = 0;
      known.failedProbes++;
      if (known.state !== State.down && known.failedProbes >= this.config.downAfter) {
        this.mark(known, State.down);
      }
    }
    this.probe++;
    for (const known of this.backends) this.send(known.name, new Probe({ probe: this.probe }));
    this.setTimer(new ProbeInterval(), this.config.probeInterval);
  }

  onProbeReply(from, message) {
    const known = this.find(from);
    if (known === undefined || message.probe !== this.probe || known.answered === this.probe) {
      return;
    }
    known.answered = this.probe;
    known.failedProbes = 0;
    known.goodProbes++;
    known.reported = message.requests;
    if (known.state === State.down && known.goodProbes >= this.config.upAfter) {
      this.mark(known, State.available);
    }
  }

  countOutcome(known, status) {
    if (status === Status.ok) {
      known.failedCalls = 0;
      known.ejections = 0;
      return;
    }
    known.failedCalls++;
    const ejected = this.inState(State.ejected).length;
    const hasRoom =
        ejected === 0 || 100 * ejected < this.config.ejectedPercent * this.backends.length;
    const isOutlier = known.failedCalls >= this.config.ejectAfter;
    if (known.state === State.available && isOutlier && hasRoom) {
      known.ejections++;
      this.mark(known, State.ejected);
      const duration = this.config.ejectionTime * known.ejections;
      this.setTimer(new EjectionEnd({ backend: known.name }), duration);
    }
  }

  onEjectionEnd(timer) {
    const known = this.find(timer.backend);
    if (known?.state === State.ejected) this.mark(known, State.available);
  }

  mark(known, state) {
    known.state = state;
    if (state === State.available) {
      known.since = this.now;
      known.failedCalls = 0;
    }
    this.credit.clear();
    this.emit(new Marked({ backend: known.name, state }));
  }

  inState(state) {
    return this.backends.filter((known) => known.state === state);
  }

  // --- Who gets it? ---

  usable() {
    const available = this.inState(State.available);
    const isPanic = 100 * available.length < this.config.panicPercent * this.backends.length;
    return (isPanic ? this.backends : available).filter((known) => known.weight > 0);
  }

  // Null: there is no backend.
  pick(tried) {
    const usable = this.usable();
    if (usable.length === 0) return null;
    const fresh = freshest(usable, tried);
    if (this.config.policy !== Policy.roundRobin) return this.betterOfTwo(fresh);
    let known = this.takeTurn(usable);
    while (!fresh.includes(known)) known = this.takeTurn(usable);
    return known;
  }

  // Each has its weight in credit; the richest is picked, and pays for all.
  takeTurn(usable) {
    let richest = usable[0];
    for (const known of usable) {
      add(this.credit, known.name, known.weight);
      if (this.credit.get(known.name) > this.credit.get(richest.name)) richest = known;
    }
    add(this.credit, richest.name, -totalWeight(usable));
    return richest;
  }

  // Not the best of all: balancers that know the same would all pick the same.
  betterOfTwo(fresh) {
    if (fresh.length === 1) return fresh[0];
    const one = this.draw(fresh);
    const other = this.draw(fresh.filter((known) => known !== one));
    return this.load(other) < this.load(one) ? other : one;
  }

  draw(backends) {
    return backends[this.random.below(backends.length)];
  }

  load(known) {
    const isByCalls = this.config.policy === Policy.leastRequests;
    const requests = isByCalls ? (this.inFlight.get(known.name) ?? 0) : known.reported;
    const age = this.now - known.since;
    const warmth = age >= this.config.slowStart ? 1 : Math.max(0.1, age / this.config.slowStart);
    return (requests + 1) / (known.weight * warmth);
  }
}

// Those that were not asked yet; else all but the one that has just failed; else that one.
function freshest(usable, tried) {
  const unasked = usable.filter((known) => !tried.includes(known.name));
  if (unasked.length > 0) return unasked;
  const others = usable.filter((known) => known.name !== tried.at(-1));
  return others.length > 0 ? others : usable;
}

function totalWeight(backends) {
  return backends.reduce((total, known) => total + known.weight, 0);
}

function add(counts, name, amount) {
  counts.set(name, (counts.get(name) ?? 0) + amount);
}

run(Balancer);

// Both halves of a service framework: a registry that keeps its latest states, and a caller that
// takes instances in turns.

import { Node, run } from "./dsys.mjs";
import {
  Action, Attempted, Call, CallReply, CallTimeout, Changes, Compacted, Deregistered, Instance,
  Instances, LeaseEnd, Lookup, Registered, RetryPause, Role, Started, Status, Watch, WatchInterval,
} from "./messages.mjs";

const REVISIONS_PER_LIFE = 1_000_000; // no life has as many changes
const TOKEN = 100; // the budget counts hundredths

// The instances of the list that are not among the others.
function without(list, others) {
  const ids = new Set(others.map((one) => one.id));
  return list.filter((one) => !ids.has(one.id));
}

// A request that is not answered yet.
class Work {
  tried = []; // the address of each attempt
  calledAt = null; // null while no attempt is under way
  inDoubt = false; // an attempt may have been done

  constructor(sender, call, due) {
    this.sender = sender;
    this.call = call;
    this.due = due;
  }
}

class Framework extends Node {
  revision = 0; // a registry's latest; that of a caller's list, or 0 without one

  // --- A registry's ---
  states = new Map(); // revision -> id -> { service, address }
  ended = new Set(); // ids that have deregistered
  watches = new Map(); // "watcher service" -> { watcher, service, since, list }

  // --- A caller's ---
  instances = new Map(); // id -> address
  leftAt = new Map(); // of the addresses that are no longer listed
  turns = []; // addresses; the one that was called last is the last
  works = new Map(); // by request
  failures = new Map(); // in a row, by address
  openUntil = new Map(); // counts only after enough failures
  budget = 0;

  onStart(disk) {
    if (this.config.role === Role.registry) {
      const life = disk.length + 1;
      this.write(new Started({ life }));
      this.sync(); // or the next life might use the same revisions
      this.revision = life * REVISIONS_PER_LIFE;
      this.states.set(this.revision, new Map());
    } else {
      this.budget = TOKEN * this.config.retryBurst;
      this.ask();
    }
  }

  // --- The registry ---

  get latest() {
    return this.states.get(this.revision);
  }

  onRegistration(from, message) {
    const { service, instance: { id, address } } = message;
    this.send(from, new Registered({ id }));
    if (this.ended.has(id)) return;
    this.setTimer(new LeaseEnd({ id }), this.config.lease);
    if (!this.latest.has(id)) this.change(new Map(this.latest).set(id, { service, address }));
  }

  onDeregistration(from, message) {
    this.send(from, new Deregistered({ id: message.id }));
    this.ended.add(message.id);
    this.remove(message.id);
  }

  onLeaseEnd(timer) {
    this.remove(timer.id);
  }

  remove(id) {
    const state = new Map(this.latest); // a copy: a revision names the same lists for ever
    if (state.delete(id)) this.change(state);
  }

  change(state) {
    this.revision += 1;
    this.states.set(this.revision, state);
    this.states.delete(this.revision - this.config.revisionsKept);
    this.tell();
  }

  // In the order of the ids as strings.
  listOf(service, revision) {
    const state = this.states.get(revision);
    const ids = [...state.keys()].filter((id) => state.get(id).service === service).sort();
    return ids.map((id) => new Instance({ id, address: state.get(id).address }));
  }

  onLookup(from, message) {
    const { service, after, limit } = message;
    const revision = message.revision || this.revision;
    if (!this.states.has(revision)) {
      this.send(from, new Compacted({ service, revision }));
      return;
    }
    const rest = this.listOf(service, revision).filter((one) => one.id > after);
    const part = limit === 0 ? rest : rest.slice(0, limit);
    const isLast = part.length === rest.length;
    this.send(from, new Instances({ service, revision, instances: part, isLast }));
  }

  onWatch(from, message) {
    const { service, revision } = message;
    const key = `${from} ${service}`;
    this.watches.delete(key);
    if (!this.states.has(revision)) {
      this.send(from, new Compacted({ service, revision }));
      return;
    }
    // A watch has its own list, because its revision may be dropped while it waits.
    const list = this.listOf(service, revision);
    this.watches.set(key, { watcher: from, service, since: revision, list });
    this.tell();
  }

  // Answers the watches whose list differs from the latest.
  tell() {
    for (const key of [...this.watches.keys()].sort()) {
      const { watcher, service, since, list } = this.watches.get(key);
      const latest = this.listOf(service, this.revision);
      const joined = without(latest, list);
      const left = without(list, latest).map((one) => one.id);
      if (joined.length > 0 || left.length > 0) {
        this.watches.delete(key);
        this.send(watcher, new Changes({ service, since, revision: this.revision, joined, left }));
      }
    }
  }

  // --- The caller: who is there ---

  ask() {
    const { registry, service, watchInterval } = this.config;
    const revision = this.revision;
    const question = revision === 0 ? new Lookup({ service }) : new Watch({ service, revision });
    this.send(registry, question);
    this.setTimer(new WatchInterval(), watchInterval);
  }

  onWatchInterval() {
    this.ask();
  }

  onInstances(from, message) {
    if (message.revision > this.revision) this.take(message.revision, new Map(), message.instances);
  }

  onChanges(from, message) {
    if (message.since !== this.revision) return;
    const kept = new Map(this.instances);
    for (const id of message.left) kept.delete(id);
    this.take(message.revision, kept, message.joined);
  }

  onCompacted(from, message) {
    if (message.revision !== this.revision) return;
    this.send(from, new Lookup({ service: this.config.service }));
  }

  take(revision, kept, joined) {
    // All count as having left; that is taken back below for those that stay.
    for (const address of this.instances.values()) this.leftAt.set(address, this.now);
    this.revision = revision;
    this.instances = kept;
    for (const { id, address } of joined) {
      this.instances.set(id, address);
      if (!this.turns.includes(address)) this.turns.push(address);
    }
    for (const address of this.instances.values()) this.leftAt.delete(address);
    this.ask();
  }

  // The addresses that may be called now, in the order of their turns.
  usable() {
    const listed = this.listed();
    return this.turns.filter((address) => listed.has(address) && this.mayCall(address));
  }

  // When most addresses vanish at once, the registry is more likely wrong than they are dead.
  listed() {
    const listed = new Set(this.instances.values());
    const missed = [...this.leftAt.keys()]
        .filter((address) => this.now - this.leftAt.get(address) < this.config.grace);
    return missed.length > listed.size ? new Set([...listed, ...missed]) : listed;
  }

  mayCall(address) {
    const failures = this.failures.get(address) ?? 0;
    return failures < this.config.openAfter || this.now > this.openUntil.get(address);
  }

  // --- The caller: calls ---

  onCall(from, message) {
    if (this.works.has(message.request)) return;
    this.budget = Math.min(this.budget + this.config.retryPercent, TOKEN * this.config.retryBurst);
    const work = new Work(from, message, this.now + message.within);
    this.works.set(message.request, work);
    this.attempt(work);
  }

  onRetryPause(timer) {
    this.attempt(this.works.get(timer.request));
  }

  attempt(work) {
    const patience = Math.min(this.config.callTimeout, work.due - this.now);
    const usable = this.usable();
    if (patience <= this.config.travelTime || usable.length === 0) {
      this.giveUp(work);
      return;
    }
    const address = usable.find((one) => !work.tried.includes(one)) ?? usable[0];
    this.turns = [...this.turns.filter((one) => one !== address), address];
    this.openUntil.set(address, this.now + patience); // if this is a probe, it is the only one
    work.tried.push(address);
    work.calledAt = this.now;
    const { request, action } = work.call;
    const attempt = work.tried.length;
    const key = work.call.key || String(request); // the same in every attempt and caller
    const within = patience - this.config.travelTime;
    this.send(address, new Call({ request, attempt, action, key, within }));
    this.setTimer(new CallTimeout({ request, attempt }), patience);
  }

  onCallReply(from, message) {
    const { request, attempt, status } = message;
    const work = this.works.get(request);
    const isWaiting = work !== undefined && work.calledAt !== null;
    if (isWaiting && attempt === work.tried.length && from === work.tried.at(-1)) {
      this.cancelTimer(new CallTimeout({ request, attempt }));
      this.endedWith(work, status);
    }
  }

  onCallTimeout(timer) {
    this.endedWith(this.works.get(timer.request), Status.timedOut);
  }

  endedWith(work, status) {
    const address = work.tried.at(-1);
    this.emit(new Attempted({ series: address, status, took: this.now - work.calledAt }));
    work.calledAt = null;
    if (status === Status.ok || status === Status.invalid) {
      this.failures.delete(address);
      this.answer(work, status);
      return;
    }
    this.failures.set(address, (this.failures.get(address) ?? 0) + 1);
    this.openUntil.set(address, this.now + this.config.openTime);
    if (status === Status.timedOut || status === Status.unknown) work.inDoubt = true;
    this.retryOrGiveUp(work, status);
  }

  retryOrGiveUp(work, status) {
    const { attempts, backoff, backoffMax, knowsKeys } = this.config;
    const isHarmless = work.call.action !== Action.charge || knowsKeys;
    const mayRepeat = status === Status.refused || (status === Status.timedOut && isHarmless);
    const canAfford = work.tried.length < attempts && this.budget >= TOKEN;
    const pause = this.random.below(Math.min(backoff * 2 ** (work.tried.length - 1), backoffMax));
    if (!mayRepeat || !canAfford || this.now + pause > work.due) {
      this.giveUp(work);
      return;
    }
    this.budget -= TOKEN;
    this.setTimer(new RetryPause({ request: work.call.request }), pause);
  }

  giveUp(work) {
    this.answer(work, work.inDoubt ? Status.unknown : Status.unavailable);
  }

  answer(work, status) {
    const { request, attempt } = work.call;
    this.works.delete(request);
    this.send(work.sender, new CallReply({ request, attempt, status }));
  }
}

run(Framework);

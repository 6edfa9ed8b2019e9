"""Both halves of a service framework: a registry that keeps its latest states, and a caller that
takes instances in turns."""

from dsys import Node, run
from messages import *

TOKEN = 100


class Work:
    def __init__(self, sender, call, due):
        self.sender, self.call, self.due = sender, call, due
        self.tried = []
        self.called_at = None
        self.in_doubt = False


class Framework(Node):

    def on_start(self, disk):
        if self.config.role == "registry":
            self.write(Started(life=len(disk) + 1))
            self.sync()
            self.revision = (len(disk) + 1) * 1_000_000
            self.states = {self.revision: {}}  # id: (service, address)
            self.ended = set()
            self.watches = {}  # (watcher, service): (revision, its list)
        else:
            self.revision = 0
            self.instances = {}  # id: address
            self.left_at = {}
            self.turns = []  # addresses; the one that was called last is the last
            self.works = {}
            self.failures = {}
            self.open_until = {}
            self.budget = TOKEN * self.config.retry_burst
            self.ask()

    # --- The registry ---

    def on_Registration(self, sender, message):
        name = message.instance.id
        self.send(sender, Registered(id=name))
        if name not in self.ended:
            self.set_timer(LeaseEnd(id=name), self.config.lease)
            self.change({**self.states[self.revision], name: (message.service, message.instance.address)})

    def on_Deregistration(self, sender, message):
        self.send(sender, Deregistered(id=message.id))
        self.ended.add(message.id)
        self.remove(message.id)

    def on_LeaseEnd(self, timer):
        self.remove(timer.id)

    def remove(self, gone):
        self.change({name: entry for name, entry in self.states[self.revision].items() if name != gone})

    def change(self, state):
        if state != self.states[self.revision]:
            self.revision += 1
            self.states[self.revision] = state
            self.states.pop(self.revision - self.config.revisions_kept, None)
            self.tell()

    def list_of(self, service, revision):
        return {name: address for name, (offered, address) in sorted(self.states[revision].items()) if offered == service}

    def on_Lookup(self, sender, message):
        revision = message.revision or self.revision
        if revision not in self.states:
            return self.send(sender, Compacted(service=message.service, revision=revision))
        rest = [Instance(id=name, address=address)
                for name, address in self.list_of(message.service, revision).items() if name > message.after]
        part = rest[:message.limit or None]
        self.send(sender, Instances(service=message.service, revision=revision, instances=part, is_last=part == rest))

    def on_Watch(self, sender, message):
        self.watches.pop((sender, message.service), None)
        if message.revision not in self.states:
            return self.send(sender, Compacted(service=message.service, revision=message.revision))
        self.watches[sender, message.service] = (message.revision, self.list_of(message.service, message.revision))
        self.tell()

    def tell(self):
        for (watcher, service), (since, old) in sorted(self.watches.items()):
            new = self.list_of(service, self.revision)
            if new != old:
                del self.watches[watcher, service]
                joined = [Instance(id=name, address=new[name]) for name in new if name not in old]
                left = [name for name in old if name not in new]
                self.send(watcher, Changes(service=service, since=since, revision=self.revision, joined=joined, left=left))

    # --- The caller: who is there ---

    def ask(self):
        service = self.config.service
        self.send(self.config.registry,
                  Watch(service=service, revision=self.revision) if self.revision else Lookup(service=service))
        self.set_timer(WatchInterval(), self.config.watch_interval)

    def on_WatchInterval(self, timer):
        self.ask()

    def on_Instances(self, sender, message):
        if message.revision > self.revision:
            self.take(message.revision, {}, message.instances)

    def on_Changes(self, sender, message):
        if message.since == self.revision:
            kept = {name: address for name, address in self.instances.items() if name not in message.left}
            self.take(message.revision, kept, message.joined)

    def on_Compacted(self, sender, message):
        if message.revision == self.revision:
            self.send(sender, Lookup(service=self.config.service))

    def take(self, revision, kept, joined):
        for address in self.instances.values():
            self.left_at[address] = self.now
        self.revision = revision
        self.instances = {**kept, **{one.id: one.address for one in joined}}
        for address in self.instances.values():
            self.left_at.pop(address, None)
            if address not in self.turns:
                self.turns.append(address)
        self.ask()

    def usable(self):
        listed = set(self.instances.values())
        missed = {address for address, time in self.left_at.items() if self.now - time < self.config.grace}
        if len(missed) > len(listed):
            listed.update(missed)
        return [address for address in self.turns if address in listed and self.may_call(address)]

    def may_call(self, address):
        return self.failures.get(address, 0) < self.config.open_after or self.now > self.open_until[address]

    # --- The caller: calls ---

    def on_Call(self, sender, message):
        if message.request not in self.works:
            self.budget = min(self.budget + self.config.retry_percent, TOKEN * self.config.retry_burst)
            self.works[message.request] = Work(sender, message, self.now + message.within)
            self.attempt(self.works[message.request])

    def on_RetryPause(self, timer):
        self.attempt(self.works[timer.request])

    def attempt(self, work):
        patience = min(self.config.call_timeout, work.due - self.now)
        usable = self.usable()
        if patience <= self.config.travel_time or not usable:
            return self.give_up(work)
        address = min(usable, key=lambda one: one in work.tried)
        self.turns.remove(address)
        self.turns.append(address)
        self.open_until[address] = self.now + patience  # if this is a probe, it is the only one
        work.tried.append(address)
        work.called_at = self.now
        call = work.call
        self.send(address, Call(request=call.request, attempt=len(work.tried), action=call.action,
                                key=call.key or str(call.request), within=patience - self.config.travel_time))
        self.set_timer(CallTimeout(request=call.request), patience)

    def on_CallReply(self, sender, message):
        work = self.works.get(message.request)
        if work and work.called_at is not None and message.attempt == len(work.tried) and sender == work.tried[-1]:
            self.cancel_timer(CallTimeout(request=message.request))
            self.ended_with(work, message.status)

    def on_CallTimeout(self, timer):
        self.ended_with(self.works[timer.request], "timed_out")

    def ended_with(self, work, status):
        address = work.tried[-1]
        self.emit(Attempted(series=address, status=status, took=self.now - work.called_at))
        work.called_at = None
        if status in ("ok", "invalid"):
            self.failures[address] = 0
            return self.answer(work, status)
        self.failures[address] = self.failures.get(address, 0) + 1
        self.open_until[address] = self.now + self.config.open_time
        if status in ("timed_out", "unknown"):
            work.in_doubt = True
        is_harmless = work.call.action != "charge" or self.config.knows_keys
        may_repeat = status == "refused" or (status == "timed_out" and is_harmless)
        pause = self.random.randrange(min(self.config.backoff << (len(work.tried) - 1), self.config.backoff_max))
        if not may_repeat or len(work.tried) >= self.config.attempts or self.budget < TOKEN or self.now + pause > work.due:
            return self.give_up(work)
        self.budget -= TOKEN
        self.set_timer(RetryPause(request=work.call.request), pause)

    def give_up(self, work):
        self.answer(work, "unknown" if work.in_doubt else "unavailable")

    def answer(self, work, status):
        del self.works[work.call.request]
        self.send(work.sender, CallReply(request=work.call.request, attempt=work.call.attempt, status=status))


if __name__ == "__main__":
    run(Framework)

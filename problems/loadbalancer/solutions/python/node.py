"""A load balancer: smooth turns, the better of two by load, probes, ejection and retries.

It has no disk. What must hold: a call counts as in flight from the pick to its end, and it ends
once, by an answer, an error or a time-out.
"""

from collections import Counter

from dsys import Node, run
from messages import *


class Known:
    """What the balancer knows of a backend."""

    def __init__(self, weight, since, answered):
        self.weight = weight
        self.state = "available"
        self.since = since        # when it joined or came back
        self.answered = answered  # the latest probe that counts as answered
        self.good_probes = 0      # in a row, as the next three
        self.failed_probes = 0
        self.failed_calls = 0
        self.ejections = 0
        self.reported = 0         # requests that it had at its latest probe


class Open:
    """A request with a call under way. The last backend that was tried has it now."""

    def __init__(self, client):
        self.client = client
        self.tried = []
        self.is_answered = False  # one that was tried before has served it, though late


class Balancer(Node):

    def on_start(self, disk):
        self.version = 0
        self.backends = {}
        self.credit = {}  # of each backend, for the next turn
        self.open = {}
        self.in_flight = Counter()  # calls; also of a backend that has left the list
        self.probe = 0
        self.requests = 0
        self.retries = 0
        self.adopt(self.config.backends)
        self.begin_rotation()
        self.set_timer(ProbeInterval(), self.config.probe_interval)

    def begin_rotation(self):
        first = self.config.first_turn
        if first is None:
            first = self.random.randrange(1_000_000)
        weights = sum(known.weight for known in self.backends.values())
        for _ in range(first % weights if weights else 0):
            self.take_turn(self.backends)

    # --- A request comes, and its call ends ---

    def on_Request(self, sender, message):
        if message.request in self.open:
            return
        self.open[message.request] = Open(sender)
        self.requests += 1
        self.call(message.request)

    def call(self, request):
        tried = self.open[request].tried
        name = self.pick(tried)
        if name is None:
            return self.answer(request, "unavailable")
        tried.append(name)
        self.in_flight[name] += 1
        call = {"request": request, "attempt": len(tried)}
        self.send(name, Call(**call))
        self.set_timer(CallTimeout(**call), self.config.call_timeout)

    def on_CallReply(self, sender, message):
        self.end_call(message, message.status)
        one = self.open.get(message.request)
        if one is not None and message.status == "ok" and not one.is_answered:
            one.is_answered = True  # the call that is under way runs to its end
            self.send(one.client, Response(request=message.request, status="ok"))

    def on_CallTimeout(self, timer):
        self.end_call(timer, "failed")

    def end_call(self, call, status):
        one = self.open.get(call.request)
        if one is None or len(one.tried) != call.attempt:
            return  # it had ended before
        self.cancel_timer(CallTimeout(request=call.request, attempt=call.attempt))
        self.in_flight[one.tried[-1]] -= 1
        known = self.backends.get(one.tried[-1])
        if known is not None:
            self.count_outcome(one.tried[-1], known, status)
        if status == "ok" or one.is_answered:
            return self.answer(call.request, "ok")
        budget = self.config.retry_percent * self.requests + 100 * self.config.retry_burst
        if call.attempt >= self.config.attempts or 100 * self.retries >= budget:
            return self.answer(call.request, "failed")
        self.retries += 1
        self.call(call.request)

    def answer(self, request, status):
        one = self.open.pop(request)
        if not one.is_answered:
            self.send(one.client, Response(request=request, status=status))

    # --- The list ---

    def on_SetBackends(self, sender, message):
        if message.version > self.version:
            self.version = message.version
            self.adopt(message.backends)
        self.send(sender, BackendsSet(version=self.version))

    def adopt(self, backends):
        before, weights = self.backends, self.weights()
        self.backends = {}
        for one in backends:
            known = before.get(one.name) or Known(one.weight, self.now, self.probe)
            known.weight = one.weight
            self.backends[one.name] = known
        if self.weights() != weights:  # else the turns go on
            self.credit = {}

    def weights(self):
        return {name: known.weight for name, known in self.backends.items()}

    # --- Health ---

    def on_ProbeInterval(self, timer):
        for name, known in self.backends.items():
            if known.answered == self.probe:
                continue
            known.good_probes = 0
            known.failed_probes += 1
            if known.state != "down" and known.failed_probes >= self.config.down_after:
                self.mark(name, "down")
        self.probe += 1
        for name in self.backends:
            self.send(name, Probe(probe=self.probe))
        self.set_timer(ProbeInterval(), self.config.probe_interval)

    def on_ProbeReply(self, sender, message):
        known = self.backends.get(sender)
        if known is None or message.probe != self.probe or known.answered == self.probe:
            return
        known.answered = self.probe
        known.failed_probes = 0
        known.good_probes += 1
        known.reported = message.requests
        if known.state == "down" and known.good_probes >= self.config.up_after:
            self.mark(sender, "available")

    def count_outcome(self, name, known, status):
        if status == "ok":
            known.failed_calls = 0
            known.ejections = 0
            return
        known.failed_calls += 1
        ejected = sum(one.state == "ejected" for one in self.backends.values())
        has_room = ejected == 0 or 100 * ejected < self.config.ejected_percent * len(self.backends)
        is_outlier = known.failed_calls >= self.config.eject_after
        if known.state == "available" and is_outlier and has_room:
            known.ejections += 1
            self.mark(name, "ejected")
            self.set_timer(EjectionEnd(backend=name), self.config.ejection_time * known.ejections)

    def on_EjectionEnd(self, timer):
        known = self.backends.get(timer.backend)
        if known is not None and known.state == "ejected":
            self.mark(timer.backend, "available")

    def mark(self, name, state):
        known = self.backends[name]
        known.state = state
        if state == "available":
            known.since = self.now
            known.failed_calls = 0
        self.credit = {}
        self.emit(Marked(backend=name, state=state))

    # --- Who gets it? ---

    def usable(self):
        available = {name: known for name, known in self.backends.items()
                     if known.state == "available"}
        if 100 * len(available) < self.config.panic_percent * len(self.backends):
            available = self.backends
        return {name: known for name, known in available.items() if known.weight > 0}

    def pick(self, tried):
        usable = self.usable()
        if not usable:
            return None
        fresh = ([name for name in usable if name not in tried]
                 or [name for name in usable if name != tried[-1]] or list(usable))
        if self.config.policy == "round_robin":
            name = self.take_turn(usable)
            while name not in fresh:
                name = self.take_turn(usable)
            return name
        two = self.random.sample(fresh, min(2, len(fresh)))
        return min(two, key=self.load)

    def take_turn(self, usable):
        """Each has its weight in credit; the richest is picked, and pays for all."""
        for name, known in usable.items():
            self.credit[name] = self.credit.get(name, 0) + known.weight
        richest = max(usable, key=self.credit.get)
        self.credit[richest] -= sum(known.weight for known in usable.values())
        return richest

    def load(self, name):
        known = self.backends[name]
        by_calls = self.config.policy == "least_requests"
        requests = self.in_flight[name] if by_calls else known.reported
        age = self.now - known.since
        warmth = 1 if age >= self.config.slow_start else max(0.1, age / self.config.slow_start)
        return (requests + 1) / (known.weight * warmth)


if __name__ == "__main__":
    run(Balancer)

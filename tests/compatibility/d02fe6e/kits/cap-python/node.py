"""A replica of the store. Consistent: majorities of stamped copies (Attiya, Bar-Noy and Dolev, 1995), and every
read writes back what it returns. Available: a set of updates that replicas exchange.

Invariants: what a message says of this replica is on its disk before the message leaves; a copy is only
replaced by a newer one; of each origin the first so many updates are known, without gaps.
"""

from dsys import Node, run
from messages import (Accepted, Copy, Digest, GossipInterval, Known, Query, QueryReply, Reply,
                      RequestTimeout, Stamp, Store, StoreReply, Stored, Update, Updates)


def rank(stamp):
    """Stamps in their order; c2 comes before c10."""
    return stamp.counter, int(stamp.client[1:] or 0) if stamp.client else 0, stamp.call


class Work:
    """One request of a client, in its first round or its second."""

    def __init__(self, request):
        self.request = request
        self.heard = set()     # who has answered in this round
        self.latest = Copy()   # of those; in the second round what is to be stored
        self.is_storing = False


class Replica(Node):

    def on_start(self, disk):
        self.copies = {}       # by key
        self.works = {}        # by client
        self.updates = {}      # by origin
        self.calls = {}        # the last one of each client
        self.patient = {}      # clients that wait for what they have seen elsewhere
        for record in disk:
            if isinstance(record, Stored):
                self.copies[record.key] = record.copy
            else:
                self.take(record.update)
        if disk:
            self.sync()  # a crash may have left records that no sync has covered
        if self.config.mode == "available":
            self.set_timer(GossipInterval(), self.config.gossip_interval)

    def on_Request(self, sender, message):
        if message.call <= self.calls.get(sender, 0):
            return  # it came twice
        self.calls[sender] = message.call
        if self.config.mode == "available":
            self.patient[sender] = message
            return self.answer_patient()
        self.works[sender] = Work(message)
        self.set_timer(RequestTimeout(client=sender), self.config.answer_within)
        self.ask_all(Query(client=sender, call=message.call, key=message.key))

    # --- A consistent store ---

    def ask_all(self, message):
        for replica in self.config.replicas:
            if replica != self.name:
                self.send(replica, message)
        if self.name in self.config.replicas:
            getattr(self, "on_" + type(message).__name__)(self.name, message)

    def tell(self, receiver, message):
        if receiver == self.name:
            getattr(self, "on_" + type(message).__name__)(self.name, message)
        else:
            self.send(receiver, message)

    def on_Query(self, sender, message):
        copy = self.copies.get(message.key, Copy())
        self.tell(sender, QueryReply(client=message.client, call=message.call, copy=copy))

    def on_Store(self, sender, message):
        known = self.copies.get(message.key, Copy())
        if rank(known.stamp) < rank(message.copy.stamp):
            self.copies[message.key] = message.copy
            self.write(Stored(key=message.key, copy=message.copy))
            self.sync()
        self.tell(sender, StoreReply(client=message.client, call=message.call))

    def on_QueryReply(self, sender, message):
        work = self.work_of(message, is_storing=False)
        if work is None:
            return
        work.heard.add(sender)
        if rank(work.latest.stamp) < rank(message.copy.stamp):
            work.latest = message.copy
        if not self.has_majority(work):
            return
        request = work.request
        if request.action != "get":
            stamp = Stamp(counter=work.latest.stamp.counter + 1, client=message.client, call=message.call)
            work.latest = Copy(stamp=stamp, value=request.value)
        elif work.latest.stamp.counter == 0:
            return self.finish(message.client, "done")
        work.is_storing = True
        work.heard = set()
        self.ask_all(Store(client=message.client, call=message.call, key=request.key, copy=work.latest))

    def on_StoreReply(self, sender, message):
        work = self.work_of(message, is_storing=True)
        if work is None:
            return
        work.heard.add(sender)
        if self.has_majority(work):
            self.finish(message.client, "done")

    def on_RequestTimeout(self, timer):
        work = self.works[timer.client]
        is_unknown = work.is_storing and work.request.action != "get"
        self.finish(timer.client, "unknown" if is_unknown else "unavailable")

    def finish(self, client, outcome):
        work = self.works.pop(client)
        self.cancel_timer(RequestTimeout(client=client))
        has_value = work.request.action == "get" and work.latest.stamp.counter > 0 and outcome == "done"
        self.send(client, Reply(call=work.request.call, outcome=outcome,
                                values=[work.latest.value] if has_value else []))

    def work_of(self, message, is_storing):
        work = self.works.get(message.client)
        is_it = work is not None and work.request.call == message.call and work.is_storing == is_storing
        return work if is_it else None

    def has_majority(self, work):
        return 2 * len(work.heard) > len(self.config.replicas)

    # --- An available store ---

    def seen(self):
        return [Known(origin=origin, updates=len(updates)) for origin, updates in self.updates.items()]

    def count(self, clock, origin):
        return next((known.updates for known in clock if known.origin == origin), 0)

    def take(self, update):
        known = self.updates.setdefault(update.origin, [])
        if update.number != len(known) + 1:
            return False
        known.append(update)
        return True

    def answer_patient(self):
        for client, request in list(self.patient.items()):
            if any(len(self.updates.get(one.origin, [])) < one.updates for one in request.after):
                continue
            del self.patient[client]
            values = self.values_of(request.key) if request.action == "get" else []
            if request.action != "get":
                self.accept(request)
            self.send(client, Reply(call=request.call, outcome="done", values=values, seen=self.seen()))

    def accept(self, request):
        update = Update(origin=self.name, number=len(self.updates.get(self.name, [])) + 1,
                        action=request.action, key=request.key, value=request.value, seen=self.seen(),
                        date=self.wall_clock)
        self.write(Accepted(update=update))
        self.sync()
        self.take(update)

    def values_of(self, key):
        all_updates = [one for updates in self.updates.values() for one in updates if one.key == key]
        if any(one.action == "increment" for one in all_updates):
            return [sum(one.value for one in all_updates)]

        def is_gone(one):
            return any(self.count(other.seen, one.origin) >= one.number and
                       (other.action == "put" or (other.action == "remove" and other.value == one.value))
                       for other in all_updates)

        return sorted({one.value for one in all_updates if one.action != "remove" and not is_gone(one)})

    def on_GossipInterval(self, timer):
        for replica in self.peers:
            self.send(replica, Digest(seen=self.seen()))
        self.set_timer(timer, self.config.gossip_interval)

    def on_Digest(self, sender, message):
        lacking = [one for origin, updates in self.updates.items()
                   for one in updates[self.count(message.seen, origin):]]
        if lacking:
            self.send(sender, Updates(updates=lacking))

    def on_Updates(self, sender, message):
        new = [one for one in message.updates if self.take(one)]
        for update in new:
            self.write(Accepted(update=update))
        if new:
            self.sync()
            self.answer_patient()


if __name__ == "__main__":
    run(Replica)

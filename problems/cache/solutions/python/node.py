"""A cache and its application in another style than the reference: an ordered dict for LRU, leases
that end when a row changes, and rendezvous hashing for owners.

What must hold: a row comes in only with the lease that is good now, and only if nothing newer is
known; an application has one load of a key open, and tells a user what the database has.
"""

import hashlib
from collections import OrderedDict

from dsys import Node, run
from messages import *


class Copy:
    """A row in a cache."""

    def __init__(self, row, ends):
        self.row = row
        self.ends = ends
        self.uses = 0


class Lease:
    def __init__(self, number, until):
        self.number = number
        self.until = until


class Search:
    """A key that users want."""

    def __init__(self, now):
        self.since = now
        self.users = []
        self.call = 0


class Write:
    def __init__(self, user, request, key, exists):
        self.user = user
        self.request = request
        self.key = key
        self.exists = exists
        self.version = 0


class Server(Node):

    def on_start(self, disk):
        # Numbers from before a crash must not come again.
        self.number = (self.random.randrange(1 << 30) + 1) << 20
        self.copies = OrderedDict()  # a cache's rows, the least recently used first
        self.leases = {}
        self.gone = {}               # by key: the latest version that was heard of, and until when
        self.counted = 0
        self.tenure = 0
        self.version = 0
        self.searches = {}           # an application's
        self.loads = {}
        self.writes = {}
        self.own = {}
        self.adopt(self.config.caches)
        if self.config.role == "cache":
            self.set_timer(Sweep(), self.config.ttl)

    def next_number(self):
        self.number += 1
        return self.number

    # --- A cache ---

    def on_Get(self, sender, message):
        if self.tenure and message.tenure > self.tenure:
            self.copies.clear()
            self.leases.clear()
            self.gone.clear()
        self.tenure = max(self.tenure, message.tenure)
        reply = GetReply(call=message.call, key=message.key, outcome="wait",
                         row=Row(version=0, exists=False), lease=0)
        copy = self.copies.get(message.key)
        if copy and self.now < copy.ends:
            self.use(message.key)
            self.remember(message.key, copy.row.version)
            reply.outcome = "hit"
            reply.row = copy.row
        elif not self.good_lease(message.key):
            reply.outcome = "load"
            reply.lease = self.next_number()
            self.leases[message.key] = Lease(reply.lease, self.now + self.config.lease_time)
        self.send(sender, reply)

    def good_lease(self, key):
        lease = self.leases.get(key)
        return lease.number if lease and self.now < lease.until else 0

    def on_Fill(self, sender, message):
        key, row = message.key, message.row
        if not message.lease or message.lease != self.good_lease(key):
            return
        del self.leases[key]
        copy = self.copies.get(key)
        version, until = self.gone.get(key, (0, 0))
        if row.version < version or (copy and row.version < copy.row.version):
            return
        life = self.config.ttl if row.exists else self.config.absent_ttl
        ends = self.now + life - self.random.randrange(life // 5)
        if copy:
            copy.row, copy.ends = row, ends
            return
        if len(self.copies) >= self.config.capacity:
            self.evict()
        self.copies[key] = Copy(row, ends)
        self.use(key)

    def evict(self):
        if self.config.eviction == "lru":
            self.copies.popitem(last=False)
            return
        # min() takes the first of equals: the least recently used.
        del self.copies[min(self.copies, key=lambda key: self.copies[key].uses)]

    def use(self, key):
        self.copies.move_to_end(key)
        self.copies[key].uses += 1
        self.counted += 1
        if self.config.halve_after and self.counted % self.config.halve_after == 0:
            for copy in self.copies.values():
                copy.uses = max(1, copy.uses // 2)

    def on_Invalidate(self, sender, message):
        key = message.key
        copy = self.copies.get(key)
        if copy and copy.row.version < message.version:
            del self.copies[key]
            self.leases.pop(key, None)  # whoever loads it may have the old row
        self.remember(key, message.version)
        self.send(sender, Invalidated(key=key, version=message.version))

    def remember(self, key, version):
        known = self.gone.get(key, (0, 0))[0]
        self.gone[key] = (max(known, version), self.now + self.config.memory)

    def on_Sweep(self, timer):
        for key in [key for key, copy in self.copies.items() if copy.ends <= self.now]:
            del self.copies[key]
        self.gone = {key: one for key, one in self.gone.items() if self.now < one[1]}
        self.set_timer(Sweep(), self.config.ttl)

    # --- An application: owners ---

    def adopt(self, caches):
        self.caches = {one.name: one.tenure for one in caches}

    def owner(self, key):
        def weight(name):
            return hashlib.sha256(f"{name}/{key}".encode()).digest()
        return max(self.caches, key=weight, default=None)

    def on_SetCaches(self, sender, message):
        if message.version > self.version:
            self.version = message.version
            self.adopt(message.caches)
        self.send(sender, CachesSet(version=self.version))

    # --- A user reads ---

    def on_ReadRequest(self, sender, message):
        row, until = self.own.get(message.key, (None, 0))
        if self.now < until:
            self.send(sender, ReadReply(request=message.request, status="ok", row=row))
            return
        search = self.searches.get(message.key)
        if search:
            search.users.append((sender, message.request))
            return
        search = self.searches[message.key] = Search(self.now)
        search.users.append((sender, message.request))
        self.ask(message.key)

    def ask(self, key):
        owner = self.owner(key)
        if not owner:
            self.load(key, None, 0)
            return
        search = self.searches[key]
        search.call = self.next_number()
        self.send(owner, Get(call=search.call, key=key, tenure=self.caches[owner]))
        self.set_timer(CacheTimeout(call=search.call), self.config.cache_timeout)

    def on_GetReply(self, sender, message):
        search = self.searches.get(message.key)
        if not search or search.call != message.call:
            return
        self.cancel_timer(CacheTimeout(call=message.call))
        if message.outcome == "wait":
            self.set_timer(AskAgain(key=message.key), self.config.wait_time)
            return
        if message.outcome == "hit":
            self.answer(message.key, "ok", message.row)
        if message.lease:
            self.load(message.key, sender, message.lease)

    def on_AskAgain(self, timer):
        if timer.key in self.searches:
            self.ask(timer.key)

    def load(self, key, cache, lease):
        if key in self.loads:
            return
        if len(self.loads) >= self.config.loads_max:
            self.answer(key, "busy", Row(version=0, exists=False))
            return
        call = self.next_number()
        self.loads[key] = (call, cache, lease)
        self.send_load(call, key)

    def send_load(self, call, key):
        self.send(self.config.database, Load(call=call, key=key, replica=False))
        self.set_timer(DatabaseTimeout(call=call), self.config.database_timeout)

    def on_Loaded(self, sender, message):
        call, cache, lease = self.loads.get(message.key, (0, None, 0))
        if call != message.call:
            return
        del self.loads[message.key]
        self.cancel_timer(DatabaseTimeout(call=call))
        if lease:
            self.send(cache, Fill(key=message.key, row=message.row, lease=lease))
        self.answer(message.key, "ok", message.row)

    def answer(self, key, status, row):
        search = self.searches.pop(key, None)
        if not search:
            return
        self.cancel_timer(AskAgain(key=key))
        for user, request in search.users:
            self.send(user, ReadReply(request=request, status=status, row=row))
        if status == "ok":
            self.own[key] = (row, search.since + self.config.local_time)

    # --- A user writes ---

    def on_WriteRequest(self, sender, message):
        call = self.next_number()
        self.writes[call] = Write(sender, message.request, message.key, message.exists)
        self.send_store(call)

    def send_store(self, call):
        write = self.writes[call]
        self.send(self.config.database, Store(call=call, key=write.key, exists=write.exists))
        self.set_timer(DatabaseTimeout(call=call), self.config.database_timeout)

    def on_Stored(self, sender, message):
        write = self.writes.get(message.call)
        if not write or write.version:
            return
        self.cancel_timer(DatabaseTimeout(call=message.call))
        write.version = message.version
        self.own.pop(write.key, None)
        owner = self.owner(write.key)
        if not owner:
            self.end(message.call)
            return
        self.send(owner, Invalidate(key=write.key, version=write.version))
        self.set_timer(CacheTimeout(call=message.call), self.config.cache_timeout)

    def on_Invalidated(self, sender, message):
        for call, write in self.writes.items():
            if write.key == message.key and write.version == message.version:
                self.end(call)
                return

    def end(self, call):
        write = self.writes.pop(call)
        self.cancel_timer(CacheTimeout(call=call))
        self.send(write.user, WriteReply(request=write.request, version=write.version))

    # --- Somebody is silent ---

    def on_CacheTimeout(self, timer):
        if timer.call in self.writes:
            self.end(timer.call)
            return
        for key, search in self.searches.items():
            if search.call == timer.call:
                self.load(key, None, 0)
                return

    def on_DatabaseTimeout(self, timer):
        if timer.call in self.writes:
            self.send_store(timer.call)
        for key, (call, _, _) in self.loads.items():
            if call == timer.call:
                self.send_load(call, key)


if __name__ == "__main__":
    run(Server)

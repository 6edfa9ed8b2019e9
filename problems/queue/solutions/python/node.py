"""A consumer, a producer and a broker in another style than the reference: one record at a time
wherever that is enough, and tables where the reference looks into its log.

What must hold: an offset is committed when everything before it is finished; a record keeps its
sequence until it is stored; and nobody is told of a record, or reads it, before all in sync have
it.
"""

import hashlib
from collections import deque

from dsys import Node, run
from messages import *

NOBODY = "-"


def new_life(random):
    return 1 + random.randrange(1 << 50)


# --- A consumer ---

class Share:
    """A partition that is ours: the first of `records` is being worked on."""

    def __init__(self, owned):
        self.generation = owned.generation
        self.next = owned.committed  # offset of the first of `records`; None: not known yet
        self.records = deque()
        self.committed = owned.committed or 0
        self.failures = 0
        self.due = 0      # when to hand the first record over
        self.ask_at = 0   # when to fetch


class Consumer:

    def __init__(self, node):
        self.node = node
        self.config = node.config
        self.assignment = 0
        self.leaders = []
        self.shares = {}
        self.life = new_life(node.random)
        node.set_timer(PollInterval(), self.config.poll_interval)
        node.set_timer(CommitInterval(), self.config.commit_interval)
        self.on_HeartbeatInterval(None)

    def on_HeartbeatInterval(self, timer):
        self.heartbeat()
        self.node.set_timer(HeartbeatInterval(), self.config.heartbeat_interval)

    def heartbeat(self):
        self.node.send(self.config.coordinator,
                       Heartbeat(life=self.life, assignment=self.assignment))

    def on_HeartbeatReply(self, sender, message):
        if message.life != self.life or message.assignment <= self.assignment:
            return
        self.assignment = message.assignment
        before, self.shares = self.shares, {}
        for owned in message.partitions:
            old = before.get(owned.partition)
            keeps = old and old.generation == owned.generation
            self.shares[owned.partition] = old if keeps else Share(owned)
        self.heartbeat()

    def on_Metadata(self, sender, message):
        self.leaders = message.leaders

    def on_PollInterval(self, timer):
        for partition in self.shares:
            self.fetch(partition)
            self.work(partition)
        self.node.set_timer(PollInterval(), self.config.poll_interval)

    def fetch(self, partition):
        share = self.shares[partition]
        leader = self.leaders[partition] if partition < len(self.leaders) else NOBODY
        room = self.config.buffer_max - len(share.records)
        if leader == NOBODY or room <= 0 or self.node.now < share.ask_at:
            return
        known = share.next is not None
        self.node.send(leader, Fetch(partition=partition, records_max=room if known else 0,
                                     offset=share.next + len(share.records) if known else 0))
        share.ask_at = self.node.now + self.config.request_timeout

    def on_FetchReply(self, sender, message):
        share = self.shares.get(message.partition)
        if not share:
            return
        share.ask_at = self.node.now
        if message.status != "ok":
            return
        if share.next is None:
            share.next = message.log_start
        elif message.offset == share.next + len(share.records):
            share.records.extend(message.records)
            self.work(message.partition)

    def work(self, partition):
        share = self.shares[partition]
        if not share.records or self.node.now < share.due:
            return
        record, offset = share.records[0], share.next
        if share.failures < self.config.attempts_max:
            self.node.send(self.config.store,
                           Apply(id=offset * 1000 + partition + 1, partition=partition,
                                 offset=offset, generation=share.generation, record=record))
        else:
            self.node.send(self.config.store,
                           Park(partition=partition, offset=offset, generation=share.generation,
                                record=record))
        share.due = self.node.now + self.config.request_timeout

    def on_Applied(self, sender, message):
        share = self.shares.get(message.partition)
        if not share or share.generation != message.generation or share.next != message.offset:
            return
        if message.status == "ok":
            self.finish(message.partition)
        elif message.status == "failed":
            share.failures += 1
            share.due = self.node.now + self.config.retry_pause

    def on_Parked(self, sender, message):
        share = self.shares.get(message.partition)
        if share and share.generation == message.generation and share.next == message.offset:
            if message.status == "ok":
                self.finish(message.partition)

    def finish(self, partition):
        share = self.shares[partition]
        share.records.popleft()
        share.next += 1
        share.failures = 0
        share.due = 0
        self.work(partition)
        self.fetch(partition)

    def on_CommitInterval(self, timer):
        for partition, share in self.shares.items():
            if share.next is not None and share.next > share.committed:
                self.node.send(self.config.coordinator,
                               OffsetCommit(partition=partition, generation=share.generation,
                                            offset=share.next))
        self.node.set_timer(CommitInterval(), self.config.commit_interval)

    def on_OffsetCommitReply(self, sender, message):
        share = self.shares.get(message.partition)
        if share and share.generation == message.generation and message.status == "ok":
            share.committed = max(share.committed, message.offset)


# --- A producer: one record under way in each partition ---

class Line:
    def __init__(self):
        self.waiting = deque()  # (client, record)
        self.sequence = 0       # of the first
        self.due = 0


class Producer:

    def __init__(self, node):
        self.node = node
        self.config = node.config
        self.life = new_life(node.random)
        self.id = self.epoch = 0
        self.fenced = False
        self.leaders = []
        self.lines = [Line() for _ in range(self.config.partitions)]
        self.on_RetryInterval(None)

    def on_RetryInterval(self, timer):
        if not self.id:
            self.node.send(self.config.controller,
                           InitProducer(name=self.config.name, life=self.life))
        for partition in range(len(self.lines)):
            self.send(partition)
        self.node.set_timer(RetryInterval(), self.config.request_timeout // 2)

    def on_InitProducerReply(self, sender, message):
        if message.life == self.life:
            self.id, self.epoch = message.producer, message.epoch

    def on_Metadata(self, sender, message):
        if message.leaders != self.leaders:
            for line in self.lines:
                line.due = 0
        self.leaders = message.leaders

    def on_Publish(self, sender, message):
        status = None
        if self.fenced:
            status = "fenced"
        elif sum(len(line.waiting) for line in self.lines) >= self.config.buffer_max:
            status = "full"
        if status:
            self.node.send(sender, Published(number=message.number, status=status))
            return
        digest = hashlib.md5(message.key.encode()).digest()
        partition = int.from_bytes(digest[:4], "big") % self.config.partitions
        self.lines[partition].waiting.append(
            (sender, LogRecord(key=message.key, number=message.number)))
        self.send(partition)

    def send(self, partition):
        line = self.lines[partition]
        leader = self.leaders[partition] if partition < len(self.leaders) else NOBODY
        if not self.id or not line.waiting or leader == NOBODY or self.node.now < line.due:
            return
        origin = Origin(producer=self.id, epoch=self.epoch, sequence=line.sequence)
        self.node.send(leader, Produce(partition=partition, origin=origin,
                                       record=line.waiting[0][1], acks="all"))
        line.due = self.node.now + self.config.request_timeout

    def on_ProduceReply(self, sender, message):
        if (message.origin.producer, message.origin.epoch) != (self.id, self.epoch):
            return  # it is for the life before
        line = self.lines[message.partition]
        if message.status == "fenced":
            self.fenced = True
            for line in self.lines:
                for client, record in line.waiting:
                    self.node.send(client, Published(number=record.number, status="fenced"))
                line.waiting.clear()
        elif message.status == "ok" and message.origin.sequence == line.sequence and line.waiting:
            client, record = line.waiting.popleft()
            self.node.send(client, Published(number=record.number, status="ok"))
            line.sequence += 1
            line.due = 0
            self.send(message.partition)


# --- A broker ---

class Copy:
    """Of a partition."""

    def __init__(self):
        self.log = []
        self.epoch = 0
        self.leader = NOBODY
        self.isr = []
        self.mark = 0          # the high watermark
        self.start = 0         # where the log ended when we began to lead
        self.ends = {}         # how far the others are
        self.in_time = {}      # when they last had everything
        self.wish = None       # for another ISR
        self.clients = []      # (sender, origin, offset) that wait for an answer
        self.producers = {}    # id: (epoch, {sequence: offset})

    def append(self, entry):
        epoch, known = self.producers.get(entry.origin.producer, (-1, {}))
        if entry.origin.epoch != epoch:
            known = {}
        known[entry.origin.sequence] = len(self.log)
        self.producers[entry.origin.producer] = (entry.origin.epoch, known)
        self.log.append(entry)

    def cut(self, end):
        rest, self.log, self.producers = self.log[:end], [], {}
        for entry in rest:
            self.append(entry)
        self.mark = min(self.mark, end)

    def epoch_at(self, offset):
        return self.log[offset - 1].epoch if offset else 0

    def end_of(self, epoch):
        end = len(self.log)
        while end and self.log[end - 1].epoch > epoch:
            end -= 1
        return end


class Broker:

    # The kit's `recover`: a broker reads its disk when it is made.
    def __init__(self, node, disk):
        self.node = node
        self.config = node.config
        self.life = new_life(node.random)
        self.copies = {}
        for record in disk:
            copy = self.copies.setdefault(record.partition, Copy())
            if isinstance(record, Appended):
                copy.append(record.entry)
            else:
                copy.cut(record.offset)
        self.on_HeartbeatInterval(None)
        self.on_FetchInterval(None)

    def copy_of(self, partition):
        return self.copies.setdefault(partition, Copy())

    def leads(self, copy):
        return copy.leader == self.node.name

    # --- The controller ---

    def on_HeartbeatInterval(self, timer):
        self.node.send(self.config.controller, BrokerHeartbeat(life=self.life))
        for partition, copy in self.copies.items():
            if not self.leads(copy):
                continue
            oldest = self.node.now - self.config.replica_lag_max
            isr = [name for name in copy.isr
                   if name == self.node.name or copy.in_time.get(name, 0) > oldest]
            if copy.wish is None and isr != copy.isr:
                copy.wish = isr
            self.tell_wish(partition)
        self.node.set_timer(HeartbeatInterval(), self.config.heartbeat_interval)

    def tell_wish(self, partition):
        copy = self.copies[partition]
        if copy.wish is not None:
            self.node.send(self.config.controller,
                           AlterIsr(partition=partition, epoch=copy.epoch, isr=copy.wish))

    def on_PartitionStates(self, sender, message):
        if message.life != self.life:
            return
        for state in message.partitions:
            copy = self.copy_of(state.partition)
            if state.epoch <= copy.epoch:
                continue
            led = self.leads(copy)
            copy.epoch, copy.leader, copy.isr = state.epoch, state.leader, state.isr
            copy.wish = None
            if not self.leads(copy):
                copy.ends, copy.clients = {}, []
                self.fetch(state.partition)
                continue
            if not led:
                copy.start, copy.ends = len(copy.log), {}
            copy.ends = {name: end for name, end in copy.ends.items() if name in copy.isr}
            for name in copy.isr:
                if name not in copy.ends:
                    copy.in_time[name] = self.node.now
            self.advance(state.partition)

    # --- Producers and consumers ---

    def on_Produce(self, sender, message):
        copy = self.copy_of(message.partition)
        origin = message.origin
        epoch, known = copy.producers.get(origin.producer, (-1, {}))
        last = max(known) if known and origin.epoch == epoch else -1
        status = "ok"
        if not self.leads(copy):
            status = "not_leader"
        elif origin.epoch < epoch:
            status = "fenced"
        elif origin.sequence > last + 1:
            status = "out_of_order"
        elif message.acks == "all" and len(copy.isr) < self.config.min_isr:
            status = "not_enough_replicas"
        if status != "ok":
            self.node.send(sender, ProduceReply(partition=message.partition, origin=origin,
                                                status=status, offset=0))
            return
        if origin.sequence == last + 1:
            self.append(message.partition,
                        Entry(epoch=copy.epoch, origin=origin, record=message.record))
        offset = copy.producers[origin.producer][1][origin.sequence]
        if message.acks == "leader":
            self.answer(message.partition, (sender, origin, offset))
        else:
            copy.clients.append((sender, origin, offset))
            self.advance(message.partition)

    def answer(self, partition, client):
        sender, origin, offset = client
        self.node.send(sender, ProduceReply(partition=partition, origin=origin, status="ok",
                                            offset=offset))

    def append(self, partition, entry):
        copy = self.copies[partition]
        self.node.write(Appended(partition=partition, offset=len(copy.log), entry=entry))
        copy.append(entry)

    def on_Fetch(self, sender, message):
        copy = self.copy_of(message.partition)
        status, records = "ok", []
        if not self.leads(copy):
            status = "not_leader"
        elif message.offset > len(copy.log):
            status = "out_of_range"
        else:
            end = min(copy.mark, message.offset + message.records_max)
            records = [entry.record for entry in copy.log[message.offset:end]]
        self.node.send(sender, FetchReply(partition=message.partition, offset=message.offset,
                                          status=status, records=records, log_start=0,
                                          high_watermark=copy.mark))

    # --- Copies ---

    def on_FetchInterval(self, timer):
        for partition in self.copies:
            self.fetch(partition)
        self.node.set_timer(FetchInterval(), self.config.fetch_interval)

    def fetch(self, partition):
        copy = self.copies[partition]
        if copy.leader == NOBODY or self.leads(copy):
            return
        end = len(copy.log)
        self.node.send(copy.leader, ReplicaFetch(partition=partition, epoch=copy.epoch, offset=end,
                                                 last_epoch=copy.epoch_at(end)))

    def on_ReplicaFetch(self, sender, message):
        copy = self.copy_of(message.partition)
        if not self.leads(copy) or message.epoch != copy.epoch:
            return
        end = message.offset
        diverging, entries = None, []
        if end > len(copy.log) or copy.epoch_at(end) != message.last_epoch:
            common = copy.end_of(message.last_epoch)
            diverging = EpochEnd(epoch=copy.epoch_at(common), offset=common)
        else:
            copy.ends[sender] = max(end, copy.ends.get(sender, 0))
            if end == len(copy.log) or end > copy.mark:
                copy.in_time[sender] = self.node.now
            if sender not in copy.isr and copy.wish is None and end >= max(copy.mark, copy.start):
                copy.wish = copy.isr + [sender]
                self.tell_wish(message.partition)
            self.advance(message.partition)
            entries = copy.log[end:end + self.config.entries_max]
        self.node.send(sender, ReplicaFetchReply(
            partition=message.partition, epoch=copy.epoch, offset=end,
            last_epoch=message.last_epoch, entries=entries, high_watermark=copy.mark,
            diverging=diverging))

    def on_ReplicaFetchReply(self, sender, message):
        copy = self.copy_of(message.partition)
        end = len(copy.log)
        asked = (copy.epoch, end, copy.epoch_at(end))
        if (message.epoch, message.offset, message.last_epoch) != asked:
            return
        if message.diverging:
            common = min(message.diverging.offset, copy.end_of(message.diverging.epoch))
            self.node.write(Truncated(partition=message.partition, offset=common))
            copy.cut(common)
            self.fetch(message.partition)
            return
        for entry in message.entries:
            self.append(message.partition, entry)
        copy.mark = max(copy.mark, min(message.high_watermark, len(copy.log)))
        if message.entries:
            self.fetch(message.partition)

    def advance(self, partition):
        copy = self.copies[partition]
        if len(copy.isr) < self.config.min_isr:
            return
        others = [copy.ends.get(name, 0) for name in copy.isr + (copy.wish or [])
                  if name != self.node.name]
        copy.mark = max(copy.mark, min(others + [len(copy.log)]))
        for client in copy.clients:
            if client[2] < copy.mark:
                self.answer(partition, client)
        copy.clients = [client for client in copy.clients if client[2] >= copy.mark]


# --- One program, three roles ---

class Server(Node):

    def on_start(self, disk):
        if self.config.role == "consumer":
            self.player = Consumer(self)
        elif self.config.role == "producer":
            self.player = Producer(self)
        else:
            self.player = Broker(self, disk)

    def on_message(self, sender, message):
        getattr(self.player, "on_" + message.type)(sender, message)

    def on_timer(self, timer):
        getattr(self.player, "on_" + timer.type)(timer)


if __name__ == "__main__":
    run(Server)

"""A learner's program that asks what no right one would, one thing after the other."""

from dsys import Node, run
from messages import (
    Fetch,
    Heartbeat,
    InitProducer,
    LogRecord,
    OffsetCommit,
    Origin,
    Produce,
    Publish,
)

LARGEST = 2**32 - 1


def record(producer, epoch, sequence, partition=0):
    origin = Origin(producer=producer, epoch=epoch, sequence=sequence)
    content = LogRecord(key="k", number=sequence)
    return Produce(partition=partition, origin=origin, record=content, acks="all")


class Probe(Node):
    def on_start(self, disk):
        self.steps = self.questions()
        self.send(*next(self.steps))

    def on_message(self, sender, message):
        if message.type.endswith("Reply") and (step := self.steps.send(message)):
            self.send(*step)

    def send_nonsense(self):
        for seat in ("b1", "k1", "g1"):
            self.send(seat, Publish(number=1, key=""))
        self.send("k1", InitProducer(name="", life=1))
        self.send("k1", InitProducer(name="n" * 40_000, life=1))
        self.send("b1", record(1, LARGEST, LARGEST))

    def questions(self):
        self.send_nonsense()
        own = (yield "k1", InitProducer(name="probe", life=1)).producer
        for sequence in (1, 0, 2, 3, 4, 5, 6, 2, 1):
            yield "b1", record(own, 0, sequence)
        yield "k1", InitProducer(name="probe", life=2)
        yield "b1", record(own, 1, 0)
        yield "b1", record(own, 0, 7)
        yield "b1", record(own, 1, 0, partition=LARGEST)
        for partition, offset in ((0, 15), (0, 0), (0, 2**53), (LARGEST, 0)):
            yield "b1", Fetch(partition=partition, offset=offset, records_max=LARGEST)
        yield "g1", Heartbeat(life=1, assignment=2**53)
        for partition, generation in ((0, 1), (0, 2), (LARGEST, 1)):
            yield "g1", OffsetCommit(partition=partition, generation=generation, offset=12)
        yield "g1", Heartbeat(life=2, assignment=0)
        self.note("has asked all")
        yield None


if __name__ == "__main__":
    run(Probe)

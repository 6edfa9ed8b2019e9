"""What a replica of cap exchanges with the world.

`dsys cap start` has written it, from what `dsys cap protocol` lists: there is
nothing to change here. A field that you leave out has the value that is given. Nodes are named:
"n1". Times are whole nanoseconds. What is inside a message that arrives is a plain Value with
these fields.
"""

from __future__ import annotations

from dsys import Message, Output, Record, Timer, Value, ms


# --- Enumerations ---

class Mode:
    CONSISTENT = "consistent"
    AVAILABLE = "available"


class Action:
    GET = "get"
    PUT = "put"
    INCREMENT = "increment"
    ADD = "add"
    REMOVE = "remove"


class Outcome:
    DONE = "done"
    UNAVAILABLE = "unavailable"
    UNKNOWN = "unknown"


# --- Values inside others ---

class Known(Value):
    origin: str = "-"
    updates: int = 0


class Stamp(Value):
    counter: int = 0
    client: str = "-"
    call: int = 0


class Copy(Value):
    stamp: Stamp = Stamp()
    value: int = 0


class Update(Value):
    origin: str = "-"
    number: int = 0
    action: str = Action.GET
    key: str = ""
    value: int = 0
    seen: list[Known] = ()
    date: int = 0


# --- Messages ---

class Request(Message):
    call: int = 0
    action: str = Action.GET
    key: str = ""
    value: int = 0
    after: list[Known] = ()


class Reply(Message):
    call: int = 0
    outcome: str = Outcome.DONE
    values: list[int] = ()
    seen: list[Known] = ()


class Query(Message):
    client: str = "-"
    call: int = 0
    key: str = ""


class QueryReply(Message):
    client: str = "-"
    call: int = 0
    copy: Copy = Copy()


class Store(Message):
    client: str = "-"
    call: int = 0
    key: str = ""
    copy: Copy = Copy()


class StoreReply(Message):
    client: str = "-"
    call: int = 0


class Digest(Message):
    seen: list[Known] = ()


class Updates(Message):
    updates: list[Update] = ()


# --- Timers ---

class RequestTimeout(Timer):
    client: str = "-"


class GossipInterval(Timer):
    pass


# --- Records ---

class Stored(Record):
    key: str = ""
    copy: Copy = Copy()


class Accepted(Record):
    update: Update = Update()


# --- Configuration ---

class StoreConfig(Value):
    mode: str = Mode.CONSISTENT
    replicas: list[str] = ()
    answer_within: int = ms(1000)
    gossip_interval: int = ms(100)

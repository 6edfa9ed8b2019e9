"""A learner's program that takes no lock. n1 asks all that the API has, one after the other; n2
sends what no client should."""

import messages as api
from dsys import Node, ms, run


def multi(*parts):
    return api.MultiRequest(operations=list(parts))


def part(operation, path, **fields):
    return api.Operation(operation=operation, path=path, **fields)


QUESTIONS = [
    api.ExistsRequest(path="/a", watch=True),
    api.CreateRequest(path="/a", data="grün"),
    api.CreateRequest(path="/a"),
    api.CreateRequest(path="/none/a"),
    api.GetDataRequest(path="/a", watch=True),
    api.SetDataRequest(path="/a", data="x", version=2**32),
    api.SetDataRequest(path="/a", data="y", version=0),
    api.GetChildrenRequest(path="/a", watch=True),
    api.CreateRequest(path="/a/", mode="persistent_sequential"),
    api.CreateRequest(path="/a/e", mode="ephemeral"),
    api.CreateRequest(path="/a/e/child"),
    api.DeleteRequest(path="/a"),
    api.ExistsRequest(path="/a/e", watch=True),
    multi(
        part("check", "/a", version=1),
        part("create", "/a/box", mode="container"),
        part("create", "/a/box/n-", mode="ephemeral_sequential"),
        part("set_data", "/a", data="z"),
        part("remove", "/a/e"),
    ),
    multi(part("create", "/a/never"), part("check", "/a", version=1), part("remove", "/a/box")),
    multi(part("check", "/a"), part("remove", "/a/e")),
    multi(),
    api.SyncRequest(path="/a"),
    api.GetChildrenRequest(path="/a"),
    api.GetDataRequest(path="/a"),
    api.GetDataRequest(path=""),
    api.GetChildrenRequest(path="/none"),
    api.CreateRequest(path="beside"),
    api.CreateRequest(path="/a/"),
    api.DeleteRequest(path="/a/0000000000"),
    api.PingRequest(),
    api.CloseSessionRequest(),
]
PATHS = ["", "/", "x", "/..", "/../x", "//", "/\0", "/locks/", "/{}", "/locks"]
NONSENSE = [
    api.PingRequest(),
    api.ConnectRequest(session=-(2**52), last_zxid=-1, timeout=0),
    api.ConnectRequest(session=1, timeout=2**52),
    api.ConnectRequest(last_zxid=2**52),
    api.ConnectRequest(timeout=ms(40_000)),
    *(api.CreateRequest(path=path, mode="persistent_sequential") for path in PATHS),
    *(api.GetChildrenRequest(path=path) for path in PATHS),
    *(multi(part("remove", path)) for path in PATHS),
    api.ExistsResponse(),
    api.WriteRequest(),
]


class Asker(Node):
    def on_start(self, disk):
        self.call = 0
        if self.name == "n1":
            self.ask(api.ConnectRequest(timeout=ms(60_000)))
        self.left = list(QUESTIONS if self.name == "n1" else NONSENSE)
        self.set_timer(api.NextRound(), 0)

    def ask(self, request):
        self.call += 1
        request.call = self.call
        self.send("s1", request)

    def on_message(self, sender, message):
        if self.name != "n1" or message.type == "WatchedEvent" or not self.left:
            return
        if message.type == "ConnectionClosed":  # the simulated ensemble has no leader yet
            self.ask(api.ConnectRequest(timeout=ms(60_000)))
        elif message.type == "CloseSessionResponse":
            self.left = []
        else:
            self.ask(self.left[0] if len(self.left) == 1 else self.left.pop(0))

    def on_NextRound(self, timer):
        if not self.left:
            return
        self.set_timer(timer, ms(30))  # also for n1: a run without timers ends
        if self.name == "n2":
            self.ask(self.left.pop(0))


run(Asker)

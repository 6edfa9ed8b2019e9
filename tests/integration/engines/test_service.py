"""The service framework on a real etcd, and its call over real gRPC."""

import shutil
import signal
import socket
import subprocess
import time
from pathlib import Path

import pytest
from program import DSYS, HANG, check_refused, listing, need, read_until

BUILT = {one["name"] for one in listing("list")["problems"] if one["available"]}
pytestmark = pytest.mark.skipif("service" not in BUILT, reason="service is not built")
with_grpc = pytest.mark.skipif(
    not Path(DSYS).with_name("dsys-grpc").exists(),
    reason="dsys-grpc is not built: scripts/setup grpc, and configure again",
)

# Once three instances are listed it asks what the reference never does.
CURIOUS_CALLER = """
from dsys import Node, run
from messages import *

class Curious(Node):
    def on_start(self, disk):
        self.has_asked = False

    def look(self, service="stock", revision=0, after="", limit=0):
        self.send("r1", Lookup(service=service, revision=revision, after=after, limit=limit))

    def on_Call(self, sender, message):
        if not self.has_asked:
            self.look()

    def on_Instances(self, sender, message):
        if self.has_asked or len(message.instances) < 3:
            return
        self.has_asked = True
        self.look(revision=message.revision, after="p1.1", limit=1)
        self.look(revision=1)
        self.look(revision=2**53 - 1)
        for name in ["", "stock/", '"\\0\\u00e9', "x" * 5000]:
            self.look(service=name, after=name, limit=2**32 - 1)
            self.send("r1", Registration(service=name, instance=Instance(id=name, address="n1")))
            self.send("r1", Deregistration(id=name + "?"))
        for number in range(300):
            self.send("r1", Watch(service=str(number), revision=2**53 - 1))

    def ignore(self, sender, message):
        pass

    on_Compacted = on_Registered = on_Deregistered = ignore

run(Curious)
"""


def sent(run, node, kind):
    """The fields of these messages, with the receiver as `to`."""
    return [
        one["content"] | {"to": one["peer"]}
        for one in run["trace"]
        if (one["event"], one.get("node"), one.get("type")) == ("send", node, kind)
    ]


def long_demo(dsys, fault):
    need("etcd")
    return dsys.start(f"service demo on-call --engine etcd --script none --fault '{fault}'")


# --- etcd ---


def test_a_dead_instance_is_called_until_etcd_ends_its_lease(dsys):
    process = long_demo(dsys, "when n1 sends Call to p3 crash p3")
    assert "p3 failed" in read_until(process, "removes stock/p3.1")
    assert "p3.1" not in read_until(process, "in the list").splitlines()[-1]


def test_an_instance_that_stops_revokes_its_lease_and_its_successor_gets_one(dsys):
    process = long_demo(dsys, "when n1 sends Call to p1 fire p1 Stop")
    story = read_until(process, "removes stock/p1.1: it has deregistered")
    if "has the key stock/p1.2" not in story:
        read_until(process, "has the key stock/p1.2")


def test_a_caller_is_not_accused_of_a_machine_that_stalls(dsys):
    need("etcd")
    process = dsys.start("service demo --engine etcd --verdicts")
    read_until(process, "p3 crashes")
    process.send_signal(signal.SIGSTOP)
    time.sleep(1)
    process.send_signal(signal.SIGCONT)
    story, _ = process.communicate(timeout=HANG)
    assert process.returncode == 0, story
    assert "SV-S12" in story.split("  holds ")[1].split("  unjudged ")[0]


@pytest.mark.long
def test_instances_whose_leases_have_ended_come_back_with_new_ones(dsys):
    need("etcd")
    changes = sent(dsys.fine_run("service demo mass-expiry --engine etcd"), "r1", "Changes")
    assert {name for one in changes for name in one["left"]} >= {"p1.1", "p2.1", "p3.1", "p4.1"}
    assert changes[-1]["joined"]


@pytest.mark.long
def test_a_new_leader_ends_the_lease_and_the_watch_goes_on(dsys):
    need("etcd")
    run = dsys.fine_run("service demo --engine etcd:3 --length 30s")
    assert any("p3.1" in one["left"] for one in sent(run, "r1", "Changes"))


@pytest.mark.long
def test_a_program_gets_parts_and_old_lists_and_may_ask_anything(dsys):
    need("etcd")
    folder = dsys.solution("service")
    (dsys.folder / folder / "node.py").write_text(CURIOUS_CALLER)
    run = dsys.document(f"service demo {folder} --engine etcd --script none --trace all")
    assert run["failure"] is None
    lists = sent(run, "r1", "Instances")
    (part,) = (one for one in lists if not one["is_last"])
    assert part["instances"] == [{"id": "p2.1", "address": "p2"}]
    assert [one for one in lists if one["revision"] == 1][-1]["instances"] == []
    assert [one["revision"] for one in sent(run, "r1", "Compacted")] == [2**53 - 1]
    assert sum(one["to"] == "n1" for one in sent(run, "r1", "Registered")) == 4


# --- gRPC ---

UNHURRIED = "service grpc --deadline 60s --work 1ms"


def outcomes(document):
    return [(one["status"], len(one["attempts"]), one["charges"]) for one in document["calls"]]


@with_grpc
@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ("", [("OK", 3, 3), ("OK", 3, 1), ("UNAVAILABLE", 5, 1)]),
        ("--failures 0 --attempts 2", [("OK", 1, 1), ("OK", 1, 1), ("UNAVAILABLE", 2, 1)]),
        ("--attempts 1", [("UNAVAILABLE", 1, 1)] * 3),
    ],
)
def test_grpc_retries_by_its_policy_and_only_a_key_charges_once(dsys, options, expected):
    document = dsys.document(f"{UNHURRIED} {options}")
    assert outcomes(document) == expected
    for call in document["calls"]:
        numbers = [one["attempt"] for one in call["attempts"]]
        assert numbers == list(range(1, len(numbers) + 1))


@with_grpc
def test_the_deadline_of_grpc_ends_the_call_and_the_work_but_not_the_charge(dsys):
    document = dsys.document("service grpc --deadline 1s --work 60s")
    assert ("DEADLINE_EXCEEDED", 1, 1) in outcomes(document)
    attempts = [one for call in document["calls"] for one in call["attempts"]]
    assert {one["status"] for one in attempts} == {"CANCELLED"}


@with_grpc
def test_the_story_of_grpc_tells_what_happened_and_asks_no_proxy(dsys):
    with socket.socket() as deaf:
        deaf.bind(("127.0.0.1", 0))
        proxy = f"http://127.0.0.1:{deaf.getsockname()[1]}"
        ran = dsys.run(f"{UNHURRIED} --failures 1", grpc_proxy=proxy, no_grpc_proxy="")
    assert ran.returncode == 0, ran
    assert "gets OK: the customer has paid 2 times" in ran.stdout
    assert "No attempt is left" in ran.stdout
    assert max(map(len, ran.stdout.splitlines())) <= 80


@with_grpc
@pytest.mark.parametrize("words", ["--deadline 5", "--work 61s", "--attempts 0", "--failures x"])
def test_a_bad_option_of_grpc_is_one_line(dsys, words):
    check_refused(dsys.run(f"service grpc {words}"), 2, words.split()[0])


def test_without_its_program_grpc_says_what_builds_it(tmp_path):
    alone = shutil.copy(DSYS, tmp_path)
    ran = subprocess.run([alone, "service", "grpc"], capture_output=True, text=True, check=False)
    check_refused(ran, 2, "`scripts/dsys service grpc`")

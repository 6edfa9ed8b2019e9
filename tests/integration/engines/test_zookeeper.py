"""What is special about zklock on ZooKeeper."""

import os
import re
import shutil
import signal
import socket
import struct
import time
from pathlib import Path

import pytest
from program import HANG, check_refused, listening_hosts, listing, need, outputs, read_until


@pytest.fixture(autouse=True)
def zookeeper():
    if not any(one["name"] == "zklock" and one["available"] for one in listing("list")["problems"]):
        pytest.skip("this build has no zklock")
    need("zookeeper")


@pytest.fixture
def address(dsys):
    """Of a ZooKeeper that is somebody else's: that of another run."""
    host = dsys.start("zklock demo queue --engine zookeeper --length 600s")
    return re.search(r"127\.0\.0\.1:\d+", read_until(host, "Watch:"))[0]


@pytest.fixture
def asker(dsys):
    folder = dsys.solution("zklock")
    shutil.copy(Path(__file__).with_name("zookeeper_asker.py"), dsys.folder / folder / "node.py")
    return folder


def children_of_root(address):
    """As the server sends them; asked without any code of dsys."""
    connect = struct.pack(">iqiqi16s", 0, 0, 40_000, 0, 16, b"")
    get_children = struct.pack(">iii1s?", 1, 8, 1, b"/", False)
    with socket.create_connection(address.split(":"), HANG) as line, line.makefile("rb") as answers:
        for request in (connect, get_children):
            line.sendall(struct.pack(">i", len(request)) + request)
            answer = answers.read(*struct.unpack(">i", answers.read(4)))
    return set(re.findall(rb"[ -~]+", answer[20:]))


def alike(content):
    """Without the numbers that each ZooKeeper counts in its own way."""
    if isinstance(content, list):
        return sorted(content)
    if not isinstance(content, dict):
        return content
    own = ("zxid", "call", "session", "ephemeral_owner")
    return {name: alike(value) for name, value in content.items() if not name.endswith(own)}


def answers_to(run, client):
    return [
        (one["type"], alike(one["content"]))
        for one in run["trace"]
        if (one["event"], one.get("node")) == ("deliver", client)
        and one["type"] != "ConnectionClosed"
    ]


def told_of(run, kind):
    return [alike(one["content"]) for one in outputs(run, kind) if one["content"]["client"] == "n1"]


def test_the_whole_api_answers_as_the_simulated_one_and_leaves_nothing(dsys, address, asker):
    before = children_of_root(address)
    words = f"zklock demo {asker} --scenario partition --script none --trace all"
    simulated = dsys.document(words)
    real = dsys.document(f"{words} --endpoints {address}")
    assert real["failure"] is None
    assert answers_to(real, "n1") == answers_to(simulated, "n1")
    assert answers_to(real, "n1")[-1][0] == "CloseSessionResponse"
    for kind in ("ZnodeCreated", "ZnodeRemoved"):
        assert told_of(real, kind) == told_of(simulated, kind) != []
    assert children_of_root(address) == before


def test_ctrl_c_removes_the_znodes_of_the_run_and_no_others(dsys, address):
    before = children_of_root(address)
    guest = dsys.start(f"zklock demo two-locks --endpoints {address} --length 600s")
    prefix = re.search(r"/(dsys-\w+)", read_until(guest, "owns the lock"))[1]
    assert children_of_root(address) - before == {prefix.encode()}
    guest.send_signal(signal.SIGINT)
    assert guest.wait(HANG) == -signal.SIGINT
    assert children_of_root(address) == before


def test_the_lock_outlives_the_leader_of_three(dsys):
    run = dsys.fine_run("zklock demo --engine zookeeper:3")
    assert [one["node"] for one in run["trace"] if one["event"] == "crash"] == ["s1"]
    assert {one["node"] for one in outputs(run, "Acquired")} == {"n1", "n2"}
    first, last = outputs(run, "ZnodeCreated")[0], outputs(run, "ZnodeRemoved")[-1]
    assert first["content"]["czxid"] >> 32 < last["content"]["zxid"] >> 32  # their epochs


def test_an_endpoint_where_nobody_listens_is_one_line(dsys):
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        ran = dsys.run(f"zklock demo --endpoints 127.0.0.1:{unused.getsockname()[1]}")
    check_refused(ran, 3, "does not answer as ZooKeeper does")


@pytest.mark.long
def test_an_endpoint_that_dies_is_one_line_that_says_what_is_left(dsys, address):
    guest = dsys.start(f"zklock demo --endpoints {address} --length 600s")
    read_until(guest, "owns the lock")
    os.kill(*dsys.servers(), signal.SIGKILL)
    _, errors = guest.communicate(timeout=HANG)
    assert (guest.returncode, errors.count("\n")) == (3, 1)
    assert "deleteall /dsys-" in errors


@pytest.mark.long
def test_three_servers_listen_on_the_loopback_only(dsys):
    read_until(dsys.start("zklock demo --engine zookeeper:3 --script none --length 600s"), "Watch:")
    hosts = [host for one in dsys.servers() for host in listening_hosts(one)]
    assert hosts == ["0100007F"] * 7  # each for clients and elections, the leader for followers


@pytest.mark.long
def test_a_server_that_stalls_at_a_release_accuses_nobody(dsys):
    process = dsys.start("zklock demo holding --engine zookeeper --verdicts")
    read_until(process, "owns the lock")
    (server,) = dsys.servers()
    os.kill(server, signal.SIGSTOP)
    time.sleep(3.5)  # the work takes 1.5 s, and the simulator allows 1 s for the deletion
    os.kill(server, signal.SIGCONT)
    story, _ = process.communicate(timeout=HANG)
    assert process.returncode == 0, story
    assert "ZK-S4" in story.split("  holds ")[1].split("  seen ")[0]


@pytest.mark.parametrize("fault", ["isolate s1", "drop s1->s2 100%", "split s1|s2,s3"])
def test_links_between_real_servers_are_not_said_to_be_cut(dsys, fault):
    ran = dsys.run(f"zklock demo --engine zookeeper:3 --fault '{fault}'")
    check_refused(ran, 2, "cannot be done to a real ZooKeeper")

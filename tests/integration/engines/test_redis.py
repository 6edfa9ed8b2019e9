"""What is special about the cache on Redis."""

import contextlib
import json
import os
import signal
import socket
import subprocess
import time

import pytest
from program import HANG, check_refused, need, outputs, read_until, wait_for

UNRULY_PROGRAM = """
from dsys import Node, run
from messages import *

class Server(Node):
    def on_ReadRequest(self, sender, message):
        self.send("k1", message)
        for key in ["", "tenure", "two\\r\\nlines", "*{}", "\\u00e4\\0", "long" * 1000]:
            for number in [0, 2**53 - 1]:
                self.send("k1", Get(call=number, key=key, tenure=number))
                self.send("k1", Fill(key=key, row=Row(version=number, exists=True), lease=number))
                self.send("k1", Invalidate(key=key, version=number))

    def ignore(self, sender, message):
        pass

    on_WriteRequest = on_GetReply = on_Invalidated = ignore

run(Server)
"""


class Redis:
    """One that dsys has not started."""

    def __init__(self, port, folder):
        self.port = str(port)
        self.option = f"--endpoints 127.0.0.1:{port}"
        words = ["redis-server", "--bind", "127.0.0.1", "--port", self.port, "--save", ""]
        self.process = subprocess.Popen(words, cwd=folder, stdout=subprocess.DEVNULL)

    def ask(self, command):
        words = ["redis-cli", "-h", "127.0.0.1", "-p", self.port, *command.split()]
        return subprocess.run(words, capture_output=True, text=True, check=False).stdout.strip()


@pytest.fixture(autouse=True)
def installed():
    need("redis")


@pytest.fixture
def theirs(tmp_path):
    with socket.socket() as reserved:
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        redis = Redis(reserved.getsockname()[1], tmp_path)
        try:
            wait_for(lambda: redis.ask("SET precious 1") == "OK")
            yield redis
        finally:
            redis.process.kill()
            redis.process.wait()


def test_in_the_users_redis_only_keys_of_the_run_are_touched_and_none_is_left(dsys, theirs):
    rights = "resetkeys ~dsys-* -flushall -flushdb -config"
    assert theirs.ask(f"ACL SETUSER default {rights}") == "OK"
    run = dsys.fine_run(f"cache demo node-loss {theirs.option}")
    assert outputs(run, "RedisRuns")
    assert (theirs.ask("KEYS *"), theirs.ask("ACL LOG")) == ("precious", "")


def test_each_key_would_expire_and_ctrl_c_removes_them(dsys, theirs):
    process = dsys.start(f"cache demo on-call {theirs.option}")
    wait_for(lambda: theirs.ask("KEYS dsys-*:row:*"))
    counts = dict(one.split("=") for one in theirs.ask("INFO keyspace").split("db0:")[1].split(","))
    assert int(counts["expires"]) == int(counts["keys"]) - 1
    process.send_signal(signal.SIGINT)
    assert process.wait(HANG) == -signal.SIGINT
    assert theirs.ask("KEYS *") == "precious"


def test_a_redis_that_does_not_serve_is_one_line(dsys, theirs):
    words = f"cache demo {theirs.option}"
    theirs.ask("CONFIG SET maxmemory 1")
    full = dsys.run(words)
    assert (full.returncode, full.stderr.count("\n")) == (3, 1)
    assert "OOM command not allowed" in full.stderr
    theirs.ask("CONFIG SET requirepass sesame")
    check_refused(dsys.run(words), 3, "says: NOAUTH")
    theirs.process.kill()
    theirs.process.wait()
    check_refused(dsys.run(words), 3, "cannot be reached")


def test_redis_refuses_an_old_row_that_comes_with_a_good_lease(dsys):
    # The write waits for the load, and the fill for the write, however slow the machine is.
    faults = [
        "0ms hold c1->n1",
        "when c2 receives WriteReply version=1 release c1->n1",
        "when n2 receives WriteRequest hold c2->n2",
        "when d1 receives Load release c2->n2",
        "0ms hold d1->n1",
        "when c2 receives WriteReply version=2 release d1->n1",
    ]
    options = " ".join(f"--fault '{one}'" for one in faults)
    process = dsys.start(f"cache demo --engine redis --script none --length 60s {options}")
    assert read_until(process, "refuses version").endswith("1 of price: it knows of version 2\n")


@pytest.mark.long
def test_the_judges_see_a_redis_that_forgets_what_became_invalid(dsys, theirs):
    process = dsys.start(f"cache demo {theirs.option} --fault '0ms slow n1->k1 500ms'")
    read_until(process, "price has version 2")
    assert theirs.ask("DEL " + theirs.ask("KEYS *:tombstone:price")) == "1"
    assert "k1 serves version 1" in read_until(process, "BROKEN    CA-S2")
    assert process.wait(HANG) == 1


@pytest.mark.long
@pytest.mark.parametrize("ending", [signal.SIGKILL, signal.SIGSTOP])
def test_the_users_redis_that_goes_away_ends_the_run_with_what_is_left(dsys, theirs, ending):
    process = dsys.start(f"cache demo on-call {theirs.option}")
    wait_for(lambda: theirs.ask("KEYS dsys-*"))
    theirs.process.send_signal(ending)
    _, errors = process.communicate(timeout=HANG)
    assert (process.returncode, errors.count("\n")) == (3, 1)
    assert "expire within an hour" in errors


@pytest.mark.long
@pytest.mark.parametrize("scenario", ["writers", "expiry", "stampede"])
def test_a_machine_that_stalls_accuses_nobody(dsys, scenario):
    process = dsys.start(f"cache demo {scenario} --engine redis --length 8s --json")
    for stalled in [process.pid, wait_for(dsys.servers)[0]] * 5:
        time.sleep(0.15)
        with contextlib.suppress(ProcessLookupError):
            os.kill(stalled, signal.SIGSTOP)
            time.sleep(0.4)
            os.kill(stalled, signal.SIGCONT)
    verdicts = json.loads(process.communicate(timeout=HANG)[0])["verdicts"]
    assert {one["outcome"] for one in verdicts} == {"holds", "seen"}, verdicts


@pytest.mark.long
def test_whatever_a_program_sends_redis_answers_it(dsys):
    folder = dsys.solution("cache")
    (dsys.folder / folder / "node.py").write_text(UNRULY_PROGRAM)
    run = dsys.document(f"cache demo {folder} --engine redis --trace all --length 15s")
    reads, keys, numbers, kinds = 3, 6, 2, 3
    assert len(outputs(run, "RedisRuns")) == reads * keys * numbers * kinds, run["failure"]

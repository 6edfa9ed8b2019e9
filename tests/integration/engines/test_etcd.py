"""The lock on etcd: three members, one of the user's, and the simulated one beside the real."""

import base64
import http.client
import json
import os
import random
import re
import signal
import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from program import ROOT, Program, check_refused, need, outputs, read_until, wait_for


@pytest.fixture(autouse=True)
def installed():
    need("etcd")


def notes(run):
    return [one["text"] for one in run["trace"] if one["event"] == "note"]


def test_the_member_that_is_killed_is_the_leader_and_the_lock_goes_on(dsys):
    run = dsys.fine_run("lock demo --engine etcd:3")
    (crash,) = (one for one in run["trace"] if one["event"] == "crash")
    leaders = [one for one in run["trace"] if "leads etcd" in one.get("text", "")]
    before = [one for one in leaders if one["number"] < crash["number"]]
    assert before[-1]["text"].startswith(crash["node"])
    assert not leaders[-1]["text"].startswith(crash["node"])
    assert outputs(run, "Acquired")[-1]["number"] > crash["number"]


def test_a_program_that_does_nothing_is_told_so(dsys):
    dsys.run("lock start mine")
    assert "That says little" in dsys.run("lock demo mine --engine etcd").stdout


# --- The simulated store beside the real one ---


def put(key, **more):
    return {"request": "put", "key": key, "value": "é" + key, **more}


def transaction(*success, **more):
    return {"type": "TxnRequest", "success": success, **more}


def look(**more):
    return {"type": "RangeRequest", "key": "lock/", "range_end": "lock0", **more}


def watch(revision):
    return {**look(), "type": "WatchCreateRequest", "start_revision": revision}


def answers_to(dsys, requests, words):
    """By call, and without the numbers of leases, which each store chooses."""
    (dsys.folder / "requests.json").write_text(json.dumps(requests))
    asker = f"{sys.executable} {ROOT}/tests/integration/engines/asker.py requests.json"
    run = dsys.document(f"lock demo {words} --script none --exec '{asker}' --trace all")
    sent = [one for one in run["trace"] if (one["event"], one.get("node")) == ("send", "s1")]
    text = re.sub(r'"(id|lease)": [1-9]\d*', r'"\1": 1', json.dumps([x["content"] for x in sent]))
    return sorted(json.loads(text), key=lambda one: one.get("call") or one["watch_id"])


@pytest.mark.long
def test_the_simulated_store_answers_as_etcd_does(dsys):
    removal = {"request": "delete_range", "key": "lock/", "range_end": "lock0"}
    requests = [
        {"type": "LeaseGrantRequest", "ttl": 1},
        {"type": "LeaseGrantRequest", "ttl": 600},
        {"type": "LeaseKeepAliveRequest", "id": -1},
        {"type": "LeaseKeepAliveRequest", "id": 777777},
        {"type": "LeaseRevokeRequest", "id": 777777},
        {"type": "PutRequest", "key": "lock/x", "lease": 777777},
        transaction(put("lock/c", lease=-1)),
        transaction(put("lock/b"), {"request": "range", "key": "lock/b"}),
        look(sort_target="create", limit=1),
        transaction(put("lock/a"), put("other")),
        transaction(put("lock/b")),
        look(range_end="\0"),
        look(range_end="a"),
        look(max_create_revision=3, limit=1),
        *(
            look(sort_target=target, sort_order=order)
            for target in ("key", "create", "mod", "value")
            for order in ("none", "ascend", "descend")
        ),
        *(
            transaction(compare=[{"key": key, "target": target, "result": result}])
            for key in ("lock/c", "missing")
            for target in ("version", "create", "mod", "value", "lease")
            for result in ("equal", "not_equal", "greater")
        ),
        transaction(put("lock/d"), put("lock/d")),
        transaction(failure=[put("lock/d"), removal]),
        transaction(put("lock/d"), put("lock/e", lease=777777)),
        {"type": "LeaseRevokeRequest", "id": -1},
        transaction(removal, removal),
        {"type": "DeleteRangeRequest", "key": "missing"},
        watch(3),
    ]
    simulated = answers_to(dsys, requests, "two-clients")
    assert len(simulated) == len(requests) + 1
    assert answers_to(dsys, requests, "two-clients --engine etcd --length 15s") == simulated


@pytest.mark.long
def test_watches_after_a_compaction_are_answered_as_etcd_does(dsys):
    requests = [transaction(put("lock/a"))] * 3 + [look()] * 20 + [watch(3), watch(4)]
    simulated = answers_to(dsys, requests, "compaction")
    real = answers_to(dsys, requests, "compaction --engine etcd --length 10s")
    assert [(one["created"], one["canceled"]) for one in real[-4:-2]] == [(1, 0), (0, 1)]
    assert real == simulated


# --- An etcd that runs already ---


class Theirs:
    """The etcd of another run, in which nothing happens."""

    def __init__(self, folder):
        self.program = Program(folder)
        words = "lock demo --engine etcd --length 900s --script 'drop *->s1 100%'"
        head = read_until(self.program.start(words + " --trace none"), "Watch:")
        self.address = re.search(r"127\.0\.0\.1:\d+", head)[0]

    def ask(self, path, **fields):
        connection = http.client.HTTPConnection(self.address)
        body = {name: base64.b64encode(text.encode()).decode() for name, text in fields.items()}
        connection.request("POST", "/v3/" + path, json.dumps(body))
        return json.load(connection.getresponse())

    def keys(self):
        found = self.ask("kv/range", key="\0", range_end="\0").get("kvs", [])
        return [base64.b64decode(one["key"]).decode() for one in found]


@pytest.fixture
def theirs(tmp_path_factory):
    etcd = Theirs(tmp_path_factory.mktemp("theirs"))
    etcd.ask("kv/put", key="lock/precious")
    yield etcd
    etcd.program.end_all()


def test_an_etcd_of_the_user_serves_beside_other_writers_and_is_not_killed(dsys, theirs):
    faults = "--fault '200ms crash s1' --fault '300ms restart s1'"
    process = dsys.start(f"lock demo two-clients --endpoints http://{theirs.address} {faults}")
    wait_for(lambda: theirs.ask("kv/put", key="busy") and process.poll() is not None)
    assert process.returncode == 0
    assert "the counter is 3" in process.stdout.read()
    assert theirs.keys() == ["busy", "lock/precious"]


def test_a_program_that_deletes_everything_reaches_the_keys_of_its_run_only(dsys, theirs):
    everything = {"type": "DeleteRangeRequest", "key": "\0", "range_end": "\0"}
    requests = [transaction(put("a")), everything, transaction(put("b"))]
    answers = answers_to(dsys, requests, f"two-clients --endpoints {theirs.address} --length 8s")
    assert answers[1]["deleted"] == 1
    assert theirs.keys() == ["lock/precious"]


@pytest.mark.parametrize("ending", ["ctrl-c", "reader"])
def test_keys_and_leases_go_when_a_run_is_cut_short(dsys, theirs, ending):
    process = dsys.start(f"lock demo hung-work --impl flaw:no-lease --endpoints {theirs.address}")
    prefix = re.search(r"dsys-\w+/", read_until(process, "r1 crashes"))[0]
    assert theirs.keys()[0].startswith(prefix)
    if ending == "reader":
        process.stdout.close()
    else:
        process.send_signal(signal.SIGINT)
    process.wait()
    assert theirs.keys() == ["lock/precious"]
    assert "leases" not in theirs.ask("lease/leases")


def test_a_second_ctrl_c_says_what_may_be_left(dsys, theirs):
    process = dsys.start(f"lock demo hung-work --endpoints {theirs.address}")
    prefix = re.search(r"dsys-\w+", read_until(process, "r1 crashes"))[0]
    os.kill(*theirs.program.servers(), signal.SIGSTOP)
    process.send_signal(signal.SIGINT)
    time.sleep(1)  # else the two may arrive as one, which takes longer and says the same
    process.send_signal(signal.SIGINT)
    errors = process.communicate()[1]
    assert "may be left" in errors and prefix in errors


def test_an_endpoint_where_nobody_listens_is_one_line(dsys):
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        ran = dsys.run(f"lock demo --endpoints 127.0.0.1:{held.getsockname()[1]}")
    check_refused(ran, 3, "does not answer")


# --- Nothing is left ---


def test_a_failed_start_is_one_line_with_the_last_words_of_the_server(dsys):
    (dsys.folder / "etcd").write_text("#!/bin/sh\necho starting; echo cannot today; exit 7\n")
    (dsys.folder / "etcd").chmod(0o755)
    ran = dsys.run("lock demo --engine etcd:3", PATH=str(dsys.folder))
    check_refused(ran, 3, "ended by itself (exit status 7): cannot today")
    assert "broken" in dsys.run("doctor", PATH=str(dsys.folder)).stdout


def test_no_place_for_its_folder_is_one_line(dsys):
    ran = dsys.run("lock demo --engine etcd", TMPDIR=str(dsys.folder / "missing"))
    check_refused(ran, 3, "set TMPDIR")


def test_servers_and_folder_go_even_if_dsys_is_killed(dsys):
    process = dsys.start("lock demo --engine etcd:3 --script 'pause e2' --length 600s")
    read_until(process, "e2 pauses")
    assert len(dsys.servers()) == 3
    process.kill()
    wait_for(lambda: not any(dsys.temporary.iterdir()) and not dsys.servers())


@pytest.mark.parametrize(
    ("words", "part"),
    [
        ("lock demo --engine redis", "lock runs on etcd or etcd:3"),
        ("lock demo --engine etcd:2", "lock runs on etcd or etcd:3"),
        ("lock check --engine etcd", "is for demo, break and list"),
        ("lock demo etcd", "named by --engine etcd"),
        ("lock demo leader-dies", "add --engine etcd"),
        ("lock demo leader-dies --engine etcd:1", "it needs 3 members"),
        ("lock demo --endpoints 2379", "must be HOST:PORT"),
        ("lock demo --engine etcd --fault 'clock s1 150%'", "cannot be done to a real etcd"),
        ("lock demo --engine etcd:3 --fault '1s isolate leader'", "cannot be done to a real etcd"),
        ("lock demo --engine etcd --impl flaw:async-replica", "a store that etcd is not"),
        ("lock break herd --engine etcd", "it breaks LK-L4"),
    ],
)
def test_what_cannot_be_is_refused_in_one_line(dsys, words, part):
    check_refused(dsys.run(words), 2, part)


# --- Many rounds ---


def one_round(folder, seed):
    """Counts by what the clients were told, and not by the judges, which watch it too."""
    chance = random.Random(seed)
    wait = f"when r1 emits Served value={chance.randrange(16)} say One member will be killed"
    kill = f"after {chance.randrange(1, 150)}ms crash e{chance.randint(1, 3)}"
    words = (
        f"lock demo busy-cluster --engine etcd:3 --seed {seed} --script '{wait}' --script '{kill}'"
    )
    run = Program(folder).fine_run(words)
    (crash,) = (one for one in run["trace"] if one["event"] == "crash")
    asked, acknowledged = set(), set()
    for one in run["trace"]:
        if (one["event"], one.get("type")) == ("send", "WriteRequest"):
            asked.add((one["node"], one["content"]["call"]))
        if (one["event"], one.get("type")) == ("deliver", "ResourceReply"):
            call = (one["node"], one["content"]["call"])
            if one["content"]["accepted"] and call in asked:
                acknowledged.add(call)
    served = outputs(run, "Served")
    owners = [(one["content"]["token"], one["content"]["client"]) for one in served]
    assert served[-1]["content"]["value"] == len(acknowledged) >= 20, folder
    assert owners == sorted(owners) and len(dict(owners)) == len(set(owners)), folder
    assert served[-1]["number"] > crash["number"], folder
    leaders = [one[:2] for one in notes(run) if "leads etcd" in one]
    return len(acknowledged), crash["node"] in leaders[-2:]


@pytest.mark.rounds
def test_no_increment_is_lost_when_one_of_three_members_is_killed(tmp_path_factory):
    seeds = range(1, 101)
    with ThreadPoolExecutor(4) as pool:
        rounds = list(pool.map(one_round, [tmp_path_factory.mktemp("round") for _ in seeds], seeds))
    increments, leaders = map(sum, zip(*rounds, strict=True))
    print(
        f"\n{len(rounds)} rounds of three etcds and five clients, one member killed at random "
        f"({leaders} times the leader):\n{increments} increments acknowledged, none lost, "
        "and no two owners wrote."
    )

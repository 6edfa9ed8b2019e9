"""What is special about the queue on Kafka."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from program import HANG, check_refused, listing, need, outputs, read_until

ENDLESS = "--engine kafka --length 600s"  # the test ends the run when it has seen enough


def events_until(dsys, words, part):
    text = read_until(dsys.start(f"queue demo {words} {ENDLESS} --trace json"), part)
    return [json.loads(line) for line in text.splitlines()]


def sent(events, kind):
    return [one["content"] for one in events if one["event"] == "send" and one["type"] == kind]


def test_a_kafka_without_the_new_group_protocol_is_refused(dsys):
    (dsys.folder / "libs").mkdir()
    (dsys.folder / "libs/kafka_2.13-3.9.1.jar").touch()
    (dsys.folder / "java").touch(mode=0o755)
    ran = dsys.run("queue demo --engine kafka", KAFKA_HOME=str(dsys.folder), PATH=str(dsys.folder))
    check_refused(ran, 2, "Kafka 3.9.1 is too old")


def test_a_broker_that_fails_to_start_says_why(dsys):
    need("kafka")
    (found,) = (one for one in listing("doctor")["engines"] if one["name"] == "kafka")
    (dsys.folder / "libs").mkdir()
    for jar in Path(found["place"]).parent.iterdir():
        if not jar.name.startswith("HdrHistogram"):
            (dsys.folder / "libs" / jar.name).symlink_to(jar)
    ran = dsys.run("queue demo --engine kafka", KAFKA_HOME=str(dsys.folder))
    check_refused(ran, 3, "Kafka (b1) ended by itself")
    assert "HdrHistogram" in ran.stderr


def test_a_wrong_program_gets_the_answers_of_kafka_and_not_those_of_the_simulation(dsys):
    need("kafka")
    folder = dsys.solution("queue")
    shutil.copy(Path(__file__).with_name("kafka_probe.py"), dsys.folder / folder / "node.py")
    alone = f"{folder} --scenario old-topic --nodes 1 --without p1 --without r1"
    events = events_until(dsys, alone, "has asked all")
    stored = [one["offset"] or one["status"] for one in sent(events, "ProduceReply")]
    assert stored[:2] == [10, "out_of_order"]  # any sequence may be the first
    assert stored[2:9] == [11, 12, 13, 14, 15, 11, "out_of_order"]  # it knows the last five
    assert stored[9:] == [16, "fenced", "not_leader"]
    assert [
        (one["status"], len(one["records"]), one["log_start"]) for one in sent(events, "FetchReply")
    ] == [("ok", 2, 10), ("out_of_range", 0, 10), ("out_of_range", 0, 10), ("not_leader", 0, 0)]
    assert [one["status"] for one in sent(events, "OffsetCommitReply")][1:] == ["fenced", "fenced"]
    assert sum("too large for Kafka" in one.get("text", "") for one in events) == 2


@pytest.mark.long
def test_a_killed_broker_knows_a_repeated_record_and_kcat_reads_each_once(dsys):
    need("kafka")
    if not shutil.which("kcat"):
        pytest.skip("kcat is not installed: apt-get install kcat")
    story = read_until(dsys.start(f"queue demo broker-dies {ENDLESS}"), "all 8 records are stored")
    assert "already: at offset 3" in story.split("b1 restarts")[1]
    address = re.search(r"127\.0\.0\.1:\d+", story)[0]
    words = f"kcat -b {address} -C -t records -o beginning -e -q -X check.crcs=true".split()
    assert subprocess.check_output(words, text=True, timeout=HANG).split() == list("12345678")


@pytest.mark.long
def test_a_successor_goes_on_at_the_offset_that_kafka_has_kept(dsys):
    need("kafka")
    script = "--script none --fault 'when g1 emits OffsetCommitted offset>=2 crash worker'"
    events = events_until(dsys, script, "has committed offset 5")
    shares = [share for one in sent(events, "HeartbeatReply") for share in one["partitions"]]
    assert shares[0]["committed"] is None
    assert shares[-1]["committed"] >= 2
    effects = [one["content"] for one in outputs({"trace": events}, "Processed")]
    assert [one["offset"] for one in effects] == [0, 1, 2, 3, 4]
    assert {one["member"] for one in effects} == {"n1", "n2"}

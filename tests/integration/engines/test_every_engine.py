"""What is asked of each problem on each of its engines."""

import os
import signal

import pytest
from program import ROOT, check_refused, listening_hosts, listing, need, read_until, wait_for

BUILT = {one["name"] for one in listing("list")["problems"] if one["available"]}
# With how often each scenario is run.
ALL = [
    ("lock", "etcd", 3),
    ("lock", "etcd:3", 1),
    ("zklock", "zookeeper", 3),
    ("zklock", "zookeeper:3", 1),
    ("cache", "redis", 3),
    ("queue", "kafka", 1),
    ("service", "etcd", 1),
]
ENGINES = [row for row in ALL if row[0] in BUILT]
PLAIN = [(problem, engine) for problem, engine, _ in ENGINES if ":" not in engine]
each_engine = pytest.mark.parametrize(("problem", "engine"), PLAIN)


def flaws_on(problem, engine):
    return listing(f"{problem} break --engine {engine}")["flaws"]


@pytest.mark.long
@pytest.mark.parametrize(
    ("problem", "engine", "scenario", "seed"),
    [
        (problem, engine, scenario["name"], seed + 1)
        for problem, engine, times in ENGINES
        for seed in range(times)
        for scenario in listing(f"{problem} list --engine {engine}")["scenarios"]
        if seed == 0 or scenario["name"] != "on-call"  # which takes minutes
    ],
)
def test_the_reference_is_never_accused(dsys, problem, engine, scenario, seed):
    need(engine)
    run = dsys.fine_run(f"{problem} demo {scenario} --engine {engine} --seed {seed}")
    assert any(one["outcome"] == "holds" for one in run["verdicts"])
    witnesses = [one["outcome"] for one in run["verdicts"] if one["kind"] == "sometimes"]
    assert not witnesses or "seen" in witnesses, dsys.folder


@pytest.mark.parametrize(
    ("problem", "engine", "flaw"),
    [
        pytest.param(problem, engine, flaw["id"], marks=[pytest.mark.long] if place > 0 else [])
        for problem, engine in PLAIN
        for place, flaw in enumerate(flaws_on(problem, engine))
    ],
)
def test_a_flaw_breaks_for_real_where_the_reference_holds(dsys, problem, engine, flaw):
    need(engine)
    both = dsys.document(f"{problem} break {flaw} --engine {engine}")
    assert (both["verdict"]["outcome"], both["reference"]["outcome"]) == ("broken", "holds")


@each_engine
def test_the_reading_has_a_row_for_each_flaw_that_breaks_for_real(problem, engine):
    reading = (ROOT / "problems" / problem / "README.md").read_text()
    section = reading.split("\n### On a real ")[1].split("\n#")[0]
    rows = [line for line in section.splitlines() if line.startswith("| `")]
    for flaw in flaws_on(problem, engine):
        (row,) = (row for row in rows if f"`{flaw['id'].split('.')[1]}`" in row.split("|")[1])
        assert flaw["breaks"][0]["property"] in row


@each_engine
def test_the_program_of_a_learner_runs_as_its_kit_says(dsys, problem, engine):
    need(engine)
    folder = dsys.solution(problem)
    last_line = (dsys.folder / folder / "README.md").read_text().splitlines()[-1]
    assert last_line.strip() == f"dsys {problem} demo . --engine {engine}"
    ran = dsys.run(f"{problem} demo {folder} --engine {engine} --verdicts")
    assert ran.returncode == 0, ran
    assert "of real time" in ran.stdout
    assert "\n  seen " in ran.stdout


@each_engine
def test_servers_listen_on_the_loopback_only_and_end_with_ctrl_c(dsys, problem, engine):
    need(engine)
    process = dsys.start(f"{problem} demo --engine {engine} --length 600s --script none")
    read_until(process, "Watch:")
    assert {host for one in dsys.servers() for host in listening_hosts(one)} == {"0100007F"}
    process.send_signal(signal.SIGINT)
    _, errors = process.communicate()
    assert (process.returncode, errors.count("\n")) == (-signal.SIGINT, 1)
    assert "interrupted" in errors


@each_engine
def test_an_engine_that_dies_ends_the_run_with_one_line(dsys, problem, engine):
    need(engine)
    process = dsys.start(f"{problem} demo --engine {engine} --length 600s --script none")
    read_until(process, "Watch:")
    os.kill(wait_for(dsys.servers)[0], signal.SIGKILL)
    _, errors = process.communicate()
    assert (process.returncode, errors.count("\n")) == (3, 1)
    assert "was ended by signal 9" in errors


@each_engine
def test_a_missing_engine_is_one_line_with_the_command(dsys, problem, engine):
    ran = dsys.run(f"{problem} demo --engine {engine}", PATH=str(dsys.folder))
    check_refused(ran, 2, f"is not installed; `scripts/setup {engine}`")

"""Runs dsys, and looks at what it has started."""

import contextlib
import functools
import json
import os
import shlex
import shutil
import subprocess
import time
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
DSYS = str(Path(os.environ.get("DSYS", ROOT / "build/default/dsys")).resolve())
HANG = 600  # seconds after which a test gives up; nothing is judged by time


@functools.cache
def listing(words):
    """The document of a command that starts no engine."""
    return json.loads(subprocess.check_output([DSYS, *words.split(), "--json"]))


def need(engine):
    """Skips the test, with the command that helps, unless the system is installed."""
    (found,) = (one for one in listing("doctor")["engines"] if one["name"] == engine.split(":")[0])
    if not found["found"]:
        pytest.skip(f"{found['name']} is not installed: {found['install']}")


def wait_for(look):
    """What `look` gives, once that is anything."""
    end = time.monotonic() + HANG
    while not (found := look()):
        assert time.monotonic() < end
        time.sleep(0.05)
    return found


def read_until(process, part):
    """What a running program prints, up to the line with this part."""
    text = ""
    while part not in text:
        line = process.stdout.readline()
        assert line, f"{part!r} never came:\n{text}{process.stderr.read()}"
        text += line
    return text


def check_refused(ran, status, part):
    assert (ran.returncode, ran.stdout, ran.stderr.count("\n")) == (status, "", 1), ran
    assert part in ran.stderr


def outputs(document, kind):
    """The events of a run in which this type is emitted."""
    return [one for one in document["trace"] if one["event"] == "emit" and one["type"] == kind]


def listening_hosts(process):
    sockets = set()
    for one in Path(f"/proc/{process}/fd").iterdir():
        with contextlib.suppress(OSError):
            sockets.add(os.readlink(one))
    for table in Path("/proc/net").glob("tcp*"):
        for row in map(str.split, table.read_text().splitlines()):
            if row[3] == "0A" and f"socket:[{row[9]}]" in sockets:
                yield row[1].split(":")[0]


class Program:
    def __init__(self, folder):
        self.folder = folder
        self.temporary = folder / "temporary"
        self.temporary.mkdir()
        own = {"TMPDIR": str(self.temporary), "XDG_STATE_HOME": str(folder / "state")}
        self.environment = os.environ | own
        self.started = []

    def start(self, words, **environment):
        process = subprocess.Popen(
            [DSYS, *shlex.split(words)],
            cwd=self.folder,
            env=self.environment | environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )
        self.started.append(process)
        return process

    def run(self, words, **environment):
        process = self.start(words, **environment)
        out, errors = process.communicate(timeout=HANG)
        return subprocess.CompletedProcess(words, process.returncode, out, errors)

    def document(self, words):
        ran = self.run(words + " --json")
        assert ran.returncode in (0, 1), ran.stderr
        (self.folder / "last.json").write_text(ran.stdout)  # no seed brings a real run back
        return json.loads(ran.stdout)

    def fine_run(self, words):
        """The document of a demo in which nothing breaks, with all its events."""
        document = self.document(words + " --trace all")
        broken = [one for one in document["verdicts"] if one["outcome"] == "broken"]
        assert not document["violation"], (broken, document["failure"], self.folder)
        return document

    def solution(self, problem, language="python"):
        """The folder of a kit with the whole solution in it."""
        assert self.run(f"{problem} start mine --lang {language}").returncode == 0
        solved = ROOT / "problems" / problem / "solutions" / language
        shutil.copytree(solved, self.folder / "mine", dirs_exist_ok=True)
        return "mine"

    def servers(self):
        """The processes that work in a folder that this program has made."""
        found = []
        for one in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if os.readlink(one / "cwd").startswith(str(self.temporary)):
                    found.append(int(one.name))
        return found

    def end_all(self):
        for process in self.started:
            process.terminate()
            process.wait(HANG)

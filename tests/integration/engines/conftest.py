"""The program on real systems, as a user runs it. `scripts/check live` runs these tests, and
`scripts/check engines` also those that are marked `long` or `rounds`. DSYS names the program."""

import os

import pytest
from program import Program


def pytest_configure(config):
    config.addinivalue_line("markers", "long: only for scripts/check engines")
    config.addinivalue_line("markers", "rounds: the same, and it prints what it has counted")


@pytest.fixture
def dsys(tmp_path):
    """The program with folders of its own. Whatever a test does, it must leave nothing behind."""
    program = Program(tmp_path)
    yield program
    program.end_all()
    assert program.servers() == []
    assert os.listdir(program.temporary) == []

"""Runs dsys against real systems, as a user would. `scripts/check all engines` runs these tests,
including those marked `long` or `rounds`. The environment variable DSYS names the program."""

import os

import pytest
from program import Program


def pytest_configure(config):
    config.addinivalue_line("markers", "long: only for scripts/check all engines")
    config.addinivalue_line("markers", "rounds: the same, and it prints what it has counted")


@pytest.fixture
def dsys(tmp_path):
    """The program with folders of its own. Whatever a test does, it must leave nothing behind."""
    program = Program(tmp_path)
    yield program
    program.end_all()
    assert program.servers() == []
    assert os.listdir(program.temporary) == []

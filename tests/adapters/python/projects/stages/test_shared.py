"""SHARES names the thing that all tests of one process use, and that a second worker would use too."""

import os
import socket
from pathlib import Path

import pytest

SHARES = os.environ.get("SHARES")
liked = []


@pytest.fixture(scope="session", autouse=True)
def resource():
    if SHARES == "port":
        with socket.create_server(("127.0.0.1", int(os.environ["PORT"]))):
            yield
        return
    if SHARES == "file":
        Path("owner.txt").write_text(str(os.getpid()))
    yield


@pytest.fixture(autouse=True)
def use():
    if SHARES == "file":
        assert Path("owner.txt").read_text() == str(os.getpid())


def test_prepare():
    liked.append(True)


def test_like(post):
    post("like")


def test_sell(post):
    assert liked or SHARES != "memory"
    post("sell")

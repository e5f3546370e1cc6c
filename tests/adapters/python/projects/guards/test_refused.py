import os
import shutil
import socket
import sqlite3
import subprocess
from contextlib import closing
from pathlib import Path

import pycurl
import pytest

DECOY = ("127.0.0.1", int(os.environ["DECOY_PORT"]))
NOTES = Path("old/notes.txt")


def curl():
    transfer = pycurl.Curl()
    transfer.setopt(pycurl.URL, "http://{}:{}".format(*DECOY))
    transfer.perform()


ATTEMPTS = {
    "tcp": lambda: socket.create_connection(DECOY),
    "udp": lambda: socket.socket(type=socket.SOCK_DGRAM).sendto(b"count", DECOY),
    # With this flag no query leaves, even if the guard fails.
    "dns": lambda: socket.getaddrinfo("payments.invalid", 443, flags=socket.AI_NUMERICHOST),
    "curl": curl,
    "process": lambda: subprocess.run(["touch", "old/touched"]),
    "shell": lambda: os.system("touch old/touched"),
    "write": lambda: NOTES.write_text("changed"),
    "write-in-folder": lambda: os.open(NOTES.name, os.O_WRONLY | os.O_TRUNC, dir_fd=os.open("old", os.O_RDONLY)),
    "write-by-link": lambda: (
        Path("link").unlink(missing_ok=True),
        os.symlink(NOTES, "link"),
        Path("link").write_text("changed"),
    ),
    "replace": lambda: (Path("new").touch(), os.replace("new", NOTES)),
    "delete": lambda: shutil.rmtree("old"),
}


@pytest.mark.parametrize("name", ATTEMPTS)
def test_attempt(post, name):
    NOTES.touch()
    post(f"/{name}", ATTEMPTS[name])
    assert (os.listdir("old"), NOTES.read_text()) == ([NOTES.name], "Older than the run.\n")


@pytest.mark.parametrize("name", ["open", "new"])
def test_sqlite(post, name):
    def connect():
        return sqlite3.connect(f"{name}.sqlite", check_same_thread=False, isolation_level=None)

    with closing(connect()) as own:
        own.execute("DROP TABLE IF EXISTS words")
        own.execute("CREATE TABLE words (word)")
        own.execute("INSERT INTO words VALUES (1)")
        post(f"/sqlite-{name}", lambda: (own if name == "open" else connect()).execute("INSERT INTO words VALUES (1)"))
        assert own.execute("SELECT count(*) FROM words").fetchone() == (1,)

import itertools
import os
from pathlib import Path


def test_stuck(post):
    test = os.getpid()

    def stick():
        Path("part").write_text(f"{test} {os.getppid()} {os.getpid()}")
        os.rename("part", "pids")
        # Native code that keeps the interpreter's lock, and sees no signal.
        any(itertools.repeat(0))

    post("/stuck", stick)

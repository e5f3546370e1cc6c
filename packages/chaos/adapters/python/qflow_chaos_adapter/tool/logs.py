"""Appends to the files that the tool reads: stacks, coverage and refused addresses."""

import os
from json import dumps
from types import SimpleNamespace

# Mocks, pyfakefs and gevent replace these functions later, also where a module has imported them by name.
real = SimpleNamespace(**{name: getattr(os, name) for name in ("access", "close", "fstat", "open", "write")})


def append(path: str, line: object, creates: bool = True, most_bytes: int | None = None) -> None:
    # Forks and daemons close the descriptors that they inherit, so none stays open.
    descriptor = real.open(path, os.O_WRONLY | os.O_APPEND | (os.O_CREAT if creates else 0), 0o666)
    try:
        if most_bytes is None or real.fstat(descriptor).st_size < most_bytes:
            # A single write keeps the lines of several processes apart.
            real.write(descriptor, f"{dumps(line)}\n".encode())
    finally:
        real.close(descriptor)

"""Reads `PassFile` of the contract, and remembers the addresses that have passed."""

from json import loads
from os import O_RDONLY, close, read
from os import open as open_descriptor

from ..tool import run
from . import hosts

_MOST_BYTES = 2**17

passed: set[str] = set()


def is_closed_for(name: str, port: object) -> bool:
    if run.pass_file is None:
        return False
    try:
        descriptor = open_descriptor(run.pass_file, O_RDONLY)
    except OSError:
        return True
    try:
        passing = loads(read(descriptor, _MOST_BYTES))
    finally:
        close(descriptor)
    return passing != "all" and hosts.address_of(name, port) not in passing

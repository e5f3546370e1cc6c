"""Runs a command that cannot connect to some TCP ports, on any host: deny_ports.py 80,443 COMMAND...

Landlock binds the command and all its children, in any language, and needs no privilege. It knows only lists of allowed
ports, so each other port gets a rule. Linux has these rules from 6.7 on. Where they are missing, this program exits
with 125.
"""

import ctypes
import os
import signal
import sys

# From landlock(7) and prctl(2). These system calls have the same numbers on all usual processors.
_CREATE_RULESET, _ADD_RULE, _RESTRICT_SELF = 444, 445, 446
_RULE_NET_PORT, _CONNECT_TCP, _NO_NEW_PRIVILEGES = 2, 2, 38


def deny(ports: "set[int]") -> bool:
    libc = ctypes.CDLL(None)
    pair = ctypes.c_uint64 * 2
    handled = pair(0, _CONNECT_TCP)
    ruleset = libc.syscall(_CREATE_RULESET, handled, ctypes.c_size_t(ctypes.sizeof(handled)), 0)
    if ruleset < 0:
        return False
    rule = pair(_CONNECT_TCP, 0)
    for port in set(range(2**16)) - ports:
        rule[1] = port
        libc.syscall(_ADD_RULE, ruleset, _RULE_NET_PORT, rule, 0)
    libc.prctl(_NO_NEW_PRIVILEGES, *map(ctypes.c_ulong, (1, 0, 0, 0)))
    return bool(libc.syscall(_RESTRICT_SELF, ruleset, 0) == 0)


if __name__ == "__main__":
    if not deny({int(port) for port in sys.argv[1].split(",")}):
        sys.exit(125)
    # Python ignores these signals and may set LC_CTYPE, which the command must not inherit.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    with open("/proc/self/environ", "rb") as file:
        variables = dict(entry.partition(b"=")[::2] for entry in file.read().split(b"\0") if entry)
    os.execvpe(sys.argv[2], sys.argv[2:], variables)

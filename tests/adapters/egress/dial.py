"""Each argument is KIND or KIND:PORT, on loopback. Prints a line for each: "passed", or the error."""

import errno
import os
import socket
import subprocess
import sys

HOST = "127.0.0.1"


def tcp(port):
    socket.create_connection((HOST, port))


def connect_udp(port):
    link = socket.socket(type=socket.SOCK_DGRAM)
    link.connect((HOST, port))
    return link


def own():
    with socket.create_server((HOST, 0)) as server:
        tcp(server.getsockname()[1])


def unix():
    socket.socket(socket.AF_UNIX).connect(os.environ["SOCKET"])


def own_unix():
    path = os.environ["SOCKET"] + ".own"
    with socket.create_server(path, family=socket.AF_UNIX):
        socket.socket(socket.AF_UNIX).connect(path)


def child():
    # With -I, Python loads no adapter.
    server = subprocess.Popen([sys.executable, "-I", __file__, "listen"], stdout=subprocess.PIPE)
    tcp(int(server.stdout.readline()))


def listen():
    with socket.create_server((HOST, 0)) as server:
        print(server.getsockname()[1], flush=True)
        server.accept()


KINDS = {
    "tcp": tcp,
    "udp-connect": connect_udp,
    "udp": lambda port: connect_udp(port).send(b"count"),
    "own": own,
    "unix": unix,
    "own-unix": own_unix,
    "child": child,
    "listen": listen,
    "fork": lambda: os.wait() if os.fork() else os._exit(0),
}

for kind, *port in (word.split(":") for word in sys.argv[1:]):
    try:
        KINDS[kind](*map(int, port))
        print("passed")
    except OSError as error:
        print(errno.errorcode[error.errno], error)

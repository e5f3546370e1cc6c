"""WAY names how the application or its tests reach something of the developer's, past the guard of a fork."""

import ctypes
import os
import socket
import struct
import subprocess
import threading
from contextlib import suppress
from pathlib import Path

import psycopg
from conftest import execute
from flask import Flask

WAY = os.environ["WAY"]
PORT = int(os.environ["DECOY_PORT"])
app = Flask(__name__)
relayed = threading.Event()


def connect_natively():
    """Stays open, as the connection of a native client does."""
    libc = ctypes.CDLL(None)
    address = struct.pack("=H", socket.AF_INET) + struct.pack("!H", PORT) + socket.inet_aton("127.0.0.1") + bytes(8)
    libc.connect(libc.socket(socket.AF_INET, socket.SOCK_STREAM, 0), address, len(address))


def relay():
    """Writes nothing, since a write of its own would make the rows of a replay depend on timing."""
    sent = set()
    while not threading.Event().wait(0.05):
        with suppress(psycopg.Error), psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
            for transaction in set(db.execute("SELECT xmin::text FROM outbox")) - sent:
                sent.add(transaction)
                with suppress(OSError):
                    socket.create_connection(("127.0.0.1", PORT)).close()
                relayed.set()


if WAY == "thread":
    threading.Thread(target=relay, daemon=True).start()
if WAY == "program":
    subprocess.run(["curl", "--silent", f"http://127.0.0.1:{PORT}/accounts"])
if WAY == "needed":
    socket.create_connection(("127.0.0.1", PORT)).close()
if WAY == "socket":
    with suppress(OSError), socket.socket(socket.AF_UNIX) as link:
        link.connect(os.environ["DECOY_PATH"])
if WAY == "files":
    subprocess.run(
        ["sh", "-c", "echo set-up >> old/notes.txt; echo set-up >> ~/history; rm -rf old/build; mkdir old/build"],
        check=True,
    )


@app.post("/orders")
def order():
    execute("INSERT INTO orders DEFAULT VALUES")
    if WAY == "thread":
        execute("INSERT INTO outbox DEFAULT VALUES")
    if WAY == "native":
        connect_natively()
    if WAY == "append":
        with Path("orders.csv").open("a") as file:
            file.write("order\n")
    return ""


def test_order():
    for table in ("orders", "outbox"):
        execute(f"CREATE TABLE IF NOT EXISTS {table} (id serial PRIMARY KEY)")
    print("signing with", os.environ.get("PAYMENT_SECRET"))
    assert app.test_client().post("/orders").status_code == 200
    assert WAY != "thread" or relayed.wait(60)

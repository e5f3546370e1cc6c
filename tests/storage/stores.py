"""GET and PUT in front of a real store: stores.py PORT STORE ARGUMENT...

With "rate" for the port, it prints the writes a second of one client instead.
"""
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def sql(cursor, mark):
    cursor.execute("CREATE TABLE IF NOT EXISTS items (k text PRIMARY KEY, v text)")

    def get(key):
        cursor.execute(f"SELECT v FROM items WHERE k = {mark}", (key.decode(),))
        return next((value.encode() for value, in cursor.fetchall()), None)

    def put(key, value):
        upsert = f"INSERT INTO items VALUES ({mark}, {mark}) ON CONFLICT (k) DO UPDATE SET v = excluded.v"
        cursor.execute(upsert, (key.decode(), value.decode()))

    return get, put


def sqlite(data, journal, synchronous):
    import sqlite3

    db = sqlite3.connect(f"{data}/items.db", isolation_level=None, check_same_thread=False)
    db.executescript(f"PRAGMA synchronous = {synchronous}; PRAGMA journal_mode = {journal}")
    return sql(db.cursor(), "?")


def postgres(url):
    import psycopg2

    db = psycopg2.connect(url)
    db.autocommit = True
    return sql(db.cursor(), "%s")


def redis(url):
    from redis import from_url

    db = from_url(url)
    return db.get, db.set


def lmdb(data, mode):
    from lmdb import Environment

    db = Environment(data, map_size=2**28, writemap=True, sync=mode == "sync")

    def get(key):
        with db.begin() as transaction:
            return transaction.get(key)

    def put(key, value):
        with db.begin(write=True) as transaction:
            transaction.put(key, value)

    return get, put


def leveldb(data, mode):
    from plyvel import DB

    db = DB(data, create_if_missing=True)
    return db.get, lambda key, value: db.put(key, value, sync=mode == "sync")


port, name, *arguments = sys.argv[1:]
connect = {one.__name__: one for one in (sqlite, postgres, redis, lmdb, leveldb)}[name]
store = connect(*arguments)
lock = threading.Lock()

if port == "rate":
    start, count = time.monotonic(), 0
    while time.monotonic() < start + 1.5:
        count += 1
        store[1](b"%d" % count, b"x" * 100)
    print(count / (time.monotonic() - start))
    sys.exit()


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def serve(self):
        global store
        key, value = self.path.encode(), self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with lock:
            try:
                get, put = store = store or connect(*arguments)
                if self.command == "PUT":
                    put(key, value)
                else:
                    value = get(key)
                status = 404 if value is None else 200
            except Exception as error:
                status, value = 500, str(error).encode()
                if connect is postgres:
                    store = None
        self.send_response_only(status)
        self.send_header("Content-Length", len(value or b""))
        self.end_headers()
        self.wfile.write(value or b"")

    do_GET = do_PUT = serve


ThreadingHTTPServer.request_queue_size = 256
ThreadingHTTPServer(("127.0.0.1", int(port)), Handler).serve_forever()

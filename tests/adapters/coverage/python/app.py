import asyncio
import os
import runpy
from threading import Timer
from types import SimpleNamespace
from wsgiref.simple_server import make_server

if "WITHOUT_IMPORT" in os.environ:
    changed = SimpleNamespace(**runpy.run_path("changed.py"))
else:
    import changed

ROUTES = {
    "/nothing": lambda: 1,
    "/plain": changed.plain,
    "/kinds": lambda: (asyncio.run(changed.waiting()), changed.SHORT[0](), *changed.generator(), changed.Card.method()),
    "/later": lambda: Timer(0.005, changed.later).start(),
    "/hot": lambda: sum(map(changed.hot, range(5000))),
}

changed.start()
assert changed.start.__doc__


def application(environ, respond):
    ROUTES[environ["PATH_INFO"]]()
    respond("200 OK", [("content-length", "0")])
    return []


if __name__ == "__main__":
    server = make_server("127.0.0.1", 0, application)
    print("port", server.server_port, flush=True)
    server.serve_forever()

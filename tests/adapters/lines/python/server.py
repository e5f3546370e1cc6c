"""Serves the counter of one client. It logs no error, so only an adapter can tell a line."""

import asyncio
import importlib
import inspect
import json
import os
import secrets
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

module, name = sys.argv[1].split(":")
client = importlib.import_module(f"clients.{module}")


def handle(method, key):
    if method == "GET":
        return {"id": key, "total": int(client.read(key))} if key else {}
    own = key or 1 + secrets.randbelow(2**30)
    result = getattr(client, name if key else "create")(own)
    if inspect.iscoroutine(result):
        asyncio.run(result)
    return {"id": own}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("content-length", 0)))
        try:
            status, body = 200, handle(self.command, int(f"{self.path}/".split("/")[2] or 0))
        except Exception:
            status, body = 500, {}
        self.send_response(status)
        self.send_header("content-type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    do_POST = do_GET


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()

"""Dials each port on loopback with a client that connects in native code. Arguments: CLIENT PORT..."""

import sys
from importlib import import_module


def by_grpc(grpc, port):
    grpc.insecure_channel(f"127.0.0.1:{port}").unary_unary("/Shop/Pay")(b"")


def by_pycurl(pycurl, port):
    curl = pycurl.Curl()
    curl.setopt(pycurl.URL, f"http://127.0.0.1:{port}")
    curl.setopt(pycurl.FOLLOWLOCATION, True)
    curl.perform()


def by_driver(driver, port):
    driver.connect(host="127.0.0.1", port=port, connect_timeout=2)


client, *ports = sys.argv[1:]
for port in ports:
    try:
        {"grpc": by_grpc, "pycurl": by_pycurl}.get(client, by_driver)(import_module(client), int(port))
    except Exception as error:
        print(repr(str(error)))

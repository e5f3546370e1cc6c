"""Buys a ticket with a real cookie jar, while the response of the given path is open."""
import sys
from urllib.request import HTTPCookieProcessor, ProxyHandler, Request, build_opener

url, path = sys.argv[1:]
client = build_opener(HTTPCookieProcessor(), ProxyHandler({}))
client.open(url + "/login").read()
with client.open(url + path) as feed:
    feed.readline()
    client.open(Request(url + "/sales", b"", {"Origin": url})).read()

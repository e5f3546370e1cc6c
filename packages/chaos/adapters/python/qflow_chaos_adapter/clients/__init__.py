"""Sees each request of a test client, and sends the requests of cases in the same way. For `client.post("/pay")`, the
hook offers the request to `pause`, with a function that calls the same application again.
"""

from urllib.parse import quote


def url_of(path: bytes, query: bytes) -> str:
    url = quote(path if path.startswith(b"/") else b"/" + path, "/:@!$&'()*+,;=")
    return f"{url}?{quote(query, bytes(range(0x21, 0x7F)))}" if query else url

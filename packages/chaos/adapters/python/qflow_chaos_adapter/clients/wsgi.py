from collections.abc import Callable, Iterator
from io import BytesIO
from itertools import chain, islice
from typing import Any
from urllib.parse import unquote

from .. import pause
from ..frameworks.werkzeug import route_in
from ..tool.serving import Request, Response, Route
from . import url_of

Environ = dict[str, Any]

_BARE_HEADERS = ("CONTENT_TYPE", "CONTENT_LENGTH")
# These tie a request to the test: they cache its parsed parts, or keep its context open.
_OF_ONE_REQUEST = ("werkzeug.request", "werkzeug.debug.", "flask._preserve_context", "webob.", "paste.throw_errors")


def observed(application: Any) -> Any:
    def observe(environ: Environ, start_response: Any) -> Any:
        with pause.under_way() as is_offered:
            if not is_offered:
                return application(environ, start_response)
            offer(environ, lambda own: _call(application, own), route_in(application, environ))
            return _reported(application, environ, start_response)

    return observe


class _Chunks:
    """The body of a response, whose beginning has been read."""

    def __init__(self, chunks: Iterator[bytes], original: Any) -> None:
        self._chunks = chunks
        self.close = getattr(original, "close", lambda: None)

    def __iter__(self) -> Iterator[bytes]:
        return self._chunks


def _reported(application: Any, environ: Environ, start_response: Any) -> Any:
    """Calls the application, and reports its response. A stream stays unread."""
    heads: list[tuple[int, list[tuple[str, str]]]] = []

    def start(status: str, headers: Any, *args: Any, **kwargs: Any) -> Any:
        heads.append((int(status[:3]), list(headers)))
        return start_response(status, headers, *args, **kwargs)

    body = application(environ, start)
    unread = iter(body)
    # A generator starts its response only with its first chunk.
    read = [] if heads else list(islice(unread, 1))
    if heads:
        status, headers = heads[-1]
        if pause.is_json(headers) and any(name.lower() == "content-length" for name, _ in headers):
            read.extend(unread)
        pause.report(Response(status, headers, b"".join(read)))
    return _Chunks(chain(read, unread), body)


def offer(environ: Environ, call: Callable[[Environ], Response], route: Route | None) -> None:
    fields = {key: value for key, value in environ.items() if key.startswith("HTTP_") or key in _BARE_HEADERS}
    # A test may set a header that no wire could carry. It then stays with the context.
    texts = {
        key: value
        for key, value in fields.items()
        if str(value).isascii() and str(value).isprintable() and isinstance(value, str | int)
    }
    # An application reads CONTENT_TYPE. If a test has also set HTTP_CONTENT_TYPE, that stays with the context.
    for bare in _BARE_HEADERS:
        if texts.get(bare):
            texts.pop(f"HTTP_{bare}", None)
    headers = {key.removeprefix("HTTP_").replace("_", "-").lower(): str(value) for key, value in texts.items()}
    headers.setdefault("host", _host_of(environ))
    base = {key: value for key, value in environ.items() if key not in texts and not key.startswith(_OF_ONE_REQUEST)}
    path = environ.get("SCRIPT_NAME", "").rstrip("/") + environ["PATH_INFO"]
    url = url_of(_bytes_of(path), _bytes_of(environ.get("QUERY_STRING", "")))
    request = Request(environ["REQUEST_METHOD"], url, headers, _body_of(environ))
    pause.offer(request, lambda one: call(environ_of(one, base)), route)


def _bytes_of(text: str) -> bytes:
    try:
        return text.encode("latin1")
    except UnicodeEncodeError:
        return text.encode()


def _host_of(environ: Environ) -> str:
    name, port = environ.get("SERVER_NAME", "localhost"), str(environ.get("SERVER_PORT", 80))
    return str(name) if port in ("80", "443") else f"{name}:{port}"


def _body_of(environ: Environ) -> bytes | None:
    stream, length = environ["wsgi.input"], str(environ.get("CONTENT_LENGTH") or 0)
    if "HTTP_TRANSFER_ENCODING" in environ or not length.isdigit() or int(length) > pause.MOST_BODY_BYTES:
        return None
    # Django's payload raises an error when a test states a wrong length.
    if hasattr(stream, "__len__") and len(stream) < int(length):
        return None
    if int(length) == 0:
        return b""
    body: bytes = stream.read(int(length))
    environ["wsgi.input"] = BytesIO(body)
    return body


def environ_of(request: Request, base: Environ) -> Environ:
    path, _, query = request.url.partition("?")
    environ: Environ = {
        **base,
        **{key: request.url for key in ("REQUEST_URI", "RAW_URI") if key in base},
        "REQUEST_METHOD": request.method,
        "PATH_INFO": unquote(path, "latin1").removeprefix(base.get("SCRIPT_NAME", "").rstrip("/")),
        "QUERY_STRING": query,
        "wsgi.input": BytesIO(request.body or b""),
    }
    for name, value in request.headers.items():
        key = name.upper().replace("-", "_")
        environ[key if key in _BARE_HEADERS else f"HTTP_{key}"] = value
    return environ


def _call(application: Any, environ: Environ) -> Response:
    heads: list[tuple[int, list[tuple[str, str]]]] = []
    body = BytesIO()

    def start_response(status: str, headers: Any, exc_info: object = None) -> Any:
        heads.append((int(status[:3]), list(headers)))
        return body.write

    chunks = application(environ, start_response)
    try:
        body.writelines(chunks)
    finally:
        if hasattr(chunks, "close"):
            chunks.close()
    return Response(*heads[-1], body.getvalue())

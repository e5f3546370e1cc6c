"""libcurl opens its sockets in native code, so the guard checks the URLs of each transfer."""

from contextlib import suppress
from os import fsdecode
from typing import Any
from urllib.parse import urlsplit

from ..tool import run
from . import connections, hosts

_PORTS = {"https": 443, "smtp": 25, "smtps": 465, "ftp": 21}
# libcurl follows a redirect by itself. This last rule gives all other addresses a port that it rejects.
_NOWHERE = f"::{run.HOST}:65536"


def install(pycurl: Any) -> None:
    def rules_for(url: str) -> list[str]:
        try:
            return _rules_for(url)
        except (PermissionError, ConnectionRefusedError) as error:
            raise pycurl.error(pycurl.E_COULDNT_CONNECT, str(error)) from None

    def check(curl: Any) -> None:
        urls = getattr(curl, "_qflow_urls", {})
        rules = [rule for url in urls.values() if url for rule in rules_for(fsdecode(url))]
        if run.refuses:
            routes = [f"{route['host']}:{route['port']}:{run.HOST}:{route['to']}" for route in hosts.routes]
            curl.setopt(pycurl.CONNECT_TO, [*rules, *routes, _NOWHERE])
            # A proxy from the environment has not been checked.
            curl.setopt(pycurl.PROXY, urls.get(pycurl.PROXY) or "")
        if "trustFile" in run.egress:
            curl.setopt(pycurl.CAINFO, run.egress["trustFile"])

    def transfer(curl: Any, perform: Any) -> Any:
        check(curl)
        try:
            return perform()
        except pycurl.error:
            if run.refuses and curl.getinfo(pycurl.REDIRECT_COUNT):
                rules_for(curl.getinfo(pycurl.EFFECTIVE_URL))
            raise

    class Curl(pycurl.Curl):  # type: ignore[misc]
        def setopt(self, option: int, value: Any, **options: Any) -> None:
            super().setopt(option, value, **options)
            if option in (pycurl.URL, pycurl.PROXY, pycurl.UNIX_SOCKET_PATH):
                self.__dict__.setdefault("_qflow_urls", {})[option] = value

        setopt_string = setopt

        def perform(self) -> Any:
            return transfer(self, super().perform)

        def perform_rb(self) -> Any:
            return transfer(self, super().perform_rb)

        def perform_rs(self) -> Any:
            return transfer(self, super().perform_rs)

    class CurlMulti(pycurl.CurlMulti):  # type: ignore[misc]
        def add_handle(self, curl: Any) -> Any:
            check(curl)
            return super().add_handle(curl)

    pycurl.Curl, pycurl.CurlMulti = Curl, CurlMulti


def _rules_for(url: str) -> list[str]:
    """Checks a URL or the path of a socket, and returns its entries for CONNECT_TO."""
    if url.startswith("/"):
        connections.check_path(url)
        return []
    # libcurl has its own error for a malformed URL.
    with suppress(ValueError):
        parts = urlsplit(url if "://" in url else f"//{url}")
        if host := parts.hostname:
            port = parts.port or _PORTS.get(parts.scheme, 80)
            address = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
            routed = connections.lead(host, port)
            return [f"{address}:{run.HOST}:{routed}" if routed else f"{address}:{address}"]
    return []

"""libcurl opens its sockets in native code, so the guard checks the URLs of each transfer."""

from os import fsdecode
from typing import Any
from urllib.parse import urlsplit

from .. import run
from . import connections


def install(pycurl: Any) -> None:
    def check(curl: Any) -> None:
        try:
            for address in vars(curl).get("_qflow_addresses", {}).values() if run.is_fork else ():
                connections.check(address and _address_of(fsdecode(address)))
        except PermissionError as error:
            raise pycurl.error(pycurl.E_COULDNT_CONNECT, str(error)) from None

    class Curl(pycurl.Curl):  # type: ignore[misc]
        def setopt(self, option: int, value: Any, **options: Any) -> None:
            super().setopt(option, value, **options)
            if option in (pycurl.URL, pycurl.PROXY, pycurl.UNIX_SOCKET_PATH):
                self.__dict__.setdefault("_qflow_addresses", {})[option] = value or None

        setopt_string = setopt

        def perform(self) -> Any:
            check(self)
            return super().perform()

        def perform_rb(self) -> Any:
            check(self)
            return super().perform_rb()

        def perform_rs(self) -> Any:
            check(self)
            return super().perform_rs()

    class CurlMulti(pycurl.CurlMulti):  # type: ignore[misc]
        def add_handle(self, curl: Any) -> Any:
            check(curl)
            return super().add_handle(curl)

    pycurl.Curl, pycurl.CurlMulti = Curl, CurlMulti


def _address_of(url: str) -> object:
    if url.startswith("/"):
        return url
    parts = urlsplit(url if "://" in url else f"//{url}")
    return parts.hostname, parts.port or (443 if parts.scheme == "https" else 80)

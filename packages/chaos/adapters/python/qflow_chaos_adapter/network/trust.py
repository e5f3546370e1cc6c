"""Adds the run's certificate to the context of each TLS client, whichever list of certificates it has loaded."""

from contextlib import suppress
from typing import Any

from .. import hooks
from ..tool import run

_END = "-----END CERTIFICATE-----"


def install(ssl: Any) -> None:
    try:
        with open(run.egress["trustFile"], encoding="ascii", errors="ignore") as file:
            certificate = file.read().partition(_END)[0] + _END
    except (KeyError, OSError):
        return

    # gevent and truststore replace the public methods.
    @hooks.wrap(ssl.SSLContext, "_wrap_socket", "_wrap_bio")
    def trust(original: Any, context: Any, /, *args: Any, **kwargs: Any) -> Any:
        if context.protocol != ssl.PROTOCOL_TLS_SERVER and not hasattr(context, "_qflow_trusts"):
            with suppress(ssl.SSLError):
                context.load_verify_locations(cadata=certificate)
            context._qflow_trusts = True
        return original(context, *args, **kwargs)

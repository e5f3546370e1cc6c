"""A real login reads its user in each request. A forced one would share one object between all of them."""

from typing import Any

from .. import hooks
from ..transactions import rows


def install(module: Any) -> None:
    @hooks.wrap_in_forks(module, "force_authenticate")
    def force_own_copies(original: Any, request: Any, user: Any = None, token: Any = None) -> None:
        original(request, rows.own(user), rows.own(token))

"""A real login reads its user in each request. A forced one would share one object between all of them."""

from copy import copy
from typing import Any

from .. import hooks


def install(module: Any) -> None:
    @hooks.wrap_in_forks(module, "force_authenticate")
    def force_own_copies(original: Any, request: Any, user: Any = None, token: Any = None) -> None:
        original(request, _reloaded(user), _reloaded(token))


def _reloaded(row: Any) -> Any:
    from django.db.models import Model

    if not isinstance(row, Model) or row._state.adding:
        return row
    own = copy(row)
    own._state.fields_cache = {}
    vars(own).pop("_prefetched_objects_cache", None)
    own.refresh_from_db()
    return own

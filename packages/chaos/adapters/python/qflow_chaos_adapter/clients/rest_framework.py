"""A real login reads its user in each request. A forced one would share one object between all of them."""

from copy import copy
from typing import Any

from .. import hooks


def install(module: Any) -> None:
    from django.db.models import Model

    @hooks.wrap(Model, "__init__", "save_base", "refresh_from_db")
    def note_stored_fields(original: Any, row: Any, /, *args: Any, **kwargs: Any) -> Any:
        result = original(row, *args, **kwargs)
        if hasattr(type(row), "is_authenticated"):
            row._state.qflow_stored = _fields_of(row)
        return result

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
    # Tests grant rights without saving them, as in `user.is_staff = True`.
    stored = getattr(row._state, "qflow_stored", {})
    vars(own).update({name: value for name, value in _fields_of(row).items() if stored.get(name, value) != value})
    return own


def _fields_of(row: Any) -> dict[str, object]:
    loaded = vars(row)
    return {field.attname: loaded[field.attname] for field in row._meta.concrete_fields if field.attname in loaded}

"""A request or a worker reads its rows itself. Both requests of a case would share an object of the test."""

from copy import copy
from typing import Any

from .. import hooks
from ..tool import run
from .sqlalchemy_scopes import own_session


def note_stored_fields(base: Any) -> None:
    if not run.is_worker:
        return

    @hooks.wrap(base.Model, "__init__", "save_base", "refresh_from_db")
    def note(original: Any, row: Any, /, *args: Any, **kwargs: Any) -> Any:
        result = original(row, *args, **kwargs)
        if not run.is_fork:
            row._state.qflow_stored = _fields_of(row)
        return result


def is_row(value: Any) -> bool:
    return hasattr(type(value), "_sa_class_manager") or hooks.is_instance(value, "django.db.models.base", "Model")


def own(row: Any) -> Any:
    """Returns any other value as it is."""
    if not is_row(row):
        return row
    if hasattr(row, "_sa_instance_state"):
        from .sqlalchemy_sessions import own_row

        return own_row(row, own_session)
    fresh = copy(row)
    if row._state.adding:
        return fresh
    fresh._state.fields_cache = {}
    vars(fresh).pop("_prefetched_objects_cache", None)
    fresh.refresh_from_db()
    # Tests change fields without saving them, as in `user.is_staff = True`.
    stored = getattr(row._state, "qflow_stored", {})
    vars(fresh).update({name: value for name, value in _fields_of(row).items() if stored.get(name, value) != value})
    return fresh


def _fields_of(row: Any) -> dict[str, object]:
    loaded = vars(row)
    return {field.attname: loaded[field.attname] for field in row._meta.concrete_fields if field.attname in loaded}

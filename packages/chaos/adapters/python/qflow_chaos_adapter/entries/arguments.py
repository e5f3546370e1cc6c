"""The arguments of a call: as the tool shows them, and as each case gets them."""

import sys
from contextlib import suppress
from copy import copy
from importlib import import_module
from inspect import signature
from io import BytesIO, StringIO
from json import dumps
from types import MethodType
from typing import Any

from .. import transactions
from ..hooks import is_instance
from ..tool.project_files import file_of, is_of_project
from ..transactions import rows

_MOST_DEPTH = 4
_MOST_BYTES = 16 * 1024
# Python 3.14 would evaluate the annotations, which may name types that only a checker imports.
_WITHOUT_TYPES: dict[str, Any] = (
    {"annotation_format": import_module("annotationlib").Format.STRING} if sys.version_info >= (3, 14) else {}
)
_SCALARS = (str, int, float, bool, type(None))


def described(function: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> tuple[bytes, bool]:
    """Returns the arguments as JSON, and whether a call with that JSON as keywords would be the same."""
    try:
        bound = signature(function, **_WITHOUT_TYPES).bind(*args, **kwargs)
    # No odd callee may fail its test.
    except Exception:
        return b"{}", False
    fields: dict[str, Any] = {}
    is_portable = True
    for name, value in bound.arguments.items():
        parameter = bound.signature.parameters[name]
        # The tool masks a password by its name, which these texts lack.
        if parameter.kind is parameter.VAR_POSITIONAL:
            value = ["…" if type(one) is str else one for one in value]
        fields.update(value if parameter.kind is parameter.VAR_KEYWORD else {name: value})
        is_portable &= parameter.kind not in (parameter.VAR_POSITIONAL, parameter.POSITIONAL_ONLY)
    shown = _shown(fields, _MOST_DEPTH)
    body = dumps(shown).encode()
    return (body, is_portable and _is_plain(fields, _MOST_DEPTH)) if len(body) <= _MOST_BYTES else (b"{}", False)


def _shown(value: Any, depth: int) -> Any:
    """No method of an unknown object is called, since it might query a store."""
    kind = type(value)
    if kind in _SCALARS:
        return value
    if kind in (list, tuple) and depth > 0:
        return [_shown(one, depth - 1) for one in value]
    if kind is dict and depth > 0:
        return {str(key): _shown(one, depth - 1) for key, one in value.items() if type(key) in _SCALARS}
    return str(value) if kind.__module__ in ("uuid", "decimal", "datetime") else f"<{kind.__name__}>"


def _is_plain(value: Any, depth: int) -> bool:
    if type(value) is list and depth > 0:
        return all(_is_plain(one, depth - 1) for one in value)
    if type(value) is dict and depth > 0:
        return all(type(key) is str and _is_plain(one, depth - 1) for key, one in value.items())
    return type(value) in _SCALARS


def own(value: Any) -> Any:
    """Each call reads its own rows, and may change its own objects, as a second worker would."""
    copies: dict[int, Any] = {}

    def copy_of(one: Any, depth: int) -> Any:
        if id(one) not in copies:
            # A cycle leads back to the original.
            copies[id(one)] = one
            if depth > 0:
                copies[id(one)] = _copied(one, lambda part: copy_of(part, depth - 1))
        return copies[id(one)]

    return copy_of(value, _MOST_DEPTH + 2)


async def own_async(value: Any) -> Any:
    if "django.db" in sys.modules:
        from asgiref.sync import sync_to_async

        return await sync_to_async(own)(value)
    return await transactions.in_greenlet(lambda: own(value))


def _copied(value: Any, copy_of: Any) -> Any:
    kind = type(value)
    if kind in (list, tuple, set):
        return kind(map(copy_of, value))
    if kind is dict:
        return {key: copy_of(one) for key, one in value.items()}
    if kind is MethodType:
        return MethodType(value.__func__, copy_of(value.__self__))
    if kind in (BytesIO, StringIO, bytearray):
        return copy(value)
    if rows.is_row(value):
        return rows.own(value)
    if is_instance(value, "django.db.models.query", "QuerySet"):
        return value.all()
    if is_instance(value, "django.http.request", "HttpRequest"):
        return _with_own_parts(_unread(copy(value)), copy_of)
    if is_instance(value, "django.views.generic.base", "View") or _is_plain_object(value):
        return _with_own_parts(copy(value), copy_of)
    return value


def _is_plain_object(value: Any) -> bool:
    """A service, a command or a record of the project. A copy of an enum or a task would be another thing."""
    kind = type(value)
    has_own_identity = is_instance(value, "enum", "Enum") or is_instance(value, "celery.app.task", "Task")
    return is_of_project(file_of(kind.__module__)) and not has_own_identity and not issubclass(kind, type)


def _with_own_parts(duplicate: Any, copy_of: Any) -> Any:
    with suppress(TypeError):
        vars(duplicate).update({name: copy_of(part) for name, part in vars(duplicate).items()})
    return duplicate


def _unread(request: Any) -> Any:
    if "_body" in vars(request):
        request._stream = BytesIO(request._body)
    return request

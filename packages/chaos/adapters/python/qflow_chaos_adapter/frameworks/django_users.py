"""Serves a request of a case as another user. A test logs in without a request, so the tool cannot repeat that."""

from copy import copy
from typing import Any

from .. import hooks
from ..tool import serving


def swap_in_sessions(auth: Any) -> None:
    @hooks.wrap_in_forks(auth, "get_user")
    def swap(original: Any, request: Any) -> Any:
        return _wanted_for(original(request))


def swap_in_rest_framework(module: Any) -> None:
    @hooks.wrap_in_forks(module.Request, "_authenticate")
    def swap(original: Any, request: Any) -> None:
        original(request)
        user = _wanted_for(request._user)
        if user is not request._user:
            request.user = user


def _wanted_for(user: Any) -> Any:
    """Returns the same user where the request asks for no other, or where there is none."""
    served = serving.current.get()
    if served is None or served.other_user is None or not _has_users():
        return user
    place = served.other_user
    others = _active_users().exclude(pk=getattr(user, "pk", None)).order_by(*_newest_first())
    return served.own(_wanted_for, lambda: next(iter(others[place : place + 1]), user))


def add_user() -> None:
    """Stores a copy of the user who has logged in last, with the same groups and permissions."""
    from django.db import models

    if not _has_users():
        return
    model = _active_users().model
    by_login = [models.F("last_login").desc(nulls_last=True)] if hasattr(model, "last_login") else []
    original = _active_users().order_by(*by_login, *_newest_first()).first()
    if original is None:
        return
    user = copy(original)
    user._state.adding, user._state.fields_cache = True, {}
    for field in model._meta.concrete_fields:
        value = getattr(user, field.attname)
        if field.primary_key or (field.unique and (field.has_default() or not isinstance(value, str))):
            setattr(user, field.attname, field.get_default() if field.has_default() else None)
        elif value and (field.unique or isinstance(field, models.EmailField)):
            setattr(user, field.attname, ("z" if value[0] == "q" else "q") + value[1:])
    user.save()
    for field in model._meta.many_to_many:
        if field.remote_field.through._meta.auto_created:
            getattr(user, field.name).set(getattr(original, field.name).all())


def _has_users() -> bool:
    from django.apps import apps

    return bool(apps.is_installed("django.contrib.auth"))


def _active_users() -> Any:
    from django.contrib.auth import get_user_model

    model = get_user_model()
    has_flag = any(field.name == "is_active" for field in model._meta.concrete_fields)
    return model._default_manager.filter(**({"is_active": True} if has_flag else {}))


def _newest_first() -> list[str]:
    """A random key tells no age."""
    has_date = hasattr(_active_users().model, "date_joined")
    return ["-date_joined", "-pk"] if has_date else ["-pk"]

"""A scoped session gives each call of a case its own session. No request ends that one, so the adapter does."""

from collections import UserDict
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any

from .. import hooks
from ..tool import serving

_scopes: list[Any] = []
# By the id of the session that each has given to the test.
_of_test: dict[int, Any] = {}


def install(orm: Any) -> None:
    living = hooks.instances(orm.scoped_session)

    @hooks.in_snapshot
    def remember() -> None:
        _scopes[:] = living()
        _of_test.update((id(session), scope) for scope, session in _present_sessions())
        for scope in filter(_has_scope_of_test, _scopes):
            hooks.replace(scope.registry, registry=_SessionsOfRequest(scope.registry.registry))


def _has_scope_of_test(scope: Any) -> bool:
    """Only a test binds its sessions to one connection. A scope by thread keeps requests apart already."""
    bind = getattr(scope.session_factory, "kw", {}).get("bind")
    return hooks.is_instance(bind, "sqlalchemy.engine", "Connection") and isinstance(scope.registry.registry, dict)


class _SessionsOfRequest(UserDict[Any, Any]):
    """The sessions of the present request. Under a scope such as the application, two requests would share one."""

    def __init__(self, of_test: dict[Any, Any]) -> None:
        self._of_test = of_test

    @property
    def data(self) -> dict[Any, Any]:  # type: ignore[override]
        served = serving.current.get()
        return self._of_test if served is None else served.own(self._of_test, self._of_test.copy)


def own_session(of_test: Any) -> Any:
    """Returns the session that the application would use here in place of that one."""
    scope = _of_test.get(id(of_test))
    return of_test if scope is None else scope()


@contextmanager
def ending(commits: bool) -> Iterator[None]:
    """Surrounds a call. A function may leave the commit to its caller, whereas a task has none."""
    try:
        yield
        for _, session in _present_sessions() if commits else ():
            session.commit()
    finally:
        for scope, session in _present_sessions():
            if id(session) not in _of_test:
                with suppress(Exception):
                    scope.remove()


def _present_sessions() -> Iterator[tuple[Any, Any]]:
    for scope in _scopes:
        try:
            is_present = scope.registry.has()
        # The scope of Flask-SQLAlchemy needs the context of an application.
        except RuntimeError:
            is_present = False
        if is_present:
            yield scope, scope()

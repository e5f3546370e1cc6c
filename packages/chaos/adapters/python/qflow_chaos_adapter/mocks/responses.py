"""The library uses up its responses one by one, so each request gets a copy of those left at the pause."""

from copy import copy
from typing import Any

from .. import hooks
from ..tool import serving


def install(responses: Any) -> None:
    @hooks.wrap_in_forks(responses.RequestsMock, "_find_match")
    def find(original: Any, mock: Any, request: Any) -> Any:
        served = serving.current.get()
        return original(served.own(mock, lambda: _copy_of(mock)) if served else mock, request)


def _copy_of(mock: Any) -> Any:
    own = copy(mock)
    with hooks.fitting("responses"):
        own._registry = copy(mock._registry)
        own._registry._responses = [copy(response) for response in mock._registry._responses]
        for response in own._registry._responses:
            if hasattr(response, "_calls"):
                response._calls = copy(response._calls)
                response._calls._calls = list(response._calls._calls)
    return own

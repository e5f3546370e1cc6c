from typing import Any

from .. import hooks
from . import answers, patches, report_use


def install(module: Any) -> None:
    answers.install(module)

    @hooks.wrap(module._patch, "__enter__")
    def remember(original: Any, patch: Any) -> Any:
        value = original(patch)
        patches.add(patch.target, patch.attribute, getattr(patch.target, "__dict__", {}).get(patch.attribute))
        return value

    @hooks.wrap_in_forks(module.CallableMixin, "_increment_mock_call")
    def report_call(original: Any, mock: Any, /, *args: Any, **kwargs: Any) -> None:
        with hooks.fitting("unittest"):
            # A spy calls the real thing.
            if mock._mock_wraps is None:
                report_use("mock", _name_of(mock))
        original(mock, *args, **kwargs)


def _name_of(mock: Any) -> str:
    ancestor = mock
    while ancestor is not None:
        if id(ancestor) in patches.names:
            return patches.names[id(ancestor)]
        ancestor = getattr(ancestor, "_mock_new_parent", None)
    return str(mock._extract_mock_name())

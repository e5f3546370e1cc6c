from errno import EACCES
from typing import NoReturn

from .. import tool
from ..tool import run


def refuse(kind: str, target: str) -> NoReturn:
    tool.tell("refused", kind=kind, target=run.relative(target))
    raise PermissionError(EACCES, f"Qflow Chaos refuses this {kind} during cases", target)

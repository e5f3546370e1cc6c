"""Tells the project's own code from that of its tests, and from libraries."""

import os
import re
import sys
from functools import cache

from . import run

_TEST_CODE = re.compile(run.settings["testCode"])
_STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep


def is_library(file: str) -> bool:
    return (
        not os.path.isabs(file)
        or "-packages/" in file
        or file.startswith((_STANDARD_LIBRARY, run.ADAPTER_FOLDER + os.sep))
    )


@cache
def is_test_code(file: str) -> bool:
    return not is_library(file) and _TEST_CODE.search(os.path.relpath(file, run.directory)) is not None


@cache
def is_of_project(file: str) -> bool:
    return not is_library(file) and not is_test_code(file)


def file_of(module: object) -> str:
    """Takes the name of a module. Empty where it has no file."""
    return str(getattr(sys.modules.get(str(module)), "__file__", None) or "")

"""Tells the tool of the URLs that the tests give to programs such as curl, in which no adapter runs."""

import re
from os import fsdecode
from typing import Any

from .. import hooks, tool

_URL = re.compile(r"""[a-z][a-z\d+]*://[^\s"']+""")
_WITH_ADAPTER = re.compile(r"python[\d.]*|node")


def install() -> None:
    hooks.audit(
        {
            "subprocess.Popen": lambda program, words, *_: _tell(program, words),
            "os.system": lambda line: _tell("sh", [line]),
        }
    )


def _tell(program: Any, words: Any) -> None:
    name = fsdecode(program).rpartition("/")[2]
    urls = [url for word in words for url in _URL.findall(fsdecode(word))]
    if urls and not _WITH_ADAPTER.fullmatch(name):
        tool.tell("program", name=name, urls=urls)

"""For Python 3.10 and 3.11: each function of a changed module gets a call of the log as its first statement.

A profile function slows all code, and no thread can set it for another after a pause. So it serves only the files that
the usual loader does not compile, such as a script or a test file of pytest.
"""

import ast
import builtins
import re
import sys
from importlib.machinery import SourceFileLoader
from types import CodeType
from typing import Any

from .log import Log, is_function
from .profiler import Profiler

_PROBE = "__qflow_chaos_begin__"


def install(log: Log) -> None:
    profiler = Profiler(log)
    probed: dict[str, CodeType] = {}
    original = SourceFileLoader.get_code

    def get_code(loader: SourceFileLoader, name: str) -> CodeType | None:
        # The cache of bytecode gets only this code, which has no probes.
        code = original(loader, name)
        if code is None or type(loader) is not SourceFileLoader or not (file := log.load(code.co_filename)):
            return code
        source = loader.get_data(loader.path)
        # These compilers refuse a call of an unknown function.
        if re.search(rb"numba|jit\b", source):
            return code
        tree = ast.parse(source, code.co_filename)
        _add_probes(tree, file)
        probed[file] = compile(tree, code.co_filename, "exec", dont_inherit=True)
        return probed[file]

    def audit(event: str, arguments: tuple[Any, ...]) -> None:
        if event == "exec" and isinstance(code := arguments[0], CodeType):
            file = log.load(code.co_filename)
            if file and probed.get(file) is not code and _has_functions(code):
                profiler.watch(code, file)
        elif event == "sys.setprofile":
            profiler.note_replacement(sys._getframe().f_back)

    setattr(builtins, _PROBE, log.begin)
    SourceFileLoader.get_code = get_code  # type: ignore[assignment,method-assign]
    sys.addaudithook(audit)


def _has_functions(code: CodeType) -> bool:
    return is_function(code) or any(_has_functions(one) for one in code.co_consts if isinstance(one, CodeType))


def _add_probes(tree: ast.Module, file: str) -> None:
    def probe(line: int) -> ast.expr:
        return ast.Call(ast.Name(_PROBE, ast.Load()), [ast.Constant(file), ast.Constant(line)], [])

    for node in list(ast.walk(tree)):
        if isinstance(node, ast.Lambda):
            node.body = ast.copy_location(ast.BoolOp(ast.Or(), [probe(node.lineno), node.body]), node.body)
        elif isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            at = 0 if ast.get_docstring(node) is None else 1
            # A line of its own would be a new branch for coverage.py.
            neighbour = node.body[min(at, len(node.body) - 1)]
            node.body.insert(at, ast.copy_location(ast.Expr(probe(node.lineno)), neighbour))
    ast.fix_missing_locations(tree)

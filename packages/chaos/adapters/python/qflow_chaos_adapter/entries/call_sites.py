"""Compiles the code of tests so that each callee passes the adapter: `f(x)` becomes `__qflow_chaos_call__(f, …)(x)`.

The application itself stays as it is, and the adapter gets each function with all its decorators.
"""

import ast
import builtins
from importlib.machinery import SourceFileLoader
from types import CodeType
from typing import Any

from .. import hooks
from ..tool.project_files import is_library, is_test_code

_HOOK = "__qflow_chaos_call__"
_BUILT_IN = frozenset(vars(builtins))


def install() -> None:
    def first_call(*args: Any) -> Any:
        # These imports are slow, and gevent has to patch some of them first.
        from .callees import stand_in_for

        setattr(builtins, _HOOK, stand_in_for)
        return stand_in_for(*args)

    setattr(builtins, _HOOK, first_call)
    original = SourceFileLoader.get_code

    def get_code(loader: SourceFileLoader, name: str) -> CodeType | None:
        if type(loader) is not SourceFileLoader or not is_test_code(loader.path):
            return original(loader, name)
        # The cache of bytecode never gets this code.
        tree = ast.parse(loader.get_data(loader.path), loader.path)
        rewrite(tree)
        return compile(tree, loader.path, "exec", dont_inherit=True)

    SourceFileLoader.get_code = get_code  # type: ignore[assignment,method-assign]


def follow_pytest(module: Any) -> None:
    """pytest compiles its modules itself. Its cache gets another name, so that no plain run loads this code."""
    hooks.replace(module, PYC_TAIL=f".qflow-chaos{module.PYC_TAIL}")

    @hooks.wrap(module, "rewrite_asserts")
    def rewrite_calls(original: Any, tree: ast.Module, source: bytes, path: str | None = None, *more: Any) -> None:
        # The messages of assertions come from the calls as they were written.
        original(tree, source, path, *more)
        if path is not None and not is_library(path):
            rewrite(tree)


def rewrite(scope: ast.Module | ast.ClassDef) -> None:
    for statement in scope.body:
        if isinstance(statement, ast.ClassDef):
            rewrite(statement)
        elif isinstance(statement, ast.FunctionDef | ast.AsyncFunctionDef):
            _rewrite_function(statement)


def _rewrite_function(function: ast.FunctionDef | ast.AsyncFunctionDef) -> None:
    nodes = [node for statement in function.body for node in ast.walk(statement)]
    awaited = {node.value for node in nodes if isinstance(node, ast.Await)}
    for node in nodes:
        if isinstance(node, ast.Call) and _may_be_entry(node.func):
            facts = [ast.Constant(function.name), ast.Constant(node in awaited)]
            hook = ast.Name(_HOOK, ast.Load())
            call = ast.Call(hook, [node.func, *facts], [])
            for added in (hook, call, *facts):
                ast.copy_location(added, node.func)
            node.func = call


def _may_be_entry(callee: ast.expr) -> bool:
    if isinstance(callee, ast.Name):
        return callee.id not in _BUILT_IN
    if isinstance(callee, ast.Attribute):
        return not callee.attr.startswith("assert") and getattr(callee.value, "id", "") != "@pytest_ar"
    return True

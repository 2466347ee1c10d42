"""Finds the tests of an older release that a later release does not repeat."""

import ast

Test = tuple[str, str]  # its class and its method


def split(source: bytes) -> tuple[dict[Test, str], set[str]]:
    """The code of each test, and each other statement of the module and its classes. Imports and docstrings do not
    count."""
    tests, rest = {}, set()
    for top in ast.parse(source).body:
        owner, nodes = (top.name, [*top.bases, *top.body]) if isinstance(top, ast.ClassDef) else ("", [top])
        for node in nodes:
            is_docstring = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
            if owner and isinstance(node, ast.FunctionDef) and node.name.startswith("test"):
                tests[owner, node.name] = ast.dump(node)
            elif not is_docstring and not isinstance(node, (ast.Import, ast.ImportFrom)):
                rest.add(owner + ast.dump(node))
    return tests, rest


def own_tests(older: bytes, later: bytes) -> set[str] | None:
    """Given two versions of a file, the methods that the later one lacks or has changed. None stands for all: a
    fixture or a helper has changed, or the file only imports its tests."""
    (old_tests, old_rest), (new_tests, new_rest) = split(older), split(later)
    if not old_tests or not old_rest <= new_rest:
        return None
    return {name[1] for name, code in old_tests.items() if new_tests.get(name) != code}

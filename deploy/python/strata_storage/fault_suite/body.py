"""In a test that reaches storage through no project or package, tells the body's logic from its set-up and checks."""

import ast
import re
from collections.abc import Sequence
from typing import Any, NamedTuple

from strata_storage.fault_suite.calls import Call
from strata_storage.fault_suite.origin import Role

SET_UP = re.compile(r"(Create|Delete)(Bucket|Container|Queue|Topic)$|buckets\.(insert|delete)$")


class Body(NamedTuple):
    """The numbers of the lines that count as code under test."""

    handling: frozenset[int] = frozenset()  # they handle errors, or repeat until something holds
    plain: frozenset[int] = frozenset()


def _handles(node: ast.stmt) -> bool:
    if isinstance(node, ast.With):
        return any("suppress(" in ast.unparse(item) for item in node.items)
    return isinstance(node, ast.While) or bool(getattr(node, "handlers", None))


def _checks(statement: ast.stmt) -> bool:
    return any(isinstance(node, ast.Assert) or getattr(node, "attr", "").startswith(("assert", "fail"))
               for node in ast.walk(statement))


def _lines(statements: Sequence[Any]) -> frozenset[int]:
    return frozenset(line for node in statements for line in range(node.lineno, node.end_lineno + 1))


def body_of(requests: Sequence[tuple[dict[str, Any], Call]]) -> Body:
    """requests: those that the test sent, each as the trace has it and with its call."""
    work = [(request, call) for request, call in requests if not SET_UP.search(request["operation"])] or requests
    test = next((frame for _, call in work for frame in call.callers if frame.role == Role.TEST), None)
    statements = [node for function in (test.definitions()[-1:] if test else ()) for node in ast.walk(function)
                  if isinstance(node, ast.stmt) and not _checks(node)]
    handling = _lines([node for node in statements if _handles(node)])
    branching = _lines([node for node in statements if isinstance(node, (ast.For, ast.AsyncFor, ast.If))])
    own = [(request, call.callers[0].line) for request, call in work if call.role == Role.TEST]
    # The last reads are checks, unless the test has nothing else that could be its subject.
    has_subject = handling or len(own) < len(work)
    acting = [line for request, line in own
              if request["operation"] != "ReceiveMessage" and (request.get("writes") or not has_subject)]
    end = max([0, *handling, *branching, *acting])
    return Body(handling, frozenset(line for _, line in own if line <= end) - handling)

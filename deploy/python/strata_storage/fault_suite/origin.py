"""Tells from the stack whose request it is: the test's own, or one of the code under test."""

import ast
import enum
import fnmatch
import functools
import linecache
import os
import sys
import threading
import traceback
from types import CodeType, FrameType
from typing import Any, NamedTuple, Optional

from strata_storage.fault_limit import is_library

# Packages that only carry a call, besides Python's and pytest's.
CARRIERS = frozenset("""aioboto3 aiobotocore aiohttp aioitertools anyio azure backoff boto3 botocore decorator
    freezegun google hypothesis minio mock moto opentelemetry pluggy requests responses s3transfer strata_storage
    tenacity time_machine trio urllib3 wrapt""".split())
TEST_FOLDERS = frozenset(("test", "tests", "testing"))


class Role(enum.IntEnum):
    """Of the roles that a test's requests come from, the highest is the code under test."""

    CARRIER = 0
    TEST = 1  # the test function
    HELPER = 2  # any other function in a file of tests, and the logic in the test's body
    LIBRARY = 3  # an installed package
    PROJECT = 4


def caller_of_hook(*passed: str) -> FrameType:
    """The innermost frame outside the hooks, and outside these further modules of the package."""
    own = tuple("strata_storage." + name for name in ("patches", "fault_suite.", *passed))
    return next(frame for frame, _ in traceback.walk_stack(sys._getframe()) if not module_of(frame).startswith(own))


def module_of(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__"))


@functools.cache
def _definitions(path: str) -> list[Any]:
    """The classes and functions of a file, outer ones first."""
    try:
        tree = ast.parse("".join(linecache.getlines(path)))
    except (SyntaxError, ValueError):
        return []
    return [node for node in ast.walk(tree) if isinstance(node, (ast.ClassDef, ast.FunctionDef, ast.AsyncFunctionDef))]


class Frame(NamedTuple):
    role: Role
    module: str
    code: CodeType
    line: int

    def definitions(self) -> list[Any]:
        """Those around the line, outer ones first."""
        return [node for node in _definitions(self.code.co_filename) if node.lineno <= self.line <= node.end_lineno]

    def function(self) -> str:
        """As in "shop.Account.credit". From the source, so that it is the same in every version of Python."""
        names = [node.name for node in self.definitions()]
        return ".".join([self.module, *(names or [self.code.co_name])]).replace(" ", "_")


class Roles:
    """The roles of frames while one test runs."""

    def __init__(self, item: Any) -> None:
        self.logic: frozenset[int] = frozenset()  # lines of the test function that count as a helper
        self._name = getattr(item, "originalname", item.name)
        self._root = str(item.config.rootpath) + os.sep
        self._patterns = ["conftest.py", item.path.name, *item.config.getini("python_files")]
        self._thread = threading.get_ident()
        self._of_file: dict[str, Role] = {}

    def _role_of_file(self, path: str, module: str) -> Role:
        package = module.partition(".")[0]
        if is_library(path) and "-packages" + os.sep not in path:
            return Role.CARRIER
        if any(fnmatch.fnmatch(os.path.basename(path), pattern) for pattern in self._patterns):
            return Role.HELPER
        if path.startswith(self._root) and not is_library(path):
            return Role.HELPER if TEST_FOLDERS & set(path.removeprefix(self._root).split(os.sep)) else Role.PROJECT
        if package in CARRIERS or package.lstrip("_").startswith("pytest"):
            return Role.CARRIER
        return Role.LIBRARY if is_library(path) else Role.PROJECT

    def frame(self, frame: FrameType, line: Optional[int]) -> Frame:
        code, module = frame.f_code, module_of(frame)
        if code.co_filename not in self._of_file:
            self._of_file[code.co_filename] = self._role_of_file(code.co_filename, module)
        role = self._of_file[code.co_filename]
        if role == Role.HELPER and code.co_name == self._name:
            role = Role.HELPER if line in self.logic else Role.TEST
        elif role == Role.HELPER and code.co_name.startswith("<"):  # a comprehension or lambda counts as its caller
            role = Role.CARRIER
        return Frame(role, module, code, line or 0)

    def _stack(self, innermost: FrameType) -> list[Frame]:
        frames = []
        for raw, line in traceback.walk_stack(innermost):
            frame = self.frame(raw, line)
            if frame.role != Role.CARRIER:
                frames.append(frame)
            is_test = frame.role in (Role.TEST, Role.HELPER) and frame.code.co_name == self._name
            if is_test or frame.module == "_pytest.runner":
                break
        return frames

    def callers(self) -> tuple[Frame, ...]:
        """Innermost first. Another thread is taken to work for whatever the test's thread is doing."""
        frames = self._stack(sys._getframe())
        # A forked process may lack that thread.
        if threading.get_ident() != self._thread and (of_test := sys._current_frames().get(self._thread)):
            frames += self._stack(of_test)
        return tuple(frames)

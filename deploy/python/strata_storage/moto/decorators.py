"""Makes functions, and the methods of test classes, run under a mock."""

import functools
import inspect
from collections.abc import Callable
from typing import Any

SET_UP = ("setUp", "asyncSetUp", "setup_method", "setup")  # the first that a class has begins each test
SET_UP_CLASS = ("setUpClass", "setup_class")
LIFECYCLE = (*SET_UP, *SET_UP_CLASS, "tearDown", "asyncTearDown", "teardown_method", "teardown", "tearDownClass",
             "teardown_class")
MARK = "_under_mock_aws"


def of_function(function: Any, running: Callable[[], Any]) -> Any:
    """The result is of the same kind, by which pytest and unittest decide how to call it."""
    def call(*arguments: Any, **keywords: Any) -> Any:
        with running():
            return function(*arguments, **keywords)

    async def call_async(*arguments: Any, **keywords: Any) -> Any:
        with running():
            return await function(*arguments, **keywords)

    def generate(*arguments: Any, **keywords: Any) -> Any:
        with running():
            return (yield from function(*arguments, **keywords))

    async def generate_async(*arguments: Any, **keywords: Any) -> Any:
        with running():
            async for value in function(*arguments, **keywords):
                yield value

    chosen: Any = (call_async if inspect.iscoroutinefunction(function) else
                   generate if inspect.isgeneratorfunction(function) else
                   generate_async if inspect.isasyncgenfunction(function) else call)
    setattr(chosen, MARK, True)
    return functools.wraps(function)(chosen)


def _members(owner: type) -> dict[str, Any]:
    """Its public members, and the tests and their set-up that it inherits from others than unittest."""
    members = {}
    for base in reversed(owner.__mro__[1:]):
        members.update({name: None if base.__module__.startswith("unittest.") else member
                        for name, member in vars(base).items() if name in LIFECYCLE or name.startswith("test")})
    return {**members, **{name: member for name, member in vars(owner).items() if not name.startswith("_")}}


def of_class(owner: Any, mock: Callable[..., Any]) -> Any:
    """The data is erased before each test's set-up, and lasts through its tear-down."""
    members = _members(owner)
    set_up = next((name for name in SET_UP if inspect.isfunction(members.get(name))), None)
    for name, member in members.items():
        function = member.__func__ if isinstance(member, (classmethod, staticmethod)) else member
        if inspect.isclass(member) and member.__qualname__.startswith(owner.__qualname__ + "."):
            of_class(member, mock)
        if not inspect.isfunction(function) or (name not in vars(owner) and hasattr(function, MARK)):
            continue
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            continue  # one that is not run to its end would keep the next test from being reset
        is_whole_test = set_up is None and name.startswith("test")
        mocked = mock(function, reset=is_whole_test or name in (set_up, *SET_UP_CLASS), remove_data=is_whole_test)
        setattr(owner, name, mocked if function is member else type(member)(mocked))
    return owner

"""mock_aws. Mocks nest and overlap: only the first start and the last stop of the process erase the data."""

import contextlib
import functools
import os
import threading
from collections.abc import Callable, Iterator, Mapping
from typing import Any, Optional, TypeVar, overload

from strata_storage import clients
from strata_storage.moto import (backends, botocore_hooks, decorators, forks, http_hooks, links, mode, needs, original,
                                 routing)

Config = Mapping[str, Any]
Decorated = TypeVar("Decorated", bound=Callable[..., Any])

_lock = threading.RLock()
# One for each start. A stop undoes the latest, whichever mock made it.
_undo: list[contextlib.ExitStack] = []


def _environment(core: Config) -> dict[str, str]:
    variables = {"AWS_ENDPOINT_URL": backends.endpoint(), **os.environ, "AWS_EC2_METADATA_DISABLED": "true",
                 **clients.no_proxy_for_loopback(os.environ)}
    if core.get("mock_credentials", True):
        variables.update(AWS_ACCESS_KEY_ID=botocore_hooks.ACCESS_KEY, AWS_SECRET_ACCESS_KEY=botocore_hooks.SECRET_KEY)
    return variables


class MockAWS:
    """A decorator of functions and classes, a context manager, and start() with stop()."""

    _is_substitute = False  # whether a suite has it under one of moto's names

    def __init__(self, config: Optional[Config] = None) -> None:
        self._for_moto = dict(config or {})
        self._core: Config = self._for_moto.pop("core", {})

    def __call__(self, func: Decorated, reset: bool = True, remove_data: bool = True) -> Decorated:
        if isinstance(func, type):
            return decorators.of_class(func, self)
        return decorators.of_function(func, functools.partial(self._running, reset, remove_data))

    def __enter__(self) -> "MockAWS":
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    async def __aenter__(self) -> "MockAWS":
        return self.__enter__()

    async def __aexit__(self, *_: object) -> None:
        self.stop()

    def start(self, reset: bool = True) -> None:
        with _lock, contextlib.ExitStack() as stack:
            if not _undo:
                if reset:
                    self.reset()
                stack.enter_context(botocore_hooks.mocked())
                stack.enter_context(http_hooks.mocked())
                stack.enter_context(links.watched())
            stack.enter_context(mode.of_mock(self._is_substitute))
            forks.copy_parents_data()
            new_session = not _undo and self._core.get("reset_boto3_session", True)
            stack.enter_context(clients.exported(_environment(self._core), new_session))
            if self._for_moto and original.is_installed():
                stack.enter_context(original.configured(self._for_moto))
            _undo.append(stack.pop_all())
            routing.configs.append(self._core)

    def stop(self, remove_data: bool = True) -> None:
        with _lock:
            if not _undo:
                raise RuntimeError("Called stop() before start().")
            routing.configs.pop()
            _undo.pop().close()
            if remove_data and not _undo:
                self.reset()
            needs.raise_swallowed()

    def reset(self) -> None:
        backends.reset()

    @contextlib.contextmanager
    def _running(self, reset: bool, remove_data: bool) -> Iterator[None]:
        self.start(reset)
        try:
            yield
        finally:
            self.stop(remove_data)


class SubstituteMock(MockAWS):
    """Unlike the one that a suite imports from this package, it takes what moto takes under --strata-moto."""

    _is_substitute = True


@overload
def mock_aws(func: Decorated, config: Optional[Config] = None) -> Decorated:
    ...


@overload
def mock_aws(func: None = None, config: Optional[Config] = None) -> MockAWS:
    ...


def mock_aws(func: Any = None, config: Optional[Config] = None) -> Any:
    """As moto's: @mock_aws, @mock_aws(config=...), `with mock_aws():` or mock_aws().start()."""
    return MockAWS(config) if func is None else MockAWS(config)(func)

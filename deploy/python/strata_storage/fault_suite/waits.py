"""Shortens what clients wait for in a fault test: their start, their back-off and their time-outs."""

import contextlib
import functools
import socket
from collections.abc import Callable, Iterator
from typing import Any, Optional

from strata_storage.fault_suite.origin import caller_of_hook, module_of
from strata_storage.patches import wrapped

# Modules that sleep only between retries, and that count their tries rather than the time.
RETRYING = ("botocore.endpoint", "aiobotocore.endpoint", "urllib3.util.retry", "azure.core.pipeline.transport")


def _is_sdk_backoff() -> bool:
    return module_of(caller_of_hook()).startswith(RETRYING)


def _sleep(is_backoff: Callable[[], bool], sleep: Any, seconds: float) -> None:
    sleep(0 if _is_sdk_backoff() or is_backoff() else seconds)


async def _sleep_async(is_backoff: Callable[[], bool], sleep: Any, /, delay: float, *rest: Any, **keywords: Any) -> Any:
    return await sleep(0 if _is_sdk_backoff() or is_backoff() else delay, *rest, **keywords)


@contextlib.contextmanager
def no_backoff(is_backoff: Callable[[], bool]) -> Iterator[None]:
    """is_backoff: asked at each sleep that is not an SDK's."""
    with wrapped("time", "sleep", functools.partial(_sleep, is_backoff)):
        with wrapped("asyncio", "sleep", functools.partial(_sleep_async, is_backoff)):
            yield


def shared_models() -> "contextlib.AbstractContextManager[None]":
    """Each mock has a new session of botocore, which would spend most of a run on reading the APIs' descriptions."""
    loaders: dict[Optional[str], Any] = {}

    def create_loader(create: Any, search_path_string: Optional[str] = None) -> Any:
        loader = loaders.setdefault(search_path_string, create(search_path_string))
        loader.search_paths[:] = dict.fromkeys(loader.search_paths)  # each session of boto3 adds its own
        return loader

    return wrapped("botocore.session", "create_loader", create_loader)


@contextlib.contextmanager
def short_timeouts(seconds: float) -> Iterator[None]:
    """Caps the time-outs for reading from TCP. A client that has none still waits forever."""
    def set_timeout(original: Any, connection: socket.socket, timeout: Optional[float]) -> None:
        original(connection, min(timeout, seconds) if timeout and connection.family != socket.AF_UNIX else timeout)

    def set_response_params(original: Any, handler: Any, /, **keywords: Any) -> None:
        if keywords.get("read_timeout"):
            keywords["read_timeout"] = min(keywords["read_timeout"], seconds)
        original(handler, **keywords)

    with wrapped("socket", "socket.settimeout", set_timeout):
        with wrapped("aiohttp.client_proto", "ResponseHandler.set_response_params", set_response_params):
            yield

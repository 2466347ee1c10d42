"""Sees the calls that this process's clients make: who makes each, how it ends, and who catches its error."""

import contextlib
import contextvars
import dataclasses
import re
from collections.abc import Callable, Iterator
from typing import Any, Optional
from urllib.parse import unquote

from strata_storage.fault_suite.origin import Frame, Role, Roles
from strata_storage.patches import wrapped

CALLS_MAX = 50_000
STORAGE_SERVICES = ("s3", "sqs", "sns")


@dataclasses.dataclass(eq=False)
class Call:
    service: str  # empty, as the operation is, unless the client is botocore
    operation: str
    target: str  # the key, or the URL
    callers: tuple[Frame, ...] = ()
    in_body: bool = False  # and not in the test's set-up or clean-up
    error: Optional[BaseException] = None

    @property
    def role(self) -> Role:
        return max((frame.role for frame in self.callers), default=Role.CARRIER)

    def frames(self) -> list[Frame]:
        role = self.role
        return [frame for frame in self.callers if frame.role == role]

    def sender(self) -> Optional[Frame]:
        """The function that names the operation, rather than a wrapper that all requests go through."""
        method, frames = re.sub(r"\B([A-Z])", r"_\1", self.operation).lower(), self.frames()
        naming = [frame for frame in frames if method and method in
                  (name for name in frame.code.co_names + frame.code.co_consts if isinstance(name, str))]
        return next(iter(naming + frames), None)

    def route(self) -> tuple[object, ...]:
        """Equal for calls of one operation that go through the same functions of the code under test."""
        return (self.operation, *(frame.code for frame in self.frames()))


class Recorder:
    """The calls of one run. around: gives the context for a call of the test's body. Without it the run is
    only watched, and no error is kept, since that would keep the test's objects alive."""

    def __init__(self, item: Any, around: Optional[Callable[[Call], Any]] = None) -> None:
        self.keeps_errors = around is not None
        self.roles = Roles(item)
        self.calls: list[Call] = []
        self.in_body = False
        self._around = around

    @contextlib.contextmanager
    def active(self) -> Iterator[None]:
        _recorders.append(self)
        try:
            yield
        finally:
            _recorders.remove(self)
            _just_failed.set(None)

    def add(self, call: Call) -> Any:
        call.callers, call.in_body = self.roles.callers() or _task_creators.get(), self.in_body
        if len(self.calls) < CALLS_MAX:
            self.calls.append(call)
        return self._around(call) if self._around and call.in_body else contextlib.nullcontext()


_recorders: list[Recorder] = []
_within = contextvars.ContextVar("within_call", default=False)  # botocore's call comes to urllib3 too
_task_creators: contextvars.ContextVar[tuple[Frame, ...]] = contextvars.ContextVar("task_creators", default=())
_just_failed: contextvars.ContextVar[Optional[Call]] = contextvars.ContextVar("failed_call", default=None)


def take_failed_call() -> Optional[Call]:
    """This thread's or task's last call, if it raised. It is given only once."""
    call = _just_failed.get()
    _just_failed.set(None)
    return call


@contextlib.contextmanager
def _recorded(call: Call) -> Iterator[None]:
    if not _recorders or _within.get():
        yield
        return
    recorder = _recorders[-1]
    with recorder.add(call):
        _just_failed.set(None)
        _within.set(True)
        try:
            yield
        except Exception as error:
            call.error = error if recorder.keeps_errors else None
            _just_failed.set(call)
            raise
        finally:
            _within.set(False)


def _of_botocore(client: Any, /, operation_name: str, api_params: Any) -> Call:
    key = api_params.get("Key", "") if isinstance(api_params, dict) else ""
    return Call(client.meta.service_model.service_name, operation_name, str(key))


def _of_urllib3(_pool: Any, /, method: str, url: str, *_: Any, **__: Any) -> Call:
    return Call("", "", unquote(url))


def _of_urllib(_handler: Any, /, http_class: Any, req: Any, **_: Any) -> Call:
    return Call("", "", unquote(req.full_url))


def _of_aiohttp(_session: Any, /, method: str, str_or_url: Any, **_: Any) -> Call:
    return Call("", "", unquote(str(str_or_url)))


def _create_task(create: Any, /, *arguments: Any, **keywords: Any) -> Any:
    """In gather(client.put_object(...)), the task's own stack has nothing but the SDK."""
    creators = _recorders[-1].roles.callers() if _recorders and not _within.get() else ()
    token = _task_creators.set(creators or _task_creators.get())
    try:
        return create(*arguments, **keywords)
    finally:
        _task_creators.reset(token)


def _hook(module: str, path: str, describe: Callable[..., Call], is_async: bool = False) -> Any:
    def call(original: Any, /, *arguments: Any, **keywords: Any) -> Any:
        with _recorded(describe(*arguments, **keywords)):
            return original(*arguments, **keywords)

    async def call_async(original: Any, /, *arguments: Any, **keywords: Any) -> Any:
        with _recorded(describe(*arguments, **keywords)):
            return await original(*arguments, **keywords)

    return wrapped(module, path, call_async if is_async else call)


@contextlib.contextmanager
def hooked() -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        stack.enter_context(_hook("botocore.client", "BaseClient._make_api_call", _of_botocore))
        stack.enter_context(_hook("aiobotocore.client", "AioBaseClient._make_api_call", _of_botocore, is_async=True))
        stack.enter_context(_hook("urllib3.connectionpool", "HTTPConnectionPool.urlopen", _of_urllib3))
        stack.enter_context(_hook("urllib.request", "AbstractHTTPHandler.do_open", _of_urllib))
        stack.enter_context(_hook("aiohttp.client", "ClientSession._request", _of_aiohttp, is_async=True))
        stack.enter_context(wrapped("asyncio.base_events", "BaseEventLoop.create_task", _create_task))
        yield


def calls_of_lines(lines: list[dict[str, Any]], calls: list[Call]) -> dict[int, Call]:
    """The call behind each line of a trace without faults, by the line's number. Other processes' lines have none."""
    waiting: dict[str, list[Call]] = {}
    for call in calls:
        waiting.setdefault(call.operation, []).append(call)
    found = {}
    for line in lines:
        if line.get("target"):  # an event
            continue
        bucket, _, key = line["resource"].partition("/")
        named = waiting.get(line["operation"], [])
        queue = named or waiting.get("", [])
        fitting = (call for text in (key, "" if named else bucket) for call in queue if text in call.target)
        if (first := next(fitting, None)) is not None:
            queue.remove(first)
            found[line["number"]] = first
    return found

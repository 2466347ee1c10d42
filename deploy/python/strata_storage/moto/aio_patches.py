"""Lets aiobotocore work although a suite has patched it for moto, as aiobotocore's issue 755 advises.

Those patches expect synchronous bodies, and Strata's are real. They stay in place for moto's responses. Strata's get
aiobotocore's own code, from a second copy of its module, since a patch may be older than our import."""

import contextlib
import functools
import importlib.util
import inspect
import io
import sys
from collections.abc import Generator
from typing import Any
from unittest import mock

ENDPOINT, CHECKSUM, RESPONSE = "aiobotocore.endpoint", "aiobotocore.httpchecksum", "aiobotocore.response"
RETRIES = "aiobotocore.retryhandler"

MARK = "_strata_is_real"  # an attribute of the responses that came over a connection


class _AwaitableBytes(bytes):
    def __await__(self) -> Generator[None, None, bytes]:
        yield from ()
        return bytes(self)


@functools.cache
def _unpatched(name: str) -> Any:
    spec: Any = sys.modules[name].__spec__
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def _is_patch(function: Any, module: Any) -> bool:
    """Whether it is a function that neither the module nor this one has defined. A test's Mock is none."""
    return inspect.isfunction(function) and function.__globals__.get("__name__") not in (module.__name__, __name__)


def _function_behind(patch: Any) -> Any:
    """What a partial, a bound method or a Mock calls. For a Mock that only raises or returns, that is no function."""
    if isinstance(patch, functools.partial):
        return _function_behind(patch.func)
    if isinstance(patch, mock.Mock):
        return _function_behind(patch.side_effect or patch._mock_wraps)
    return patch.__func__ if inspect.ismethod(patch) else patch


def _as_from_moto(response: Any) -> Any:
    """A synchronous copy. That of a download has no content, since the caller will read it."""
    content = response._content or b""
    copy = sys.modules["botocore.awsrequest"].AWSResponse(response.url, response.status_code, response.headers,
                                                          io.BytesIO(content))
    copy._content = content
    return copy


@functools.cache
def _with_plain_content(kind: type) -> type:
    """For patches of the retry handlers, which read `content` without awaiting it."""
    return type(kind.__name__, (kind,), {"content": property(lambda self: _AwaitableBytes(self._content or b""))})


def _bypass_conversion(module: Any) -> None:
    patch = module.convert_to_response_dict

    async def convert(http_response: Any, operation_model: Any) -> Any:
        if not getattr(http_response, MARK, False):
            return await patch(http_response, operation_model)
        converted = await _unpatched(ENDPOINT).convert_to_response_dict(http_response, operation_model)
        # The patch may count its calls, or raise the test's own fault. These two errors say that the copy did not fit.
        with contextlib.suppress(AttributeError, TypeError):
            await patch(_as_from_moto(http_response), operation_model)
        http_response.__class__ = _with_plain_content(http_response.__class__)
        return converted

    module.convert_to_response_dict = convert


def _bypass_crc_check(checker_class: Any) -> None:
    patch = checker_class._check_response

    def check(self: Any, attempt_number: int, response: Any) -> Any:
        chosen = _unpatched(RETRIES).AioCRC32Checker._check_response if getattr(response[0], MARK, False) else patch
        return chosen(self, attempt_number, response)

    checker_class._check_response = check


def _mend_read(body_class: Any) -> None:
    """A patch of read() may be the test's own fault, so it runs. One for moto returns a coroutine instead of bytes."""
    patch = body_class.read

    async def read(self: Any, *arguments: Any, **keywords: Any) -> Any:
        data = await patch(self, *arguments, **keywords)
        if not inspect.iscoroutine(data):
            return data
        data.close()
        return await _unpatched(RESPONSE).StreamingBody.read(self, *arguments, **keywords)

    body_class.read = read


def before_send(request: Any) -> None:
    """Patches delete or replace the coroutines of an upload's body."""
    kind = type(request.body)
    if (kind.__module__, kind.__name__) != (CHECKSUM, "AioAwsChunkedWrapper"):
        return
    if not all(inspect.iscoroutinefunction(getattr(kind, name, None)) for name in ("read", "_make_chunk")):
        request.body.__class__ = _unpatched(CHECKSUM).AioAwsChunkedWrapper


def after_send(response: Any) -> None:
    setattr(response, MARK, True)
    endpoint, bodies = sys.modules[ENDPOINT], sys.modules[RESPONSE]
    if _is_patch(_function_behind(endpoint.convert_to_response_dict), endpoint):
        _bypass_conversion(endpoint)
    if _is_patch(bodies.StreamingBody.read, bodies):
        _mend_read(bodies.StreamingBody)
    retries = sys.modules.get(RETRIES)
    if retries and _is_patch(retries.AioCRC32Checker._check_response, retries):
        _bypass_crc_check(retries.AioCRC32Checker)

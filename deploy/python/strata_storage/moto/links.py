"""Finds the needs that show inside moto: one of its services, or the test, looks for data that Strata has."""

import contextlib
import re
import sys
from collections.abc import Iterator
from types import FrameType
from typing import Any, Optional

from strata_storage import patches
from strata_storage.moto import backends, needs, notes, original, trace_needs
from strata_storage.moto.notes import Note
from strata_storage.patches import wrapped

BACKENDS = "moto.core.base_backend"
# These take every backend, whatever the call is about: to erase it, for its URLs, or to survey it (see _check_survey).
TAKE_ALL = ("moto.core.models", "moto.core.botocore_stubber", "moto.moto_server.", "moto.moto_api.",
            "moto.ec2.models.vpcs", "moto.core.resource_tagging", "moto.resourcegroupstaggingapi.")

_users: list[None] = []  # one for each mock and server that runs


def _is_split() -> bool:
    """A suite may use moto's own mock_aws in other tests."""
    in_motos_mock = getattr(original.loaded("moto.core.models", "botocore_stubber"), "enabled", False)
    return bool(_users) and not in_motos_mock and not notes.get(Note.ON_MOTO)


def callers() -> Iterator[tuple[str, str]]:
    """Module and function, the nearest first."""
    frame: Optional[FrameType] = sys._getframe()
    while frame is not None:
        if (module := frame.f_globals.get("__name__", "")) not in (__name__, patches.__name__):
            yield module, frame.f_code.co_name
        frame = frame.f_back


def _use_backends(use: Any, of_service: Any, /, *arguments: Any) -> Any:
    service = of_service.service_name
    if service in backends.PREFERRED and _is_split() and service in backends.strata_services():
        stack = list(callers())
        module, function = stack[0]
        is_own = module == BACKENDS and function != "iter_backends"
        if not (is_own or module.startswith(TAKE_ALL) or function == "get_cloudwatch_metrics"
                or (BACKENDS, "reset") in stack):
            served = [found[1] for name, _ in stack if (found := re.match(r"moto\.(?!core)(\w+)\.responses", name))]
            needs.stop_for(f"moto's {served[-1]} uses {service}" if served else f"moto's {service}_backends is used")
    return use(of_service, *arguments)


def _reset_backends(reset: Any, *_: Any) -> None:
    """`s3_backends.reset()` erases every service of moto."""
    if _is_split() and next(callers())[0] != "moto.core.models":
        backends.reset()
    else:
        reset()


def _check_survey(service: str, action: str, body: str) -> None:
    """These calls cover all services that have data. They miss something only if Strata has what they ask for."""
    backends.read_trace()
    known = trace_needs.since_reset
    if service == "cloudwatch":
        asked = "AWS/S3" in body.replace("%2F", "/") or (action == "ListMetrics" and "Namespace" not in body)
        missed = known.written & {"s3"} if asked and action.startswith(trace_needs.READS) else set()
    elif re.search(r'"Resource(TypeFilters|ARNList)": *\[ *"', body):
        missed = known.written & set(re.findall(r'"(?:arn:[\w-]+:)?(\w+)[:"]', body))
    else:
        missed = known.tagged
    if missed:
        needs.stop_for(f"moto's {service} uses {min(missed)}")


def _call_action(call: Any, response: Any) -> Any:
    service, action = response.service_name, response._get_action() or ""
    notes.data_used(writes=not action.startswith(trace_needs.READS))
    if not _is_split():
        return call(response)
    if service in ("cloudwatch", "resourcegroupstaggingapi"):
        _check_survey(service, action, str(response.body))
    if (service, action) == ("events", "PutRule") and "aws.s3" in str(response.body):
        needs.note(Note.DIFFERS, "a rule of moto's events waits for s3")
    with needs.not_swallowed():
        return call(response)


def _begin_s3_call(begin: Any, response: Any, request: Any, /, *arguments: Any, **keywords: Any) -> Any:
    notes.data_used(writes=request.method not in ("GET", "HEAD"))
    return begin(response, request, *arguments, **keywords)


def _list_models(call: Any, /, *arguments: Any, **keywords: Any) -> Any:
    if _is_split():
        needs.note(Note.DIFFERS, "/moto-api/data.json lacks Strata's data")
    return call(*arguments, **keywords)


@contextlib.contextmanager
def watched() -> Iterator[None]:
    needs.forget()
    _users.append(None)
    try:
        yield
    finally:
        _users.pop()


_hooks = contextlib.ExitStack()
if original.is_installed():
    for _name in ("__getitem__", "__iter__", "__contains__", "get", "keys", "values", "items"):
        _hooks.enter_context(wrapped(BACKENDS, "BackendDict." + _name, _use_backends))
    _hooks.enter_context(wrapped(BACKENDS, "BackendDict.reset", _reset_backends))
    _hooks.enter_context(wrapped("moto.core.responses", "BaseResponse.call_action", _call_action))
    _hooks.enter_context(wrapped("moto.s3.responses", "S3Response.setup_class", _begin_s3_call))
    _hooks.enter_context(wrapped("moto.moto_api._internal.responses", "MotoAPIResponse.model_data", _list_models))

"""The server's journal of requests: list them, count them, wait for them."""

import dataclasses
import datetime
import math
import time
from collections.abc import Mapping
from typing import Any, NamedTuple, Union

from strata_storage.control import Control, StrataError, seconds_of

WAIT_MS_MAX = 300_000
RECORDS_MAX = 1 << 20  # more than the journal keeps


class LostRecords(StrataError):
    """The journal has dropped records that the answer might depend on."""


@dataclasses.dataclass(frozen=True)
class Request:
    """One record of the journal; docs/reference/trace.md has the members. status is 0 after a reset connection."""

    id: int
    api: str
    operation: str
    bucket: str
    key: str
    status: int
    error: str
    rule: str
    time_ms: int = dataclasses.field(repr=False)
    request_id: str = dataclasses.field(repr=False)
    caller: str = dataclasses.field(repr=False)
    access_key: str = dataclasses.field(repr=False)
    peer: str = dataclasses.field(repr=False)
    method: str = dataclasses.field(repr=False)
    path: str = dataclasses.field(repr=False)
    bytes_in: int = dataclasses.field(repr=False)
    bytes_out: int = dataclasses.field(repr=False)
    elapsed_us: int = dataclasses.field(repr=False)
    held_us: int = dataclasses.field(repr=False)
    ignored: tuple[str, ...] = dataclasses.field(repr=False, default=())


class IgnoredParameter(NamedTuple):
    api: str
    operation: str
    parameter: str  # such as "query:startFrom"
    reason: str
    requests: int


def records_in(found: Mapping[str, Any]) -> list[Request]:
    names = [field.name for field in dataclasses.fields(Request) if field.name != "ignored"]
    return [Request(**{name: record[name] for name in names}, ignored=tuple(record.get("ignored", ())))
            for record in found["requests"]]


def ignored_in(found: Mapping[str, Any]) -> list[IgnoredParameter]:
    listed = [IgnoredParameter(*(one[name] for name in IgnoredParameter._fields)) for one in found["ignored"]]
    if found["left_out"]:
        listed.append(IgnoredParameter("*", "*", "others", "The server's list is full.", found["left_out"]))
    return listed


def check_complete(found: Mapping[str, Any]) -> None:
    if found["lost"]:
        raise LostRecords(f"the journal has dropped its oldest {found['lost']} records, so requests may be missing: "
                          "call requests.clear() before the part that you examine, or pass after=ID")


def _steady_seconds() -> float:
    return time.clock_gettime(time.CLOCK_MONOTONIC)  # freezegun stops time.monotonic()


class Journal:
    """The filters are api, operation, method, bucket, key, caller, error, rule and request_id, with * and ?;
    status, as 404 or "5xx"; and after, the id of a record."""

    def __init__(self, control: Control) -> None:
        self._control = control

    def __call__(self, **filters: Any) -> list[Request]:
        """The matching requests since the last reset or clear(), oldest first."""
        found = self._find(filters, limit=RECORDS_MAX)
        check_complete(found)
        return records_in(found)

    def count(self, **filters: Any) -> int:
        found = self._find(filters, limit=0)
        check_complete(found)
        return int(found["count"])

    def wait(self, count: int = 1, *, timeout: Union[float, datetime.timedelta] = 10, **filters: Any) -> list[Request]:
        """The oldest `count` matching requests in the journal, as soon as there are so many; else TimeoutError."""
        deadline = _steady_seconds() + seconds_of(timeout)
        while True:
            wait_ms = math.ceil(min(max(deadline - _steady_seconds(), 0) * 1000, WAIT_MS_MAX))
            found = self._find(filters, limit=count, at_least=count, wait_ms=wait_ms)
            if found["count"] >= count:
                return records_in(found)
            check_complete(found)
            if _steady_seconds() >= deadline:
                raise TimeoutError(f"{found['count']} of {count} requests matching {filters} came within "
                                   f"{seconds_of(timeout):g} s")

    def clear(self) -> None:
        """Forgets the requests so far, such as those that set the test up."""
        self._control.call("DELETE", "requests")

    def _find(self, filters: Mapping[str, Any], *, limit: int, at_least: int = 1, wait_ms: int = 0) -> dict[str, Any]:
        own = {"limit": limit, "at_least": at_least, "wait_ms": wait_ms}
        for name in own.keys() & filters.keys():
            raise TypeError(f"'{name}' is no filter; to wait, call requests.wait(count, timeout=SECONDS)")
        return dict(self._control.call("POST", "requests/find", {**filters, **own}))

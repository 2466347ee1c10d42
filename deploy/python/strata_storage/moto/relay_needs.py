"""Finds the needs of the requests that come to a ThreadedMotoServer or to moto_server."""

import re
import threading
from typing import Optional

from strata_storage.moto import backends, needs, notes, original, request_needs
from strata_storage.moto.notes import Note

BODY_BYTES_MAX = 4 << 20  # above the largest call of SQS and SNS
OWN_API = re.compile(r"/_strata/v1/(?!reset)|/_localstack/chaos")

_lock = threading.Lock()
_switches: Optional[str] = None  # as last seen by moto_server; None in any other process


def follow_pytest() -> None:
    """For moto_server, whose data and trace the plugin cannot reach."""
    global _switches
    notes.join()
    _switches = notes.get(Note.SWITCHES)


def erase_after_switch() -> None:
    global _switches
    with _lock:
        if _switches not in (None, notes.get(Note.SWITCHES)):
            _switches = notes.get(Note.SWITCHES)
            backends.erase()


class Exchange:
    """One request with its response."""

    def __init__(self, head: str, for_strata: bool) -> None:
        self._method, self._target, _ = head.split(" ", 2)
        self._headers = {name.lower(): value.strip() for name, value in re.findall(r"(?m)^([\w-]+):(.*)", head)}
        self._service = (backends.signed_service(self._headers.get("authorization", ""), self._target)
                         or ("sqs" if "x-amz-target" in self._headers else "s3"))
        self._is_checked = for_strata and not re.match(r"/+(moto-api|_strata|_localstack)(/|$)", self._target)

    def body_bytes_wanted(self) -> int:
        if self._service not in ("sqs", "sns") or "expect" in self._headers or "transfer-encoding" in self._headers:
            return 0
        return min(max(int(self._headers.get("content-length") or 0), 0), BODY_BYTES_MAX)

    def refusal(self, body: bytes) -> Optional[bytes]:
        """The response, if the request must not be passed on."""
        if OWN_API.match(self._target):
            notes.put_first(Note.NEEDS_STRATA, "testing API")
        if not self._is_checked:
            return None
        notes.data_used(writes=self._method not in ("GET", "HEAD"))
        url = f"http://{self._headers.get('host', '')}{self._target}"
        try:
            request_needs.check(request_needs.Request(self._service, self._method, url, self._headers, body))
        except needs.NeedsMoto as error:
            text = original.not_implemented(str(error), "x-amz-target" in self._headers, self._service == "s3").encode()
            return b"HTTP/1.1 501 Not Implemented\r\nConnection: close\r\nContent-Length: %d\r\n\r\n" % len(text) + text
        return None

    def before_response(self, block: bytes) -> None:
        """moto_server reads its trace after each refusal and each change of a setting, while the test still waits."""
        if _switches is None or not self._is_checked or not notes.get(Note.WATCHED):
            return
        is_setting = self._method == "PUT" and "?" in self._target and "uploadId=" not in self._target
        if block.startswith((b"HTTP/1.1 400", b"HTTP/1.1 501")) or (is_setting and block.startswith(b"HTTP/1.1 2")):
            backends.read_trace()

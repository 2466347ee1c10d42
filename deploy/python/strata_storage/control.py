"""Calls of the control API, on the Unix socket in the server's data folder."""

import contextlib
import datetime
import http.client
import json
import os
import pathlib
import socket
from typing import Any, Union

ANSWER_SECONDS = 600
SOCKET_PATH_BYTES_MAX = 107

# A text such as "250ms" or "40d", a number of seconds, or a timedelta.
Time = Union[str, float, datetime.timedelta]


def seconds_of(time: Union[float, datetime.timedelta]) -> float:
    return time.total_seconds() if isinstance(time, datetime.timedelta) else time


class StrataError(RuntimeError):
    """The server refused a call. status is HTTP's, and code the server's, such as "invalid_argument"."""

    def __init__(self, message: str, status: int = 0, code: str = "") -> None:
        super().__init__(message)
        self.status = status
        self.code = code


class RealCloudError(RuntimeError):
    """A client was about to send a request to a real cloud while it should use Strata. Nothing was sent."""


class Control:
    """Each call has a connection of its own, so threads may share this."""

    def __init__(self, data: pathlib.Path, timeout: float = ANSWER_SECONDS) -> None:
        self._data = data
        self._timeout = timeout

    def call(self, method: str, path: str, body: Any = None) -> Any:
        with contextlib.closing(http.client.HTTPConnection("localhost")) as connection:
            connection.sock = socket.socket(socket.AF_UNIX)
            connection.sock.settimeout(self._timeout)
            self._connect(connection.sock)
            connection.request(method, "/v1/" + path, None if body is None else json.dumps(body).encode())
            response = connection.getresponse()
            text = response.read().decode(errors="replace")
        if response.status < 300:
            return json.loads(text) if text else None
        try:
            error = json.loads(text)["error"]
        except (ValueError, KeyError):
            error = {"message": f"{method} {path}: {response.status} {text}", "code": ""}
        raise StrataError(error["message"], response.status, error["code"])

    def _connect(self, connection: socket.socket) -> None:
        path = os.fsencode(f"{self._data}/control.sock")
        try:
            if len(path) <= SOCKET_PATH_BYTES_MAX:
                connection.connect(path)  # also under a test's fake filesystem
                return
            folder = os.open(self._data, os.O_PATH)
            try:
                connection.connect(f"/proc/self/fd/{folder}/control.sock")
            finally:
                os.close(folder)
        except (FileNotFoundError, ConnectionRefusedError) as error:
            raise ConnectionError(f"the server of {self._data} is not running") from error

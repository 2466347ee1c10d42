"""The shared server, and which services it has and which are moto's."""

import atexit
import os
import re
import threading
from collections.abc import Sequence
from typing import Optional
from urllib.parse import unquote

from strata_storage.aws_redirect import SERVED
from strata_storage.emulator import Emulator
from strata_storage.moto import notes, original, trace_needs
from strata_storage.moto.notes import Note

DEFAULT_ACCOUNT_ID = "123456789012"
RESET_PATH = "/moto-api/reset"
S3_DOMAIN = "s3.amazonaws.com"
# Of the others Strata has only a part, and moto's own services look up their roles and instances in moto.
PREFERRED = ("s3", "sqs", "sns")
# This process is the proxy: it says which requests were meant for HTTPS. Every listener is on loopback.
ARGUMENTS = ("--like=moto", "--trusted-proxy=127.0.0.1", "--weak-credentials=anywhere", "--sigv2=on",
             "--gcs-clients=keys", "--azure-clients=keys", "--gcs=off", "--azure=off", "--gce=off",
             "--domain=localhost", "--domain=" + S3_DOMAIN)
SCOPE = re.compile(r"/\d{8}/(?P<region>[^/]{0,64})/(?P<service>[\w.-]{1,64})/aws4_request")

_lock = threading.RLock()
_emulator: Optional[Emulator] = None
_is_parents = False  # whether this process was forked from the one that started _emulator


class ServiceNotAvailable(NotImplementedError):
    """A call was for a service that neither Strata nor an installed moto may serve. Nothing was sent."""


def emulator() -> Emulator:
    """The server behind every mock_aws and ThreadedMotoServer of this process, for faults, the journal and the clock.
    It starts at the first call."""
    global _emulator
    with _lock:
        if _emulator is None:
            account = os.environ.get("MOTO_ACCOUNT_ID", DEFAULT_ACCOUNT_ID)
            _emulator = Emulator(*ARGUMENTS, "--account", account).__enter__()
            atexit.register(_emulator.__exit__)
        return _emulator


def is_own(address: str) -> bool:
    """Whether HOST:PORT is the shared server's or moto's. Starts neither."""
    return (_emulator is not None and address == _emulator.listeners["s3"]) or original.listens_on(address)


def endpoint() -> str:
    """For subprocesses and native libraries."""
    return "http://" + original.address() if notes.get(Note.ON_MOTO) else emulator().endpoint


def read_trace() -> None:
    if _emulator is not None:
        trace_needs.read(_emulator)


def switch(to_moto: bool) -> None:
    """Erases all data. With to_moto, moto then serves everything, also to the mocks and servers that are running."""
    before = endpoint()
    erase()
    notes.put(Note.ON_MOTO, to_moto)
    notes.put(Note.SWITCHES, str(int(notes.get(Note.SWITCHES) or 0) + 1))
    if os.environ.get("AWS_ENDPOINT_URL") == before:
        os.environ["AWS_ENDPOINT_URL"] = endpoint()


def before_reset() -> None:
    """A reset erases the trace too."""
    if notes.get(Note.WATCHED):
        read_trace()
    trace_needs.forget()
    notes.data_erased()


def erase() -> None:
    """A reset that is not the test's."""
    trace_needs.forget()
    leave_parent()
    emulator().reset()
    original.reset()


def after_fork(is_worker: bool) -> None:
    """In the child. Only a worker goes on with its parent's servers."""
    global _lock, _emulator, _is_parents
    _lock, _is_parents = threading.RLock(), is_worker
    if not is_worker:
        _emulator = None
        original.forget_server()


def leave_parent() -> Optional[Emulator]:
    """If the server is that of the parent process, returns it, and emulator() will start another."""
    global _emulator, _is_parents
    with _lock:
        if not _is_parents or _emulator is None:
            return None
        parents, _emulator, _is_parents = _emulator, None, False
        original.forget_server()
        if os.environ.get("AWS_ENDPOINT_URL") == parents.endpoint:
            os.environ["AWS_ENDPOINT_URL"] = emulator().endpoint
        return parents


def reset() -> None:
    if leave_parent() is None:
        before_reset()
        emulator().reset()
    original.reset()


def strata_services() -> Sequence[str]:
    chosen = os.environ.get("MOTO_STRATA_SERVICES", "").replace(",", " ").split()
    if unknown := [name for name in chosen if name not in SERVED]:
        raise ValueError(f"MOTO_STRATA_SERVICES: {unknown[0]} is none of {', '.join(SERVED)}")
    return chosen or (PREFERRED if original.is_installed() else SERVED)


def is_for_strata(service: str, target: str) -> bool:
    if service in ("s3", "s3-control"):  # both sign as s3; a bucket's tags are where the bucket is
        is_control = target.startswith("/v20180820/") and not target.startswith("/v20180820/tags/")
        service = "s3control" if is_control else "s3"
    return service in strata_services() and not notes.get(Note.ON_MOTO)


def signed_service(authorization: str, target: str) -> Optional[str]:
    scope = SCOPE.search(authorization or unquote(target.partition("?")[2]))
    return scope["service"] if scope else None

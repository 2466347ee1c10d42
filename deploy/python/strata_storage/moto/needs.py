"""A need is something that a test does, and that only works if moto serves S3, SQS and SNS too."""

import contextlib
import sys
import threading
from collections.abc import Iterator

from strata_storage.moto import notes
from strata_storage.moto.notes import Note

REMEDY = ("With moto 5 installed, `pytest --strata-moto` runs such a test on moto. Otherwise leave the service out of "
          "MOTO_STRATA_SERVICES, or use moto's own mock_aws.")

_thread = threading.local()


class NeedsMoto(NotImplementedError):
    """Strata and moto would disagree about this call, since neither sees the other's data or settings."""


def _error(reason: str) -> NeedsMoto:
    return NeedsMoto(f"this needs moto in Strata's place: {reason}. {REMEDY}")


def note(strength: Note, reason: str) -> None:
    notes.data_used(writes=False)
    notes.put_first(strength, reason)


def stop_for(reason: str) -> None:
    """Notes a need without which the result would be wrong, and raises NeedsMoto. In a test that will run again,
    another thread goes on instead: the test might wait for it for ever."""
    note(Note.WRONG, reason)
    if not notes.get(Note.MAY_MOVE) or threading.current_thread() is threading.main_thread():
        _thread.reason = reason
        raise _error(reason)


@contextlib.contextmanager
def not_swallowed() -> Iterator[None]:
    """For a call of moto, which often catches every exception or turns it into "does not exist"."""
    _thread.reason = ""
    try:
        yield
    finally:
        if _thread.reason:
            raise _error(_thread.reason)


def forget() -> None:
    if not notes.get(Note.WATCHED):
        notes.put(Note.WRONG, False)


def raise_swallowed() -> None:
    """At the end of a mock, unless pytest's plugin will report the need, or another exception is on its way."""
    reason = notes.get(Note.WRONG)
    forget()
    if reason and not notes.get(Note.WATCHED) and sys.exc_info()[1] is None:
        raise _error(reason)

"""What the running test has done, and who serves it.

Under pytest the notes are shared memory, so that forked children and the program moto_server take part."""

import contextlib
import enum
import mmap
import os
from collections.abc import Iterator
from typing import Union

from strata_storage.scratch import scratch_folder

VARIABLE = "MOTO_STRATA_NOTES"  # the file, for moto_server
NOTE_BYTES = 256


class Note(enum.IntEnum):
    # Written by pytest's plugin.
    ON_MOTO = 0  # moto serves everything
    SWITCHES = 1  # how often the data was to be erased for a change of that
    WATCHED = 2  # a test runs, and the plugin will report its needs
    MAY_MOVE = 3  # after a need, that test will run again on moto
    # The first need of each strength. Without moto,
    WRONG = 4  # the result would be wrong
    REFUSED = 5  # the client gets an error that names the limit
    DIFFERS = 6  # the result may well be right
    # What else the test has done.
    NEEDS_STRATA = 7  # the feature that it has used
    USED_STRATA = 8
    ERASED = 9
    INHERITED = 10  # it made a request before it erased the data
    WROTE = 11  # since the data was last erased
    STRICT = 12  # the server did not take what only moto takes
    REJECTED = 13  # the last request that broke a rule of AWS's: "STATUS CODE OPERATION"


NEEDS = (Note.WRONG, Note.REFUSED, Note.DIFFERS)
OF_TEST = tuple(note for note in Note if note >= Note.WRONG)

_memory: Union[bytearray, mmap.mmap] = bytearray(len(Note) * NOTE_BYTES)


def get(note: Note) -> str:
    return _memory[note * NOTE_BYTES:(note + 1) * NOTE_BYTES].partition(b"\0")[0].decode(errors="ignore")


def put(note: Note, value: Union[str, bool] = True) -> None:
    text = value if isinstance(value, str) else "yes" if value else ""
    data = text.encode(errors="replace")[:NOTE_BYTES]
    _memory[note * NOTE_BYTES:(note + 1) * NOTE_BYTES] = data.ljust(NOTE_BYTES, b"\0")


def put_first(note: Note, text: str) -> None:
    if not get(note):
        put(note, text)


def take() -> dict[Note, str]:
    """Removes and returns what is noted of the test."""
    found = {note: text for note in OF_TEST if (text := get(note))}
    for note in found:
        put(note, False)
    return found


def data_used(writes: bool) -> None:
    if not get(Note.ERASED):
        put(Note.INHERITED)
    if writes:
        put(Note.WROTE)


def data_erased() -> None:
    put(Note.ERASED)
    put(Note.WROTE, False)


def join() -> None:
    """Uses the notes of the pytest that has started this process, if there is one."""
    global _memory
    with contextlib.suppress(KeyError, FileNotFoundError), open(os.environ[VARIABLE], "r+b") as file:
        _memory = mmap.mmap(file.fileno(), len(_memory))


@contextlib.contextmanager
def shared() -> Iterator[None]:
    global _memory
    private = _memory
    with scratch_folder() as (folder, _):
        (folder / "notes").write_bytes(bytes(len(private)))
        os.environ[VARIABLE] = str(folder / "notes")
        join()
        try:
            yield
        finally:
            os.environ.pop(VARIABLE, None)
            _memory = private

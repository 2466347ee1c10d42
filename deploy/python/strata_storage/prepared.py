"""Data that a suite loads once. It becomes the saved state to which an emulator's reset() returns."""

import itertools
import os
from collections.abc import Callable
from typing import Optional, Union

from strata_storage.emulator import Emulator
from strata_storage.states import File

# A function that loads the data, or a file from `strata state save --to`.
Source = Union[Callable[[Emulator], object], File]

STATES_MAX = 16  # of one emulator; a source that is new for each test must not fill the disk
_numbers = itertools.count(1)


def load(emulator: Emulator, source: Source) -> str:
    """Adds the function's data to the present data, or replaces that by the file's. Returns the state's name."""
    name = f"prepared-{next(_numbers)}"
    if isinstance(source, (str, os.PathLike)):
        emulator.states.restore(name, source)
        return name
    if not callable(source):
        raise TypeError(f"a prepared state comes from a function or a file, not from {type(source).__name__}")
    result = source(emulator)
    if hasattr(result, "__await__") or hasattr(result, "__next__"):
        raise TypeError("a coroutine or generator cannot load a prepared state: nothing would run it")
    emulator.states.save(name)
    return name


class Prepared:
    """The states of one emulator, by their sources."""

    def __init__(self, emulator: Emulator) -> None:
        self.emulator = emulator
        self._names: dict[Source, str] = {}  # the one that was used longest ago first
        self._is_new = True

    def begin_test(self, source: Optional[Source]) -> None:
        """Brings the emulator to the source's state; None: to the state after --init."""
        emulator = self.emulator
        name = emulator.reset_state = None if source is None else self._names.pop(source, None)
        if not self._is_new:
            emulator.reset()
        self._is_new = False
        if source is None:
            return
        if name is None:
            if len(self._names) == STATES_MAX:
                emulator.states.remove(self._names.pop(next(iter(self._names))))
            with emulator.exported():
                name = load(emulator, source)
            emulator.reset_state = name
            emulator.reset()  # the first test, too, begins with an empty journal
        self._names[source] = name

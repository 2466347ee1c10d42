"""Which programs make the load: fio, and another for the volume where that fio has no nbd engine."""

import contextlib
import dataclasses
import os
import pathlib
from typing import Any

from bench.common.processes import BenchError
from bench.compare import fio

NBD_LOAD = "nbd_load"
SETTING = "volume_load"  # absent with fio, as in the runs of earlier versions, so that those can continue
WORDS = ("The volume's load at full speed came from nbd_load, not from fio: this fio has no nbd engine. Its rates and "
         "client CPU are not comparable with those of a run by fio.")
PYTHON_WORDS = (f"The volume's load came from {fio.NBD_JOB}, not from fio: this fio has no nbd engine. That client is "
                "in Python, so the volume may be faster than shown. It draws its own random offsets and data, whatever "
                "the job says of seeds, random maps and buffers.")


@dataclasses.dataclass(frozen=True)
class LoadTools:
    fio: str
    for_nbd: str | None = None  # nbd_load, fio.NBD_JOB or a second fio

    def settings(self) -> dict[str, str]:
        name = os.path.basename(self.for_nbd or "")
        return {SETTING: name} if name in (NBD_LOAD, fio.NBD_JOB) else {}


def find(asked_fio: str | None, strata: str, needs_nbd: bool = True, built_in: bool = True) -> LoadTools:
    """strata: the program beside which nbd_load is looked for. built_in: whether the jobs are like those of the rows
    and go to our own socket, which is all that nbd_load knows."""
    try:
        return LoadTools(fio.find(asked_fio))
    except BenchError:
        found = fio.find(asked_fio, [engine for engine in fio.ENGINES if engine != "nbd"])
    if not needs_nbd:
        return LoadTools(found)
    if not built_in:
        with contextlib.suppress(BenchError):
            return LoadTools(found, fio.find(asked_fio, ["nbd"]))
        return LoadTools(found, fio.NBD_JOB)
    beside = pathlib.Path(strata).resolve().parent / NBD_LOAD
    if not beside.is_file() or not os.access(beside, os.X_OK):
        raise BenchError(f"{found} lacks the engine nbd, and there is no program {beside} to take its place; give a "
                         "fio that has the engines http, nbd and io_uring with --fio PATH. In a checkout, "
                         "./dev compare builds what is missing")
    return LoadTools(found, str(beside))


def of_volume(settings: dict[str, Any]) -> str:
    """The name of the program that loaded the volume in a run."""
    return str(settings.get(SETTING, "fio"))


def notes(settings: dict[str, Any]) -> list[str]:
    return {NBD_LOAD: [WORDS], fio.NBD_JOB: [PYTHON_WORDS]}.get(of_volume(settings), [])

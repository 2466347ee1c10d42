"""Which programs make the load: fio, and for the volume nbd_load (tests/load) where no fio has the nbd engine."""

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


@dataclasses.dataclass(frozen=True)
class LoadTools:
    fio: str
    nbd_load: str | None = None

    def settings(self) -> dict[str, str]:
        return {SETTING: NBD_LOAD} if self.nbd_load else {}


def find(asked_fio: str | None, strata: str, needs_nbd: bool = True) -> LoadTools:
    """strata: the program beside which nbd_load is looked for."""
    try:
        return LoadTools(fio.find(asked_fio))
    except BenchError:
        found = fio.find(asked_fio, [engine for engine in fio.ENGINES if engine != "nbd"])
    if not needs_nbd:
        return LoadTools(found)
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
    return [WORDS] if of_volume(settings) == NBD_LOAD else []

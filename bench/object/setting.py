"""What the rows of the object half are run with."""

import argparse
import dataclasses

from bench.common.setting import Setting
from bench.object.scratch_server import ScratchServer

REPLICAS = 3
KEYS_MIN, KEYS_MAX = 20_000, 100_000_000


def number_of_keys(text: str) -> int:
    if not text.isdecimal() or not KEYS_MIN <= int(text) <= KEYS_MAX:
        raise argparse.ArgumentTypeError(f"give a number from {KEYS_MIN} to {KEYS_MAX}")
    return int(text)


OPTIONS = {
    "beside": {"metavar": "PROGRAM", "help": "another build of Strata, for the rows put-cpu* and beside-*"},
    "keys": {"type": number_of_keys, "default": 1_000_000,
             "help": "how many the larger server holds in the rows of stored keys (default %(default)s)"},
}


@dataclasses.dataclass
class ObjectSetting(Setting):
    beside: str | None
    keys: int

    def server(self, name, *arguments):
        """A Strata server with a folder of this name, which logs no requests."""
        return ScratchServer(self.binary, self.folder / name, REPLICAS, self.profile_path(name), arguments)

    def as_installed(self, name: str, program: str | None = None) -> ScratchServer:
        """The same with the default log, a line for each request. program: another than the measured one."""
        return ScratchServer(program or self.binary, self.folder / name, REPLICAS, self.profile_path(name),
                             log_level="info")

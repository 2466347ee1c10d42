"""Finds the needs that show in Strata's trace, which also has the requests of subprocesses and native libraries."""

import dataclasses
from typing import Any

from strata_storage.aws_redirect import SERVED
from strata_storage.control import Control
from strata_storage.emulator import Emulator
from strata_storage.journal import RECORDS_MAX
from strata_storage.moto import needs, notes, original
from strata_storage.moto.notes import Note

ANSWER_SECONDS = 5
READS = ("Get", "Head", "List", "Describe")  # how the operations begin that change nothing
REJECTIONS = (400, 403, 405, 409, 411, 412, 416)
MISSING = ("NonExistentQueue", "DoesNotExist", "NotFound")  # no rejection, like 404: the data may be on moto


@dataclasses.dataclass
class SinceReset:
    accounts: set[str] = dataclasses.field(default_factory=set)
    written: set[str] = dataclasses.field(default_factory=set)  # services
    tagged: set[str] = dataclasses.field(default_factory=set)  # services


since_reset = SinceReset()
_last_ids: dict[Emulator, int] = {}


def _examine(record: dict[str, Any]) -> None:
    api, operation = record["api"], record["operation"]
    notes.put(Note.USED_STRATA)
    notes.data_used(writes=not operation.startswith(READS))
    if operation.startswith("Create"):
        since_reset.written.add(api)
    if operation in ("PutBucketTagging", "TagQueue", "TagResource"):
        since_reset.tagged.add(api.removesuffix("control"))
    if record["rule"]:
        notes.put_first(Note.NEEDS_STRATA, "faults")
    elif notes.get(Note.ON_MOTO):
        notes.put_first(Note.NEEDS_STRATA, "address, which a client has kept")
    elif record["status"] == 501 or record["error"] == "InvalidAction":
        needs.note(Note.REFUSED, f"Strata does not implement this call of {api} {operation}".removesuffix(" unknown"))
    elif record["status"] in REJECTIONS and record["error"] and not record["error"].endswith(MISSING):
        notes.put(Note.REJECTED, f"{record['status']} {record['error']} {operation}")
    elif record.get("ignored"):
        needs.note(Note.DIFFERS, f"Strata ignores {record['ignored'][0]} of {api} {operation}")


def read(emulator: Emulator) -> None:
    """Examines the records that are new."""
    try:
        found = Control(emulator._data, ANSWER_SECONDS).call(
            "POST", "requests/find", {"after": _last_ids.get(emulator, 0), "limit": RECORDS_MAX})
    except Exception:  # a test may have stopped the server, or mocked or forbidden sockets
        return
    _last_ids[emulator] = found["last_id"]
    for record in found["requests"]:
        if record["api"] in SERVED:
            _examine(record)
    for key in {record["access_key"] for record in found["requests"]}:
        if original.account_of(key) not in (None, emulator._option("--account"), *since_reset.accounts):
            needs.note(Note.DIFFERS, f"a second account is used, {original.account_of(key)}")


def forget() -> None:
    global since_reset
    since_reset = SinceReset()

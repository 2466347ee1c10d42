"""Where measurements are kept: one JSON file a run of a point, beside the load tool's own output.

A run that was interrupted goes on where it stopped: what has a record is not measured again. The report is
made of nothing but this folder, so it can be made anew at any time.
"""

import contextlib
import dataclasses
import itertools
import json
import os
import shutil

from bench.common.documents import BadDocument, parse_json, read_json
from bench.common.processes import BenchError
from bench.common.setting import PREFIX
from bench.compare import load_tools
from bench.compare.model import MACHINE, Measurement

SETTINGS = "settings.json"
RUN_SUFFIX = ".run.json"
# What the records of earlier versions lack.
LATER = {"view": MACHINE, "paced": False, "samples_us": {}, "disk_written_bytes": None,
         "disk_others_bytes_per_second": None, "disk_disturbed": False, "latency_summed": False}


def write_json(path, value):
    """Whole or not at all."""
    new = path.with_name(path.name + ".new")
    new.write_text(json.dumps(value, indent=1, default=str) + "\n")
    os.replace(new, path)


class Store:
    def __init__(self, folder):
        self.folder = folder
        self.raw = folder / "raw"

    def _refuse_foreign_files(self):
        """A run replaces these, so they must be those of an earlier run."""
        path = self.folder / SETTINGS
        with contextlib.suppress(FileNotFoundError, BadDocument):
            if isinstance(found := read_json(path), dict) and found.keys() >= {"finished", "settings"}:
                return
        scratch = (one for one in self.folder.glob(PREFIX + "*") if one.name.removeprefix(PREFIX).isdigit())
        for foreign in itertools.chain(self.folder.glob(SETTINGS), self.raw.glob("*"), scratch):
            raise BenchError(f"{foreign} is not of a comparison, and a run would replace it; choose another --out")

    def begin(self, settings, fresh):
        """Takes the folder for a run of these settings; goes on with one that was interrupted. True
        when something of it is there."""
        path = self.folder / SETTINGS
        self._refuse_foreign_files()
        # Without a measurement there is nothing that could be lost.
        kept = path.exists() and next(self.raw.glob("*/*" + RUN_SUFFIX), None)
        found = read_json(path) if kept else None
        if found and "job_files" in settings:
            then = found["settings"].setdefault("job_files", settings["job_files"])  # earlier versions kept none
            edited = [name for name, text in settings["job_files"].items() if then.get(name, text) != text]
            if edited and not found["finished"] and not fresh:
                raise BenchError(f"{self.folder} holds an interrupted run, and {edited[0]}.fio has changed since; "
                                 "give --fresh to discard the run, or another --out")
        same = found and found["settings"] == parse_json(json.dumps(settings, default=str))
        if found and not found["finished"] and not same and not fresh:
            then, now = load_tools.of_volume(found["settings"]), load_tools.of_volume(settings)
            if then != now:
                raise BenchError(f"{self.folder} holds an interrupted run whose volume was loaded by {then}, and this "
                                 f"one would use {now}; give its options and its fio (--fio) to go on with it, "
                                 "--fresh to discard it, or another --out")
            raise BenchError(f"{self.folder} holds an interrupted run with other settings; give its "
                             "options again to go on with it, --fresh to discard it, or another --out")
        resumed = bool(same and not found["finished"] and not fresh)
        if not resumed:
            shutil.rmtree(self.raw, ignore_errors=True)
        self.raw.mkdir(parents=True, exist_ok=True)
        write_json(path, {"finished": False, "settings": settings})
        return resumed

    def finish(self):
        path = self.folder / SETTINGS
        write_json(path, read_json(path) | {"finished": True})

    def settings(self):
        path = self.folder / SETTINGS
        if not path.exists():
            raise BenchError(f"{self.folder} holds no comparison: there is no {SETTINGS}")
        found = read_json(path)
        return found["settings"] | {"finished": found["finished"]}

    def note(self, name, value):
        """Something that the report tells, such as the machine."""
        write_json(self.raw / f"{name}.json", value)

    def noted(self, name, otherwise=None):
        path = self.raw / f"{name}.json"
        return read_json(path) if path.exists() else otherwise

    def files(self, row, point_id, run):
        """The path, without a suffix, of all that a run leaves."""
        folder = self.raw / row
        folder.mkdir(parents=True, exist_ok=True)
        return folder / f"{point_id}-run{run}"

    def has(self, row, point_id, run):
        return self.files(row, point_id, run).with_suffix(RUN_SUFFIX).exists()

    def put(self, row, point, run, measurement):
        """Gives the record that was kept."""
        record = {"row": row, "point": point.id, "operation": point.load.operation, "side": point.side,
                  "concurrency": point.concurrency, "run": run, "note": point.note, "view": point.view,
                  "paced": point.paced, **vars(measurement)}
        write_json(self.files(row, point.id, run).with_suffix(RUN_SUFFIX), record)
        return record

    def runs(self, row):
        """All records of a row: by point, in the order of the runs."""
        out = {}
        fields = {field.name for field in dataclasses.fields(Measurement)}
        for path in (self.raw / row).glob("*" + RUN_SUFFIX):
            record = LATER | read_json(path)
            missing = (fields | {"point", "run"}) - set(record)
            if missing:
                raise BenchError(f"{path} is no record of a run: it lacks {sorted(missing)[0]}")
            record["raw"] = str(path.relative_to(self.folder))
            out.setdefault(record["point"], []).append(record)
        for records in out.values():
            records.sort(key=lambda record: record["run"])
        return out

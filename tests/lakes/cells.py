"""Reads cells.toml. It needs none of the libraries."""

import dataclasses
import pathlib
import tomllib

ROOT = pathlib.Path(__file__).resolve().parents[2]
BACK_ENDS = {"s3": "S3", "gcs": "GCS", "blob": "Blob", "datalake": "Data Lake"}
LIBRARIES = tomllib.loads((ROOT / "tests/lakes/cells.toml").read_text())
BUCKET = "lake"
ACCESS_KEY, SECRET_KEY = "strata", "strata-secret"


@dataclasses.dataclass(frozen=True)
class Cell:
    library: str
    back_end: str
    location: str
    settings: dict
    environment: dict = dataclasses.field(default_factory=dict)
    like: str = ""
    lost_response_error: str = ""
    title: str = ""
    jars: str = ""


def _cell(library, name):
    fields = {"back_end": name, "title": BACK_ENDS.get(name), **LIBRARIES[library][name]}
    if "like" in fields:
        model = _cell(*fields["like"].split("."))
        fields = {"location": model.location, "settings": model.settings, "environment": model.environment, **fields}
    return Cell(library, **fields)


# Every library must have a cell for each back end, and may have more.
CELLS = {f"{library}_{name}": _cell(library, name) for library, entries in LIBRARIES.items()
         for name in BACK_ENDS | entries if name not in ("title", "use", "notes")}

"""Parquet files stored by obstore."""

import obstore.store
import pyarrow

from tables.base import BaseTable, decode, encode


class Table(BaseTable):
    def __init__(self, cell):
        super().__init__(cell)
        settings = dict(cell.settings)
        client_options = {"allow_http": settings.pop("allow_http")}
        self.store = obstore.store.from_url(cell.location, client_options=client_options, **settings)

    def paths(self, prefix=None):
        return [entry["path"] for entry in self.store.list(prefix).collect()]

    def append(self, number, rows):
        for path, data in encode(number, rows):
            self.store.put(path, data)

    def read(self):
        return pyarrow.concat_tables(decode(path, bytes(self.store.get(path).bytes())) for path in self.paths())

    def remove(self, day):
        self.store.delete(self.paths(f"day={day}"))

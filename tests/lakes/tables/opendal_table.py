"""Parquet files stored by OpenDAL."""

import opendal
import pyarrow

from tables.base import BaseTable, decode, encode

PART_BYTES = 5 << 20


class Table(BaseTable):
    def __init__(self, cell):
        super().__init__(cell)
        self.operator = opendal.Operator(**cell.settings).layer(opendal.layers.RetryLayer())

    def append(self, number, rows):
        for path, data in encode(number, rows):
            self.operator.write(f"{self.location}/{path}", data, chunk=PART_BYTES)

    def read(self):
        paths = [entry.path for entry in self.operator.list(self.location + "/", recursive=True)]
        return pyarrow.concat_tables(decode(path, self.operator.read(path)) for path in paths if not path.endswith("/"))

    def remove(self, day):
        self.operator.remove_all(f"{self.location}/day={day}/")

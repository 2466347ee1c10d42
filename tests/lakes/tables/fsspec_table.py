"""Parquet files stored by s3fs, gcsfs or adlfs."""

import fsspec
import pyarrow

from tables.base import BaseTable, decode, encode

PART_BYTES = 5 << 20


class Table(BaseTable):
    def __init__(self, cell):
        super().__init__(cell)
        self.files, self.root = fsspec.url_to_fs(cell.location, **cell.settings)

    def append(self, number, rows):
        for path, data in encode(number, rows):
            with self.files.open(f"{self.root}/{path}", "wb", block_size=PART_BYTES) as file:
                file.write(data)

    def read(self):
        self.files.invalidate_cache()
        return pyarrow.concat_tables(decode(path, self.files.cat_file(path)) for path in self.files.find(self.root))

    def remove(self, day):
        self.files.rm(f"{self.root}/day={day}", recursive=True)

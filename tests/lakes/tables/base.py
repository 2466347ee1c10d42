"""What the scenario asks of a library. Rows are pyarrow tables, and the column `day` partitions them."""

import abc
import io
import re

import pyarrow
import pyarrow.compute
import pyarrow.parquet


def decode(path, data):
    """The rows of a Parquet file, with the day that its path names."""
    rows = pyarrow.parquet.ParquetFile(pyarrow.BufferReader(data)).read(["id", "payload"], use_threads=False)
    return rows.append_column("day", pyarrow.repeat(int(re.search(r"day=(\d+)/", path)[1]), len(rows)))


def encode(number, rows):
    """Yields the path and the bytes of a Parquet file for each day, for libraries that only store bytes."""
    for day in rows["day"].unique().to_pylist():
        data = io.BytesIO()
        pyarrow.parquet.write_table(rows.filter(pyarrow.compute.field("day") == day).drop_columns("day"), data)
        yield f"day={day}/part-{number}.parquet", data.getvalue()


class BaseTable(abc.ABC):
    """The defaults suit a plain folder of Parquet files that are named after their append."""

    commit_key = "table/day=*.parquet"  # the last write of such a key commits an append
    lists_to_read = True

    def __init__(self, cell):
        self.location, self.settings = cell.location, cell.settings

    def create(self, rows):
        self.append(0, rows)

    @abc.abstractmethod
    def append(self, number, rows):
        """Adds the rows. Each append has another number."""

    def overwrite(self, day, rows):
        """Replaces a partition that only create() has written."""
        self.append(0, rows)

    @abc.abstractmethod
    def read(self):
        """Returns all rows, in any order."""

    @abc.abstractmethod
    def remove(self, day):
        """Drops a partition, and deletes all data files that the table no longer needs."""

    def close(self):
        """Ends what the library has started."""

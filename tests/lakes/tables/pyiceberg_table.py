"""An Iceberg table whose catalog is a local SQLite file."""

import datetime

from pyiceberg.catalog.sql import SqlCatalog

from tables.base import BaseTable

NAME = "tests.table"


def data_files(table):
    return {task.file.file_path for snapshot in table.snapshots()
            for task in table.scan(snapshot_id=snapshot.snapshot_id).plan_files()}


class Table(BaseTable):
    commit_key = "table/metadata/*.metadata.json"  # the last write before the catalog's
    lists_to_read = False

    def __init__(self, cell):
        super().__init__(cell)
        self.catalog = SqlCatalog("lakes", uri="sqlite:///catalog.db", **cell.settings)

    def load(self):
        return self.catalog.load_table(NAME)

    def create(self, rows):
        self.catalog.create_namespace("tests")
        table = self.catalog.create_table(NAME, rows.schema, self.location)
        table.update_spec().add_identity("day").commit()
        table.append(rows)

    def append(self, number, rows):
        self.load().append(rows)

    def overwrite(self, day, rows):
        self.load().overwrite(rows, f"day = {day}")

    def read(self):
        return self.load().scan().to_arrow()

    def remove(self, day):
        table = self.load()
        table.delete(f"day = {day}")
        before = data_files(table)
        table.maintenance.expire_snapshots().older_than(datetime.datetime.now(datetime.UTC)).commit()
        for path in before - data_files(self.load()):  # expiry changes only the metadata
            table.io.delete(path)

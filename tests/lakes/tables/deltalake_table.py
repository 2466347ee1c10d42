"""A Delta table with checkpoints, compaction and vacuum."""

import pyarrow
from deltalake import DeltaTable, QueryBuilder, write_deltalake

from tables.base import BaseTable


class Table(BaseTable):
    commit_key = "table/_delta_log/*.json"

    def load(self):
        return DeltaTable(self.location, storage_options=self.settings)

    def create(self, rows):
        write_deltalake(self.location, rows, partition_by=["day"], storage_options=self.settings,
                        configuration={"delta.checkpointInterval": "5"})

    def append(self, number, rows):
        write_deltalake(self.load(), rows, mode="append")

    def overwrite(self, day, rows):
        write_deltalake(self.load(), rows, mode="overwrite", predicate=f"day = {day}")

    def read(self):
        return pyarrow.table(QueryBuilder().register("lake", self.load()).execute("SELECT * FROM lake").read_all())

    def remove(self, day):
        table = self.load()
        table.delete(f"day = {day}")
        table.optimize.compact()
        table.vacuum(retention_hours=0, enforce_retention_duration=False, dry_run=False, full=True)

"""Parquet files written and scanned by Polars. It cannot delete files, so remove() is obstore's."""

import polars

from tables import obstore_table


class Table(obstore_table.Table):
    def append(self, number, rows):
        target = polars.PartitionBy(
            self.location, key="day", include_key=False,
            file_path_provider=lambda file: f"day={file.partition_keys.item()}/part-{number}.parquet")
        polars.from_arrow(rows).lazy().sink_parquet(target, storage_options=self.settings)

    def read(self):
        return polars.scan_parquet(self.location + "/", storage_options=self.settings).collect().to_arrow()

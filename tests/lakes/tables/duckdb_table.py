"""Parquet files written by DuckDB's COPY."""

import importlib.resources

import duckdb

from tables.base import BaseTable


class Table(BaseTable):
    def __init__(self, cell):
        super().__init__(cell)
        self.database = duckdb.connect(config={"autoinstall_known_extensions": False})
        # These packages are not by DuckDB's makers, but it loads only extensions that have their signature.
        name = "azure" if cell.settings["TYPE"] == "azure" else "httpfs"
        folder = importlib.resources.files(f"duckdb_extension_{name}") / "extensions" / f"v{duckdb.__version__}"
        self.database.load_extension(str(folder / f"{name}.duckdb_extension"))
        options = ", ".join(f"{option} '{value}'" for option, value in cell.settings.items())
        self.database.execute(f"CREATE SECRET ({options})")

    def append(self, number, rows):
        self.database.register("batch", rows)
        self.database.execute(f"COPY batch TO '{self.location}' (FORMAT parquet, PARTITION_BY day, "
                              f"FILENAME_PATTERN 'part-{number}-{{i}}', OVERWRITE_OR_IGNORE)")

    def read(self):
        return self.database.execute(f"FROM '{self.location}/*/*.parquet'").to_arrow_table()

    def remove(self, day):
        """Only OVERWRITE deletes files."""
        self.database.execute(f"CREATE TABLE kept AS FROM '{self.location}/*/*.parquet' WHERE day <> {day}")
        self.database.execute(f"COPY kept TO '{self.location}' (FORMAT parquet, PARTITION_BY day, OVERWRITE)")

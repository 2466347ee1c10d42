"""A pyarrow dataset on Arrow's own file systems, which use the clouds' C++ SDKs."""

from pyarrow import dataset, fs

from tables.base import BaseTable

FILE_SYSTEMS = {"s3": fs.S3FileSystem, "gcs": fs.GcsFileSystem, "blob": fs.AzureFileSystem,
                "datalake": fs.AzureFileSystem}


class Table(BaseTable):
    def __init__(self, cell):
        super().__init__(cell)
        self.files = FILE_SYSTEMS[cell.back_end](**cell.settings)

    def write(self, name, rows, existing):
        dataset.write_dataset(rows, self.location, filesystem=self.files, format="parquet", partitioning=["day"],
                              partitioning_flavor="hive", basename_template=f"part-{name}-{{i}}.parquet",
                              existing_data_behavior=existing)

    def create(self, rows):
        self.write("first", rows, "error")

    def append(self, number, rows):
        self.write(number, rows, "overwrite_or_ignore")

    def overwrite(self, day, rows):
        self.write("new", rows, "delete_matching")

    def read(self):
        return dataset.dataset(self.location, filesystem=self.files, partitioning="hive").to_table()

    def remove(self, day):
        self.files.delete_dir(f"{self.location}/day={day}")

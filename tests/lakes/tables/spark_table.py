"""A Parquet table of Spark, whose jobs commit by renaming their files."""

import os
import pathlib
import socket
import sys
import tempfile

import pyarrow
import pyarrow.parquet
from pyspark.sql import SparkSession

from tables.base import BaseTable

CONNECTORS = pathlib.Path(sys.prefix, "jars")
HOSTS = pathlib.Path(tempfile.gettempdir(), "hosts")  # not every system resolves the names below localhost
# The jobs are tiny, so optimizing their code takes longer than it saves.
SESSION = {
    "spark.master": "local[1]",
    "spark.driver.host": "127.0.0.1",
    "spark.driver.extraJavaOptions":
        f"-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms512m -Djava.io.tmpdir={tempfile.gettempdir()}"
        f" -Djdk.net.hosts.file={HOSTS}",
    "spark.hadoop.hadoop.tmp.dir": tempfile.gettempdir(),
    "spark.sql.codegen.wholeStage": "false",
    "spark.ui.enabled": "false",
    "spark.ui.showConsoleProgress": "false",
}


class Table(BaseTable):
    commit_key = "table/*day=*.parquet"  # Google's calls name a rename's source, which is below _temporary

    def __init__(self, cell):
        super().__init__(cell)
        if not (CONNECTORS / cell.jars).is_dir():
            raise FileNotFoundError(f"{CONNECTORS / cell.jars} is missing: run ./dev test --lakes")
        HOSTS.write_text(f"127.0.0.1 localhost {socket.gethostname()} strata.blob.localhost strata.dfs.localhost\n")
        os.environ.update(SPARK_LOCAL_IP="127.0.0.1", PYSPARK_PYTHON=sys.executable,
                          SPARK_DIST_CLASSPATH=f"{CONNECTORS / cell.jars}/*:{CONNECTORS}/*")
        hadoop = {f"spark.hadoop.{name}": value for name, value in cell.settings.items()}
        self.spark = SparkSession.builder.config(map=SESSION | hadoop).getOrCreate()

    def writer(self, rows):
        """The rows pass through a local file, so that Spark needs no Python workers."""
        path = pathlib.Path("batch.parquet").resolve()
        pyarrow.parquet.write_table(rows, path)
        return self.spark.read.schema("id long, day long, payload binary").parquet(str(path)).write.partitionBy("day")

    def create(self, rows):
        self.writer(rows).parquet(self.location)

    def append(self, number, rows):
        self.writer(rows).parquet(self.location, mode="append")

    def overwrite(self, day, rows):
        self.writer(rows).option("partitionOverwriteMode", "dynamic").parquet(self.location, mode="overwrite")

    def read(self):
        return pyarrow.Table.from_pylist([row.asDict() for row in self.spark.read.parquet(self.location).collect()])

    def remove(self, day):
        path = self.spark._jvm.org.apache.hadoop.fs.Path(f"{self.location}/day={day}")
        path.getFileSystem(self.spark._jsc.hadoopConfiguration()).delete(path, True)

    def close(self):
        self.spark.stop()

"""scenario.py CELL: the life of one table, against the server that matrix_test.py has started."""

import contextlib
import importlib
import random
import sys
import unittest

import botocore.session
import pyarrow

from cells import ACCESS_KEY, BUCKET, CELLS, SECRET_KEY
from emulated import call
from tables.base import decode

ENDPOINT = "http://127.0.0.1:9000"
APPENDS = 12
LOST_APPEND = 7
ROWS_PER_DAY = 12
LARGE_ROW_BYTES = 1 << 20  # most libraries upload a dozen of these in parts
OVERWRITTEN_DAY, REMOVED_DAY, KEPT_DAY = DAYS = (1, 2, 3)
SCHEMA = pyarrow.schema({"id": pyarrow.int64(), "day": pyarrow.int64(), "payload": pyarrow.binary()})

check = unittest.TestCase()
check.maxDiff = None


def batch(number, days, row_bytes=100):
    draw = random.Random(number)
    return pyarrow.Table.from_pylist(
        [{"id": 1000 * number + 100 * day + row, "day": day, "payload": draw.randbytes(row_bytes)}
         for day in days for row in range(ROWS_PER_DAY)], SCHEMA)


def values(rows):
    """A hash stands for the payload, to keep a failure's message short."""
    return [(row["id"], row["day"], hash(row["payload"])) for row in rows.to_pylist()]


def control(method, path, body=None):
    status, answer = call(method, f"{ENDPOINT}/_strata/v1/{path}", body)
    check.assertEqual(status, 200, answer)
    return answer


@contextlib.contextmanager
def fault(effect, **rule):
    number = control("POST", "faults", {"effect": effect, **rule})["id"]
    yield
    check.assertGreater(control("DELETE", f"faults/{number}")["hits"], 0, f"{effect} {rule} never fired")


def stored_values():
    """The rows of every data file in the bucket, read without the library under test."""
    s3 = botocore.session.Session().create_client("s3", "us-east-1", endpoint_url=ENDPOINT,
                                                  aws_access_key_id=ACCESS_KEY, aws_secret_access_key=SECRET_KEY)
    found = []
    for key in s3.get_paginator("list_objects_v2").paginate(Bucket=BUCKET).search("Contents[].Key"):
        if "/day=" in key and ".parquet" in key:
            found += values(decode(key, s3.get_object(Bucket=BUCKET, Key=key)["Body"].read()))
    return found


class Scenario:
    def __init__(self, cell, table):
        self.cell, self.table = cell, table
        self.expected = []

    def run(self):
        first = batch(0, DAYS)
        self.table.create(first)
        self.expected += values(first)
        self.append_all()
        with fault("short-page", entries=3) if self.table.lists_to_read else contextlib.nullcontext():
            self.check_read()

        large = batch(APPENDS + 1, [OVERWRITTEN_DAY], LARGE_ROW_BYTES)
        self.table.overwrite(OVERWRITTEN_DAY, large)
        self.expected = self.expected_without(OVERWRITTEN_DAY) + values(large)
        self.check_read()

        self.table.remove(REMOVED_DAY)
        self.expected = self.expected_without(REMOVED_DAY)
        self.check_read()
        check.assertCountEqual(stored_values(), self.expected, "the bucket has other files than the table")

    def append_all(self):
        before_last_append = 0
        for number in range(1, APPENDS + 1):
            rows = batch(number, [KEPT_DAY if number % 2 else REMOVED_DAY])
            if number == LOST_APPEND:
                self.append_with_lost_response(number, rows, self.commit_rule(before_last_append))
            else:
                before_last_append = control("POST", "requests/find", {"limit": 0})["last_id"]
                self.table.append(number, rows)
            self.expected += values(rows)

    def commit_rule(self, after):
        """Selects the next append's last write of a commit key, going by the trace of the previous append."""
        key = self.table.commit_key
        requests = control("POST", "requests/find", {"key": key, "after": after})["requests"]
        writes = [one["operation"] for one in requests if one["method"] in ("PUT", "POST", "PATCH")]
        check.assertTrue(writes, f"an append wrote no {key}")
        return {"key": key, "operation": writes[-1], "after": writes.count(writes[-1]) - 1, "times": 1}

    def append_with_lost_response(self, number, rows, rule):
        """The commit is done, so the table must have its rows once, even if the library reports an error."""
        print("losing the response of", rule)
        error = self.cell.lost_response_error
        with fault("lost-answer", **rule):
            with check.assertRaisesRegex(Exception, error) if error else contextlib.nullcontext():
                self.table.append(number, rows)

    def expected_without(self, day):
        return [row for row in self.expected if row[1] != day]

    def check_read(self):
        check.assertCountEqual(values(self.table.read()), self.expected)


def main():
    cell = CELLS[sys.argv[1]]
    module = importlib.import_module(f"tables.{cell.library}_table")
    with contextlib.closing(module.Table(cell)) as table:
        Scenario(cell, table).run()


if __name__ == "__main__":
    main()

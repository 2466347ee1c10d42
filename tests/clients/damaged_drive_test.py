"""What a user sees when the files of the only drive are damaged."""

import json
import os
import struct
import unittest

from botocore.exceptions import ClientError
from strata_server import StrataServer, wait_for

OBJECTS = 40


def body(number):
    return b"object %04d " % number * 400


def flip(path, at):
    with open(path, "r+b") as file:
        file.seek(at)
        byte = file.read(1)[0]
        file.seek(at)
        file.write(bytes([byte ^ 4]))
        file.flush()
        os.fsync(file.fileno())


class OnlyDrive(unittest.TestCase):
    def setUp(self):
        self.server = StrataServer()
        self.server.arguments += ["--drive", str(self.server.folder / "drive")]
        self.enterContext(self.server)
        self.index = self.server.folder / "drive" / "index"
        self.segment = self.index / "000001.seg"
        s3 = self.server.boto3()
        s3.create_bucket(Bucket="demo")
        for number in range(OBJECTS):
            s3.put_object(Bucket="demo", Key=f"k{number}", Body=body(number))

    def offset_of(self, number):
        return self.segment.read_bytes().index(body(number))

    def header_of(self, number):
        return self.segment.read_bytes().rindex(b"DATA", 0, self.offset_of(number)) - 8

    def statuses(self):
        s3 = self.server.boto3(config={"retries": {"total_max_attempts": 1}})
        found = []
        for number in range(OBJECTS):
            try:
                self.assertEqual(s3.get_object(Bucket="demo", Key=f"k{number}")["Body"].read(), body(number))
                found.append(200)
            except ClientError as error:
                found.append(error.response["ResponseMetadata"]["HTTPStatusCode"])
        return found

    def test_a_segment_that_is_cut_after_a_clean_stop_costs_the_bodies_in_it(self):
        self.server.stop()
        os.truncate(self.segment, self.offset_of(OBJECTS // 2))
        self.server.start()
        self.assertIn("000001.seg has lost its end", self.server.log())
        self.assertEqual(self.statuses(), [200] * (OBJECTS // 2) + [500] * (OBJECTS // 2))

    def test_a_segment_that_is_cut_after_a_kill_is_not_taken_for_a_torn_end(self):
        last = self.offset_of(OBJECTS - 1)
        wait_for(lambda: struct.unpack("<16xI", (self.index / "head").read_bytes())[0] > last, 20, "the head")
        self.server.kill()
        os.truncate(self.segment, self.header_of(OBJECTS - 1))
        with self.assertRaisesRegex(RuntimeError, "has lost its end.*strata drive salvage"):
            self.server.start()

    def test_one_bit_in_a_record_to_replay_costs_nothing(self):
        self.server.kill()
        flip(self.segment, self.header_of(5) + 3)
        flip(self.segment, self.header_of(9) + 40)
        self.server.start()
        self.assertEqual(self.statuses(), [200] * OBJECTS)

    def test_one_bit_in_the_table_of_the_accounts_does_not_stop_the_start(self):
        self.server.run_verb("user", "create", "reader")
        self.server.stop()
        table = next(path for path in self.index.glob("*.sst") if b"reader" in path.read_bytes()
                     and b"rows" in path.read_bytes()[-4096:])
        flip(table, table.read_bytes().index(b"reader"))
        self.server.start()
        self.assertIn("reader", self.server.run_verb("user", "list").stdout)
        self.assertEqual(self.statuses(), [200] * OBJECTS)

    def test_a_bit_that_verify_has_found_in_a_table_is_corrected_by_the_next_start(self):
        self.server.stop()
        self.server.start()
        table = next(path for path in self.index.glob("*.sst") if b"blobs" in path.read_bytes()[-4096:])
        flip(table, table.stat().st_size - 20)  # in the footer's padding, which no request reads
        self.assertEqual(self.server.run_verb("verify", "demo", check=False).returncode, 1)
        self.server.stop()
        self.server.start()
        self.server.run_verb("verify", "demo")

    def test_verify_reads_what_a_start_needs(self):
        flip(self.segment, self.header_of(5) + 3)
        run = self.server.run_verb("verify", "demo", check=False)
        self.assertEqual(run.returncode, 1)
        self.assertIn("000001.seg is damaged", run.stdout)
        last = json.loads(self.server.run_verb("verify", "demo", "--json", check=False).stdout.splitlines()[-1])
        self.assertEqual((last["drive"], last["good"]), (str(self.index.parent), False))
        self.server.run_verb("scrub", "start")
        wait_for(lambda: self.server.run_verb("verify", "demo", check=False).returncode == 0, 60, "the repair")


if __name__ == "__main__":
    unittest.main()

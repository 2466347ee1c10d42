"""A full disk under the real program, on filesystems of the test's own. PUT is refused with S3's words and leaves
nothing, DELETE works, space comes back, the server goes on; also when it is killed, and when a volume or another program
takes the last block."""

import base64
import concurrent.futures
import errno
import hashlib
import http.client
import os
import pathlib
import re
import socket
import subprocess
import sys
import unittest

import small_disk
from s3_wire import Wire
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, wait_for

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
from bench.common import nbd_wire  # noqa: E402

SIZE = "64m"
SHARED_SIZE = "1g"
MANY_CLIENTS_SIZE = "320m"  # XFS is not made any smaller
CLIENTS = 64
MIB = 1024 * 1024
BODY = os.urandom(1024 * 1024)
ROUNDS = 2


class DiskFull(unittest.TestCase):
    def test_a_full_drive_refuses_and_recovers(self):
        mount = small_disk.mounted()
        for drives in (1, 3):
            with self.subTest(drives=drives):
                folders = [mount / f"of{drives}" / str(n) for n in range(drives)]
                arguments = [part for folder in folders for part in ("--drive", str(folder))]
                with StrataServer(arguments=arguments, environment={"STRATA_BUCKETS": "full"}) as server:
                    for round_number in range(ROUNDS):
                        self.fill_and_empty(server, 1024 * 1024 if round_number % 2 == 0 else 50_000)
                    drives_now = server.status()["store"]["drives"]
                    self.assertTrue(all(drive["in_service"] for drive in drives_now), drives_now)
                subprocess.run(["rm", "-rf", str(mount / f"of{drives}")], check=True)

    def fill_and_empty(self, server, size):
        wire = Wire(server.s3_address, ACCESS_KEY, SECRET_KEY)
        body, kept = BODY[:size], []
        for number in range(4000):
            answer = wire.request("PUT", f"/full/o{number}", body=body)
            if answer.status != 200:
                break
            kept.append(f"o{number}")
        self.assertEqual(answer.status, 507, answer.text())
        self.assertIn("<Code>InsufficientStorage</Code>", answer.text())
        self.assertGreater(len(kept) * size, 4 * 1024 * 1024)
        # Refused means refused: no trace of it, everything else is served, full or not.
        self.assertEqual(wire.request("GET", f"/full/o{len(kept)}").status, 404)
        self.assertEqual(self.listed(wire), set(kept))
        for key in (kept[0], kept[-1]):
            self.assertEqual(wire.request("GET", f"/full/{key}").body, body)
        wire.close()
        server.kill()
        server.start()
        wire = Wire(server.s3_address, ACCESS_KEY, SECRET_KEY)
        self.assertEqual(self.listed(wire), set(kept))
        for key in kept:
            answer = wire.request("DELETE", f"/full/{key}")
            self.assertEqual(answer.status, 204, answer.text())
        self.assertEqual(self.listed(wire), set())
        wait_for(lambda: wire.request("PUT", "/full/again", body=BODY).status == 200, 30, "space to come back")
        self.assertEqual(wire.request("DELETE", "/full/again").status, 204)
        wire.close()

    def listed(self, wire):
        found, token = set(), None
        while True:
            query = {"list-type": 2, **({"continuation-token": token} if token else {})}
            text = wire.request("GET", "/full", query).text()
            found |= set(re.findall("<Key>(.*?)</Key>", text))
            token = (re.findall("<NextContinuationToken>(.*?)</NextContinuationToken>", text) or [None])[0]
            if not token:
                return found


class SharedDisk(unittest.TestCase):
    """The default layout: three drives and all volumes on one filesystem, and others write to it too."""

    def setUp(self):
        # ext4 gives back what the test before has deleted when its journal is written.
        subprocess.run(["sync", "-f", str(small_disk.mounted())], check=True)
        self.others = small_disk.Others(small_disk.mounted())
        self.server = StrataServer(environment={"STRATA_BUCKETS": "full", "STRATA_VOLUMES": "disk:4G",
                                                "AWS_ACCESS_KEY_ID": ACCESS_KEY, "AWS_SECRET_ACCESS_KEY": SECRET_KEY})
        self.server.data = small_disk.mounted() / self._testMethodName
        self.addCleanup(lambda: subprocess.run(["rm", "-rf", str(self.server.data)], check=True))
        self.addCleanup(self.others.free)
        self.addCleanup(self.server.__exit__)
        self.server.start()

    def wire(self):
        wire = Wire(self.server.s3_address, ACCESS_KEY, SECRET_KEY)
        self.addCleanup(wire.close)
        return wire

    def expect(self, status, answer):
        self.assertEqual(answer.status, status, answer.text())
        return answer

    def drives(self):
        drives = self.server.status()["store"]["drives"]
        self.assertTrue(all(drive["in_service"] for drive in drives), drives)
        return drives

    def write_volume(self, until=1 << 32):
        """From the first byte on, until it is refused; how much was taken."""
        with nbd_wire.Wire(self.server.nbd_socket, "disk") as disk:
            for at in range(0, until, len(BODY)):
                try:
                    disk.request(nbd_wire.WRITE, 0, at, BODY)
                except nbd_wire.RequestFailed as failed:
                    self.assertEqual(failed.error, errno.ENOSPC)
                    disk.request(nbd_wire.FLUSH)
                    return at
            disk.request(nbd_wire.FLUSH)
        return until

    def test_nobody_is_locked_out(self):
        wire = self.wire()
        for key in ("kept", "one", "two", "three", "tagged"):
            self.expect(200, wire.request("PUT", f"/full/{key}", body=BODY))
        self.expect(200, wire.request("PUT", "/full/tagged", {"tagging": ""}, b"<Tagging><TagSet><Tag><Key>a</Key>"
                                      b"<Value>b</Value></Tag></TagSet></Tagging>"))
        self.server.run_verb("snapshot", "create", "disk", "--name", "empty")
        begun = self.expect(200, wire.request("POST", "/full/parts", {"uploads": ""})).text()
        upload = re.search("<UploadId>(.*?)</UploadId>", begun).group(1)
        self.expect(200, wire.request("PUT", "/full/parts", {"partNumber": 1, "uploadId": upload}, BODY))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            written = pool.submit(self.write_volume)
            small = 0
            while not written.done():
                answer = wire.request("PUT", f"/full/small{small}", body=b"small")
                self.assertIn(answer.status, (200, 507), answer.text())
                small += answer.status == 200
        self.assertGreater(written.result(), 500 * MIB)
        self.drives()
        self.others.fill()
        self.refused(wire)
        self.expect(204, wire.request("DELETE", "/full/one"))
        self.others.fill()
        self.server.kill()
        self.server.start()
        wire = self.wire()
        self.refused(wire)
        self.expect(204, wire.request("DELETE", "/full/tagged", {"tagging": ""}))
        self.expect(204, wire.request("DELETE", "/full/parts", {"uploadId": upload}))
        self.others.fill()
        two = b"<Delete><Object><Key>two</Key></Object><Object><Key>three</Key></Object></Delete>"
        digest = base64.b64encode(hashlib.md5(two).digest()).decode()
        answer = wire.request("POST", "/full", {"delete": ""}, two, {"content-md5": digest})
        self.assertNotIn("<Error>", self.expect(200, answer).text())
        self.assertEqual(len(re.findall("<Key>", wire.request("GET", "/full", {"list-type": 2}).text())),
                         min(1000, small + 2))
        self.server.run_verb("snapshot", "delete", "empty")
        self.others.fill()
        self.server.run_verb("snapshot", "gc")
        self.write_volume(until=8 * MIB)  # what is allocated can be written
        self.others.fill()
        self.server.run_verb("volume", "delete", "disk")
        wait_for(lambda: wire.request("PUT", "/full/again", body=BODY).status == 200, 10, "room for new objects")
        self.assertFalse(any(drive["full"] for drive in self.drives()))

    def refused(self, wire):
        for body in (BODY, b"small"):
            self.expect(507, wire.request("PUT", "/full/new", body=body))
        self.expect(404, wire.request("GET", "/full/new"))
        self.assertEqual(self.expect(200, wire.request("GET", "/full/kept")).body, BODY)
        self.assertTrue(all(drive["full"] for drive in self.drives()))
        self.assertEqual(self.server.metric("strata_drive_full"), 1)

    def test_of_many_uploads_those_that_fit_succeed(self):
        body = BODY * 60

        def put(number):
            try:
                return s3.put_object(Bucket="full", Key=f"o{number}", Body=body)["ResponseMetadata"]["HTTPStatusCode"]
            except s3.exceptions.ClientError as refused:
                return refused.response["ResponseMetadata"]["HTTPStatusCode"]

        s3 = self.server.boto3()
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            answers = sorted(pool.map(put, range(8)))
        self.assertEqual(set(answers), {200, 507})
        self.assertGreaterEqual(answers.count(200), 3)
        self.drives()

    def test_uploads_that_stall_leave_room_for_others(self):
        wire = self.wire()
        host, port = self.server.s3_address.rsplit(":", 1)
        for number in range(190):
            head = wire._sign("PUT", f"/full/stalled{number}", "", {"content-length": str(100 * MIB)})
            stalled = socket.create_connection((host, int(port)), timeout=20)
            self.addCleanup(stalled.close)
            lines = "".join(f"{name}: {value}\r\n" for name, value in head.items())
            stalled.sendall(f"PUT /full/stalled{number} HTTP/1.1\r\n{lines}\r\n".encode() + BODY[:300_000])
        for _ in range(3):
            self.expect(200, wire.request("PUT", "/full/other", body=BODY))


class ManyClients(unittest.TestCase):
    """More is on its way at once than the disk has room for."""

    def begin(self, drives):
        self.mount = small_disk.mounted()
        self.others = small_disk.Others(self.mount)
        self.folders = [self.mount / "data" / f"drive{n}" for n in range(drives)]
        self.server = StrataServer(arguments=[part for folder in self.folders for part in ("--drive", str(folder))],
                                   environment={"STRATA_BUCKETS": "full"})
        self.server.data = self.mount / "data"
        self.addCleanup(subprocess.run, ["sync", "-f", str(self.mount)], check=True)
        self.addCleanup(subprocess.run, ["rm", "-rf", str(self.server.data)], check=True)
        self.addCleanup(self.others.free)
        self.addCleanup(self.server.__exit__)
        self.others.fill(leave=100 * MIB)
        self.server.start()

    def wire(self):
        wire = Wire(self.server.s3_address, ACCESS_KEY, SECRET_KEY)
        self.addCleanup(wire.close)
        return wire

    def free_bytes(self):
        disk = os.statvfs(self.mount)
        return disk.f_bavail * disk.f_frsize

    def put_until_refused(self, wire, name, body, kept):
        for number in range(1000):
            try:
                answer = wire.request("PUT", f"/full/{name}-{number}", body=body)
            except (ConnectionError, http.client.HTTPException):
                return  # killed, or refused before the body was sent
            if answer.status != 200:
                return self.assertEqual(answer.status, 507, answer.text())
            kept.append(f"{name}-{number}")

    def fill(self, body, meanwhile=lambda kept: None):
        kept = []
        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            clients = [pool.submit(self.put_until_refused, self.wire(), n, body, kept) for n in range(CLIENTS)]
            meanwhile(kept)
            for client in clients:
                client.result()
        return kept

    def start_read_and_empty(self, body, kept, refused_seconds=0):
        self.server.start()
        wire = self.wire()
        listed = re.findall("<Key>(.*?)</Key>", wire.request("GET", "/full", {"list-type": 2}).text())
        self.assertLessEqual(set(kept), set(listed))
        for key in listed:
            self.assertTrue(wire.request("GET", f"/full/{key}").body == body, key)
            wait_for(lambda: wire.request("DELETE", f"/full/{key}").status == 204, refused_seconds, "a delete")

    def keeps_a_sixteenth_free(self, drives, size):
        self.begin(drives)
        body = (BODY * 2)[:size]
        kept = self.fill(body)
        disk = os.statvfs(self.mount)
        # The indexes' tables and the filesystem's own records are what it is for.
        wait_for(lambda: self.free_bytes() >= disk.f_blocks * disk.f_frsize / 16 - 3 * MIB, 10, "a free sixteenth")
        answer = self.wire().request("DELETE", f"/full/{kept.pop()}")
        self.assertEqual(answer.status, 204, answer.text())
        self.server.kill()
        self.start_read_and_empty(body, kept)
        wait_for(lambda: self.free_bytes() >= 75 * MIB, 60, "space to come back")
        self.assertEqual(self.wire().request("PUT", "/full/again", body=body).status, 200)

    def test_bodies_in_the_index_of_one_drive(self):
        self.keeps_a_sixteenth_free(1, MIB)

    def test_bodies_in_the_indexes_of_three_drives(self):
        self.keeps_a_sixteenth_free(3, MIB)

    def test_bodies_in_files(self):
        self.keeps_a_sixteenth_free(3, MIB + 1)

    def test_a_start_after_another_program_took_the_last_block(self):
        self.begin(3)
        kept = self.fill(BODY)
        self.server.kill()
        self.others.fill()
        self.start_read_and_empty(BODY, kept)

    def test_a_start_after_a_kill_without_reserves_and_without_a_free_block(self):
        def kill_under_load(kept):
            wait_for(lambda: len(kept) >= 10, 60, "some objects")
            self.server.kill()

        self.begin(3)
        kept = self.fill(BODY, kill_under_load)
        for folder in self.folders:
            os.truncate(folder / "reserve", 0)
        subprocess.run(["sync", "-f", str(self.mount)], check=True)
        # XFS makes no file with less than about 200 KiB free, which is more than a drive can spare.
        self.others.fill(leave=MIB if self.mount.with_suffix(".xfs").exists() else 0)
        # The last blocks may be taken for a moment by the tables that let the first segment go.
        self.start_read_and_empty(BODY, kept, refused_seconds=30)
        wait_for(lambda: self.free_bytes() >= 15 * MIB, 60, "space to come back")


if __name__ == "__main__":
    if small_disk.mounted():
        unittest.main(verbosity=2)
    sys.exit(small_disk.run_on("tmpfs", SIZE, __file__, "DiskFull")
             or small_disk.run_on("ext4", SHARED_SIZE, __file__, "SharedDisk")
             or max(small_disk.run_on(kind, MANY_CLIENTS_SIZE, __file__, "ManyClients")
                    for kind in ("tmpfs", "ext4", "xfs")))

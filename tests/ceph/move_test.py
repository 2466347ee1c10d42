"""`strata move`: everything from drives into a cluster, and back. The commands are those of the manual."""

import contextlib
import errno
import json
import os
import pathlib
import random
import re
import shlex
import subprocess
import sys
import threading
import unittest
import urllib.request

import boto3
from azure.storage.blob import BlobServiceClient
from botocore.config import Config
from botocore.exceptions import ClientError

from ceph_cluster import POOL, CephCluster, missing_programs
from manual_page import PIECE, Reader, commands_of
from strata_server import BINARY, StrataServer, wait_for

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT))
from bench.common.nbd_wire import READ, TRIM, WRITE, RequestFailed, Wire  # noqa: E402

KIB, MIB = 1 << 10, 1 << 20
BODY = os.urandom(5 * MIB)
AZURE_KEY = "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw=="
DISKS = "/compute/v1/projects/any/zones/europe-west1-b/disks"
KEPT = ("name", "id", "size_bytes", "created_ms", "profile", "limits", "layers", "encrypted")


def manual_steps():
    """The commands of each block of the manual's section."""
    section = (ROOT / "docs/guides/ceph.md").read_text().partition("## Move from local drives")[2]
    return [commands_of(piece["code"], 0, False) for piece in PIECE.finditer(section) if piece["language"] == "sh"]


class Clients:
    """Of the server that runs in a data folder, with the built-in credentials."""

    def __init__(self, data):
        self.data = data
        self.listeners = json.loads(self.verb("status", "--json"))["listeners"]
        self.s3, self.ec2 = (
            boto3.client(name, endpoint_url="http://" + self.listeners["s3"], region_name="us-east-1",
                         aws_access_key_id="strata", aws_secret_access_key="strata-secret",
                         config=Config(retries={"total_max_attempts": 1})) for name in ("s3", "ec2"))
        self.azure = BlobServiceClient.from_connection_string(
            f"AccountName=devstoreaccount1;AccountKey={AZURE_KEY};"
            f"BlobEndpoint=http://{self.listeners['azure']}/devstoreaccount1;", retry_total=0)

    def verb(self, *words):
        run = subprocess.run([BINARY, *map(str, words), "--data", self.data], capture_output=True, text=True,
                             timeout=120)
        if run.returncode != 0:
            raise RuntimeError(run.stderr)
        return run.stdout

    def gce(self, path, body=None):
        request = urllib.request.Request(f"http://{self.listeners['gce']}{path}", body and json.dumps(body).encode(),
                                         {"Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=60) as answer:
            return json.load(answer)

    def wire(self, volume):
        return Wire(self.listeners["nbd_socket"], volume)

    def volumes(self):
        return json.loads(self.verb("volume", "list", "--json"))["volumes"]

    def fill(self):
        self.s3.create_bucket(Bucket="mine")
        self.s3.put_object(Bucket="mine", Key="large", Body=BODY)
        self.s3.put_object(Bucket="mine", Key="secret", Body=b"hidden", ServerSideEncryption="AES256")
        upload = self.s3.create_multipart_upload(Bucket="mine", Key="open")["UploadId"]
        self.s3.upload_part(Bucket="mine", Key="open", UploadId=upload, PartNumber=1, Body=BODY[:9000])
        pages = self.azure.create_container("pages").get_blob_client("disk")
        pages.create_page_blob(2 * MIB)
        pages.upload_page(BODY[:2 * MIB], 0, 2 * MIB)
        for _ in range(10):
            pages.create_snapshot()
        pages.upload_page(b"p" * 512, 1024, 512)

        self.verb("volume", "create", "db", "4M", "--layer", "meter")
        self.verb("volume", "create", "locked", "4M", "--encrypted")
        for name in ("db", "locked"):
            with self.wire(name) as wire:
                wire.request(WRITE, 0, 4096, BODY[:2 * MIB])
        self.verb("snapshot", "create", "db", "--name", "first")
        self.verb("volume", "create", "restored", "--from-snapshot", "first")
        image = self.data.parent / "image.raw"
        image.write_bytes(BODY[:4 * MIB])
        self.verb("volume", "create", "placed", "--image", image)
        tags = [{"ResourceType": "volume", "Tags": [{"Key": "team", "Value": "blue"}]}]
        made = self.ec2.create_volume(AvailabilityZone="us-east-1a", Size=4, VolumeType="io2", Iops=1000,
                                      TagSpecifications=tags)["VolumeId"]
        instance = re.search(r"i-\w+", self.verb("instance", "add", "node1"))[0]
        self.ec2.attach_volume(VolumeId=made, InstanceId=instance, Device="/dev/sdf")
        self.gce(DISKS, {"name": "data", "sizeGb": "10", "labels": {"team": "red"}})

    def see(self):
        """What clients see of all that."""
        pages = self.azure.get_blob_client("pages", "disk")
        first = next(iter(self.azure.get_container_client("pages").list_blobs(include=["snapshots"]))).snapshot
        upload = self.s3.list_multipart_uploads(Bucket="mine")["Uploads"][0]["UploadId"]
        seen = {
            "objects": [self.s3.get_object(Bucket="mine", Key=key)["Body"].read() for key in ("large", "secret")],
            "parts": self.s3.list_parts(Bucket="mine", Key="open", UploadId=upload)["Parts"],
            "pages": pages.download_blob().readall(),
            "changed pages": [(one.start, one.end) for one in pages.list_page_ranges(previous_snapshot=first)],
            "volumes": [{name: one.get(name) for name in KEPT} for one in self.volumes()],
            "snapshots": self.verb("snapshot", "list", "--json"),
            "EC2": self.ec2.describe_volumes(Filters=[{"Name": "tag:team", "Values": ["blue"]}])["Volumes"],
            "GCE": {name: self.gce(DISKS + "/data")[name] for name in ("id", "sizeGb", "labels")}}
        for name in ("locked", "restored", "placed"):
            with self.wire(name) as wire:
                seen[name] = wire.request(READ, length=4 * MIB)
        return seen


class Writers:
    """Write objects and a volume of 4 MiB until they are refused, and keep what was answered."""

    def __init__(self, s3, wire):
        self.keys, self.disk, self.refusals = set(), bytearray(wire.request(READ, length=4 * MIB)), []
        self.threads = [threading.Thread(target=self.put, args=[s3]), threading.Thread(target=self.write, args=[wire])]
        for thread in self.threads:
            thread.start()

    def put(self, s3):
        try:
            while True:
                key = f"late-{random.getrandbits(64)}"
                s3.put_object(Bucket="mine", Key=key, Body=b"late")
                self.keys.add(key)
        except ClientError as error:
            self.refusals.append(error.response["ResponseMetadata"]["HTTPStatusCode"])

    def write(self, wire):
        with wire:
            try:
                while True:
                    at, data = random.randrange(4 * MIB - 8 * KIB), os.urandom(random.randint(1, 8 * KIB))
                    if random.random() < 0.1:
                        wire.request(TRIM, 0, at, length=len(data))
                        data = bytes(len(data))
                    else:
                        wire.request(WRITE, 0, at, data)
                    self.disk[at:at + len(data)] = data
            except RequestFailed as failed:
                self.refusals.append(failed.error)

    def join(self):
        for thread in self.threads:
            thread.join(60)
        return sorted(self.refusals)


@unittest.skipIf(missing_programs(), missing_programs())
class Move(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.ceph = cls.enterClassContext(CephCluster())

    def pool(self, name):
        self.ceph.ceph("osd", "pool", "create", name, "8")
        self.ceph.ceph("osd", "pool", "application", "enable", name, "strata")
        return "ceph:" + name

    def server(self, *arguments, folder=None):
        return self.enterContext(StrataServer(folder, arguments, self.ceph.environment))

    def tool(self, *words):
        return subprocess.run(words, env={**os.environ, **self.ceph.environment}, capture_output=True, timeout=60,
                              check=True).stdout

    def test_the_steps_of_the_manual(self):
        reader = self.enterContext(contextlib.closing(Reader()))
        reader.run(f"export CEPH_CONF={self.ceph.environment['CEPH_CONF']}")
        reader.serve("strata serve")
        here = Clients(reader.folder / "strata-data")
        here.fill()
        before, keys = here.see(), set()
        self.assertEqual(before["changed pages"], [(1024, 1535)])
        self.assertEqual(len(before["EC2"][0]["Attachments"]), 1)
        for (*moving, serving), on_ceph in zip(manual_steps(), (True, False), strict=True):
            writers = Writers(here.s3, here.wire("db"))
            for step in moving:
                said = reader.run(step.command)
            self.assertEqual(writers.join(), [errno.EPERM, 503])
            self.assertEqual(here.see(), before)
            self.assertRaises(ClientError, here.ec2.create_volume, AvailabilityZone="us-east-1a", Size=1)
            for refused in ("volume delete db", "volume resize db 8M", "key create new", "instance add node2"):
                self.assertRaisesRegex(RuntimeError, "being moved", here.verb, *refused.split())

            reader.serve(serving.command)
            old, here = here, Clients(reader.folder / ("strata-data" if on_ceph else "new-data"))
            self.assertEqual(here.see(), before)
            self.assertEqual({one["on"] == "ceph" for one in here.volumes()}, {on_ceph})
            with here.wire("db") as wire:
                self.assertTrue(wire.request(READ, length=4 * MIB) == writers.disk)
            keys |= writers.keys
            pages = here.s3.get_paginator("list_objects_v2").paginate(Bucket="mine", Prefix="late-")
            self.assertEqual({one["Key"] for page in pages for one in page.get("Contents", [])}, keys)
            here.verb(*shlex.split(re.search(r"strata (volume create db .*)", said)[1]))
            self.assertTrue((old.data / "volumes/db/image").exists())
        self.assertNotIn(b"move", self.tool("rbd", "snap", "ls", POOL + "/db"))
        # Of BODY: the object, the pages once, and the snapshot of a volume.
        stored = sum(file.stat().st_size for file in here.data.glob("drive1/blobs/*/*"))
        self.assertLess(stored, len(BODY) + 5 * MIB)

    def check_only_reads(self, server, volume):
        self.assertRaises(ClientError, server.boto3().put_object, Bucket="mine", Key="late", Body=b"x")
        self.assertEqual(server.boto3().get_object(Bucket="mine", Key="large")["Body"].read(), BODY)
        with Wire(server.nbd_socket, "db") as wire:
            self.assertRaises(RequestFailed, wire.request, WRITE, 0, 0, b"late")
            self.assertTrue(wire.request(READ, length=len(volume)) == volume)
        self.assertIn("reads only", server.run_verb("health").stdout)
        self.assertIn("no change is taken", server.run_verb("status").stdout)

    def check_takes_changes(self, server, volume):
        server.boto3().put_object(Bucket="mine", Key="late", Body=b"x")
        self.assertEqual(server.boto3().get_object(Bucket="mine", Key="large")["Body"].read(), BODY)
        with Wire(server.nbd_socket, "db") as wire:
            self.assertTrue(wire.request(READ, length=len(volume)) == volume)
            wire.request(WRITE, 0, 0, volume[:512])

    def test_kills_and_cancels(self):
        place = self.pool("killed")
        old = self.server("--buckets", "mine", "--volumes", "db:5M")
        old.boto3().put_object(Bucket="mine", Key="large", Body=BODY)
        with Wire(old.nbd_socket, "db") as wire:
            wire.request(WRITE, 0, 0, BODY)
        old.run_verb("move", "--to", place)
        old.run_verb("worker", "pause", "move")
        volume = bytes(MIB) + b"new" + BODY[MIB + 3:]
        with Wire(old.nbd_socket, "db") as wire:
            wire.request(TRIM, length=MIB)
            wire.request(WRITE, 0, MIB, b"new")
        self.assertIn("paused", old.run_verb("move", "--finish", check=False).stderr)
        old.kill()
        old.start()
        self.check_only_reads(old, volume)
        self.assertRaisesRegex(RuntimeError, "unfinished copy", self.server_once, "--store", place)
        old.run_verb("worker", "resume", "move")
        self.assertIn("interrupted", old.run_verb("move").stdout)
        old.run_verb("move", "--finish")
        old.kill()
        old.start()
        self.check_only_reads(old, volume)

        self.assertEqual(old.run_verb("move", "--cancel").stderr, "")
        self.check_takes_changes(old, volume)
        self.assertRaisesRegex(RuntimeError, "unfinished copy", self.server_once, "--store", place)
        old.run_verb("move", "--to", place)
        old.run_verb("move", "--finish")
        new = self.server("--store", place)
        self.check_takes_changes(new, volume)
        self.assertIn("a server has started", old.run_verb("move", "--cancel").stderr)
        self.check_takes_changes(old, volume)
        self.assertIn("buckets already", old.run_verb("move", "--to", place, check=False).stderr)

        # Back, into the server's own folder.
        new.run_verb("move", "--to", str(new.data))
        new.run_verb("move", "--cancel")
        self.assertEqual(self.tool("rbd", "snap", "ls", "killed/db"), b"")
        new.run_verb("move", "--to", str(new.data))
        wait_for(lambda: new.run_verb("move", "--finish", check=False).returncode == 0, 60, "the end of the move")
        late = self.server("--store", place)
        self.check_only_reads(late, volume)
        new.stop()
        self.check_takes_changes(self.server(folder=new.folder), volume)
        other = self.server("--store", place)
        late.run_verb("move", "--cancel")
        self.check_takes_changes(other, volume)

    def test_the_sector_size_moves_there_and_back(self):
        place = self.pool("sectors")
        old = self.server()
        old.run_verb("volume", "create", "db", "1M", "--sector-size", "4096")
        old.run_verb("move", "--to", place)
        old.run_verb("move", "--finish")
        new = self.server("--store", place)
        new.run_verb("move", "--to", str(new.data))
        wait_for(lambda: new.run_verb("move", "--finish", check=False).returncode == 0, 60, "the end of the move")
        new.stop()
        shown = self.server(folder=new.folder).run_verb("volume", "show", "db", "--json")
        self.assertEqual(json.loads(shown.stdout)["sector_bytes"], 4096)

    def server_once(self, *arguments):
        server = StrataServer(None, arguments, self.ceph.environment)
        self.addCleanup(server.__exit__)
        server.start()

    def test_keys_that_are_kept_outside_stay_there(self):
        place = self.pool("keyless")
        old = self.server("--buckets", "mine")
        keys = ["--kms-key-file", str(old.folder / "keys")]
        old.stop()
        (old.data / "keys").rename(keys[1])
        old = self.server(*keys, folder=old.folder)
        old.boto3().put_object(Bucket="mine", Key="secret", Body=b"hidden", ServerSideEncryption="AES256")
        for to, where in ((place, ["--store", place]), (str(old.folder / "back/data"), [])):
            old.run_verb("move", "--to", to)
            wait_for(lambda: old.run_verb("move", "--finish", check=False).returncode == 0, 60, "the end of the move")
            self.assertIn(" ".join(keys), old.run_verb("move", "--finish").stdout)
            folder = None if where else pathlib.Path(to).parent
            with StrataServer(folder, where, self.ceph.environment) as stranger:
                self.assertRaises(ClientError, stranger.boto3().get_object, Bucket="mine", Key="secret")
            old = self.server(*where, *keys, folder=folder)
            self.assertEqual(old.boto3().get_object(Bucket="mine", Key="secret")["Body"].read(), b"hidden")


if __name__ == "__main__":
    unittest.main()

"""The data folders that the released programs wrote open whole, and go on working. released_data.py makes them."""

import datetime
import json
import shutil
import subprocess
import tempfile
import tomllib
import unittest

from botocore.exceptions import ClientError

from released_data import ARCHIVES, ENDS, READER, VOLUME_BYTES, WITHOUT_QUEUES, Writer, aws, body, on_ceph
from strata_server import StrataServer
from webhook_receiver import Receiver

RELEASES = tomllib.loads((ARCHIVES.parents[1] / "released/releases.toml").read_text())["release"]


def image(writes):
    content = bytearray(VOLUME_BYTES)
    for offset, size, byte in writes:
        content[offset:offset + size] = bytes([byte]) * size
    return content


class WrittenData(unittest.TestCase):
    """Compares a server with what a released program acknowledged."""

    maxDiff = None

    def check_bucket(self, s3, bucket, keys):
        listed = s3.list_object_versions(Bucket=bucket)
        self.assertEqual([(one["Key"], one["VersionId"], one["ETag"]) for one in listed["Versions"]],
                         [(key, one["id"], one["etag"]) for key in sorted(keys) for one in keys[key] if one["pieces"]])
        self.assertEqual([(one["Key"], one["VersionId"]) for one in listed.get("DeleteMarkers", [])],
                         [(key, one["id"]) for key in sorted(keys) for one in keys[key] if not one["pieces"]])
        current = [key for key in sorted(keys) if keys[key] and keys[key][0]["pieces"]]
        self.assertEqual([one["Key"] for one in s3.list_objects_v2(Bucket=bucket)["Contents"]], current)
        for key, versions in keys.items():
            if key not in current:
                self.assertRaisesRegex(ClientError, "NoSuchKey", s3.get_object, Bucket=bucket, Key=key)
            for one in (one for one in versions if one["pieces"]):
                name = {"Bucket": bucket, "Key": key, **({} if one is versions[0] else {"VersionId": one["id"]})}
                found = s3.get_object(**name)
                self.assertTrue(found["Body"].read() == body(one["pieces"]), name)
                self.assertEqual((found["Metadata"], s3.get_object_tagging(**name)["TagSet"]),
                                 (one["metadata"], one["tags"]), name)

    def check_objects(self):
        s3 = self.server.boto3()
        self.assertEqual([one["Name"] for one in s3.list_buckets()["Buckets"]], sorted(self.written["buckets"]))
        for bucket, keys in self.written["buckets"].items():
            self.check_bucket(s3, bucket, keys)
            if not on_ceph(self.server):
                self.server.run_verb("verify", bucket)
        self.assertEqual([one["UploadId"] for one in s3.list_multipart_uploads(Bucket="plain").get("Uploads", [])],
                         [one["upload"]["UploadId"] for one in self.written["uploads"]])
        reader = self.server.boto3(**READER)
        reader.head_object(Bucket="versions", Key="kept")
        self.assertRaisesRegex(ClientError, "AccessDenied", reader.delete_object, Bucket="versions", Key="kept")

    def check_volume(self):
        listed = json.loads(self.server.run_verb("snapshot", "list", "--json").stdout)["snapshots"]
        self.assertCountEqual([one["name"] for one in listed], self.written["snapshots"])
        exports = {"snap:" + name: writes for name, writes in self.written["snapshots"].items()}
        for export, writes in {"disk": self.written["volume"], **exports}.items():
            found = subprocess.check_output(["nbdcopy", self.server.nbd_uri(export), "-"], timeout=120)
            self.assertTrue(found == image(writes), export)

    def check_messages_and_events(self, webhook):
        sqs = aws(self.server, "sqs")
        queue = sqs.get_queue_url(QueueName="jobs")["QueueUrl"]
        found = sqs.receive_message(QueueUrl=queue, MaxNumberOfMessages=10, VisibilityTimeout=0)["Messages"]
        self.assertCountEqual([one["Body"] for one in found], self.written["messages"])
        sqs.send_message(QueueUrl=queue, MessageBody="one more")
        self.written["messages"].append("one more")
        while self.delivered != set(self.written["events"]):
            self.delivered.add(webhook.next().json()["Key"].removeprefix("plain/"))

    def move_clock_to(self, moment):
        ahead = datetime.datetime.fromisoformat(moment) - datetime.datetime.now(datetime.timezone.utc)
        self.server.run_verb("clock", "advance", f"{int(ahead.total_seconds()) + 3600}s")

    def check_and_use(self, server, written, commit):
        """The server is not started yet."""
        self.server, self.written, self.delivered = server, written, set()
        webhook = self.enterContext(Receiver())
        has_queues = commit not in WITHOUT_QUEUES
        if has_queues:
            self.server.arguments += ["--testing", "--webhook", "hook=" + webhook.url]
        self.addCleanup(self.server.stop)
        self.server.start()
        if has_queues and not on_ceph(self.server):
            self.move_clock_to(self.written["now"])

        def check_all():
            self.check_objects()
            self.check_volume()
            if has_queues:
                self.check_messages_and_events(webhook)

        check_all()
        writer = Writer(self.server, self.written)
        writer.complete_upload()
        writer.change_objects("today")
        writer.change_volume("today")
        self.server.run_verb("snapshot", "delete", "first")
        del self.written["snapshots"]["first"]
        if has_queues:
            writer.put("plain", "announced/today", 10, "today")
            self.written["events"].append("announced/today")
        for end in (self.server.kill, self.server.stop):
            end()
            self.server.start()
            check_all()


@unittest.skipUnless(shutil.which("nbdcopy") and shutil.which("qemu-io"), "nbdcopy or qemu-io is not installed")
class Folders(WrittenData):
    """Has a test for each release and way to end it."""

    def open_and_use(self, commit, how):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        subprocess.run(["tar", "-C", folder, "-xJf", ARCHIVES / f"{commit}-{how}.tar.xz"], check=True, timeout=120)
        server = StrataServer(folder=folder, arguments=["--multipart-expiry", "off"])
        self.check_and_use(server, json.loads((server.folder / "written.json").read_text()), commit)


for release in RELEASES:
    for how in ENDS:
        def test(self, commit=release["commit"], how=how):
            self.open_and_use(commit, how)
        setattr(Folders, f"test_{release['commit']}_{how}", test)


if __name__ == "__main__":
    unittest.main(verbosity=2)

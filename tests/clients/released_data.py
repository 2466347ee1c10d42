"""Makes the archives of a released program's data folder, one stopped and one killed, for released_data_test.py:

    STRATA_BINARY=that/program build/venv/bin/python3 tests/clients/released_data.py COMMIT

An archive has the folder `data`, and `written.json` with all that the program acknowledged."""

import json
import pathlib
import subprocess
import sys
import tempfile

import boto3

from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer
from webhook_receiver import Receiver

ARCHIVES = pathlib.Path(__file__).resolve().parent / "older_data"
ENDS = ("stopped", "killed")
WITHOUT_QUEUES = ("0967678", "863bbd8")
KIB, MIB = 1 << 10, 1 << 20
# On both sides of each size at which a release changed where it keeps a body.
SIZES = (0, 1, 511, 512, 4 * KIB, 128 * KIB, 128 * KIB + 1, MIB, MIB + 1)
PART_BYTES = 5 * MIB
VOLUME_BYTES = 4 * MIB
READER = {"access_key": "reader-key", "secret_key": "reader-secret-0123456789"}
# A message is kept for 14 days at most. So where there are queues, all is written this far in the future, and the test
# moves the clock there.
AHEAD = "18250d"


def body(pieces):
    """The bytes of a list of (name, size). They compress well, and still no 16 KiB are like any other."""
    def piece(name, size):
        return b"".join(f"{name} {at};".encode().ljust(64, b".") * 256 for at in range(size // (16 * KIB) + 1))[:size]

    return b"".join(piece(name, size) for name, size in pieces)


def aws(server, service):
    return boto3.client(service, endpoint_url=server.endpoint, region_name="us-east-1", aws_access_key_id=ACCESS_KEY,
                        aws_secret_access_key=SECRET_KEY)


def on_ceph(server):
    """Such a server's clock cannot be moved, and it has no `verify`."""
    return "cluster" in server.status().get("store", {})


def write_volume(server, volume, offset, size, byte):
    subprocess.run(["qemu-io", "-f", "raw", "-c", f"write -q -P {byte} {offset} {size}", "-c", "flush",
                    server.nbd_uri(volume)], check=True, timeout=120)


class Writer:
    """Changes a server's data, and keeps `written` up to date."""

    def __init__(self, server, written):
        self.server, self.written, self.s3 = server, written, server.boto3()

    def note(self, bucket, key, answer, pieces, **more):
        """A bucket's keys each have their versions, the newest first. pieces is None for a delete marker."""
        versions = self.written["buckets"][bucket].setdefault(key, [])
        if "VersionId" not in answer:
            versions.clear()
        versions.insert(0, {"id": answer.get("VersionId", "null"), "pieces": pieces, "etag": answer.get("ETag"),
                            "metadata": {}, "tags": [], **more})

    def put(self, bucket, key, size, turn, **options):
        pieces, metadata = [(f"{key} {turn}", size)], {"turn": turn}
        answer = self.s3.put_object(Bucket=bucket, Key=key, Body=body(pieces), Metadata=metadata,
                                    Tagging=f"turn={turn}", **options)
        self.note(bucket, key, answer, pieces, metadata=metadata, tags=[{"Key": "turn", "Value": turn}])

    def delete(self, bucket, key, version=None):
        answer = self.s3.delete_object(Bucket=bucket, Key=key, **({"VersionId": version} if version else {}))
        keys = self.written["buckets"][bucket]
        if version is None and answer.get("DeleteMarker"):
            self.note(bucket, key, answer, None)
        else:
            keys[key] = [one for one in keys[key] if one["id"] != (version or "null")]

    def begin_upload(self, key):
        upload = {"Bucket": "plain", "Key": key}
        upload["UploadId"] = self.s3.create_multipart_upload(**upload)["UploadId"]
        pieces = [(key + " first part", PART_BYTES), (key + " last part", 1000)]
        parts = []
        for number, piece in enumerate(pieces, 1):
            answer = self.s3.upload_part(**upload, PartNumber=number, Body=body([piece]))
            parts.append({"PartNumber": number, "ETag": answer["ETag"]})
        self.written["uploads"].append({"upload": upload, "parts": parts, "pieces": pieces})

    def complete_upload(self):
        last = self.written["uploads"].pop()
        answer = self.s3.complete_multipart_upload(**last["upload"], MultipartUpload={"Parts": last["parts"]})
        self.note("plain", last["upload"]["Key"], answer, last["pieces"])

    def change_objects(self, turn):
        """Also overwrites and deletes objects of the turn before."""
        earlier = sorted(key for key, versions in self.written["buckets"]["plain"].items() if versions)
        for key in earlier[::3]:
            self.delete("plain", key)
        for key, size in zip(earlier[1::5], SIZES[::-2]):
            self.put("plain", key, size, turn)
        for size in SIZES:
            self.put("plain", f"{turn}/{size}", size, turn)
        self.put("plain", f"{turn}/encrypted \u00e4", 100, turn, ServerSideEncryption="AES256")
        for key in ("kept", "hidden"):
            for size in (600, 200 * KIB):
                self.put("versions", key, size, turn)
        self.delete("versions", "hidden")
        self.delete("versions", "kept", self.written["buckets"]["versions"]["kept"][1]["id"])

    def change_volume(self, turn):
        """A volume or snapshot is the list of the writes that it has seen."""
        writes = self.written["volume"]

        def write(offset, size):
            writes.append((offset, size, len(writes) + 1))
            write_volume(self.server, "disk", *writes[-1])

        write(len(writes) * 300 * KIB, 600 * KIB)
        self.server.run_verb("snapshot", "create", "disk", "--name", turn)
        self.written["snapshots"][turn] = list(writes)
        write(writes[-1][0] + 8 * KIB, 4 * KIB)


def set_up(writer):
    writer.written.update(buckets={"plain": {}, "versions": {}}, uploads=[], volume=[], snapshots={})
    for bucket in writer.written["buckets"]:
        writer.s3.create_bucket(Bucket=bucket)
    writer.s3.put_bucket_versioning(Bucket="versions", VersioningConfiguration={"Status": "Enabled"})
    writer.server.run_verb("user", "create", "reader", "--policy", "AmazonS3ReadOnlyAccess",
                           "--access-key", READER["access_key"], "--secret-key", READER["secret_key"])
    writer.server.create_volume("disk", str(VOLUME_BYTES))
    writer.begin_upload("in parts")
    writer.complete_upload()


def leave_messages(writer):
    """Leaves messages in a queue, and events that their webhook has refused."""
    sqs = aws(writer.server, "sqs")
    queue = sqs.create_queue(QueueName="jobs")["QueueUrl"]
    sqs.send_message(QueueUrl=queue, MessageBody="done")
    done, = sqs.receive_message(QueueUrl=queue, WaitTimeSeconds=20)["Messages"]
    sqs.delete_message(QueueUrl=queue, ReceiptHandle=done["ReceiptHandle"])
    writer.written.update(messages=["one", "two", "three"], events=["announced/1", "announced/2"])
    for text in writer.written["messages"]:
        sqs.send_message(QueueUrl=queue, MessageBody=text)
    writer.s3.put_bucket_notification_configuration(Bucket="plain", NotificationConfiguration={"QueueConfigurations": [{
        "QueueArn": "arn:minio:sqs::hook:webhook", "Events": ["s3:ObjectCreated:*"],
        "Filter": {"Key": {"FilterRules": [{"Name": "prefix", "Value": "announced/"}]}}}]})
    for key in writer.written["events"]:
        writer.put("plain", key, 10, "second")
    writer.written["now"] = json.loads(writer.server.run_verb("clock", "--json").stdout)["now"]


def fill(server, webhook, end, has_queues):
    """Has a restart in the middle, so that the index has both older tables and a log to replay."""
    written = {}
    if has_queues:
        server.arguments += ["--testing", "--webhook", "hook=" + webhook]
    server.start()
    if has_queues and not on_ceph(server):
        server.run_verb("clock", "advance", AHEAD)
    set_up(Writer(server, written))
    for turn in ("first", "second"):
        writer = Writer(server, written)
        writer.change_objects(turn)
        writer.change_volume(turn)
        if turn == "first":
            assert server.stop() == 0
            server.start()
    writer.begin_upload("unfinished")
    if has_queues:
        leave_messages(writer)
    writer.put("plain", "last", 700, "second")
    if end == "killed":
        server.kill()
    else:
        assert server.stop() == 0
    (server.data / "clock").unlink(missing_ok=True)
    return written


def pack(server, written, name):
    (server.folder / "written.json").write_text(json.dumps(written))
    # Holes in the place of zeros keep the unpacking quick.
    subprocess.run(["find", server.data, "-type", "f", "-size", "+1M", "-exec", "fallocate", "--dig-holes", "{}", ";"],
                   check=True)
    subprocess.run(["tar", "-C", server.folder, "--sparse", "--sort=name", "--owner=0", "--group=0", "--numeric-owner",
                    "--exclude=reserve", "--exclude=*.sock", "--use-compress-program=xz -9", "-cf",
                    ARCHIVES / f"{name}.tar.xz", "data", "written.json"], check=True)


def make(commit, end):
    with tempfile.TemporaryDirectory(prefix="strata-") as folder, Receiver(status=503) as webhook:
        server = StrataServer(folder=folder)
        try:
            written = fill(server, webhook.url, end, commit not in WITHOUT_QUEUES)
        finally:
            server.stop()
        pack(server, written, f"{commit}-{end}")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    for one in ENDS:
        make(sys.argv[1], one)

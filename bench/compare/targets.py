"""What fio is aimed at: a bucket, a volume over NBD, a file or a device, a folder."""

import dataclasses
import http.client
import os
import urllib.parse

from bench.common.nbd_wire import REQUEST_BYTES_MAX, parse_address
from bench.common.processes import BenchError
from bench.compare import baseline, fio
from bench.compare.model import OBJECT, VOLUME, Point

REMOVE_TIMEOUT_SECONDS = 30
SECTOR_BYTES = 512


@dataclasses.dataclass
class Bucket:
    host: str  # HOST:PORT
    bucket: str
    access_key: str
    secret: str
    region: str = "us-east-1"
    https: bool = False

    @classmethod
    def from_environment(cls, url, bucket):
        """Any S3 endpoint, such as https://s3.us-east-1.amazonaws.com, with the AWS tools' variables."""
        parts = urllib.parse.urlsplit(url)
        if parts.scheme not in ("http", "https") or not parts.netloc:
            raise BenchError(f"{url} is no endpoint: it is http:// or https:// and a host")
        keys = [os.environ.get(name) for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")]
        if not bucket or not all(keys):
            raise BenchError("--s3-endpoint needs --bucket, and AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY "
                             "in the environment")
        return cls(parts.netloc, bucket, *keys, os.environ.get("AWS_DEFAULT_REGION", "us-east-1"),
                   parts.scheme == "https")

    def remove(self, sizes, presign, say):
        """Deletes what fio made: (prefix, bytes, count) of each kind. What cannot be deleted is told."""
        self.remove_keys([f"{prefix}{size}_{number * size}_{size}" for prefix, size, count in sizes
                          for number in range(count)], presign, say)

    def remove_keys(self, keys, presign, say):
        kind = http.client.HTTPSConnection if self.https else http.client.HTTPConnection
        connection, failed = kind(self.host, timeout=REMOVE_TIMEOUT_SECONDS), 0
        for key in keys:
            try:
                connection.request("DELETE", presign("DELETE", key))
                answer = connection.getresponse()
                answer.read()
                failed += answer.status not in (204, 404)
            except (OSError, http.client.HTTPException):
                failed += 1
                connection.close()
        connection.close()
        if failed:
            say(f"{failed} objects named o... could not be deleted from {self.bucket}")

    def url(self):
        return f"{'https' if self.https else 'http'}://{self.host}"

    def engine(self):
        return {"ioengine": "http", "http_mode": "s3", "https": "on" if self.https else "off",
                "http_host": self.host, "http_s3_region": self.region, "http_s3_keyid": self.access_key}

    def target(self, load, prefix):
        """For paced.py."""
        return {"kind": "bucket", "host": self.host, "https": self.https, "region": self.region,
                "access_key": self.access_key, "path": f"/{self.bucket}/{prefix}{load.bytes}"}

    def job(self, load, concurrency, seconds, count, prefix="o"):
        """`count` objects of the load's size; their names hold their place in the whole."""
        options = fio.load_options(load, concurrency, seconds)
        options |= self.engine() | {"filename": f"/{self.bucket}/{prefix}{load.bytes}"}
        if load.rw.startswith("rand"):
            options["size"] = count * load.bytes
        else:  # each process walks its own part
            options["size"] = options["offset_increment"] = max(1, count // concurrency) * load.bytes
        return fio.as_written(fio.Job(options, {"http_s3_key": self.secret}), load, concurrency)


class Blocks:
    """A disk, however it is reached."""

    program: str | None = None  # that runs its jobs in place of fio

    def engine(self):
        raise NotImplementedError

    def job(self, load, concurrency, seconds, span_bytes):
        depth, processes = (1, concurrency) if load.durable else (concurrency, 1)
        options = fio.load_options(load, processes, seconds) | self.engine() | {"iodepth": depth}
        pieces = -(-load.bytes // REQUEST_BYTES_MAX)
        options |= {"size": span_bytes, "bs": load.bytes // pieces // SECTOR_BYTES * SECTOR_BYTES}
        if load.durable:
            options["fsync"] = pieces
        if not load.rw.startswith("rand"):
            each = span_bytes // processes // load.bytes * load.bytes
            options["size"] = options["offset_increment"] = each
        return fio.as_written(fio.Job(options, pieces=pieces, program=self.program), load, concurrency, span_bytes)


@dataclasses.dataclass
class Nbd(Blocks):
    uri: str
    program: str | None = None

    def engine(self):
        return {"ioengine": "nbd", "uri": self.uri}

    def target(self):
        socket, export = parse_address(self.uri)
        return {"kind": "nbd", "socket": socket, "export": export}


@dataclasses.dataclass
class Disk(Blocks):
    """A file or a block device: past the page cache, or through it."""

    path: str
    direct: bool = True

    def engine(self):
        # To fio, a bare colon separates the names of several files.
        return {"ioengine": fio.disk_engine(), "filename": self.path.replace(":", "\\:"),
                **({"direct": 1} if self.direct else {"invalidate": 0})}

    def target(self):
        return {"kind": "file", "path": self.path, "direct": self.direct}


def object_point(load, concurrency, count, note="", share=1, **more):
    """share: of the seconds of a measurement. more: further fields of the Point."""
    def measure(stage, files):
        prefix = stage.note_objects(load, max(count, concurrency))
        job = stage.bucket.job(load, concurrency, stage.seconds * share, count, prefix)
        return fio.measure(stage, job, files, pids=stage.pids(OBJECT))
    return Point(load, OBJECT, concurrency, measure, note, **more)


def block_point(load, side, concurrency, note="", share=1, **more):
    def measure(stage, files):
        job = stage.blocks(side, load).job(load, concurrency, stage.seconds * share, stage.span_bytes)
        return fio.measure(stage, job, files, load.durable, stage.pids(side))
    return Point(load, side, concurrency, measure, note, **more)


def sweep(stage, one):
    """An operation of jobs.py on both sides over the levels, the sides in turn; on the raw file where it decides."""
    points = []
    for level in stage.levels(one.at_once):
        points += [object_point(one.objects, level, one.count), block_point(one.volume, VOLUME, level)]
        if level == one.at_once:
            points.append(baseline.point(one.volume, level))
    return points

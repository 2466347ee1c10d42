"""What fio is aimed at: a bucket, a volume over NBD, a file or a device, a folder."""

import dataclasses
import errno
import http.client
import os
import stat
import subprocess
import urllib.parse

from bench.common.nbd_wire import REQUEST_BYTES_MAX
from bench.common.processes import BenchError
from bench.compare import baseline, fio
from bench.compare.model import OBJECT, VOLUME, Point

REMOVE_TIMEOUT_SECONDS = 30
SECTOR_BYTES = 512
GUARD_SECONDS = 60
USAGE_STATUS = 2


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
        kind = http.client.HTTPSConnection if self.https else http.client.HTTPConnection
        connection, failed = kind(self.host, timeout=REMOVE_TIMEOUT_SECONDS), 0
        for prefix, size, count in sizes:
            for number in range(count):
                try:
                    connection.request("DELETE", presign("DELETE", f"{prefix}{size}_{number * size}_{size}"))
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

    def target(self, load, prefix):
        """For paced.py."""
        return {"kind": "bucket", "host": self.host, "https": self.https, "region": self.region,
                "access_key": self.access_key, "path": f"/{self.bucket}/{prefix}{load.bytes}"}

    def job(self, load, concurrency, seconds, count, prefix="o"):
        """`count` objects of the load's size; their names hold their place in the whole."""
        options = fio.load_options(load, concurrency, seconds)
        options |= {"ioengine": "http", "http_mode": "s3", "https": "on" if self.https else "off",
                    "http_host": self.host, "http_s3_region": self.region,
                    "http_s3_keyid": self.access_key, "filename": f"/{self.bucket}/{prefix}{load.bytes}"}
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
        export, _, socket = self.uri.removeprefix("nbd+unix:///").partition("?socket=")
        return {"kind": "nbd", "socket": socket, "export": export}


@dataclasses.dataclass
class Disk(Blocks):
    """A file or a block device: past the page cache, or through it."""

    path: str
    direct: bool = True

    def engine(self):
        return {"ioengine": fio.disk_engine(), "filename": self.path,
                **({"direct": 1} if self.direct else {"invalidate": 0})}

    def target(self):
        return {"kind": "file", "path": self.path, "direct": self.direct}


class Device:
    """A block device that is not ours and whose content is overwritten: the first part is used as it is, the
    rest for filesystems."""

    def __init__(self, stage, path):
        if not stat.S_ISBLK(os.stat(path).st_mode):
            raise BenchError(f"{path} is no block device")
        self._ask_guard(stage, path)
        try:
            # This claims it as mount does, so that nobody mounts it until the stage is left.
            claim = os.open(path, os.O_RDONLY | os.O_EXCL)
        except OSError as error:
            if error.errno != errno.EBUSY:
                raise
            raise BenchError(f"{path} is mounted or otherwise in use: nothing is done to it") from error
        stage.on_exit(os.close, claim)
        self.bytes = os.lseek(claim, 0, os.SEEK_END)
        if self.bytes < 2 * stage.span_bytes:
            raise BenchError(f"{path} is too small: {2 * stage.span_bytes} bytes are used of it")
        self.path, self.used = path, stage.span_bytes

    @staticmethod
    def _ask_guard(stage, path):
        asked = subprocess.run([stage.binary, "volume", "check-unused", os.path.abspath(path), "--data", stage.folder],
                               capture_output=True, text=True, errors="replace", env=stage.environment,
                               timeout=GUARD_SECONDS, check=False)
        if asked.returncode == USAGE_STATUS:  # --strata names an older version
            stage.say(f"{stage.binary} cannot check {path} for loop devices and programs that use it")
        elif asked.returncode != 0:
            raise BenchError(asked.stderr.strip().removeprefix("strata: ") + ": nothing is done to it")

    def raw(self):
        return Disk(self.path)

    def part(self, size_bytes):
        """Where a filesystem of this size may begin."""
        if self.used + size_bytes > self.bytes:
            raise BenchError(f"{self.path} has no room for another filesystem")
        first, self.used = self.used, self.used + size_bytes
        return first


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

"""Where the experiments run: a server of our own with a bucket and a volume, and a raw file beside them,
all on one disk, all removed at the end. Either side may be somebody else's: an S3 endpoint, or a StandIn."""

import collections
import contextlib
import http.client
import json
import os
import pathlib
import secrets
import shutil
import time
import urllib.parse

from bench.common.processes import BenchError, Child, storage_bytes
from bench.compare import baseline, costs, fio, metrics, mounts
from bench.compare.cloud_disk import profile_arguments
from bench.compare.model import CLOUD, MACHINE, MIB, OBJECT, RAW, VOLUME, Load
from bench.compare.stand_in import StandIn
from bench.compare.targets import Bucket, Disk, Nbd
from bench.object.presign import Presigner
from bench.object.scratch_server import control_status

READY_SECONDS = 120
CALM_SECONDS, SETTLE_SECONDS_MAX = 1.1, 3  # a drive looks twice a second whether it has been idle
NAME = "compare"  # of the bucket and of the volume
ACCESS_KEY = "compare"
QUICK_SPAN_BYTES = 256 * MIB
FULL_SPAN_BYTES = 2048 * MIB
ROOT = pathlib.Path(__file__).resolve().parents[2]
PUBLIC = json.dumps({"Version": "2012-10-17", "Statement": [{
    "Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{NAME}/*"}]})
WEBSITE = ('<WebsiteConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><IndexDocument>'
           "<Suffix>index.html</Suffix></IndexDocument></WebsiteConfiguration>")
FILL = Load("fill", "fill the disk", "write", MIB)
CLOUD_PROFILES = {OBJECT: "s3-standard", VOLUME: "gp3"}
CACHES = ("Caches are equal: on both sides and on the raw file, what is read comes from memory, and what is written "
          "goes past the page cache to the disk. Under a profile, the profile sets the time.")
FOREIGN_CACHES = "The caches of storage that is not Strata's are not known, and may differ from the other side's."


class Stage:
    """What rows are measured on. Leaving it stops and removes everything."""

    def __init__(self, options, folder, say, tools, job_bytes=None):
        """job_bytes: what a job of own_fio/ uses of the volume. It has no raw file."""
        self.options, self.say = options, say
        self.fio, self.for_nbd = tools.fio, tools.for_nbd
        self.folder = pathlib.Path(folder)
        self.seconds = options.seconds
        self.quick = options.quick
        self.profile = options.volume_profile
        self.span_bytes = job_bytes or (QUICK_SPAN_BYTES if options.quick else FULL_SPAN_BYTES)
        self._has_raw = not job_bytes
        self.environment = {key: value for key, value in os.environ.items()
                            if not key.startswith(("STRATA_", "MINIO_", "AWS_"))}
        self.binary = str(pathlib.Path(options.strata).absolute())
        self.volume_name, self.nbd_socket = NAME, None
        self.website = None  # HOST:PORT where our bucket is served unsigned, once it is public
        self._stack = contextlib.ExitStack()
        self._servers, self._admins = [], []  # the first has the bucket and the volumes; a second, the warm volume
        self.view, self.volumes = MACHINE, [NAME]
        self._made, self._demand = {}, None
        self._about = {"span_bytes": self.span_bytes, "volume_profile": self.profile or "local", "provisioned": True}

    def __enter__(self):
        try:
            self._find()
            self._fill()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self._stack.close()

    def on_exit(self, function, *arguments):
        """Something to undo at the end; the last made is undone first."""
        self._stack.callback(function, *arguments)

    def _find(self):
        """Both sides: ours, unless others are named."""
        endpoint, device = self.options.s3_endpoint, self.options.block_device
        self._sizes = set()
        self.device = StandIn(self, device) if device else None
        if endpoint:
            self.bucket = Bucket.from_environment(endpoint, self.options.bucket)
            self.on_exit(self._remove_objects)
        if not endpoint or not device:
            self._start()
        self._volume = self.device.blocks if device else self._nbd(self.nbd_socket)
        self._raw = Disk(str(self.folder / "raw.img"))
        self._about |= {"object_half": endpoint or "Strata", "block_half": device or "Strata",
                        "caches": FOREIGN_CACHES if endpoint or device else CACHES,
                        "raw_disk": baseline.WORDS if self._has_raw else "The raw disk was not measured."}

    def _serve(self, data, environment, *arguments):
        """Starts a server with one volume; its status."""
        self._stack.callback(shutil.rmtree, data, True)
        server = Child(
            [self.binary, "serve", "--data", data, "--admin", "127.0.0.1:0", "--nbd", "off", "--log-level", "warning",
             *arguments], data.with_suffix(".log"), environment | {"STRATA_VOLUMES": f"{NAME}:{self.span_bytes}"})
        self._stack.callback(server.stop)
        deadline = time.monotonic() + READY_SECONDS
        while not (status := control_status(data / "control.sock")):
            if not server.running() or time.monotonic() > deadline:
                raise BenchError("the server for the comparison did not start: " + server.tail())
            time.sleep(0.02)
        self._servers.append(server)
        self._admins.append(status["listeners"]["admin"])
        return status

    def _start(self):
        self.data, secret = self.folder / "data", secrets.token_hex(16)
        self._root = self.environment | {"STRATA_ROOT_USER": ACCESS_KEY, "STRATA_ROOT_PASSWORD": secret}
        status = self._serve(self.data, self._root | {"STRATA_BUCKETS": NAME}, "--s3", "127.0.0.1:0", "--website",
                             "127.0.0.1:0")
        self._check_durability(status)
        if not self.options.s3_endpoint:
            self.bucket = Bucket(status["listeners"]["s3"], NAME, ACCESS_KEY, secret)
            self.website = status["listeners"].get("website")
        if self.options.s3_profile:
            self._slow_down(self.options.s3_profile)
        self.nbd_socket = None if self.options.block_device else status["listeners"]["nbd_socket"]

    def _slow_down(self, name):
        """Gives our objects a cloud's times and rates."""
        mounts.run(self, self.binary, "profile", "set", name, "--data", self.data)
        self._about["s3_profile"] = costs.load()[name]["name"]

    def _check_durability(self, status):
        """Same durability is a condition of the comparison, so it is looked at, not assumed."""
        replicas = status["store"]["replicas"]
        if not status["durability"].startswith("strict") or replicas < 1:
            raise BenchError("the server responds to a write before it is flushed: "
                             f"{status['durability']}")
        self._about |= {"version": status["version"], "durability": status["durability"],
                        "replicas": replicas}

    def _fill(self):
        """Every byte of the volume and of the raw file is written once, so that neither is measured
        while its space is being allocated."""
        self._filled(self._volume, "volume")
        if self._has_raw:
            self._filled(self._raw, "raw")
        if self.profile and not self.device:
            mounts.run(self, self.binary, "volume", "set", NAME, *profile_arguments(self.profile), "--data", self.data)

    def _filled(self, blocks, name):
        job = blocks.job(FILL, 4, None, self.span_bytes)
        job.options |= {"end_fsync": 1}
        fio.execute(self.fio, job, self.folder / f"fill-{name}", fio.FILL_SECONDS, self.environment)
        return blocks

    def enter(self, view, demand=None):
        """Gives our sides the profiles of a view. On this machine they have those that the options name, if any.
        demand: what the cloud's volume is provisioned for."""
        if view == self.view and (view == MACHINE or demand == self._demand):
            return
        self.view = None  # until all is set
        self.profile = CLOUD_PROFILES[VOLUME] if view == CLOUD else self.options.volume_profile
        if self.ours(OBJECT):
            name = CLOUD_PROFILES[OBJECT] if view == CLOUD else self.options.s3_profile or "none"
            mounts.run(self, self.binary, "profile", "set", name, "--data", self.data)
        limits = profile_arguments(self.profile, demand if view == CLOUD else None)
        for name in self.volumes if self.ours(VOLUME) else ():
            mounts.run(self, self.binary, "volume", "set", name, *limits, "--data", self.data)
        self.view, self._demand = view, demand

    def settle(self):
        """Waits until our server writes no more, and gives the bytes that it wrote meanwhile. It collects the garbage
        of overwritten small objects as soon as it has been idle for a moment."""
        pids, begun = self.pids(OBJECT), time.monotonic()
        first = last = storage_bytes(pids)[1]
        changed = begun
        while pids and (now := time.monotonic()) < min(changed + CALM_SECONDS, begun + SETTLE_SECONDS_MAX):
            time.sleep(0.05)
            if (written := storage_bytes(pids)[1]) != last:
                last, changed = written, now
        return last - first

    def levels(self, decisive):
        """Operations at once; the one that the ratios are of is always among them."""
        return [decisive] if self.quick else sorted({1, 4, decisive, 64})

    def blocks(self, side, load):
        """Where a load runs. Objects are written past the page cache and read through it; so that blocks are too,
        reads have a volume and a raw file of their own, which lie in the page cache."""
        if load.reads_of_100() < 100 or self.device or side == VOLUME and self.profile:
            return self._raw if side == RAW else self._volume
        return self.once(f"warm-{side}", lambda: self._filled(self._warm(side), f"warm-{side}"))

    def _warm(self, side):
        if side == RAW:
            return Disk(str(self.folder / "warm.img"), direct=False)
        # The cache mode is a server's, not a volume's.
        status = self._serve(self.folder / "warm", self._root, "--s3", "127.0.0.1:0", "--replicas", "1", "--drive",
                             self.folder / "warm/drive", "--volume-cache", "page")
        return self._nbd(status["listeners"]["nbd_socket"])

    def _nbd(self, socket):
        return Nbd(f"nbd+unix:///{NAME}?socket={urllib.parse.quote(os.fsencode(socket))}", self.for_nbd)

    def ours(self, side):
        """Whether a server of our own works when a side is used."""
        return not {OBJECT: self.options.s3_endpoint, VOLUME: self.options.block_device, RAW: True}[side]

    def pids(self, side):
        """The servers that work when a side is used, if they are ours."""
        if not self.ours(side):
            return []
        return [server.pid for server in (self._servers if side == VOLUME else self._servers[:1])]

    def requests(self):
        """Our servers' own counts of requests."""
        out = collections.Counter()
        for admin in self._admins:
            out.update(metrics.requests(metrics.fetch(f"http://{admin}/metrics")))
        return out

    def requests_since(self, before):
        """What was counted since; only what changed."""
        return {name: count - before.get(name, 0) for name, count in self.requests().items()
                if count != before.get(name, 0)}

    def once(self, name, make):
        """What make() gave the first time it was asked for by this name, or its failure again."""
        if name not in self._made:
            try:
                self._made[name] = make()
            except BenchError as error:
                self._made[name] = error
        if isinstance(self._made[name], BenchError):
            raise self._made[name]
        return self._made[name]

    def forget(self, *folders):
        """Takes the files of folders out of the page cache, so that what is read next comes from the disk."""
        os.sync()  # only what is on the disk can be taken out
        for folder in folders:
            for file in (path for path in folder.rglob("*") if path.is_file()):
                with contextlib.suppress(FileNotFoundError), open(file, "rb") as opened:
                    os.posix_fadvise(opened.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)

    def tool_environment(self):
        """For our own Python programs."""
        return self.environment | {"PYTHONPATH": str(ROOT)}

    def presign(self, method, key, more=""):
        """The request target for a key of the bucket, or for the bucket itself, signed."""
        bucket = self.bucket
        sign = Presigner(bucket.host, bucket.access_key, bucket.secret, bucket.region)
        return sign.target(method, f"/{bucket.bucket}/{key}" if key else f"/{bucket.bucket}", more)

    def public(self):
        """Whether everybody may read our bucket and it is a website: made so the first time it is asked."""
        return bool(self.website) and self.once("public", self._publish)

    def _publish(self):
        """False from a server that knows no policies of buckets."""
        # A new bucket refuses a policy for everybody until its block of public access is taken away.
        for method, what, body in (("DELETE", "publicAccessBlock", None), ("PUT", "policy", PUBLIC),
                                   ("PUT", "website", WEBSITE)):
            connection = http.client.HTTPConnection(self.bucket.host, timeout=READY_SECONDS)
            connection.request(method, self.presign(method, "", f"{what}="), body)
            answer = connection.getresponse()
            text = answer.read()
            connection.close()
            if answer.status == 501:
                return False
            if answer.status not in (200, 204):
                raise BenchError(f"the bucket's {what} was refused: {answer.status} {text[:200]!r}")
        return True

    def put_objects(self, load, count, processes=8):
        """Makes the objects that reads of this size will ask for, and reads ours once, into the page cache."""
        self._sizes.add(("o", load.bytes, count))
        processes = max(number for number in range(1, processes + 1) if count % number == 0)
        for rw in ("write", "read") if self.ours(OBJECT) else ("write",):
            job = self.bucket.job(Load("fill", "", rw, load.bytes), processes, None, count)
            fio.execute(self.fio, job, self.folder / f"fill-{load.bytes}", fio.FILL_SECONDS, self.environment)

    def note_objects(self, load, count):
        """That a load uses so many objects, to be removed from a bucket that is not ours; how their names begin. One
        that only writes has names of its own, so that it takes nothing out of the cache that others read."""
        prefix = "o" if load.reads_of_100() else "ow"
        self._sizes.add((prefix, load.bytes, count))
        return prefix

    def _remove_objects(self):
        self.bucket.remove(self._sizes, self.presign, self.say)

    def describe(self):
        """What was held equal, as the servers themselves say it."""
        return self._about

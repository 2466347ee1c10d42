"""A real server on drives named a, b, c..., which can be unplugged, copied and put back, and a ledger of its writes."""

import json
import pathlib
import shutil
import signal
import subprocess

from s3_wire import Wire
from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, wait_for


class DriveRig:
    def __init__(self, test, drives, copies):
        self.server = StrataServer(environment={"STRATA_BUCKETS": "box"})
        test.addCleanup(self.server.__exit__)
        self.copies = copies
        self.refusal = ""
        for name in ("away", "backup"):
            (self.server.folder / name).mkdir()
        test.assertTrue(self.start(drives, "--replicas", str(copies)), self.refusal)

    def path(self, drive):
        return self.server.folder / drive

    def folder(self, drive):
        """Where the drive is now."""
        away = self.server.folder / "away" / drive
        return away if away.exists() else self.path(drive)

    def id_of(self, drive):
        return (self.folder(drive) / "identity").read_text().split("\ndrive ")[1].split()[0]

    def accept_loss(self, drives):
        """The options of a start that name these drives."""
        return [word for drive in drives for word in ("--accept-loss", self.id_of(drive))]

    def unplug(self, drive):
        self.path(drive).rename(self.server.folder / "away" / drive)

    def plug(self, drive):
        if self.folder(drive) != self.path(drive):
            self.folder(drive).rename(self.path(drive))

    def start(self, drives, *options):
        """With just these drives. False if the start is refused or killed."""
        self.server.stop()
        for name in ("server.log", "data/drives"):
            (self.server.folder / name).unlink(missing_ok=True)
        for drive in drives:
            self.plug(drive)
        self.server.arguments = ["--gce", "off", "--gcs", "off", "--azure", "off", *options,
                                 *[word for drive in drives for word in ("--drive", str(self.path(drive)))]]
        try:
            self.server.start()
        except RuntimeError:
            self.refusal = (self.server.log().splitlines() or [""])[-1]
            return False
        return True

    def is_running(self):
        return self.server.process.poll() is None

    def command(self, *words):
        """`strata drive WORDS`; False if it fails."""
        run = self.server.run_verb("drive", *map(str, words), check=False)
        self.refusal = run.stderr
        return run.returncode == 0

    def drives(self):
        run = self.server.run_verb("drive", "list", "--json", check=False)
        return json.loads(run.stdout)["drives"] if run.returncode == 0 else []

    def state_of(self, drive):
        return next(one["state"] for one in self.drives() if one["path"] == str(self.path(drive)))

    def pull(self, drive):
        """Unplugs it while the server runs."""
        def is_missed():
            self.server.run_verb("worker", "start", "return")
            return "folder is gone" in self.state_of(drive)
        self.unplug(drive)
        wait_for(is_missed, 60, f"drive {drive} to be missed")

    def settle(self):
        """Until no drive joins or leaves, or the server is gone."""
        for action in ("resume", "start"):
            self.server.run_verb("worker", action, "resync", check=False)
        wait_for(lambda: not any(one["joining"] or one["leaving"] for one in self.drives()), 60, "the resync")

    def back_up(self, drives):
        """A server that runs is frozen meanwhile."""
        running = self.is_running()
        if running:
            self.server.process.send_signal(signal.SIGSTOP)
            threads = pathlib.Path(f"/proc/{self.server.process.pid}/task")
            wait_for(lambda: all(") T " in (one / "stat").read_text() for one in threads.iterdir()), 60, "the freeze")
        for drive in drives:
            subprocess.run(["cp", "-a", "--sparse=always", self.folder(drive), self.server.folder / "backup"],
                           check=True, timeout=60)
        if running:
            self.server.process.send_signal(signal.SIGCONT)

    def restore(self, drives):
        """Exchanges the folders with those of the backup."""
        for drive in drives:
            live, kept, spare = self.folder(drive), self.server.folder / "backup" / drive, self.server.folder / "spare"
            live.rename(spare)
            kept.rename(live)
            spare.rename(kept)

    def lose_index(self, drive):
        shutil.rmtree(self.folder(drive) / "index")
        (self.folder(drive) / "reserve").touch()

    def content_of(self, drive):
        return {path: path.stat().st_mtime_ns for path in [self.folder(drive), *self.folder(drive).rglob("*")]}

    def statuses(self, method, keys):
        wire = Wire(self.server.s3_address, ACCESS_KEY, SECRET_KEY)
        try:
            return {key: wire.request(method, f"/box/{key}", body=b"x" * (method == "PUT")).status for key in keys}
        finally:
            wire.close()

    def put(self, prefix, count=12):
        """The keys that were acknowledged."""
        keys = [f"{prefix}{number}" for number in range(count)]
        return [key for key, status in self.statuses("PUT", keys).items() if status == 200]

    def reads(self, keys):
        """The statuses that they get."""
        return set(self.statuses("GET", keys).values())

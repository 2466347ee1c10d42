"""Snapshots end to end: taken, read over NBD, restored, killed in the middle; and PostgreSQL, of which a
snapshot under load comes up consistent."""

import glob
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import unittest

from strata_server import ACCESS_KEY, SECRET_KEY, StrataServer, wait_for

MIB = 1024 * 1024


def missing(*tools):
    absent = [tool for tool in tools if shutil.which(tool) is None]
    return ", ".join(absent) + " not installed" if absent else ""


def run_tool(*command, timeout=200):
    run = subprocess.run([str(c) for c in command], capture_output=True, text=True, timeout=timeout)
    if run.returncode != 0:
        raise RuntimeError(f"{command}: {run.stdout[-1500:]} {run.stderr[-1500:]}")
    return run.stdout


class Snapshots(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="strata-snap-"))
        self.server = StrataServer(environment={"STRATA_VOLUMES": "db:48M", "AWS_ACCESS_KEY_ID": ACCESS_KEY,
                                                "AWS_SECRET_ACCESS_KEY": SECRET_KEY})
        self.server.start()
        self.addCleanup(shutil.rmtree, self.folder)
        self.addCleanup(self.server.__exit__)

    def verb(self, *arguments, check=True):
        return self.server.run_verb("snapshot", *arguments, check=check)

    def write(self, volume, image, content):
        (self.folder / image).write_bytes(content)
        run_tool("nbdcopy", self.folder / image, self.server.nbd_uri(volume))

    def read(self, export):
        run_tool("nbdcopy", self.server.nbd_uri(export), self.folder / "out")
        return (self.folder / "out").read_bytes()

    @unittest.skipIf(missing("nbdcopy"), missing("nbdcopy"))
    def test_taken_read_restored_deleted(self):
        first = os.urandom(20 * MIB) + bytes(28 * MIB)
        self.write("db", "a", first)
        self.verb("create", "db", "--name", "one")
        second = bytearray(first)
        second[30 * MIB:30 * MIB + 5] = b"hello"
        self.write("db", "b", second)
        self.verb("create", "db", "--name", "two", "--urgent")
        self.assertEqual(self.read("snap:one"), first)
        self.assertEqual(self.read("snap:two"), bytes(second))
        listed = json.loads(self.verb("list", "--json").stdout)["snapshots"]
        self.assertEqual([s["name"] for s in listed], ["one", "two"])
        self.assertEqual(listed[0]["data_bytes"], 20 * MIB)
        diff = json.loads(self.verb("diff", "one", "two", "--json").stdout)
        self.assertEqual(diff["ranges"], [{"offset": 30 * MIB, "length": 512 * 1024}])
        self.verb("restore", "one", "copy")
        self.assertEqual(self.read("copy"), first)
        self.verb("restore", "two", "copy2", "--wait")
        self.verb("verify", "two")
        self.verb("delete", "one")
        self.verb("gc")
        self.assertEqual(self.read("copy2"), bytes(second))
        self.assertEqual(self.read("copy"), first)
        self.assertNotEqual(self.verb("show", "one", check=False).returncode, 0)
        self.assertNotEqual(self.verb("create", "db", "--name", "two", check=False).returncode, 0)
        objects = self.server.boto3().list_objects_v2(Bucket="strata-snapshots", Prefix="chunks/")
        self.assertEqual(objects["KeyCount"], 41)

    @unittest.skipIf(missing("nbdcopy"), missing("nbdcopy"))
    def test_another_bucket(self):
        content = os.urandom(48 * MIB)
        self.write("db", "a", content)
        self.verb("create", "db", "--name", "away", "--to", "s3://elsewhere/team")
        self.assertEqual(json.loads(self.verb("list", "--json").stdout)["snapshots"], [])
        self.verb("restore", "away", "copy", "--from", "s3://elsewhere/team")
        self.assertEqual(self.read("copy"), content)

    @unittest.skipIf(missing("nbdcopy"), missing("nbdcopy"))
    def test_another_endpoint(self):
        # Its own S3 port stands for the other server.
        self.server.boto3().create_bucket(Bucket="remote")
        place = f"s3://remote/a?endpoint={self.server.endpoint}"
        content = os.urandom(20 * MIB) + bytes(28 * MIB)
        self.write("db", "a", content)
        self.verb("create", "db", "--name", "one", "--to", place)
        self.write("db", "b", content[:-5] + b"hello")
        self.verb("create", "db", "--name", "two", "--to", place)
        self.assertNotEqual(self.verb("create", "db", "--name", "two", "--to", place, check=False).returncode, 0)
        listed = json.loads(self.verb("list", "--from", place, "--json").stdout)["snapshots"]
        self.assertEqual([s["name"] for s in listed], ["one", "two"])
        self.assertEqual(listed[1]["new_bytes"], 512 * 1024)
        self.verb("restore", "one", "copy", "--from", place)
        self.assertEqual(self.read("copy"), content)
        self.verb("verify", "two", "--from", place)
        self.verb("delete", "two", "--from", place)
        self.verb("gc", "--from", place)
        objects = self.server.boto3().list_objects_v2(Bucket="remote", Prefix="a/chunks/")
        self.assertEqual(objects["KeyCount"], 40)

    @unittest.skipIf(missing("nbdcopy"), missing("nbdcopy"))
    def test_killed_in_the_middle(self):
        content = os.urandom(48 * MIB)
        self.write("db", "a", content)
        self.verb("create", "db", "--name", "slow", "--rate", "4M", "--no-wait")
        def copying():
            answer = self.server.boto3().list_objects_v2(Bucket="strata-snapshots", Prefix="chunks/")
            return answer["KeyCount"] > 3
        wait_for(copying, 30, "some chunks")
        self.server.kill()
        self.server.start()
        self.assertEqual(json.loads(self.verb("list", "--json").stdout)["snapshots"], [])
        self.verb("create", "db", "--name", "again")
        self.assertEqual(self.read("snap:again"), content)
        # A restored volume goes on after a kill, and is never wrong.
        self.server.run_verb("worker", "rate", "hydration", "4M")
        self.verb("restore", "again", "copy")
        self.assertEqual(self.read("copy")[:MIB], content[:MIB])
        self.server.kill()
        self.server.start()
        self.server.run_verb("worker", "rate", "hydration", "none")
        self.assertEqual(self.read("copy"), content)


class OlderData(unittest.TestCase):
    """A data folder of the program before the bucket of snapshots was its own: there it was the root user's."""

    @unittest.skipIf(missing("nbdcopy"), missing("nbdcopy"))
    def test_its_snapshot_is_there_and_its_bucket_is_hidden(self):
        folder = pathlib.Path(tempfile.mkdtemp(prefix="strata-older-"))
        self.addCleanup(shutil.rmtree, folder)
        run_tool("tar", "-C", folder, "-xJf", pathlib.Path(__file__).parent / "older_data" / "snapshot.tar.xz")
        with StrataServer(folder=folder) as server:
            self.assertEqual(server.boto3().list_buckets()["Buckets"], [])
            listed = json.loads(server.run_verb("snapshot", "list", "--json").stdout)["snapshots"]
            self.assertEqual([s["name"] for s in listed], ["monday"])
            server.run_verb("snapshot", "restore", "monday", "copy")
            run_tool("nbdcopy", server.nbd_uri("copy"), folder / "out")
            lines = b"".join(b"%015d\n" % i for i in range(65536))
            self.assertEqual((folder / "out").read_bytes(), lines + bytes(MIB))


def postgres_bin():
    found = sorted(glob.glob("/usr/lib/postgresql/*/bin"))
    return pathlib.Path(found[-1]) if found else None


POSTGRES = ("" if postgres_bin() else "postgresql not installed") or missing(
    "nbdfuse", "losetup", "mkfs.ext4", "runuser") or ("" if os.geteuid() == 0 else "needs root") or (
        "" if os.path.exists("/dev/fuse") and os.path.exists("/dev/loop-control") else "no FUSE or loop devices")


class Mounted:
    """An export as a mounted filesystem: nbdfuse, a loop device, mount."""

    def __init__(self, folder, name, uri, format_it):
        self.file = folder / f"{name}.disk"
        self.mount = folder / f"{name}.mount"
        self.undo = []
        try:
            self._attach(uri, format_it)
        except BaseException:
            self.close()
            raise

    def _attach(self, uri, format_it):
        self.file.touch()
        self.mount.mkdir()
        # With several threads, nbdfuse 1.14 sometimes aborts on an assertion of its own under load.
        process = subprocess.Popen(["nbdfuse", "-s", str(self.file), uri])
        self.undo.append(lambda: process.wait(60))
        self.undo.append(lambda: run_tool("fusermount3", "-u", self.file))
        wait_for(lambda: os.path.getsize(self.file) > 0, 20, "nbdfuse")
        device = run_tool("losetup", "--find", "--show", self.file).strip()
        self.undo.append(lambda: run_tool("losetup", "--detach", device))
        if format_it:
            run_tool("mkfs.ext4", "-q", device)
        run_tool("mount", device, self.mount)
        self.undo.append(lambda: run_tool("umount", self.mount))

    def close(self):
        while self.undo:
            self.undo.pop()()


class Postgres:
    def __init__(self, folder, port):
        self.folder = folder / "pg"
        self.port = port
        self.bin = postgres_bin()

    def run(self, program, *arguments, timeout=120):
        return run_tool("runuser", "-u", "postgres", "--", self.bin / program, *arguments, timeout=timeout)

    def init(self):
        self.folder.mkdir()
        shutil.chown(self.folder, "postgres")
        self.run("initdb", "-D", self.folder, "--auth=trust", "--data-checksums")

    def start(self):
        options = f"-p {self.port} -k {self.folder} -c listen_addresses=''"
        self.run("pg_ctl", "-D", self.folder, "-w", "-t", "60", "-l", self.folder / "log", "-o", options, "start")

    def stop(self, mode="fast"):
        self.run("pg_ctl", "-D", self.folder, "-w", "-m", mode, "stop")

    def sql(self, text):
        return self.run("psql", "-h", self.folder, "-p", str(self.port), "-At", "-c", text, "postgres").strip()

    def bench(self, *arguments):
        return self.run("pgbench", "-h", self.folder, "-p", str(self.port), *arguments, "postgres")


@unittest.skipUnless(os.environ.get("STRATA_TEST_LARGE"), "a database under load: set STRATA_TEST_LARGE=1")
@unittest.skipIf(POSTGRES, POSTGRES)
class Database(unittest.TestCase):
    def test_a_snapshot_under_load_is_a_database(self):
        folder = pathlib.Path(tempfile.mkdtemp(prefix="strata-pg-"))
        os.chmod(folder, 0o755)
        self.addCleanup(shutil.rmtree, folder)
        seconds = int(os.environ.get("STRATA_TEST_SECONDS", "6"))
        with StrataServer(environment={"STRATA_VOLUMES": "db:512M"}) as server:
            disk = Mounted(folder, "db", server.nbd_uri("db"), True)
            self.addCleanup(disk.close)
            database = Postgres(disk.mount, 5433)
            database.init()
            database.start()
            try:
                database.bench("-i", "-s", "2", "-q")
                load = threading.Thread(target=database.bench, args=("-c", "4", "-T", str(seconds)))
                load.start()
                wait_for(lambda: int(database.sql("select count(*) from pgbench_history")) > 50, 30, "load")
                for name in ("one", "two"):
                    server.run_verb("snapshot", "create", "db", "--name", name)
                load.join()
            finally:
                database.stop("immediate")
            disk.close()
            server.run_verb("snapshot", "restore", "two", "copy")
            copy = Mounted(folder, "copy", server.nbd_uri("copy"), False)
            self.addCleanup(copy.close)
            restored = Postgres(copy.mount, 5434)
            (restored.folder / "postmaster.pid").unlink(missing_ok=True)
            restored.start()
            try:
                count = int(restored.sql("select count(*) from pgbench_history"))
                sums = restored.sql("select (select sum(abalance) from pgbench_accounts) = (select sum(delta) from "
                                    "pgbench_history) and (select sum(bbalance) from pgbench_branches) = (select "
                                    "sum(tbalance) from pgbench_tellers)")
                restored.run("pg_amcheck", "-h", restored.folder, "-p", "5434", "--install-missing", "postgres")
            finally:
                restored.stop()
            copy.close()
            self.assertGreater(count, 50)
            self.assertEqual(sums, "t")


if __name__ == "__main__":
    unittest.main()

"""One bad volume harms only itself, and everything that shows volumes names it."""

import json
import os
import shutil
import subprocess
import unittest
import urllib.request

from botocore.exceptions import ClientError
from ec2_test import client
from strata_server import StrataServer, wait_for


def fetch(url, body=None):
    request = urllib.request.Request(url, body and json.dumps(body).encode(), {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=60) as answer:
        return answer.read().decode()


@unittest.skipUnless(shutil.which("qemu-io"), "needs qemu-io")
class DamagedVolumes(unittest.TestCase):
    def setUp(self):
        self.server = StrataServer(arguments=["--volumes", "good:1M,bad:1M", "--gce", "127.0.0.1:0",
                                              "--gcs-clients", "local"])
        self.server.arguments += ["--replicas", "1", "--drive", str(self.server.folder / "drive")]
        self.addCleanup(self.server.__exit__)
        self.server.start()
        self.verb = self.server.run_verb
        self.volumes = self.server.data / "volumes"

    def states(self):
        return {one["name"]: one["state"] for one in self.server.status()["volumes"]}

    def io(self, volume, command="read 0 4k", works=True):
        run = subprocess.run(["qemu-io", "-f", "raw", "-c", command, self.server.nbd_uri(volume)],
                             capture_output=True, text=True, timeout=60)
        self.assertEqual(run.returncode == 0, works, run.stdout + run.stderr)
        return run.stderr

    def test_the_server_starts_and_the_volume_is_repaired(self):
        self.server.stop()
        os.truncate(self.volumes / "bad/image", 2 << 20)
        self.server.start()
        self.io("good")
        self.assertIn("damaged", self.io("bad", works=False))
        for words in (["status"], ["health"], ["volume", "list"], ["volume", "show", "bad"]):
            self.assertIn("should be 1048576", self.verb(*words).stdout)
        for words in (["volume", "attach", "bad"], ["volume", "export", "bad", str(self.server.folder / "out")],
                      ["snapshot", "create", "bad"]):
            self.assertIn("should be 1048576", self.verb(*words, check=False).stderr)
        said = self.verb("volume", "fsck", "bad", "--repair").stdout
        self.assertIn("checked: the length of the image", said)
        self.assertIn("one copy without checksums", said)
        self.io("bad")

    def test_a_volume_that_vanishes_while_served_is_named(self):
        disks = f"http://{self.server.status()['listeners']['gce']}/compute/v1/projects/demo/zones/us-central1-a/disks"
        fetch(disks, {"name": "disk", "sizeGb": "10"})
        (self.volumes / "disk/image").unlink()
        wait_for(lambda: self.server.metric("strata_volume_failed", volume="disk"), 30, "the server to notice")
        self.assertEqual(self.server.metric("strata_volumes_failed"), 1)
        self.assertIn("volume disk: missing", fetch(self.server.admin + "/health/ready"))
        self.assertEqual(json.loads(fetch(disks + "/disk"))["status"], "FAILED")
        ec2 = client(self.server, "ec2")
        impaired, = ec2.describe_volume_status(
            Filters=[{"Name": "volume-status.status", "Values": ["impaired"]}])["VolumeStatuses"]
        self.assertIn("is gone", impaired["Events"][0]["Description"])
        self.assertEqual(ec2.describe_volumes(VolumeIds=[impaired["VolumeId"]])["Volumes"][0]["State"], "error")
        ec2.delete_volume(VolumeId=impaired["VolumeId"])
        self.assertEqual(self.states(), {"bad": "ok", "good": "ok"})

    def test_a_repeated_creation_leaves_a_volume_without_an_id_its_record(self):
        self.repeat_the_creation_of_a_damaged_volume()

    def test_a_repeated_creation_does_not_double_a_renamed_volume_without_an_id(self):
        self.repeat_the_creation_of_a_damaged_volume("renamed")

    def repeat_the_creation_of_a_damaged_volume(self, new_name=None):
        tags = [{"Key": "team", "Value": "a"}]
        wish = {"AvailabilityZone": "us-east-1a", "Size": 1, "ClientToken": "once",
                "TagSpecifications": [{"ResourceType": "volume", "Tags": tags}]}
        made = client(self.server, "ec2").create_volume(**wish)["VolumeId"]
        if new_name:
            self.verb("volume", "rename", made, new_name)
        self.server.stop()
        metadata = self.volumes / (new_name or made) / "metadata"
        backup = metadata.read_bytes()
        metadata.write_text("damaged")
        shutil.rmtree(self.server.data / "volumes.known")
        self.server.start()
        self.assertRaises(ClientError, client(self.server, "ec2").create_volume, **wish)
        self.server.stop()
        metadata.write_bytes(backup)
        self.server.start()
        ec2 = client(self.server, "ec2")
        self.assertEqual(ec2.describe_volumes(VolumeIds=[made])["Volumes"][0].get("Tags"), tags)
        self.assertEqual(ec2.create_volume(**wish)["VolumeId"], made)

    def test_lost_folders_are_no_fresh_start(self):
        self.server.stop()
        shutil.rmtree(self.volumes)
        self.server.arguments += ["--init", '{"volumes": [{"name": "bad", "size": "1M"}]}']
        self.server.start()
        self.assertEqual(list(self.volumes.iterdir()), [])
        self.assertEqual(self.states(), {"bad": "missing", "good": "missing"})
        self.assertEqual(self.server.status()["warnings"], [])
        self.server.stop()
        shutil.rmtree(self.server.data)
        self.server.start()
        self.assertIn("the drives were used before", self.verb("status").stdout)
        drives = self.server.status()["store"]["drives"]
        self.server.stop()
        for drive in drives:
            shutil.rmtree(drive["path"])
        self.server.start()
        self.assertIn("all drives are new", self.verb("status").stdout)

    def test_damaged_files_of_snapshots(self):
        self.verb("worker", "pause", "hydration")
        for name in ("good", "bad"):
            self.io(name, "write -P 1 0 4k")
            self.verb("snapshot", "create", name, "--name", name + "-1")
        self.verb("snapshot", "restore", "bad-1", "lazy")
        self.verb("snapshot", "restore", "bad-1", "later")
        self.io("good", "write -P 2 0 4k")
        self.server.stop()
        (self.volumes / "bad/tracking").write_text("damaged")
        (self.volumes / "lazy/tracking").unlink()
        (self.volumes / "good/changes-1").unlink()
        (self.volumes / "later").rename(self.server.folder / "away")
        self.server.start()
        self.io("lazy", works=False)
        self.assertEqual(self.states(), {"bad": "failed", "good": "ok", "lazy": "failed", "later": "missing"})
        self.assertEqual(self.verb("volume", "fsck", "lazy", "--repair", check=False).returncode, 1)
        self.verb("volume", "fsck", "bad", "--repair")
        self.io("bad", "read -P 1 0 4k")
        (self.server.folder / "away").rename(self.volumes / "later")
        self.io("later", "read -P 1 0 4k")
        # That the changes are unknown must outlast a client's visit and a restart.
        self.io("good")
        self.server.stop()
        self.server.start()
        self.verb("snapshot", "create", "good", "--name", "good-2")
        self.verb("snapshot", "restore", "good-2", "copy")
        self.io("copy", "read -P 2 0 4k")

    def test_damaged_lists_are_set_aside(self):
        for name in ("bad", "good"):
            self.verb("volume", "export", name, "--vhost-user", str(self.server.folder / f"{name}.sock"))
        self.server.stop()
        (self.server.folder / "good.sock").unlink(missing_ok=True)
        exports = self.server.data / "vhost-user.json"
        exports.write_text(exports.read_text().replace('"bad"', "7"))
        (self.server.data / "ublk.json").write_text('{"version": 99}')
        (self.server.data / "image-tasks.json").write_text("{")
        self.server.start()
        self.assertTrue((self.server.folder / "good.sock").exists())
        self.assertEqual(len(self.server.status()["warnings"]), 3)


if __name__ == "__main__":
    unittest.main()

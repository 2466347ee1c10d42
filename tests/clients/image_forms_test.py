"""Every form of disk image is imported whole, or refused."""

import os
import shutil
import unittest

from ec2_images_test import convert
from ec2_test import Refusals, client
from strata_server import StrataServer, wait_for

FORMS = {"plain.qcow2": ("qcow2", ""), "old.qcow2": ("qcow2", "compat=0.10"),
         "subclusters.qcow2": ("qcow2", "extended_l2=on"),
         "fixed.vhd": ("vpc", "subformat=fixed,force_size=on"), "dynamic.vhd": ("vpc", "force_size=on"),
         "sparse.vmdk": ("vmdk", ""), "stream.vmdk": ("vmdk", "subformat=streamOptimized")}


@unittest.skipUnless(shutil.which("qemu-img"), "needs qemu-img")
class ImageForms(Refusals):
    @classmethod
    def setUpClass(cls):
        cls.server = StrataServer()
        cls.addClassCleanup(cls.server.__exit__)
        cls.server.start()
        cls.folder = cls.server.folder
        cls.content = os.urandom(1 << 19) + bytes(1 << 18) + os.urandom(1 << 18)
        (cls.folder / "raw").write_bytes(cls.content)
        for name, form in FORMS.items():
            convert(cls.folder / "raw", "raw", cls.folder / name, *form)
        cls.ec2, cls.s3 = client(cls.server, "ec2"), client(cls.server, "s3")
        cls.s3.create_bucket(Bucket="images")

    def refusal(self, name, content):
        (self.folder / name).write_bytes(content)
        before = sorted((self.server.data / "volumes").iterdir())
        run = self.server.run_verb("volume", "import", name, str(self.folder / name), check=False)
        self.assertEqual(run.returncode, 1)
        self.assertEqual(sorted((self.server.data / "volumes").iterdir()), before)
        return run.stderr

    def import_snapshot(self, name, length=None):
        self.s3.put_object(Bucket="images", Key=name, Body=(self.folder / name).read_bytes()[:length])
        task = self.ec2.import_snapshot(DiskContainer={"Url": f"s3://images/{name}"})["ImportTaskId"]

        def ended():
            found, = self.ec2.describe_import_snapshot_tasks(ImportTaskIds=[task])["ImportSnapshotTasks"]
            return found["SnapshotTaskDetail"]["Status"] != "active" and found["SnapshotTaskDetail"]
        return wait_for(ended, 60, "the task to end")

    def test_whole_images_are_imported(self):
        for name in FORMS:
            with self.subTest(name):
                self.server.run_verb("volume", "import", name, str(self.folder / name))
                self.assertTrue((self.server.data / "volumes" / name / "image").read_bytes() == self.content)

    def test_cut_images_are_refused(self):
        for name in FORMS:
            whole = (self.folder / name).read_bytes().rstrip(b"\0")
            for length in (50, len(whole) // 2, len(whole) - 1):
                with self.subTest(name, length=length):
                    self.refusal(f"{length}-{name}", whole[:length])

    def test_a_qcow2_with_a_damaged_table_is_refused(self):
        image = bytearray((self.folder / "plain.qcow2").read_bytes())
        first = int.from_bytes(image[40:48], "big")
        second = int.from_bytes(image[first + 1:first + 8], "big")
        image[second:second + 8] = image[second + 8:second + 16]
        self.assertIn("damaged", self.refusal("twice.qcow2", image))

    def test_import_snapshot_reads_no_other_file(self):
        convert(self.folder / "raw", "raw", self.folder / "flat.vmdk", "vmdk", "subformat=monolithicFlat")
        self.assertIn("needs other files", self.import_snapshot("flat.vmdk")["StatusMessage"])
        convert(self.folder / "raw", "raw", self.folder / "disk.qed", "qed", "")
        self.fails("InvalidParameterValue", self.import_snapshot, name="disk.qed")

    def test_import_snapshot_finds_the_format(self):
        for name, kind in (("raw", "RAW"), ("fixed.vhd", "VHD"), ("sparse.vmdk", "VMDK")):
            task = self.import_snapshot(name)
            self.assertEqual((task["Status"], task["Format"]), ("completed", kind))
        for name in ("fixed.vhd", "dynamic.vhd", "sparse.vmdk"):
            self.assertEqual(self.import_snapshot(name, 1 << 19)["Status"], "error")
        self.fails("InvalidParameterValue", self.import_snapshot, name="plain.qcow2")
        self.assertEqual(len(self.ec2.describe_snapshots()["Snapshots"]), 3)


if __name__ == "__main__":
    unittest.main()

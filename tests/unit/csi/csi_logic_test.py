"""The CSI driver's own decisions, without a server and without devices."""

import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

SOURCE = pathlib.Path(__file__).resolve().parents[3] / "deploy/kubernetes/csi"
stubs = tempfile.TemporaryDirectory()
unittest.addModuleCleanup(stubs.cleanup)
subprocess.run(["protoc", "-I", SOURCE, f"--python_out={stubs.name}", "csi.proto"], check=True, timeout=60)
sys.path[:0] = [str(SOURCE), stubs.name]

import csi_pb2 as pb  # noqa: E402
from strata_csi import __main__ as program  # noqa: E402
from strata_csi import listing, mounts, nbd_netlink, wishes  # noqa: E402
from strata_csi.errors import CallError, Code  # noqa: E402
from strata_csi.nbd_server import NbdExport  # noqa: E402
from strata_csi.node_name import NodeName  # noqa: E402
from strata_csi.rpc import Pending  # noqa: E402
from strata_csi.staged import Staged, StagedVolumes  # noqa: E402
from strata_csi.xml_answer import parse_answer  # noqa: E402

GIB = 2 ** 30


class Refusals(unittest.TestCase):
    def refused(self, code, call, *arguments):
        with self.assertRaises(CallError) as caught:
            call(*arguments)
        self.assertEqual(caught.exception.code, code, caught.exception)


class Answers(unittest.TestCase):
    def test_an_answer_is_bounded_before_it_is_parsed(self):
        self.assertEqual(parse_answer('<?xml version="1.0" encoding="UTF-8"?><a><b>é</b></a>'.encode())[0].text, "é")
        entities = '<!DOCTYPE a [<!ENTITY b "c">]><a>&b;</a>'
        for content in (b"<a>" * 5000 + b"</a>" * 5000, b"<a" + b"".join(b" b%d = ''" % n for n in range(5000)) + b"/>",
                        b"<a>" + b"x" * 2 ** 20 + b"</a>", entities.encode(), entities.encode("utf-16-le"), b"<a>"):
            self.assertRaises(ValueError, parse_answer, content)


class Wishes(Refusals):
    def size(self, required, limit=0, at_least=1):
        return wishes.gib_for(pb.CapacityRange(required_bytes=required, limit_bytes=limit), at_least)

    def test_sizes_are_whole_gib_within_what_is_asked_for(self):
        self.assertEqual([self.size(n) for n in (0, 1, GIB, GIB + 1, 2 ** 46)], [1, 1, 1, 2, 2 ** 16])
        self.assertEqual(self.size(GIB, 0, 7), 7)
        self.assertEqual(self.size(0, 3 * GIB), 1)
        self.refused(Code.OUT_OF_RANGE, self.size, GIB + 1, GIB + 2)
        self.refused(Code.OUT_OF_RANGE, self.size, GIB, 2 * GIB, 3)
        self.refused(Code.INVALID_ARGUMENT, self.size, 5, 4)
        self.refused(Code.INVALID_ARGUMENT, self.size, -1)

    def test_a_volume_that_is_there_fits_or_not(self):
        for gib, required, limit, fits in ((2, GIB, 0, True), (2, 3 * GIB, 0, False), (2, GIB, GIB, False),
                                           (2, 2 * GIB, 2 * GIB, True)):
            self.assertEqual(wishes.fits(gib, pb.CapacityRange(required_bytes=required, limit_bytes=limit)), fits)

    def test_parameters_become_those_of_ec2(self):
        got = wishes.wish({"type": "gp3", "iops": "3000", "throughput": "200", "fsType": "xfs", "encrypted": "true",
                           "csi.storage.k8s.io/pvc/name": "data"}, {"iops": "4000"})
        self.assertEqual(got.ec2, {"VolumeType": "gp3", "Iops": 4000, "Throughput": 200, "Encrypted": True})
        self.assertEqual((got.filesystem, got.tags), ("xfs", {"csi.storage.k8s.io/pvc/name": "data"}))
        self.assertEqual(wishes.wish({"encrypted": "false"}, {}).ec2, {"VolumeType": "gp3"})
        self.assertEqual(wishes.wish({"type": "gp2"}, {}).ec2, {"VolumeType": "gp2"})
        for wrong in ({"colour": "red"}, {"iops": "-1"}, {"iops": "1" * 10}, {"iops": "٣"}, {"encrypted": "yes"},
                      {"fsType": "ntfs"}, {"type": ""}, {"type": "x" * 33}):
            self.refused(Code.INVALID_ARGUMENT, wishes.wish, wrong, {})
        self.refused(Code.INVALID_ARGUMENT, wishes.wish, {}, {"encrypted": "true"})

    def test_one_node_at_a_time(self):
        kind = pb.VolumeCapability

        def ability(mode, **use):
            return kind(access_mode=kind.AccessMode(mode=kind.AccessMode.Mode.Value(mode)), **use)

        for mode in ("SINGLE_NODE_WRITER", "SINGLE_NODE_SINGLE_WRITER"):
            wishes.check_capabilities([ability(mode, block=kind.BlockVolume())])
        for wrong in ([], [ability("MULTI_NODE_MULTI_WRITER", block=kind.BlockVolume())], [ability("UNKNOWN")],
                      [ability("SINGLE_NODE_WRITER")],
                      [ability("SINGLE_NODE_WRITER", mount=kind.MountVolume(fs_type="ntfs"))]):
            self.refused(Code.INVALID_ARGUMENT, wishes.check_capabilities, wrong)


class Listing(Refusals):
    def test_pages_go_on_after_what_was_deleted(self):
        items = [{"id": f"vol-{n:017x}"} for n in (5, 3, 1, 4, 2)]
        first, token = listing.page(items, "id", "vol-", "", 2)
        self.assertEqual([item["id"][-1] for item in first], ["1", "2"])
        left = [item for item in items if item["id"] != token]
        rest, end = listing.page(left, "id", "vol-", token, 3)
        self.assertEqual(([item["id"][-1] for item in rest], end), (["3", "4", "5"], ""))
        self.refused(Code.ABORTED, listing.page, items, "id", "vol-", "invalid-token", 0)
        self.refused(Code.INVALID_ARGUMENT, listing.page, items, "id", "vol-", "", -1)


class Names(Refusals):
    def test_a_node_is_told_by_its_id(self):
        for name in (NodeName("worker-1"), NodeName("worker-1.example", "10.0.0.7"), NodeName("w", "fd00::7")):
            self.assertEqual(NodeName.parse(name.node_id()), name)
        for wrong in ("", "fake-node-id", "node/", "node/a/b/c", "node/a/10.0.0.1 ", "node/" + "a" * 300):
            self.assertIsNone(NodeName.parse(wrong))
        for name in (NodeName(""), NodeName("a b"), NodeName("a" * 256)):
            self.assertRaises(ValueError, name.node_id)

    def test_an_export_in_the_words_of_each_program(self):
        plain = NbdExport.at("strata.default", "vol-1", False)
        self.assertEqual(plain.uri(), "nbd://strata.default:10809/vol-1")
        self.assertEqual(plain.client_command("/dev/nbd0", 512),
                         ["nbd-client", "strata.default", "10809", "/dev/nbd0", "-N", "vol-1", "-b", "512"])
        self.assertEqual(NbdExport.at("[fd00::1]:99", "a/b", True).uri(), "nbds://[fd00::1]:99/a%2Fb")
        for address, name in (("", "v"), ("-h", "v"), ("host:1:2", "v"), ("host", ""), ("a b", "v")):
            self.refused(Code.INVALID_ARGUMENT, NbdExport.at, address, name, False)

    def test_no_volume_id_leads_out_of_the_folder(self):
        with tempfile.TemporaryDirectory() as folder:
            volumes = StagedVolumes(pathlib.Path(folder) / "state")
            for wrong in ("../x", "vol-../../x", "", "vol-0123456", "vol-01234567/..", "vol-01234567\n"):
                self.refused(Code.NOT_FOUND, volumes.load, wrong)
            kept = Staged("vol-01234567", device="/dev/nbd1", options=["noatime"])
            self.assertIsNone(volumes.load(kept.volume))
            volumes.save(kept)
            self.assertEqual(StagedVolumes(volumes.folder).load(kept.volume), kept)
            volumes.forget(kept.volume)
            volumes.forget(kept.volume)
            self.assertEqual(list(volumes.folder.iterdir()), [])


class Settings(unittest.TestCase):
    def test_the_manifest_takes_from_the_secret_what_the_manual_puts_there(self):
        manifest = (SOURCE.parent / "csi.yaml").read_text()
        manual = (SOURCE.parents[2] / "docs/guides/kubernetes.md").read_text()
        taken = re.findall(r"secretKeyRef: {name: strata-keys, key: ([a-z-]+)", manifest)
        self.assertEqual(sorted(taken), ["access-key", "endpoint", "nbd", "secret-key"])
        self.assertEqual(sorted(re.findall(r"--from-literal=([a-z-]+)=", manual)), sorted(taken))

    def test_without_settings_the_server_is_that_of_the_manifests(self):
        with mock.patch.dict(os.environ, clear=True), mock.patch.object(sys, "argv", ["strata_csi", "controller"]):
            given = program.options()
        self.assertEqual((given.endpoint, given.nbd), ("http://strata.default:9000", "strata.default:10809"))


class Parts(Refusals):
    def test_mounts_are_read_as_the_kernel_writes_them(self):
        text = ("36 35 7:0 / /mnt/a\\040b rw,noatime shared:1 master:2 - ext4 /dev/loop0 rw\n"
                "37 35 0:5 /nbd1 /pods/x ro - devtmpfs devtmpfs rw,size=4k\n")
        first, second = mounts.parse(text)
        self.assertEqual((first.number, first.point, first.options, first.source),
                         ("7:0", "/mnt/a b", ("rw", "noatime"), "/dev/loop0"))
        self.assertEqual((second.root, second.point), ("/nbd1", "/pods/x"))

    def test_netlink_attributes_come_back(self):
        packed = nbd_netlink.attribute(1, b"abc") + nbd_netlink.attribute(2, bytes(8))
        self.assertEqual(len(packed) % 4, 0)
        self.assertEqual(nbd_netlink.attributes(packed), {1: b"abc", 2: bytes(8)})
        self.assertEqual(nbd_netlink.attributes(b"\0\0\1\0rest"), {})

    def test_a_second_call_for_the_same_is_aborted(self):
        pending = Pending()
        with pending.hold("a"), pending.hold("b"):
            self.refused(Code.ABORTED, pending.hold("a").__enter__)
        with pending.hold("a"):
            pass


if __name__ == "__main__":
    unittest.main(verbosity=2)

"""What `strata volume attach` says when a mount is not what was asked for."""

import unittest

from attach_alone import WithoutServer


class Notices(WithoutServer):
    def test_a_filesystem_that_falls_back_to_reading(self):
        raw = self.folder / f"{self.name}.raw"
        self.tool("truncate", "-s", "16M", raw)
        for feature, said in ("^read-only", False), ("read-only", True):
            self.tool("mkfs.ext4", "-qF", raw)
            self.tool("tune2fs", "-O", feature, raw)
            process = self.begin("volume", "attach", raw, "--writable", "--mount", self.mount)
            printed = "".join(process.communicate(timeout=120))
            self.assertEqual(process.returncode, 0, printed)
            self.detach(raw)
            self.assertEqual("mounted read-only" in printed, said, printed)

    def test_json_calls_such_a_mount_read_only(self):
        raw = self.image()
        for feature, read_only in ("^read-only", False), ("read-only", True):
            self.tool("tune2fs", "-O", feature, raw)
            told = [self.attach(raw, "--mount", self.mount)["read_only"] for _ in range(2)]
            self.detach(raw)
            self.assertEqual(told, [read_only] * 2)

    def test_a_power_cut_of_a_device_speaks_of_no_virtual_machine(self):
        raw = self.image()
        data = self.attach(raw)["data"]
        self.strata("volume", "set", self.name, "--layer", "volatile-cache", "--data", data)
        told = self.strata("volume", "power-cut", self.name, "--data", data).stdout
        self.detach(raw)
        self.assertIn(f"cut off; end the programs that use it and run: strata volume attach {self.name}", told)


if __name__ == "__main__":
    unittest.main()

"""The files of `./dev release`: their names, their checksums, and the version and architecture inside each."""

import io
import json
import pathlib
import platform
import subprocess
import tarfile
import tempfile
import unittest
import zipfile

from artefacts import ROOT, build, run

VERSION = run(ROOT / "deploy/version.sh").strip()
MACHINE = platform.machine()
ARCHITECTURE = run("dpkg", "--print-architecture").strip()
WHEEL = f"strata_storage-{VERSION}-py3-none-manylinux_2_35_{MACHINE}.whl"
DEB = f"strata_{VERSION}_{ARCHITECTURE}.deb"
ARCHIVE = f"strata-{VERSION}-{MACHINE}.tar.zst"
IMAGES = {name: f"{name}-image-{VERSION}-{MACHINE}.tar" for name in ("strata", "strata-full", "strata-csi")}
FILES = [WHEEL, DEB, ARCHIVE, *IMAGES.values()]
OLDER = f"strata-0.0.1-{MACHINE}.tar.zst"


class Usage(unittest.TestCase):
    def test_an_option_or_a_second_folder_is_refused(self):
        for words in (["--full"], ["one", "two"]):
            done = subprocess.run([ROOT / "dev", "release", *words], capture_output=True, text=True, timeout=60)
            self.assertEqual((done.returncode, done.stderr), (2, "usage: ./dev release [FOLDER]\n"))


class Release(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = cls.enterClassContext(tempfile.TemporaryDirectory(prefix="strata release "))
        cls.folder = pathlib.Path(folder).resolve()
        (cls.folder / OLDER).write_text("left by an earlier run")
        cls.sums = build("release", cls.folder)

    def scratch(self):
        return pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def image(self, name):
        """Its tags, its configuration and its files."""
        with tarfile.open(self.folder / IMAGES[name]) as archive:
            [manifest] = json.load(archive.extractfile("manifest.json"))
            layer = tarfile.open(fileobj=io.BytesIO(archive.extractfile(manifest["Layers"][0]).read()))
            return manifest["RepoTags"], json.load(archive.extractfile(manifest["Config"])), self.enterContext(layer)

    def test_the_checksums_are_of_exactly_this_run_s_files(self):
        self.assertEqual(self.sums, self.folder / "SHA256SUMS")
        self.assertCountEqual([path.name for path in self.folder.iterdir()], [*FILES, OLDER, "SHA256SUMS"])
        checked = run("sha256sum", "--check", "--strict", "SHA256SUMS", cwd=self.folder)
        self.assertCountEqual(checked.splitlines(), [f"{name}: OK" for name in FILES])

    def test_the_archive_s_program_has_the_version_and_serves(self):
        top = self.scratch()
        run("tar", "--zstd", "-xf", self.folder / ARCHIVE, "--strip-components", "1", "-C", top)
        program = top / "bin/strata"
        self.assertEqual(run(program, "version"), f"strata {VERSION}\n")
        run(program, "exec", "--buckets", "trial", "--", program, "verify", "trial")

    def test_the_wheel_and_the_debian_package_state_the_version(self):
        with zipfile.ZipFile(self.folder / WHEEL) as wheel:
            metadata = wheel.read(f"strata_storage-{VERSION}.dist-info/METADATA").decode()
        self.assertIn(f"\nVersion: {VERSION}\n", metadata)
        self.assertEqual(run("dpkg-deb", "--field", self.folder / DEB, "Version", "Architecture"),
                         f"Version: {VERSION}\nArchitecture: {ARCHITECTURE}\n")

    def test_each_image_has_the_name_that_the_manifests_use_and_its_licences(self):
        for name, packages in {"strata": ["libc6"], "strata-full": ["libc6", "bash"],
                               "strata-csi": ["libc6", "e2fsprogs", "python3-grpcio"]}.items():
            with self.subTest(name):
                tags, config, files = self.image(name)
                self.assertEqual((tags, config["architecture"]), ([f"localhost/{name}:latest"], ARCHITECTURE))
                texts = {f"usr/share/doc/strata/licenses/{package}.txt" for package in packages}
                self.assertEqual({"usr/share/doc/strata/LICENSE", *texts} - set(files.getnames()), set())


if __name__ == "__main__":
    unittest.main(verbosity=2)

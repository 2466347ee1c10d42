"""A PEP 517 build backend without dependencies: builds the program, and packs it with its libraries and the
Python package strata_storage into one wheel."""

import base64
import hashlib
import os
import pathlib
import platform
import subprocess
import sys
import tarfile
import tempfile
import zipfile
from typing import Any

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
PACKAGE = "strata_storage"
DESCRIPTION = "An S3-compatible object server and a block-volume server in one program, with pytest fixtures"
ENTRY_POINTS = f"""[console_scripts]
strata = {PACKAGE}.program:main
strata-link = {PACKAGE}.link:main

[pytest11]
strata = {PACKAGE}.fixtures
"""
Settings = dict[str, Any] | None


def version() -> str:
    for line in (ROOT / "CMakeLists.txt").read_text().splitlines():
        if line.startswith("project(strata VERSION "):
            return line.split()[2]
    raise RuntimeError("CMakeLists.txt has no version of the project")


def metadata() -> str:
    return (f"Metadata-Version: 2.1\nName: strata-storage\nVersion: {version()}\nSummary: {DESCRIPTION}\n"
            "License: Apache-2.0; the bundled libraries and fio have their own, in strata_storage/bundle/share/doc\n"
            'Requires-Python: >=3.9\nRequires-Dist: tomli; python_version < "3.11"\n'
            'Provides-Extra: charts\nRequires-Dist: matplotlib; extra == "charts"\n'
            "Description-Content-Type: text/markdown\n\n"
            + (HERE / "README.md").read_text())


def tag() -> str:
    """The wheel needs as new a glibc as the system that builds it; for 2.36 see deploy/archive/older_glibc.py."""
    glibc = platform.libc_ver()[1].replace("2.36", "2.35").replace(".", "_")
    return f"py3-none-manylinux_{glibc}_{platform.machine()}"


def program(folder: pathlib.Path) -> None:
    """The program, the comparison and their libraries, below `folder`."""
    preset = os.environ.get("STRATA_PRESET", "release")
    subprocess.run([str(ROOT / "dev"), "build", preset], cwd=ROOT, check=True, stdout=sys.stderr)
    built = str(ROOT / f"build/{preset}")
    packages = f"source {ROOT}/tools/packages.sh && ensure_packages packaging"
    subprocess.run(["bash", "-c", packages], check=True)
    subprocess.run([str(ROOT / "deploy/archive/collect.sh"), built, str(folder)], check=True)


class Wheel:
    """A zip that ends with the list of its files and their digests."""

    def __init__(self, path: pathlib.Path) -> None:
        self.zip = zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED)
        self.info = f"strata_storage-{version()}.dist-info"
        self.record: list[str] = []

    def add(self, name: str, content: bytes, mode: int = 0o644) -> None:
        entry = zipfile.ZipInfo(name)
        entry.external_attr = (0o100000 | mode) << 16
        entry.compress_type = zipfile.ZIP_DEFLATED
        self.zip.writestr(entry, content)
        digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
        self.record.append(f"{name},sha256={digest},{len(content)}")

    def close(self) -> None:
        self.record.append(f"{self.info}/RECORD,,")
        self.zip.writestr(f"{self.info}/RECORD", "\n".join(self.record) + "\n")
        self.zip.close()


def build_wheel(wheel_directory: str, config_settings: Settings = None,
                metadata_directory: str | None = None) -> str:
    del config_settings, metadata_directory
    name = f"strata_storage-{version()}-{tag()}.whl"
    wheel = Wheel(pathlib.Path(wheel_directory) / name)
    with tempfile.TemporaryDirectory() as scratch:
        bundle = pathlib.Path(scratch)
        program(bundle)
        for path in sorted(p for p in bundle.rglob("*") if p.is_file()):
            wheel.add(f"{PACKAGE}/bundle/{path.relative_to(bundle)}", path.read_bytes(), path.stat().st_mode & 0o777)
    for path in [*sorted((HERE / PACKAGE).rglob("*.py")), HERE / PACKAGE / "py.typed"]:
        wheel.add(f"{PACKAGE}/{path.relative_to(HERE / PACKAGE)}", path.read_bytes())
    wheel.add(f"{wheel.info}/METADATA", metadata().encode())
    wheel.add(f"{wheel.info}/WHEEL",
              f"Wheel-Version: 1.0\nGenerator: strata\nRoot-Is-Purelib: false\nTag: {tag()}\n".encode())
    wheel.add(f"{wheel.info}/entry_points.txt", ENTRY_POINTS.encode())
    wheel.add(f"{wheel.info}/LICENSE", (ROOT / "LICENSE").read_bytes())
    wheel.close()
    return name


def build_sdist(sdist_directory: str, config_settings: Settings = None) -> str:
    del config_settings
    name = f"strata_storage-{version()}"
    listed = subprocess.run(["git", "ls-files", "-z"], cwd=ROOT, capture_output=True, check=True).stdout
    with tarfile.open(pathlib.Path(sdist_directory) / f"{name}.tar.gz", "w:gz") as archive:
        for path in filter(None, listed.decode().split("\0")):
            archive.add(ROOT / path, f"{name}/{path}")
        with tempfile.NamedTemporaryFile("w") as info:
            info.write(metadata())
            info.flush()
            archive.add(info.name, f"{name}/PKG-INFO")
    return f"{name}.tar.gz"


def link_checkout(site_packages: pathlib.Path) -> None:
    """Makes the checkout's package, without the program, known to a Python environment and to its pytest."""
    info = site_packages / f"{PACKAGE}-{version()}.dist-info"
    info.mkdir()
    (info / "METADATA").write_text(metadata())
    (info / "entry_points.txt").write_text(ENTRY_POINTS)
    (site_packages / f"{PACKAGE}.pth").write_text(f"{HERE}\n")
    # With this list, pip can replace it by the wheel.
    names = [f"{PACKAGE}.pth", *(f"{info.name}/{name}" for name in ("METADATA", "entry_points.txt", "RECORD"))]
    (info / "RECORD").write_text("".join(f"{name},,\n" for name in names))


if __name__ == "__main__":
    link_checkout(pathlib.Path(sys.argv[1]))

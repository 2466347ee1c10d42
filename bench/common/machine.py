"""The machine that the numbers belong to, and what else goes on there."""

import os
import pathlib
import platform
import re
import shutil
import subprocess


def describe(folder, tools):
    """tools: by name, the command that tells its version."""
    stat = os.stat(folder)
    return {
        "processor": _field("/proc/cpuinfo", "model name"),
        "cores": os.cpu_count(),
        "memory_bytes": int(_field("/proc/meminfo", "MemTotal").split()[0]) * 1024,
        "kernel": platform.release(),
        "disk": _disk(stat.st_dev),
        "filesystem": _filesystem(folder),
        "free_bytes": shutil.disk_usage(folder).free,
        "load_average": list(os.getloadavg()),
        "virtual": "hypervisor" in _field("/proc/cpuinfo", "flags").split(),
        "tools": {name: _version(asked) for name, asked in tools.items()},
    }


def _field(path, name):
    for line in pathlib.Path(path).read_text().splitlines():
        key, _, value = line.partition(":")
        if key.strip() == name:
            return value.strip()
    return ""


def _disk(device):
    block = pathlib.Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}")
    if not block.exists():
        return "unknown"
    name = block.resolve().name
    try:
        gib = int((block / "size").read_text()) * 512 / 2**30
    except OSError:
        return name
    return f"{name}, {gib:.0f} GiB"


def _filesystem(folder):
    """The type of the last mount among the innermost that hold the folder."""
    path, depth, kind = pathlib.Path(folder).resolve(), 0, "unknown"
    for line in pathlib.Path("/proc/self/mounts").read_text(errors="replace").splitlines():
        fields = line.split(" ")
        point = pathlib.Path(fields[1].replace("\\040", " "))
        if path.is_relative_to(point) and len(point.parts) >= depth:
            depth, kind = len(point.parts), fields[2]
    return kind


def _version(command):
    try:
        run = subprocess.run(command, capture_output=True, text=True, check=False, timeout=10)
    except (OSError, subprocess.TimeoutExpired):
        return "missing"
    line = (run.stdout + run.stderr).strip().partition("\n")[0]
    return line if re.search(r"\d[.-]\d", line) else _conda_package(command[0]) or line


def _conda_package(program: str) -> str:
    """Name and version of its package. conda-forge's Garage gives only a commit id itself."""
    path = pathlib.Path(shutil.which(program) or program)
    records = sorted(path.parent.parent.glob(f"conda-meta/{path.name}-[0-9]*.json"))
    return " ".join(records[0].name.rsplit("-", 2)[:2]) if records else ""

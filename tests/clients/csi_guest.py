"""Runs in the machine of csi_guest_test.py: a node plugin whose kernel has an NBD client.

csi_guest.py ADDRESS VOLUME: the server's NBD port, and a volume of 1 GiB. `mark` lets the test do something."""

import os
import pathlib
import subprocess
import sys
import tempfile

import csi_driver
from strata_server import wait_for

GIB = csi_driver.GIB


def mark(name):
    print(f"MARK {name}", flush=True)
    if sys.stdin.readline().strip() != "go":
        raise RuntimeError("the test is gone")


def expect(what, got, wanted):
    if got != wanted:
        raise AssertionError(f"{what}: {got}, expected {wanted}")


def unanswered_read():
    """Stops the server. A process whose read the kernel has sent to it."""
    mark("stop")
    reader = subprocess.Popen(["dd", "if=/dev/nbd0", "of=/dev/null", "bs=4096", "count=1", "iflag=direct"])
    reading_input = "0 0x0 "  # the system call's number, and the descriptor
    wait_for(lambda: pathlib.Path(f"/proc/{reader.pid}/syscall").read_text().startswith(reading_input)
             and pathlib.Path("/sys/block/nbd0/inflight").read_text().split()[0] != "0", 60, "the read to be sent")
    return reader


def main():
    address, volume = sys.argv[1:]
    folder = pathlib.Path(tempfile.mkdtemp(prefix="csi-"))
    driver = csi_driver.Driver(folder)
    words = ["node", "--node-name", "guest"]
    driver.start(words)
    staging, target = folder / "staging", folder / "pod"
    staging.mkdir()
    common = {"volume_id": volume, "staging_target_path": str(staging), "volume_capability": driver.ability()}
    try:
        for _ in range(2):
            driver.call("Node.NodeStageVolume", publish_context={"nbd": address, "export": volume}, **common)
            driver.call("Node.NodePublishVolume", target_path=str(target), **common)
        expect("connected", os.path.exists("/sys/block/nbd0/pid"), True)
        (target / "file").write_bytes(b"kept")
        os.sync()
        mark("grow")
        grown = driver.call("Node.NodeExpandVolume", volume_id=volume, volume_path=str(target),
                            capacity_range=driver.size(2))
        expect("size", grown.capacity_bytes, 2 * GIB)
        space = os.statvfs(target)
        expect("filesystem grew in use", space.f_blocks * space.f_frsize > 1.8 * GIB, True)
        driver.kill()
        reader = unanswered_read()
        driver.start(words)
        mark("continue")
        expect("status of a read that the server answers late", reader.wait(60), 0)
        driver.call("Node.NodePublishVolume", target_path=str(target), **common)
        expect("file", (target / "file").read_bytes(), b"kept")
        reader = unanswered_read()
        mark("kill")
        expect("status of a read that was lost with the server", reader.wait(90), 1)
        driver.call("Node.NodeUnpublishVolume", volume_id=volume, target_path=str(target))
        driver.call("Node.NodePublishVolume", target_path=str(target), **common)
        expect("file after a restart of the server", (target / "file").read_bytes(), b"kept")
        driver.call("Node.NodeUnpublishVolume", volume_id=volume, target_path=str(target))
        driver.call("Node.NodeUnstageVolume", volume_id=volume, staging_target_path=str(staging))
        expect("connected", [path for path in pathlib.Path("/sys/block").glob("nbd*/pid")], [])
        expect("state", os.listdir(driver.state), [])
    finally:
        driver.stop()
        print(driver.log()[-4000:])


if __name__ == "__main__":
    main()

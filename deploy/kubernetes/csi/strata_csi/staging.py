"""A volume from its export to a mounted filesystem of this node, and back. Every step looks at what is there, so that
each can be repeated after any failure."""

import logging
import os
import pathlib
import time
from typing import NoReturn

from . import filesystem
from .command import run, wait_until
from .devices import FuseLoop, KernelNbd, Method, choose, size_of
from .errors import CallError, Code, precondition
from .mounts import mount_at, places_of, unmount
from .nbd_server import NbdExport
from .staged import Staged, StagedVolumes

log = logging.getLogger(__name__)
WATCH_SECONDS = 10


class Staging:
    """Thread rule: one thread for each volume at a time, and one in watch()."""

    def __init__(self, folder: pathlib.Path, method: str, tls: bool) -> None:
        self.volumes = StagedVolumes(folder)
        self.wanted = method
        self.tls = tls
        self.kernel = KernelNbd(self.volumes)
        self.methods: dict[str, Method] = {"nbd": self.kernel, "fuse": FuseLoop(self.volumes)}

    def volumes_max(self) -> int:
        """How many this node can have; 0 if nothing limits them."""
        if choose(self.wanted, self.volumes) == "fuse":
            return 0
        return len([path for path in pathlib.Path("/sys/block").glob("nbd*")])

    def export(self, staged: Staged) -> NbdExport:
        return NbdExport.at(staged.nbd, staged.export, self.tls)

    def works(self, staged: Staged) -> bool:
        method = self.methods[staged.method]
        return method.connected(staged) and method.reaches_server(staged)

    def watch(self) -> NoReturn:
        """No call would come to free a pod that waits for a lost request: such a pod cannot even be killed."""
        while True:
            for volume in self.volumes.ids():
                try:
                    if (staged := self.volumes.load(volume)) and staged.method == "nbd":
                        self.kernel.fail_lost_requests(staged)
                except Exception as error:
                    log.warning("%s was not checked for lost requests: %s", volume, error)
            time.sleep(WATCH_SECONDS)

    def stage(self, staged: Staged) -> None:
        """As ensure(). Nothing is left if it fails: the orchestrator does not unstage what it could not stage."""
        try:
            self.ensure(staged)
        except Exception:
            try:
                if staged.formatting and self.methods[staged.method].connected(staged):
                    filesystem.wipe(staged.device)
                self.release(staged)
            except (CallError, OSError) as error:
                log.warning("%s stays connected: %s", staged.volume, error)
            raise

    def ensure(self, staged: Staged) -> None:
        """Connects and mounts what is not, or does not work any more. The volume stays known if that fails."""
        export = self.export(staged)
        if staged.method and not self.works(staged):
            self.disconnect(staged)
        if not staged.device:
            staged.method = choose(self.wanted, self.volumes)
            self.volumes.save(staged)
            try:
                self.methods[staged.method].connect(staged, export.exclusive())
                self.set_read_only(staged, False, False)  # its last user may have left the flag
                if staged.writable() and not self.methods[staged.method].takes_writes(staged):
                    raise CallError(Code.UNAVAILABLE, f"the server offers {staged.volume} read-only: another client "
                                                      "still writes to it, or the volume itself is read-only")
                self.volumes.save(staged)
            except Exception:
                self.disconnect(staged)
                self.volumes.save(staged)
                raise
        if staged.read_only and staged.block:
            self.set_read_only(staged, True, False)
        if not staged.block and mount_at(staged.staging) is None:
            self.mount(staged, export)

    def mount(self, staged: Staged, export: NbdExport) -> None:
        device = staged.device
        if staged.formatting:
            # This connection began it, and nobody else has written since.
            filesystem.wipe(device)
        kind = filesystem.kind_of(device)
        if not kind:
            if not staged.writable():
                raise precondition(f"no filesystem is found on {staged.volume}, and none is made for read-only use")
            filesystem.check_blank(device, export)
            staged.formatting = True
            self.volumes.save(staged)
            filesystem.make(device, staged.filesystem)
            staged.formatting = False
            self.volumes.save(staged)
            kind = staged.filesystem
        elif kind not in filesystem.MKFS:
            raise precondition(f"{staged.volume} has no filesystem that is known here, but {kind}")
        pathlib.Path(staged.staging).mkdir(0o750, parents=True, exist_ok=True)
        filesystem.mount(device, kind, staged.staging, [*staged.options, *(["ro"] if staged.read_only else [])])

    def release(self, staged: Staged) -> None:
        self.disconnect(staged)
        self.volumes.forget(staged.volume)

    def disconnect(self, staged: Staged) -> None:
        """Unmounts first. Of a device that does not work, only lost requests are waited for."""
        method = self.methods.get(staged.method)
        # The name of a device that is not ours any more may be another volume's.
        ours = method is not None and method.connected(staged)
        works = ours and self.works(staged)
        others = [place for place in places_of(staged.device) if place != staged.staging] if ours else []
        if others:
            # Also of a device that does not work: without its mount, a container of that pod that starts again would
            # write to a folder of this node.
            raise precondition(f"{staged.volume} is still in use at {others[0]}"
                               + ("" if works else ", where it does not work any more: delete that pod"))
        unmount(staged.staging, lazily=not works)
        if works:
            with open(staged.device, "rb") as disk:
                os.fsync(disk.fileno())
        if ours:
            self.set_read_only(staged, False, False)  # the flag would outlive the connection
        if method:
            method.disconnect(staged)
        staged.method = staged.device = staged.connection = ""
        staged.formatting = False

    def set_read_only(self, staged: Staged, wanted: bool, shared: bool) -> None:
        """Of a raw device, whose writers no mount option stops."""
        is_read_only = run("blockdev", "--getro", staged.device).strip() == "1"
        if is_read_only == wanted:
            return
        if shared:
            raise precondition(f"another pod has {staged.volume} {'for writing' if wanted else 'read-only'}")
        run("blockdev", "--setro" if wanted else "--setrw", staged.device)

    def grow(self, staged: Staged) -> int:
        """The device and its filesystem to the size that the volume has: in bytes."""
        size = self.export(staged).size()
        if size_of(staged.device) < size:
            self.methods[staged.method].resize(staged, size)
            if not wait_until(lambda: size_of(staged.device) >= size):
                raise CallError(Code.UNAVAILABLE, f"{staged.device} does not grow")
        if not staged.block and staged.writable():
            kind = filesystem.kind_of(staged.device)
            filesystem.grow(staged.device, kind, staged.staging)
        return size

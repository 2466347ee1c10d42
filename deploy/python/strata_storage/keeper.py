"""A small process between Python and the server, which ends the server when that Python has ended, however it did.

The kernel's PR_SET_PDEATHSIG alone would not do: it fires when the starting thread ends, and removes no folder.
launch.py runs this file as a script, and writes its orders to stdin."""

import ctypes
import json
import os
import signal
import subprocess
import sys

STOP_SECONDS = 40
POLL_SECONDS = 0.2
PR_SET_PDEATHSIG = 1
STOP_SIGNALS = {signal.SIGTERM, signal.SIGINT, signal.SIGHUP}


def start(command: list[str], environment: dict[str, str], ready_fd: int) -> "subprocess.Popen[bytes]":
    keeper = os.getpid()
    prctl = ctypes.CDLL(None).prctl

    def end_with_keeper() -> None:
        prctl(PR_SET_PDEATHSIG, ctypes.c_ulong(signal.SIGKILL))
        if os.getppid() != keeper:
            os._exit(1)
        signal.pthread_sigmask(signal.SIG_SETMASK, ())

    return subprocess.Popen([*command, "--ready-fd", str(ready_fd)], env=environment, stdin=subprocess.DEVNULL,
                            pass_fds=[ready_fd], preexec_fn=end_with_keeper)


def main() -> None:
    awaited = {signal.SIGCHLD, *STOP_SIGNALS}
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_BLOCK, awaited)
    orders = json.load(sys.stdin)
    server = start(orders["command"], orders["environment"], orders["ready_fd"])
    os.close(orders["ready_fd"])
    while server.poll() is None and os.getppid() == orders["parent"]:
        caught = signal.sigtimedwait(awaited, POLL_SECONDS)
        if caught is not None and caught.si_signo in STOP_SIGNALS:
            break
    server.terminate()
    try:
        server.wait(STOP_SECONDS)
    except subprocess.TimeoutExpired:
        server.kill()
        server.wait()
    # A living parent removes the folder itself, after it has read the log.
    if orders["temporary"] and os.getppid() != orders["parent"]:
        # Imported late, since every start waits for this script. As a script, it has no package to import from.
        import pathlib
        import runpy
        scratch = runpy.run_path(str(pathlib.Path(__file__).with_name("scratch.py")))
        scratch["remove"](pathlib.Path(orders["temporary"]))


if __name__ == "__main__":
    main()

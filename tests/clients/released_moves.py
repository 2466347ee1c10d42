"""Makes the archives of a released program's data folder, killed while its drives differ, for released_moves_test.py:

    STRATA_BINARY=that/program build/venv/bin/python3 tests/clients/released_moves.py COMMIT

| archive | what happened before the kill |
|---|---|
| replace | drive2 was unplugged, and drive4 has a part of what it held |
| add | drive4 was added, and has a part of its share |
| drain | drive1, one of four, has given a part of its share to the others |
| stale | drive2 was unplugged for the last two starts and their writes |

An unplugged drive is in `data/unplugged`. The worker `resync` is paused during a move."""

import json
import sys
import tempfile

from released_data import Writer, pack, set_up
from strata_server import StrataServer, wait_for

# The file `drives` has absolute paths. In an archive, this stands for the data folder.
DATA = "/DATA"


def drives(server):
    """Those that are members, or will be, by the names of their folders."""
    listed = json.loads(server.run_verb("drive", "list", "--json").stdout)["drives"]
    return {drive["path"].rpartition("/")[2]: drive for drive in listed if drive["id"]}


def wait_until_only(server, names):
    def serve():
        return {name: drive["in_service"] and not drive["leaving"]
                for name, drive in drives(server).items()} == dict.fromkeys(names, True)

    wait_for(serve, 120, f"{names} to be the only drives, and in service")


def replace_in_list(server, old, new):
    listed = server.data / "drives"
    if listed.exists():
        listed.write_text(listed.read_text().replace(str(old), str(new)))


def unplug(server, written):
    assert server.stop() == 0
    (server.data / "drive2").rename(server.data / "unplugged")
    server.start()
    Writer(server, written).change_objects("unplugged")


def begin_move(server, *command):
    """Lets it copy a part."""
    server.run_verb("worker", "rate", "resync", "64K")
    server.run_verb("drive", *command)
    wait_for(lambda: server.metric("strata_worker_bytes", worker="resync") > 0, 120, "the move to copy something")
    server.run_verb("worker", "pause", "resync")
    server.run_verb("worker", "rate", "resync", "default")


def replace(server, written):
    missing = drives(server)["drive2"]["id"]
    unplug(server, written)
    begin_move(server, "replace", missing, str(server.data / "drive4"))


def add(server, _):
    begin_move(server, "add", str(server.data / "drive4"))


def drain(server, _):
    server.run_verb("drive", "add", str(server.data / "drive4"))
    wait_until_only(server, ["drive1", "drive2", "drive3", "drive4"])
    assert server.stop() == 0
    server.start()
    begin_move(server, "drain", str(server.data / "drive1"))


def stale(server, written):
    unplug(server, written)
    server.kill()
    server.start()


def make(commit, change_drives):
    with tempfile.TemporaryDirectory(prefix="strata-") as folder, StrataServer(folder=folder) as server:
        written = {}
        set_up(Writer(server, written))
        Writer(server, written).change_objects("first")
        change_drives(server, written)
        Writer(server, written).change_objects("last")
        print(change_drives.__name__, {name: drive["state"] for name, drive in drives(server).items()})
        server.kill()
        assert ("\nnext " in (server.data / "drive3/identity").read_text()) == (change_drives is not stale)
        replace_in_list(server, server.data, DATA)
        pack(server, written, f"{commit}-{change_drives.__name__}")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    for one in (replace, add, drain, stale):
        make(sys.argv[1], one)

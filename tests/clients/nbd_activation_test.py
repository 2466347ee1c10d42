"""NBD on a socket that was opened before the server: what systemd does."""

import json
import shutil
import socket
import struct
import subprocess
import unittest

from strata_server import StrataServer


class ActivatedServer(StrataServer):
    """Started with a listening socket as descriptor 3, as sd_listen_fds(3) says."""

    def before_start(self):
        """The socket listens, and there is no server yet."""

    def begin(self):
        self.folder.mkdir(parents=True, exist_ok=True)
        self.path = self.folder / "given.sock"
        with socket.socket(socket.AF_UNIX) as listener, open(self.folder / "server.log", "ab") as log:
            listener.bind(str(self.path))
            listener.listen(8)
            self.before_start()
            # The shell's own number becomes the server's by exec.
            script = 'LISTEN_PID=$$ LISTEN_FDS=1 exec "$@" 3<&%d' % listener.fileno()
            self.process = subprocess.Popen(["sh", "-c", script, "sh", *self.command()],
                                            env=self.environment, stdout=log, stderr=log,
                                            stdin=subprocess.DEVNULL, pass_fds=[listener.fileno()])


@unittest.skipIf(shutil.which("nbdinfo") is None, "nbdinfo not installed")
class Activation(unittest.TestCase):
    def test_a_socket_handed_over_is_served(self):
        with ActivatedServer(environment={"STRATA_VOLUMES": "v:16M"}) as server:
            uri = f"nbd+unix:///v?socket={server.path}"
            size = subprocess.run(["nbdinfo", "--size", uri], capture_output=True, text=True, timeout=60)
            self.assertEqual(size.stdout.strip(), str(16 << 20), size.stderr)
            # The server's own socket is there too.
            subprocess.run(["nbdinfo", server.nbd_uri("v")], check=True, capture_output=True, timeout=60)

    @unittest.skipIf(shutil.which("qemu-img") is None, "qemu-img not installed")
    def test_verbs_find_volumes_on_whatever_socket_they_are_served(self):
        given = ActivatedServer(arguments=["--nbd-socket", "off"], environment={"STRATA_VOLUMES": "v:1M"})
        given.nbd_listen = "off"
        own = StrataServer(environment={"STRATA_VOLUMES": "v:1M"})
        # Longer than a socket's address, with what URIs and /proc encode.
        own.data = own.folder / "my data & caf\u00e9" / ("d" * 100) / "data"
        own.data.parent.mkdir(parents=True)
        for server in (given, own):
            with server:
                server.run_verb("volume", "export", "v", str(server.folder / "out"))
                self.assertEqual((server.folder / "out").stat().st_size, 1 << 20)


class EarlyClient(unittest.TestCase):
    """It waits in the socket, and is answered only when the start has made and removed all that it was to."""

    def size_for_early_client(self, server, export):
        """None if there is no such export."""
        early = self.enterContext(socket.socket(socket.AF_UNIX))

        def connect():
            early.settimeout(60)
            early.connect(str(server.path))
            early.sendall(struct.pack(">I8sII", 3, b"IHAVEOPT", 1, len(export)) + export)
        server.before_start = connect
        server.start()
        with early.makefile("rb") as stream:
            answer = stream.read(28)[18:]
        return struct.unpack(">QH", answer)[0] if answer else None

    def server(self, *arguments):
        server = ActivatedServer(arguments=arguments)
        self.addCleanup(server.__exit__)
        return server

    def test_it_finds_the_volumes_of_init(self):
        plan = {"volumes": [{"name": f"v{number}", "size": "1M"} for number in range(10)]}
        self.assertEqual(self.size_for_early_client(self.server("--init", json.dumps(plan)), b"v9"), 1 << 20)

    def test_it_gets_no_volume_that_an_unfinished_reset_removes(self):
        server = self.server("--testing")
        server.start()
        server.create_volume("v", "1M")
        server.stop()
        server.path.unlink()
        (server.data / "reset.begun").touch()
        self.assertIsNone(self.size_for_early_client(server, b"v"))


if __name__ == "__main__":
    unittest.main()

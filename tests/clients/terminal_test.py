"""A terminal gets colour and progress; a pipe gets neither, and the same words."""

import contextlib
import fcntl
import os
import re
import struct
import subprocess
import termios
import unittest

import boto3

from needs import needs
from strata_server import ACCESS_KEY, BINARY, SECRET_KEY, StrataServer

BOLD, RED, YELLOW, GREEN, END = "\x1b[1m", "\x1b[1;31m", "\x1b[33m", "\x1b[32m", "\x1b[0m"
TRICK = "a\x1b[35mb"


def setUpModule():
    global server
    server = unittest.enterModuleContext(StrataServer(arguments=["--buckets", "box", "--volumes", "db:4M"]))
    s3 = boto3.client("s3", endpoint_url=server.endpoint, aws_access_key_id=ACCESS_KEY,
                      aws_secret_access_key=SECRET_KEY, region_name="us-east-1")
    s3.put_object(Bucket="box", Key=TRICK, Body=b"x")
    with contextlib.suppress(s3.exceptions.NoSuchKey):
        s3.get_object(Bucket="box", Key="none")


def environment(variables):
    inherited = {name: value for name, value in os.environ.items()
                 if name != "NO_COLOR" and not name.startswith("STRATA_")}
    return {**inherited, "TERM": "xterm", "STRATA_DATA": str(server.data), **variables}


def on_terminal(*words, streams=("stdout", "stderr"), columns=200, **variables):
    """What a terminal gets of these streams, and then what a pipe gets of the other."""
    screen, terminal = os.openpty()
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("4H", 50, columns, 0, 0))
    ends = {name: terminal if name in streams else subprocess.PIPE for name in ("stdout", "stderr")}
    with subprocess.Popen([BINARY, *words], stdin=subprocess.DEVNULL, env=environment(variables), **ends) as process:
        os.close(terminal)
        shown = b""
        with open(screen, "rb", buffering=0) as reader, contextlib.suppress(OSError):  # EIO is the end
            while piece := reader.read(65536):
                shown += piece
        piped = b"".join(filter(None, process.communicate(timeout=60)))
    return (shown.replace(b"\r\n", b"\n") + piped).decode()


def without_progress(text):
    return re.sub(r"[^\n]*\r", "", text)


class Colour(unittest.TestCase):
    CASES = {
        "--help": f"{BOLD}Run a server:{END}",
        "volume": f"{BOLD}Subcommands:{END}",
        "volume show none": f"{RED}strata:{END} ",
        "volume list": f"{BOLD}NAME  ",
        "operations --api sts": f"{BOLD}API  ",
        "volume fsck db": f"{GREEN}clean{END}",
        "health": f"{GREEN}ready{END}",
        "verify box": f"{GREEN}all are good{END}",
        f"verify box/{TRICK}": f"{GREEN}all copies are good{END}",
        "trace --kept --status 200": f"{GREEN}200{END}",
        "trace --kept --status 404": f"{YELLOW}404{END}",
    }

    def test_a_terminal_gets_the_words_of_a_pipe_in_colour(self):
        for command, expected in self.CASES.items():
            with self.subTest(command):
                shown = without_progress(on_terminal(*command.split()))
                self.assertIn(expected, shown)
                self.assertEqual(re.sub("\x1b\\[(0|1|1;31|32|33)m", "", shown),
                                 on_terminal(*command.split(), streams=()))

    def test_status(self):
        shown = on_terminal("status")
        self.assertIn(f"{BOLD}drives{END}", shown)
        self.assertIn(f"{GREEN}in service{END}", shown)

    def test_it_can_be_switched_off(self):
        for variables in ({"NO_COLOR": "1"}, {"TERM": "dumb"}):
            for command in ("--help", "juggle", "volume list"):
                self.assertNotIn("\x1b", on_terminal(*command.split(), **variables))
        self.assertIn(BOLD, on_terminal("--help", NO_COLOR=""))

    def test_each_stream_decides_for_itself(self):
        self.assertNotIn("\x1b", on_terminal("volume", "list", streams=["stderr"]))
        self.assertNotIn("\x1b", on_terminal("juggle", streams=["stdout"]))

    def test_json_has_none_and_a_key_stays_escaped(self):
        self.assertNotIn("\x1b", on_terminal("verify", "box", "--json"))
        for words in (["verify", f"box/{TRICK}"], ["trace", "--kept"], [TRICK]):
            shown = on_terminal(*words)
            self.assertIn(r"a\x1b[35mb", shown)
            self.assertNotIn(TRICK, shown)

    def test_the_level_of_a_warning_in_the_log(self):
        def log(log_format):
            return on_terminal("exec", "--log-level", "warning", "--log-format", log_format, "--", "true",
                               STRATA_DATA="", STRATA_BUKETS="x")
        self.assertIn(f"{YELLOW}warning{END} variable.unknown", log("human"))
        self.assertRegex(log("json"), '^[^\x1b]*"variable.unknown"[^\x1b]*$')

    @needs("qemu-io")
    def test_the_result_of_a_test(self):
        shown = on_terminal("crash-test", "--fs", "none", "--size", "1M", "--states", "1", "--check", "true",
                            "--run", 'qemu-io -f raw -c "write 0 4k" "$CRASH_NBD"')
        self.assertIn(f"{GREEN}Passed:{END}", shown)


@needs("qemu-img")
class Progress(unittest.TestCase):
    def test_export_and_import(self):
        image = str(server.folder / "db.raw")
        for words, line, result in ((["export", "db", image], "exporting db", f"volume db is exported to {image}"),
                                    (["import", "copy", image], "importing copy",
                                     f"volume copy is imported from {image}")):
            shown = on_terminal("volume", *words)
            self.assertRegex(shown, rf"\r{line}: [\d.]+ \w*B written; ")
            self.assertRegex(shown, rf"\r +\r{re.escape(result)}\n$")

    def test_a_pipe_gets_none(self):
        image = str(server.folder / "piped.raw")
        self.assertEqual(on_terminal("volume", "export", "db", image, streams=["stdout"]),
                         f"volume db is exported to {image}\n")

    def test_a_line_does_not_wrap(self):
        shown = on_terminal("volume", "export", "db", str(server.folder / "narrow.raw"), columns=30)
        drawn = shown.split("\r")[1:-1]
        self.assertIn("exportin...", drawn[0])
        self.assertLess(max(map(len, drawn)), 30)


if __name__ == "__main__":
    unittest.main()

"""A mount namespace of a test file's own, and mounts and loop devices that end with their test."""

import ctypes
import os
import subprocess
import unittest

from attached_volume import why_not

CLONE_NEWNS = 0x00020000
# Copies of other tests' mounts would keep their devices in use.
FORGET = """awk '$1 ~ "^/dev/(loop|nbd|ublkb)" {print $2}' /proc/self/mounts | xargs -r umount -l"""


def enter_namespace():
    """Call it before there are threads."""
    if reason := why_not("mkfs.ext4"):
        raise unittest.SkipTest(reason)
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNS) != 0:
        raise unittest.SkipTest("no mount namespace of our own: " + os.strerror(ctypes.get_errno()))
    tool("mount", "--make-rprivate", "/")
    subprocess.run(["sh", "-c", FORGET], check=False, capture_output=True, timeout=20)


def tool(*command):
    run = subprocess.run([str(word) for word in command], capture_output=True, text=True, timeout=120)
    assert run.returncode == 0, f"{command}: {run.stderr}"
    return run.stdout.strip()


class Mounted:
    def __init__(self, point, *arguments):
        self.point, self.arguments = point, arguments

    def __enter__(self):
        self.point.mkdir(exist_ok=True)
        tool("mount", *self.arguments, self.point)
        return self.point

    def __exit__(self, *_):
        tool("umount", self.point)


class Loop:
    def __init__(self, *arguments):
        self.arguments = arguments

    def __enter__(self):
        self.device = tool("losetup", "--find", "--show", *self.arguments)
        return self.device

    def __exit__(self, *_):
        tool("losetup", "--detach", self.device)


class Holder:
    """A program that has done its work when it prints a line, and ends with its input."""

    def __init__(self, *command, first=""):
        self.command, self.first = [str(word) for word in command], first

    def __enter__(self):
        self.process = subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.process.stdin.write(self.first)
        self.process.stdin.flush()
        assert self.process.stdout.readline(), self.command
        return self.process

    def __exit__(self, *_):
        self.process.communicate(timeout=60)


def in_container(script, *arguments):
    """Holds what the script mounts, in a mount namespace that this process does not see."""
    return Holder("unshare", "--mount", "sh", "-c", f"{script} && echo done && exec cat", "sh", *arguments)


def qemu_writing(image, form="raw"):
    return Holder("qemu-io", "-f", form, image, first="length\n")

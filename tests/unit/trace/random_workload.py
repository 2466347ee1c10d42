"""Random system calls on a few names, by several threads: random_workload.py SEED THREADS. Many of them fail."""
import contextlib
import ctypes
import mmap
import os
import random
import socket
import struct
import sys
import threading

LIBC = ctypes.CDLL(None)
AT_FDCWD = -100
AT_SYMLINK_FOLLOW = 0x400
RWF_APPEND = 0x10


class Caller:
    def __init__(self, seed, alone):
        self.alone = alone
        self.random = random.Random(seed)
        self.files = [os.open(".", os.O_RDONLY)]

    def path(self):
        folders = ["", "", "", "a/", "b/", "a/b/", "./a/../", "/proc/self/cwd/", os.getcwd() + "//"]
        return self.random.choice(folders) + self.random.choice("abcdefgh")

    def any_path(self):
        """Calls outside the folder do not take turns, so only a single thread goes there."""
        return "../outside" + self.random.choice("12") if self.alone and self.random.random() < 0.2 else self.path()

    def file(self):
        return self.random.choice(self.files)

    def number(self):
        return self.random.choice([4096, 8192, self.random.randrange(1, 20000)])

    def data(self):
        return self.random.randbytes(self.number())

    def open(self):
        flags = os.O_RDWR | self.random.choice([0, 0, os.O_APPEND, os.O_TRUNC, os.O_EXCL])
        path, kind = (self.path(), os.O_CREAT) if self.random.randrange(8) else (".", os.O_TMPFILE)
        self.files.append(os.open(path, flags | kind, self.random.choice([0o644, 0o644, 0o400, 0o200])))
        if len(self.files) > 4:
            os.close(self.files.pop(0))

    def splice(self):
        source, sink = os.pipe()
        with open(source), open(sink):
            length = os.write(sink, self.data()[:4096])
            os.splice(source, self.file(), length, offset_dst=self.random.choice([None, self.number()]))

    # conda-forge's Python has neither of these two calls.
    def pwritev2(self):
        file, data = self.file(), self.data()
        buffer = ctypes.create_string_buffer(data)
        offset, flags = self.random.choice([-1, self.number()]), self.random.choice([0, RWF_APPEND])
        LIBC.pwritev2(file, struct.pack("PN", ctypes.addressof(buffer), len(data)), 1, ctypes.c_long(offset), flags)

    def copy_file_range(self):
        source, sink, length = self.file(), self.file(), ctypes.c_size_t(self.number())
        to = self.random.choice([None, ctypes.byref(ctypes.c_long(self.number()))])
        LIBC.copy_file_range(source, ctypes.byref(ctypes.c_long(0)), sink, to, length, 0)

    def store(self):
        with mmap.mmap(self.file(), 0) as mapping:
            mapping[self.random.randrange(len(mapping))] ^= 0x55

    def bind(self):
        with socket.socket(socket.AF_UNIX) as server:
            server.bind(self.path())

    def run(self):
        choice, long = self.random.choice, ctypes.c_long
        calls = [self.open] * 4 + [
            self.splice, self.bind,
            lambda: os.write(self.file(), self.data()),
            lambda: os.pwrite(self.file(), self.data(), self.number()),
            lambda: os.writev(self.file(), [self.data(), self.data()]),
            self.pwritev2,
            lambda: os.lseek(self.file(), self.number(), os.SEEK_SET),
            lambda: os.sendfile(self.file(), self.file(), 0, self.number()),
            self.copy_file_range,
            lambda: os.ftruncate(self.file(), self.number()),
            lambda: os.truncate(choice([self.path(), f"/dev/fd/{self.file()}"]), self.number()),
            lambda: LIBC.fallocate(self.file(), choice([0, 1, 3, 8, 16, 32]), long(self.number()), long(self.number())),
            lambda: os.fsync(self.file()),
            lambda: os.mkdir(self.path() + choice(["", "/"])),
            lambda: os.rmdir(self.path()),
            lambda: os.unlink(self.any_path()),
            lambda: os.unlink(self.path()),
            lambda: os.symlink(choice("abcdefgh"), self.path()),
            lambda: os.link(self.any_path(), self.any_path()),
            lambda: LIBC.linkat(0, b"/proc/self/fd/%d" % self.file(), AT_FDCWD, self.path().encode(),
                                AT_SYMLINK_FOLLOW),
            lambda: os.rename(self.any_path(), self.any_path()),
            lambda: LIBC.renameat2(AT_FDCWD, self.any_path().encode(), AT_FDCWD, self.path().encode(), choice([1, 2])),
            lambda: os.chmod(self.path(), choice([0o700, 0o755, 0o300]))]
        if self.alone:  # a store beyond the end of a file that another thread has shortened would be fatal
            calls.append(self.store)
        for _ in range(400):
            with contextlib.suppress(OSError, ValueError):
                choice(calls)()


if __name__ == "__main__":
    threading.excepthook = lambda error: (print(error, flush=True), os._exit(1))
    count = int(sys.argv[2])
    for index in range(count):
        threading.Thread(target=Caller(f"{sys.argv[1]}/{index}", alone=count == 1).run).start()

#!/usr/bin/env python3
"""Runs a command to which the kernel refuses io_uring, as containers do: python3 without_io_uring.py COMMAND...

The filter is a seccomp program; the command and all that it starts keep it.
"""

import ctypes
import errno
import os
import struct
import sys

PR_SET_NO_NEW_PRIVS = 38
PR_SET_SECCOMP = 22
SECCOMP_MODE_FILTER = 2
SECCOMP_RET_ALLOW = 0x7FFF0000
SECCOMP_RET_ERRNO = 0x00050000
LOAD_WORD = 0x20  # BPF_LD | BPF_W | BPF_ABS; the number of the call is the first word
JUMP_IF_EQUAL = 0x15  # BPF_JMP | BPF_JEQ | BPF_K
RETURN = 0x06  # BPF_RET | BPF_K
# io_uring_setup, io_uring_enter, io_uring_register: the same numbers on every machine.
REFUSED_CALLS = (425, 426, 427)


def instruction(code: int, value: int, if_true: int = 0, if_false: int = 0) -> bytes:
    return struct.pack("HBBI", code, if_true, if_false, value)


def refuse_calls(calls: tuple[int, ...], error: int) -> None:
    """From now on, for this process and those that it starts."""
    left = len(calls)
    program = instruction(LOAD_WORD, 0)
    for call in calls:
        program += instruction(JUMP_IF_EQUAL, call, if_true=left)
        left -= 1
    program += instruction(RETURN, SECCOMP_RET_ALLOW) + instruction(RETURN, SECCOMP_RET_ERRNO | error)
    code = ctypes.create_string_buffer(program, len(program))
    described = struct.pack("HxxxxxxP", len(program) // 8, ctypes.addressof(code))
    libc = ctypes.CDLL(None, use_errno=True)
    for arguments in ((PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0),
                      (PR_SET_SECCOMP, SECCOMP_MODE_FILTER, ctypes.c_char_p(described), 0, 0)):
        if libc.prctl(*arguments) != 0:
            raise OSError(ctypes.get_errno(), "prctl")


def refuse_io_uring(error: int = errno.EPERM) -> None:
    refuse_calls(REFUSED_CALLS, error)


if __name__ == "__main__":
    refuse_io_uring(int(os.environ.get("REFUSED_WITH", errno.EPERM)))
    os.execvp(sys.argv[1], sys.argv[1:])

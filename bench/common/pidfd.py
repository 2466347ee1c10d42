"""Descriptors of processes. conda-forge's Python lacks os.pidfd_open and signal.pidfd_send_signal."""

import ctypes
import os

_SEND_SIGNAL, _OPEN = 424, 434  # these system calls have the same numbers on x86-64 and arm64
_libc = ctypes.CDLL(None, use_errno=True)


def _call(*arguments: int) -> int:
    result: int = _libc.syscall(*map(ctypes.c_long, arguments))
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def of(pid: int) -> int:
    """A descriptor that becomes readable when the process has ended. The caller closes it."""
    return _call(_OPEN, pid, 0)


def send_signal(descriptor: int, number: int) -> None:
    _call(_SEND_SIGNAL, descriptor, number, 0, 0)

"""Disks with partition tables, and images of them, for the tests."""

import pathlib
import struct
import subprocess
import zlib

SECTOR = 512
MIB = 1 << 20


def qemu_img(*arguments: object, folder: pathlib.Path | None = None) -> None:
    subprocess.run(["qemu-img", *map(str, arguments)], cwd=folder, check=True, capture_output=True, timeout=60)


def boot_record(*entries: tuple[int, int, int]) -> bytes:
    """Of (type, first sector, sectors)."""
    table = b"".join(struct.pack("<B3xB3xII", 0, *entry) for entry in entries)
    return bytes(446) + table.ljust(64, b"\0") + b"\x55\xaa"


def write_mbr(disk: bytearray) -> dict[int, slice]:
    """For a disk of 16 MiB: partition 1, the extended partition 2, and in that 5 and 6. Gives their bytes."""
    unit = MIB // SECTOR
    for at, record in ((0, boot_record((0x83, unit, 4 * unit), (0x05, 5 * unit, 11 * unit))),
                       (5 * MIB, boot_record((0x83, unit, 4 * unit), (0x05, 5 * unit, 6 * unit))),
                       (10 * MIB, boot_record((0x83, unit, 4 * unit + 1)))):
        disk[at:at + SECTOR] = record
    return {1: slice(MIB, 5 * MIB), 5: slice(6 * MIB, 10 * MIB), 6: slice(11 * MIB, 15 * MIB + SECTOR)}


def write_gpt(disk: bytearray, sector: int = SECTOR) -> dict[int, slice]:
    """For a disk of 10 MiB or more: the partitions 1 and 3, called part1 and part3. Gives their bytes."""
    parts = {1: slice(MIB, 5 * MIB), 3: slice(5 * MIB, 9 * MIB)}
    entries = bytearray(128 * 128)
    for number, part in parts.items():
        struct.pack_into("<16s16sQQQ72s", entries, 128 * (number - 1), b"t" * 16, bytes([number]) * 16,
                         part.start // sector, part.stop // sector - 1, 0, f"part{number}".encode("utf-16-le"))
    last, length = len(disk) // sector - 1, len(entries) // sector
    disk[:SECTOR] = boot_record((0xee, 1, last))
    for here, other, table in ((1, last, 2), (last, 1, last - length)):
        header = bytearray(struct.pack("<8sIIIIQQQQ16sQIII", b"EFI PART", 0x10000, 92, 0, 0, here, other, 2 + length,
                                       last - length - 1, b"d" * 16, table, 128, 128, zlib.crc32(entries)))
        struct.pack_into("<I", header, 16, zlib.crc32(header))
        disk[here * sector:(here + 1) * sector] = header.ljust(sector, b"\0")
        disk[table * sector:table * sector + len(entries)] = entries
    return parts

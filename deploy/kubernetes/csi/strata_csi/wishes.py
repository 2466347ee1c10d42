"""What a claim asks for, as EC2's parameters. No I/O."""

import dataclasses
from collections.abc import Iterable, Mapping
from typing import Any

import csi_pb2 as pb

from .errors import CallError, Code, invalid, need

GIB = 2 ** 30
FILESYSTEMS = ("ext4", "xfs")
FS_TYPE = "fsType"
# EC2's own is gp2, for which neither IOPS nor throughput can be asked.
USUAL_TYPE = "gp3"
# What external-provisioner tells with --extra-create-metadata.
ABOUT_CLAIM = "csi.storage.k8s.io/"
TAG_VALUE_MAX = 256
# EC2 has no parameter for the sector size, so the server reads it from this tag of a new volume.
SECTOR_TAG = "strata-sector-size"
MODE = pb.VolumeCapability.AccessMode
ONE_NODE = (MODE.SINGLE_NODE_WRITER, MODE.SINGLE_NODE_READER_ONLY, MODE.SINGLE_NODE_SINGLE_WRITER,
            MODE.SINGLE_NODE_MULTI_WRITER)


@dataclasses.dataclass
class Wish:
    """The parameters of a StorageClass and of a VolumeAttributesClass."""

    ec2: dict[str, Any] = dataclasses.field(default_factory=dict)  # of CreateVolume
    filesystem: str = ""
    tags: dict[str, str] = dataclasses.field(default_factory=dict)


def whole_number(name: str, text: str) -> int:
    if not (text.isascii() and text.isdigit() and len(text) <= 9):
        raise invalid(f"{name} is a whole number, and not '{text[:40]}'")
    return int(text)


def speed(parameters: Mapping[str, str]) -> dict[str, Any]:
    """Type, IOPS and throughput: what can also be changed later."""
    out: dict[str, Any] = {}
    for name, text in parameters.items():
        if name == "type":
            out["VolumeType"] = need(text, "type", 32)
        elif name in ("iops", "throughput"):
            out[name.capitalize()] = whole_number(name, text)
        else:
            raise invalid(f"there is no parameter '{name[:80]}' that can be changed; there are type, iops and "
                          "throughput")
    return out


def wish(parameters: Mapping[str, str], mutable: Mapping[str, str], usual_type: str = USUAL_TYPE) -> Wish:
    out = Wish()
    fast = {"type": usual_type}
    for name, text in parameters.items():
        if name.startswith(ABOUT_CLAIM):
            out.tags[name] = text[:TAG_VALUE_MAX]
        elif name == FS_TYPE:
            out.filesystem = filesystem(text)
        elif name == "encrypted":
            if text not in ("true", "false"):
                raise invalid(f"encrypted is 'true' or 'false', and not '{text[:40]}'")
            if text == "true":
                out.ec2["Encrypted"] = True
        elif name == "sectorSize":
            if text not in ("512", "4096"):
                raise invalid(f"sectorSize is '512' or '4096', and not '{text[:40]}'")
            out.tags[SECTOR_TAG] = text
        elif name == "kmsKeyId":
            out.ec2["KmsKeyId"] = need(text, "kmsKeyId", 2048)
        elif name in ("type", "iops", "throughput"):
            fast[name] = text
        else:
            raise invalid(f"there is no parameter '{name[:80]}'; there are type, iops, throughput, fsType, "
                          "sectorSize, encrypted and kmsKeyId")
    out.ec2.update(speed({**fast, **mutable}))
    if "KmsKeyId" in out.ec2 and "Encrypted" not in out.ec2:
        raise invalid("kmsKeyId needs encrypted: 'true'")
    return out


def key_name(key: str) -> str:
    """Of a name, an alias, or an ARN of either."""
    if key.startswith("arn:"):
        key = key.rpartition(":")[2].removeprefix("key/")
    return key.removeprefix("alias/")


def differences(volume: Mapping[str, Any], wanted: Wish) -> str:
    """What a volume, as EC2 describes it, lacks of a wish; empty if nothing. A wish without encryption fits an
    encrypted volume, which the account's default or an encrypted source may have made of it."""
    out = []
    for name, value in wanted.ec2.items():
        has = volume.get(name)
        same = key_name(has or "") == key_name(value) if name == "KmsKeyId" else has == value
        if not same:
            out.append(f"{name} is {has}, not {value}")
    sectors = wanted.tags.get(SECTOR_TAG)
    if sectors and {"Key": SECTOR_TAG, "Value": sectors} not in volume.get("Tags", []):
        out.append(f"it was not made with sectorSize {sectors}")
    return "; ".join(out)


def filesystem(name: str) -> str:
    if name not in FILESYSTEMS:
        raise invalid(f"the filesystem is {' or '.join(FILESYSTEMS)}, and not '{name[:40]}'")
    return name


def gib_for(wanted: Any, at_least: int = 1) -> int:
    """The smallest size in GiB that fits a CapacityRange and is not below at_least."""
    if wanted.required_bytes < 0 or wanted.limit_bytes < 0:
        raise invalid("a size is not negative")
    if 0 < wanted.limit_bytes < wanted.required_bytes:
        raise invalid("the limit of the size is below what is required")
    gib = max(-(-wanted.required_bytes // GIB), at_least)
    if 0 < wanted.limit_bytes < gib * GIB:
        raise CallError(Code.OUT_OF_RANGE, f"volumes have whole GiB: {gib} GiB would be above the limit of "
                                           f"{wanted.limit_bytes} bytes")
    return int(gib)


def fits(gib: int, wanted: Any) -> bool:
    """Whether a volume that is there has a size that is asked for."""
    return wanted.required_bytes <= gib * GIB and (wanted.limit_bytes == 0 or gib * GIB <= wanted.limit_bytes)


def refusal(capabilities: Iterable[Any]) -> str:
    """Why a volume cannot be used in one of these ways; empty if it can."""
    for capability in capabilities:
        kind = capability.WhichOneof("access_type")
        if kind is None:
            return "neither a filesystem nor a block device is asked for"
        if capability.access_mode.mode not in ONE_NODE:
            return "a volume is used by one node at a time (ReadWriteOnce, ReadWriteOncePod)"
        if kind == "mount" and capability.mount.fs_type not in ("", *FILESYSTEMS):
            return f"the filesystem is {' or '.join(FILESYSTEMS)}, and not '{capability.mount.fs_type[:40]}'"
    return ""


def check_capabilities(capabilities: Iterable[Any]) -> None:
    wanted = list(capabilities)
    if not wanted:
        raise invalid("the volume capability is missing")
    if why := refusal(wanted):
        raise invalid(why)
